"""The jury's scoreboard, published results and exports."""
