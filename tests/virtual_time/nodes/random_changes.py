"""random_changes.py DIRECTORY [LINKS]: changes files at random at its first start, and prints them at its second.

The number at the end of the host's name is the seed. Unless LINKS is "all", it links only files that it has created.
"""
import contextlib
import mmap
import os
import random
import sys
import time
import zlib

OLD_FILES = ("one", "two", "sub/three", "sub/four", "gone/five")
NAMES = (*OLD_FILES, "new", "other", "sub/new", "made/new")


def write(path, mode, data):
    with open(path, mode) as file:
        file.write(data)


def write_mapping(path, data, syncs):
    with open(path, "r+b") as file, mmap.mmap(file.fileno(), 0) as memory:
        memory[-1:] = data[:1]
        if syncs:
            memory.flush()


def change(chance, old):
    path, other = chance.sample(NAMES, 2)
    data = chance.randbytes(chance.randrange(1, 10_000))
    is_rare = chance.random() < 0.3

    def rename():
        is_same_file = os.path.exists(other) and os.path.samefile(path, other)
        os.rename(path, other)
        if not is_same_file:
            old.add(other) if path in old else old.discard(other)
            old.discard(path)

    chance.choice([
        lambda: write(path, "ab", data), lambda: write(path, "wb", data), lambda: write(path, "r+b", data), rename,
        lambda: (os.unlink(path), old.discard(path)), lambda: os.truncate(path, len(data)),
        lambda: os.mkdir(os.path.dirname(path)), lambda: os.rmdir(os.path.dirname(path)),
        lambda: (path not in old or sys.argv[2:] == ["all"]) and os.link(path, other),
        lambda: is_rare and os.fsync(os.open(path, os.O_RDONLY)),
        lambda: is_rare and os.fsync(os.open(os.path.dirname(path) or ".", os.O_RDONLY)),
        lambda: write_mapping(path, data, is_rare)])()


def describe(path):
    if os.path.isdir(path):
        return path
    with open(path, "rb") as file:
        return f"{path}:{zlib.crc32(file.read())}"


def main():
    mark = os.environ["BRUIT_DIR"] + "/has-started"
    os.chdir(sys.argv[1])
    if os.path.exists(mark):
        print("files:", *sorted(describe(f"{top}/{name}") for top, *names in os.walk(".") for name in sum(names, [])))
    else:
        write(mark, "wb", b"")
        os.sync()
        time.sleep(1.5)
        chance, old = random.Random(os.environ["BRUIT_NODE"].lstrip("abcdefghijklmnopqrstuvwxyz") +
                                    os.environ["ROUND"]), set(OLD_FILES)
        for _ in range(40):
            with contextlib.suppress(OSError, ValueError):
                change(chance, old)
    sys.stdout.flush()
    time.sleep(100_000)


if __name__ == "__main__":
    main()
