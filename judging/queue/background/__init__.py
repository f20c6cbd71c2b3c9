"""Work on many jobs, of which the reaper does a part in each run. Each item has its own transaction."""
