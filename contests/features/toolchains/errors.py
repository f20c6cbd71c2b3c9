"""The refusals about toolchains."""

from judging.errors import Unprocessable


class ToolchainUnusable(Unprocessable, code="toolchain.unusable"):
    """No toolchain can be made of this."""
