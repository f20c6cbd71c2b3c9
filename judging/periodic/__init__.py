"""Run the periodic steps of all apps, which `config.shared.registry.PERIODIC` lists. Together they are the reaper."""
