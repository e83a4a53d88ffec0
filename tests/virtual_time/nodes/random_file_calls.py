"""random_file_calls.py DIRECTORY RECORD: a node of unique-ids that makes random file calls at each request.

Now and then it calls sync(), and writes a description of its tree to RECORD, which is outside the directory. At its
start it exits unless the tree is that one, which it must be after a power cut that loses everything.
"""
import collections
import contextlib
import ctypes
import hashlib
import json
import mmap
import os
import random
import stat
import sys

NAMES = ["a", "b", "c", "d", "e", "d/a", "d/b", "e/a", "e/d", "e/d/a"]
LIBC = ctypes.CDLL(None, use_errno=True)
AT_FDCWD, AT_SYMLINK_FOLLOW, RENAME_EXCHANGE = -100, 0x400, 2
KEEP_SIZE, PUNCH_HOLE, ZERO_RANGE = 1, 2, 0x10


def describe_tree():
    """Names of one file have the same first name."""
    tree, first_names = {}, {}
    paths = sorted(os.path.join(parent, name) for parent, directories, files in os.walk(".")
                   for name in directories + files)
    for path in paths:
        status = os.lstat(path)
        tree[path] = [oct(status.st_mode)]
        if stat.S_ISLNK(status.st_mode):
            tree[path].append(os.readlink(path))
        elif stat.S_ISREG(status.st_mode):
            os.chmod(path, 0o600)
            with open(path, "rb") as file:
                digest = hashlib.sha1(file.read()).hexdigest()
            os.chmod(path, status.st_mode)
            tree[path] += [status.st_size, digest, first_names.setdefault(status.st_ino, path)]
    return tree


def record_tree():
    with open(record, "w") as file:
        json.dump(describe_tree(), file)


def check(result):
    if result < 0:
        raise OSError(ctypes.get_errno(), "failed")


class Calls:
    """Each public method is one kind of call. Many of them fail, because the names are random."""

    def __init__(self, opened):
        self.opened = opened
        self.name, self.other = random.choice(NAMES), random.choice(NAMES)
        self.offset, self.size = random.randrange(20000), random.randrange(1, 9000)
        self.data = random.randbytes(self.size)

    def _open(self, name, flags):
        file = os.open(name, flags, random.choice([0o640, 0o640, 0o640, 0o400, 0o200]))
        self.opened.callback(os.close, file)
        return file

    def _file(self, flags=0):
        return self._open(self.name, os.O_RDWR | os.O_CREAT | flags)

    def _allocate(self, mode):
        check(LIBC.fallocate(self._file(), mode, ctypes.c_long(self.offset), ctypes.c_long(self.size)))

    def overwrite(self):
        os.pwrite(self._file(), self.data, self.offset)

    def append(self):
        os.writev(self._file(os.O_APPEND), [self.data, self.data[:100]])

    def rewrite(self):
        os.write(self._file(os.O_TRUNC), self.data)

    def ftruncate(self):
        os.ftruncate(self._file(), self.offset)

    def truncate(self):
        os.truncate(self.name, self.offset)

    def allocate(self):
        self._allocate(random.choice([0, KEEP_SIZE, ZERO_RANGE]))

    def punch_hole(self):
        self._allocate(PUNCH_HOLE | KEEP_SIZE)

    def sendfile(self):
        file = self._file()
        os.lseek(file, self.offset, os.SEEK_SET)
        os.sendfile(file, self._open(self.other, os.O_RDONLY), 0, self.size)

    def copy_file_range(self):
        os.copy_file_range(self._open(self.other, os.O_RDONLY), self._file(), self.size, 0, self.offset)

    def splice(self):
        reader, writer = os.pipe()
        self.opened.callback(os.close, reader)
        os.write(writer, self.data[:4000])
        os.close(writer)
        os.splice(reader, self._file(), self.size, offset_dst=self.offset)

    def store_to_mapping(self):
        with mmap.mmap(self._file(), 0) as mapping:
            mapping[self.offset % len(mapping)] = self.data[0]

    def rename(self):
        os.rename(self.name, self.other)

    def exchange(self):
        check(LIBC.renameat2(AT_FDCWD, self.name.encode(), AT_FDCWD, self.other.encode(), RENAME_EXCHANGE))

    def link(self):
        os.link(self.name, self.other, follow_symlinks=False)

    def symlink(self):
        os.symlink(random.choice([".", "d"]), self.name)

    def unlink(self):
        os.unlink(self.name)

    def mkdir(self):
        os.mkdir(self.name, 0o750)

    def rmdir(self):
        os.rmdir(self.name)

    def link_unnamed_file(self):
        file = self._open(".", os.O_TMPFILE | os.O_RDWR)
        os.write(file, self.data)
        check(LIBC.linkat(AT_FDCWD, f"/proc/self/fd/{file}".encode(), AT_FDCWD, self.name.encode(), AT_SYMLINK_FOLLOW))


KINDS = [name for name in vars(Calls) if not name.startswith("_")] + ["unlink"] * 2


def make_calls():
    succeeded = collections.Counter()
    for kind in random.choices(KINDS, k=10):
        with contextlib.ExitStack() as opened, contextlib.suppress(OSError, ValueError):
            getattr(Calls(opened), kind)()
            succeeded[kind] += 1
    print("calls:", *succeeded.elements(), file=sys.stderr)
    if random.random() < 0.3:
        os.sync()
        record_tree()


directory, record = sys.argv[1:]
os.chdir(directory)
if os.path.exists(record):
    with open(record) as recorded:
        expected, found = json.load(recorded), describe_tree()
    if found != expected:
        sys.exit(f"expected {expected}\nfound {found}")
    print(f"the tree is the last synced one, with {len(found)} names", file=sys.stderr)
record_tree()
for line in sys.stdin:
    request = json.loads(line)
    body = {"type": request["body"]["type"] + "_ok", "in_reply_to": request["body"]["msg_id"]}
    if request["body"]["type"] == "generate":
        make_calls()
        body["id"] = os.urandom(8).hex()
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": body}), flush=True)
