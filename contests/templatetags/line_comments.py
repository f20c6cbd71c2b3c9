"""The notices of unread comments, for the pages of a team."""

from django import template

from contests.site.comments.notices import comment_notices

register = template.Library()
register.simple_tag(comment_notices)
