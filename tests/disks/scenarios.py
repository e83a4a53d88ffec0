"""The table of syncs in README.md, as a program that acts in its working directory.

    scenarios.py prepare | run NAME | inspect NAME

`inspect` follows a power cut, and prints "kept" or "lost".
"""
import mmap
import os
import sys
from pathlib import Path

PAGE = 4096
FAR = 4 << 20  # Linux may cache neighbouring pages as one unit.


def prepare():
    os.mkdir("other")
    for name in "old", "log":
        Path(name).write_bytes(b"o" * PAGE)
    Path("large").write_bytes(b"o" * (FAR + PAGE))
    os.posix_fallocate(os.open("spare", os.O_RDWR | os.O_CREAT), 0, PAGE)


def write(name, offset=0, flags=0):
    descriptor = os.open(name, os.O_RDWR | os.O_CREAT | flags)
    os.pwrite(descriptor, b"n" * PAGE, offset)
    return descriptor


def append(name):
    return write(name, PAGE)


def sync(name):
    os.fsync(os.open(name, os.O_RDONLY))


def rename():
    os.rename("old", "new")


def replace():
    os.fsync(write("temporary"))
    os.rename("temporary", "new")


def store_twice_and_sync_the_first_page():
    mapping = mmap.mmap(os.open("large", os.O_RDWR), 0)
    mapping[0] = mapping[FAR] = ord("n")
    mapping.flush(0, PAGE)


def has_name():
    return os.path.exists("new")


def lacks_name():
    return not os.path.exists("old")


def has_byte(offset):
    return lambda: Path("large").read_bytes()[offset] == ord("n")


# By name: what the program does, and whether its first change is still there.
SCENARIOS = {
    "a write, and no sync": (lambda: write("large"), has_byte(0)),
    "a write, and fdatasync()": (lambda: os.fdatasync(write("large")), has_byte(0)),
    "a store, and msync() of its page": (store_twice_and_sync_the_first_page, has_byte(0)),
    "a store, and msync() of another page": (store_twice_and_sync_the_first_page, has_byte(FAR)),
    "a write with O_DSYNC": (lambda: write("large", 0, os.O_DSYNC), has_byte(0)),
    "a write, and one with O_DSYNC to another page":
        (lambda: (write("large", FAR), write("large", 0, os.O_DSYNC)), has_byte(FAR)),
    "a new file, and fsync() of it": (lambda: os.fsync(write("new")), has_name),
    "a new file, and fdatasync() of it": (lambda: os.fdatasync(write("new")), has_name),
    "a new directory, and fsync() of a new file in it": (lambda: (os.mkdir("new"), os.fsync(write("new/a"))), has_name),
    "a rename, and fsync() of its directory": (lambda: (rename(), sync(".")), has_name),
    "a rename, and fsync() of another directory": (lambda: (replace(), sync("other")), has_name),
    "a rename, and fsync() of that file": (lambda: (rename(), sync("new")), has_name),
    "a rename, and fdatasync() of an append to that file": (lambda: (rename(), os.fdatasync(append("new"))), has_name),
    "a rename, and fdatasync() of a write into its preallocated space":
        (lambda: (os.rename("spare", "new"), os.fdatasync(write("new"))), has_name),
    "a rename, and fdatasync() of an overwrite of that file":
        (lambda: (rename(), os.fdatasync(write("new"))), has_name),
    "a rename of a file that was just synced, and fsync() of an append to another":
        (lambda: (replace(), os.fsync(append("log"))), has_name),
    "a rename of a file that was just synced, and fdatasync() of an overwrite of another":
        (lambda: (replace(), os.fdatasync(write("log"))), has_name),
    "a rename of a file that was just synced, and fsync() of an unchanged one":
        (lambda: (replace(), sync("log")), has_name),
    "a rename of an old file, and fsync() of an append to another":
        (lambda: (rename(), os.fsync(append("log"))), has_name),
    "a deletion, and fsync() of its directory": (lambda: (os.unlink("old"), sync(".")), lacks_name),
    "a deletion of an old file, and fsync() of an append to another":
        (lambda: (os.unlink("old"), os.fsync(append("log"))), lacks_name),
}

if __name__ == "__main__":
    if sys.argv[1] == "prepare":
        prepare()
    elif sys.argv[1] == "run":
        SCENARIOS[sys.argv[2]][0]()
    else:
        print("kept" if SCENARIOS[sys.argv[2]][1]() else "lost")
