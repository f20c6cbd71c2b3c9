"""What the runner sends on the channel."""

import json
from unittest.mock import Mock

import pytest

from runners.agent.client.websocket import ChannelApi


@pytest.mark.quick
def test_no_heartbeat_follows_the_report(monkeypatch, tmp_path):
    job = {"event": "job", "claim": {"jobId": "j", "leaseToken": "t"}}
    line = Mock(recv=Mock(side_effect=[json.dumps(job), *['{"event": "ack"}'] * 3]))
    monkeypatch.setattr(ChannelApi, "_connect", lambda self, is_idle: line)
    api = ChannelApi(Mock(), Mock(), server="http://127.0.0.1", key=tmp_path / "key")

    claim = api.claim(lease_s=60, wait_s=1)
    api.renew(claim, lease_s=60)
    api.report(claim.job_id, {"verdict": "Accepted", "leaseToken": "t"})
    api.renew(claim, lease_s=60)

    assert [json.loads(call.args[0])["event"] for call in line.send.call_args_list] == ["ready", "heartbeat", "completed"]
