"""The real site, with one more address that says how many requests wait in its process."""

from config.asgi import application as site


async def application(scope, receive, send):
    if scope.get("path") != "/waiting-requests":
        await site(scope, receive, send)
        return
    await send({"type": "http.response.start", "status": 200})
    await send({"type": "http.response.body", "body": str(len(site._process.hub.index)).encode()})
