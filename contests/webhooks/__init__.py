"""Webhooks: tell other programs of each verdict, as Standard Webhooks describes it."""
