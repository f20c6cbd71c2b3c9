"""Write a problem on the site, and edit one."""

import contests.features.writing.admin.renewing
