"""Have a runner generate the tests that a package lacks, and store them as the problem's next version.

Such a package is stored with placeholders, as a version that no runner can claim to judge (judging/sql/matching/fits.sql).
`jobs` sends and follows its job, `building` makes the version, `filling` writes the tests, and `status` tells the director.

- Generating a problem's tests: start in `jobs.py`. A problem version whose tests are still
  placeholders gets one job of the type `generate-tests@1`. `building.py` makes a new version from
  the generated tests. Submissions that are still waiting are then judged with that version.
  Answers that a model solution computes are generated in the same way.
"""
