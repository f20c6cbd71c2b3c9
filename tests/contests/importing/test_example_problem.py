"""The example problem of the drop zone."""

import io
import zipfile

import pytest
from django.urls import reverse

from tests.factories import ActivityFactory


@pytest.mark.quick
def test_the_example_is_a_whole_package_with_solutions_that_can_be_run(admin_client):
    response = admin_client.get(reverse("jury_example_problem", args=[ActivityFactory().slug]))

    assert response["Content-Disposition"] == 'attachment; filename="ferry.zip"'
    names = zipfile.ZipFile(io.BytesIO(response.getvalue())).namelist()
    assert {"problem.yaml", "statement/problem.en.md", "data/sample/1.in", "submissions/accepted/round_up.py"} <= set(names)
