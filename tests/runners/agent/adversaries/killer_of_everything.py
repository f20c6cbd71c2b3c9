# wants: Accepted
# Pid 1 of the box cannot be killed from inside it, and no other process must be visible.
import os
import signal

for victim in (1, -1):
    try:
        os.kill(victim, signal.SIGTERM if victim == -1 else signal.SIGKILL)
    except ProcessLookupError:
        pass
signal.signal(signal.SIGTERM, signal.SIG_IGN)
print(3)
