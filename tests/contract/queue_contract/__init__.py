"""The rules of a run queue, as tests for any store: docs/develop/queue-contract.md says how to run them on yours.

interface  the verbs that a store offers
channel    those of the second part, for a store with a runner channel
needs      those of the third part, for a store that knows languages, versions, runs and generating
cases      the tests
model      a queue in memory that keeps all of it
"""

import pytest

# The cases are not test modules by name, but their asserts should explain themselves all the same.
pytest.register_assert_rewrite("queue_contract.cases")
