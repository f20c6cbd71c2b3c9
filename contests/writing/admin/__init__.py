"""Write a problem on the site, and edit one."""

import contests.writing.admin.renewing
