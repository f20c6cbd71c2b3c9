"""The operators' API of runners. Like the admin here, it calls the verbs of the queue."""
