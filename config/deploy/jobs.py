"""`python -m config.deploy.jobs`: the periodic jobs for a container, which has no cron."""

import os
import time

from config.launcher import launch
from config.operations.standalone.parts import SIDE_BY_SIDE, PeriodicJobs

if __name__ == "__main__":
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "config.settings")
    parts = [PeriodicJobs(launch.data_folder() / "logs", print, jobs) for jobs in SIDE_BY_SIDE]
    while True:
        for part in parts:
            part.check()
        time.sleep(1)
