"""A receiver of alerts on loopback, which speaks Apprise's plain JSON."""

import json
import threading
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class AlertReceiver:
    """Answers with `status`, and only while `answering` is set."""

    def __init__(self):
        self.messages = []
        self.status = 200
        self.answering = threading.Event()
        self.answering.set()
        self.server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.server.receiver = self
        self.url = f"json://127.0.0.1:{self.server.server_port}/secret-path"


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        receiver = self.server.receiver
        document = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        receiver.answering.wait(30)
        if receiver.status == 200:
            receiver.messages.append(document["message"])
        self.send_response(receiver.status)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass


@contextmanager
def receiving():
    import apprise

    # Loading its plugins can take a slow machine longer than a message may.
    apprise.Apprise.instantiate("json://localhost")
    receiver = AlertReceiver()
    threading.Thread(target=receiver.server.serve_forever, args=[0.02], daemon=True).start()
    try:
        yield receiver
    finally:
        receiver.answering.set()
        receiver.server.shutdown()
        receiver.server.server_close()
