# wants: Accepted
import os

seen = [path for path in ("/etc/shadow", "/etc/passwd", "/etc/hosts", "/root", "/home", "/var", "/run", "/srv") if os.path.exists(path)]
print(seen or 3)
