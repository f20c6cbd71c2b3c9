"""The site as an ASGI application: requests that wait, Django's WSGI handler for all others, and the runner channel."""

from config.operations.server.app import Application, refuse
from config.wsgi import application as site
from judging.channel.asgi import Channel

application = Application(site, websocket=Channel(refuse))
