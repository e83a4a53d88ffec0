#!/usr/bin/env python3
"""Two members of release 0.3.0's chat exchange lines, and leave one after the other. Usage: chat_test.py CHAT"""

import secrets
import socket
import subprocess
import sys
import tempfile
import threading
import unittest
from pathlib import Path

CHAT = str(Path(sys.argv.pop(1)).resolve())
PATIENCE = 120  # Seconds. Only a failing test waits this long.


def free_address():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{probe.getsockname()[1]}"


class ChatTest(unittest.TestCase):
    def start(self, directory, *arguments):
        member = subprocess.Popen([CHAT, *arguments], cwd=directory, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                  text=True, bufsize=1)
        deadline = threading.Timer(PATIENCE, member.kill)
        deadline.start()
        for cleanup in (member.stdin.close, member.stdout.close, member.wait, member.kill, deadline.cancel):
            self.addCleanup(cleanup)
        return member

    def test_a_new_member_gets_the_history_and_both_leave(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        key = Path(directory.name, "cluster.key")
        key.touch(mode=0o600)
        key.write_text(secrets.token_hex(32) + "\n")
        seed = free_address()

        a = self.start(directory.name, "a", seed, seed)
        print("hello from a", file=a.stdin)
        self.assertEqual(a.stdout.readline(), "hello from a\n")
        b = self.start(directory.name, "b", "127.0.0.1:0", seed)
        self.assertEqual(b.stdout.readline(), "hello from a\n")
        print("hello from b", file=b.stdin)
        for member in (a, b):
            self.assertEqual(member.stdout.readline(), "hello from b\n")

        for member in (b, a):
            member.stdin.close()
            self.assertEqual(member.stdout.read(), "")
            self.assertEqual(member.wait(), 0)


if __name__ == "__main__":
    unittest.main()
