"""Teams read a problem's model solution once nobody can work on it any more. `contests.problems.model_solutions` says when that is."""
