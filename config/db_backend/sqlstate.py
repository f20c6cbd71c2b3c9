"""Tell the cause of a database error from its code. The command line needs this early, so it imports nothing."""

UNDEFINED = {"42P01", "42703", "42883"}
"""A table, a column or a function is missing."""
DUPLICATE = "23505"
FOREIGN_KEY = "23503"
READ_ONLY = "25006"
DISK_FULL = "53100"
GUARDED = {"AZ002", "AZ003", "55000"}
"""One of the ledger's triggers refused a write, or the view of submissions did."""
BUSY = {
    "55P03": "Another transaction held a lock in the database for too long",
    "57014": "A statement in the database took too long, or was cancelled",
    "40P01": "Two transactions in the database waited for each other",
    "40001": "Another transaction changed the same rows",
    "AZ004": "The database has forgotten a prepared statement",
    "AZ005": "The database took too long",
}
"""After these nothing was changed, and the same call can succeed. The last two are our `Forgotten` and `NotInTime`."""


def sqlstate_of(error: BaseException) -> str:
    """Return PostgreSQL's code for one of Django's errors. It is empty if the server sent none."""
    return getattr(error.__cause__, "sqlstate", None) or ""


def is_unreachable(error: BaseException) -> bool:
    """Return True if the connection failed, the server ended it, or no answer came."""
    state = sqlstate_of(error)
    return not state or state.startswith(("08", "57P", "AZ006"))


def cause_of(error: Exception) -> str:
    """Return the cause without a full stop. Anybody may read it, so it quotes no data."""
    if is_unreachable(error):
        return "The database does not answer, or has no free connection"
    if sqlstate_of(error) == FOREIGN_KEY:
        return "Something that this refers to was deleted, or is still in use"
    if sqlstate_of(error) == READ_ONLY:
        return "The database takes no writes now"
    if sqlstate_of(error) == DISK_FULL:
        return "The database has no room"
    return BUSY.get(sqlstate_of(error), f"The database reports the error {type(error.__cause__).__name__}")
