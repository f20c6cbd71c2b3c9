"""List Assize's own commands by task, each with one line, for `assize --help`."""

from collections.abc import Mapping

from config.launcher import launch
from config.launcher.feature_commands import feature_commands

GROUPS: Mapping[str, Mapping[str, str]] = {
    "Get started": {
        "demo": "Try Assize with a sample contest and two runners",
        "start": "Run real contests on this machine: database, site and a runner",
    },
    "Run a server": {
        "migrate": "Create or upgrade the tables",
        "serve": "Serve the pages, the APIs and the runners' channel",
        "work": "Run only the background tasks, such as imports and mail",
        "doctor": "Check the installation",
        "backup": "Save the database and all files in one ZIP file",
        "restore": "Restore a backup into an empty installation",
        "adopt_storage": "Make this server's file storage the site's",
    },
    "Manage operators": {
        "createsuperuser": "Make an operator's account with all permissions",
        "operator_otp": "Print an operator's new second factor and recovery codes",
        "changepassword": "Change an account's password",
        "token": "Make, list or revoke an account's API tokens",
    },
    "Run a contest": {
        "reset_rehearsal": "Withdraw all submissions of a trial run",
        "rejudge": "Queue the jobs of pending rejudgings now",
        **{command.name: command.purpose for command in feature_commands()},
    },
    "Look after the queue": {
        "fleet": "Add a fleet of runners and print its token",
        "reap": "Run the reaper: return jobs whose leases have expired",
        "prune": "Remove expired secrets and unused files",
        "audit": "Compare the tables with the ledger",
        "baseline": "Enter imported jobs into the ledger",
    },
    "Develop Assize, in a checkout": {
        "runserver": "Serve the site, and reload it when the code changes",
        "test": "Run the tests",
        "bench": "Measure performance",
    },
}


def overview() -> str:
    """Return the text. It needs no settings, so it also helps where they are broken."""
    width = max(len(name) for commands in GROUPS.values() for name in commands)
    lines = [f"Usage: {launch.COMMAND} COMMAND [--data DIR] [OPTIONS]"]
    for task, commands in GROUPS.items():
        lines += ["", f"{task}:"]
        lines += [f"  {name:{width}}  {purpose}" for name, purpose in commands.items()]
    lines += [
        "",
        f"`{launch.COMMAND} help COMMAND` lists a command's options.",
        f"`{launch.COMMAND} help --all` also lists the commands of Django and its libraries.",
    ]
    return "\n".join(lines)
