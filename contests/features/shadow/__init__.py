"""Shadow mode: follow another contest system, the primary, judge its submissions again and compare the results."""
