"""xapian_commits.py commit | open: leaves a database in the middle of a commit, or opens it."""
import ctypes
import glob
import os
import sys

import xapian

WAIT_WRITE_WAIT = 7  # the flags of sync_file_range()


def commit(database, number):
    document = xapian.Document()
    document.add_term(f"t{number}")
    database.add_document(document)
    database.commit()


def write_back():
    """Does what the kernel may do at any time. It commits no journal."""
    for name in glob.glob("db/*.glass"):
        ctypes.CDLL(None).sync_file_range(os.open(name, os.O_RDONLY), ctypes.c_long(0), ctypes.c_long(0),
                                          WAIT_WRITE_WAIT)


try:
    if sys.argv[1] == "open":
        print([posting.docid for posting in xapian.WritableDatabase("db").postlist("")])
    else:
        database = xapian.WritableDatabase("db")
        for number in range(4):
            commit(database, number)
        del database
        # The next commit writes its blocks, and dies before its first sync.
        if os.fork() == 0:
            os.execvp("strace", ["strace", "-o", "/dev/null", "-e", "inject=fdatasync,fsync:error=EIO:signal=KILL",
                                 sys.executable, "-c", "import xapian; database = xapian.WritableDatabase('db'); "
                                 "document = xapian.Document(); document.add_term('last'); "
                                 "database.add_document(document); database.commit()"])
        os.wait()
        write_back()
except xapian.Error as error:
    print(type(error).__name__, error)
