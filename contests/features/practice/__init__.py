"""Any account practises on the problems of a finished contest."""
