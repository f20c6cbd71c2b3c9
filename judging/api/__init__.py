"""The REST API under /api/v1, for runners and for operators, and the classes that all its viewsets share."""
