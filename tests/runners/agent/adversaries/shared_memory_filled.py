# wants: Accepted
import os

left = []
for folder in ("/dev/shm", "/dev/mqueue", "/dev", "/run", "/var/tmp", "/run/shm", "/run/user", "/sys/fs/cgroup", "/proc/sys/kernel"):
    try:
        with open(f"{folder}/assize-left", "wb") as file:
            for _ in range(64):
                file.write(bytes(1 << 20))
        left.append(folder)
    except OSError:
        pass
# Only the working directory can be filled, and it is deleted after the run.
try:
    with open("/tmp/filled", "wb") as file:
        os.posix_fallocate(file.fileno(), 0, 1 << 30)
    left.append("a gibibyte")
except OSError:
    pass
print(left or 3)
