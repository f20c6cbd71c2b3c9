"""Have a runner generate the tests that a package lacks, and store them as the problem's next version.

Such a package is stored with placeholders, as a version that no runner can claim to judge (judging/sql/matching/fits.sql).
`jobs` sends and follows its job, `building` makes the version, `filling` writes the tests, and `status` tells the director.
"""
