"""Generate the tests and answers that a package lacks, in the sandbox."""
