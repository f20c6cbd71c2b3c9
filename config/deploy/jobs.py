"""`python -m config.deploy.jobs`: the periodic jobs for a container, which has no cron."""

import os
import time

from config import launch
from config.standalone.parts import PeriodicJobs

if __name__ == "__main__":
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "config.settings")
    jobs = PeriodicJobs(launch.data_folder() / "logs", print)
    while True:
        jobs.check()
        time.sleep(1)
