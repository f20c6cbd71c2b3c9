"""The live scoreboard, computed from the database and kept in memory."""
