"""Which settings need no warning, in any format: the keys that cannot decide a verdict, and the limits that a program can meet."""

import re

MIN_TIME_MS, MIN_MEMORY_MB = 50, 4
"""Below these, whoever typed a limit has probably meant another unit."""
MAX_SECONDS = 600
"""The longest time limit that the server gives a problem."""

HARMLESS_KEY = re.compile(
    r"(?:token|feedback|sinol|wiki|tps_web|atcoder|yukicoder|hackerrank|aoj)_.*|(?:max|min)_(?:submission|user_test)_.*|.*(?:label|url|uuid)"
    r"|(?:contest_|short_?|long_?|base|full)?(?:name|title)(?:_\w+)?|id|pid|code|version|protocol_version|description|text|content|comment"
    r"|authors?|owner|assignees|credits|source|origin|licen[sc]e|rights_owner|date|year|category|categories|tags?|keywords|hidden"
    r"|diff|difficulty|level|syllabuslevel|colou?r|n(?:submit|accept)|public_testcases|risultati|viz_testcases|hints?"
    r"|release_time|contest(?:_date|_location)?",
    re.IGNORECASE,
)
"""These describe a problem, or are rules of a contest that has its own here."""
