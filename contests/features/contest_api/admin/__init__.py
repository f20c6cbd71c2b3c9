"""The jury's pages for the Contest API's keys and the contest package."""
