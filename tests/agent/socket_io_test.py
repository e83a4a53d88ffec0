"""Unchanged Socket.IO servers get the same answers through three agents as through one redis-server."""
import json
import os
import subprocess
import unittest
from pathlib import Path

from harness import PATIENCE, AgentTest


@unittest.skipUnless(os.path.isdir(os.environ.get("NODE_PATH", "") + "/socket.io"), "./check --all installs Socket.IO")
class SocketIo(AgentTest):
    def compare(self, adapter):
        def answers(sockets):
            ended = subprocess.run(["node", Path(__file__).parent / "node/socket_io.js", adapter, *sockets],
                                   capture_output=True, text=True, timeout=PATIENCE, check=False)
            self.assertEqual(ended.returncode, 0, ended.stderr)
            return json.loads(ended.stdout)

        theirs = answers([self.redis_server()] * 3)
        self.assertEqual(theirs["sockets"], [[0, 1, 2]] * 3)
        self.assertEqual(theirs["large"], ["1 got 900000", "2 got 900000"])
        self.assertEqual(answers([agent.socket for agent in self.cluster("abc")]), theirs)

    def test_plain_adapter(self):
        self.compare("plain")

    def test_sharded_adapter(self):
        self.compare("sharded")

    def test_streams_adapter(self):
        self.compare("streams")
