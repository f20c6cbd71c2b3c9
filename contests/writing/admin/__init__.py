"""Write a problem on the site, and edit one."""
