"""Inspects applications in Python, Node.js and Go, with the real clients of PostgreSQL and Redis."""
import os
import subprocess
import sys
import unittest
from pathlib import Path

from examples_test import DATE, INHERITED_VARIABLES, Example

sys.path.append(str(Path(__file__).resolve().parents[1] / "virtual_time"))
from terminal_session import TerminalSession, wait_until  # noqa: E402

PYTHON_APPLICATION = """setup = "psql -q -h db -U postgres -f schema.sql && curl -fs api:8000"
load = "psql -h db -U postgres -c \\"insert into charges values ('order-1', 250)\\""
check = "true"
[services]
db = { prepare = "./init-postgresql.sh", command = "./start-postgresql.sh" }
api = "python3 -m http.server 8000"
"""
GO_SERVICE = """package main

import ("fmt"; "net/http"; "sync/atomic")

func main() {
    var hits int64
    http.ListenAndServe(":8000", http.HandlerFunc(func(reply http.ResponseWriter, _ *http.Request) {
        fmt.Fprintln(reply, "hits:", atomic.AddInt64(&hits, 1))
    }))
}
"""


class Inspection(Example):
    def inspect(self, host, *flags):
        environment = {name: os.environ[name] for name in INHERITED_VARIABLES if name in os.environ}
        session = TerminalSession([os.environ["BRUIT"], "test", "--seed", 1, "--date", DATE, "--inspect", host, "--at",
                                   "end", *flags], cwd=self.directory / self.name, env={**environment, "TERM": "dumb"})
        self.addCleanup(session.close)
        return session

    def converse(self, session, *lines):
        """Each line is a prompt, what is typed then, and the reply. The last one must end the inspection."""
        for prompt, typed, reply in lines:
            session.expect(prompt)
            session.type(typed + "\r")
            session.expect(reply) if reply else None
        self.assertEqual(session.status(), 0)
        wait_until(lambda: not session.processes())
        self.assertTrue(session.is_restored())


class InspectionOfPython(Inspection, unittest.TestCase):
    name = "payments"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        (cls.directory / cls.name / "bruit.toml").write_text(PYTHON_APPLICATION)

    def test_psql_and_curl_work_on_the_host_of_the_service(self):
        self.converse(self.inspect("api"),
                      ("api[#$] ", "curl -s localhost:8000/schema.sql", "create table"),
                      ("api[#$] ", "psql -At -h db -U postgres", ""),
                      ("postgres=# ", "select 'charges: ' || count(*) from charges;", "charges: 1"),
                      ("postgres=# ", "\\q", ""),
                      ("api[#$] ", "exit", ""))

    def test_gdb_opens_postgresql(self):
        self.converse(self.inspect("db", "--gdb", "--process", "checkpointer"),
                      (r"\(gdb\) ", "bt", "CheckpointerMain"), (r"\(gdb\) ", "quit", ""))


class InspectionOfNode(Inspection, unittest.TestCase):
    name = "lock"

    def test_redis_cli_and_the_repl_work_on_the_host_of_a_node_service(self):
        self.converse(self.inspect("app0"),
                      ("app0[#$] ", "curl -so /dev/null -w 'code %{http_code} ' localhost:8000/seats/0", "code 200"),
                      ("app0[#$] ", "redis-cli -h redis", ""),
                      ("redis:6379> ", "dbsize", r"\(integer\) [1-9]"),
                      ("redis:6379> ", "exit", ""),
                      ("app0[#$] ", "node", ""),
                      ("> ", "6 * 7", "42"),
                      ("> ", ".exit", ""),
                      ("app0[#$] ", "exit", ""))


class InspectionOfGo(Inspection, unittest.TestCase):
    name = "shop"  # Only its directory is used.

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        project = cls.directory / cls.name
        (project / "hits.go").write_text(GO_SERVICE)
        subprocess.run(["go", "build", "hits.go"], cwd=project, check=True,
                       env={**os.environ, "GOCACHE": str(cls.directory / "cache"), "CGO_ENABLED": "0"})
        (project / "bruit.toml").write_text('check = "curl -fs hits:8000"\n[services]\nhits = "./hits"\n')

    def test_the_service_answers_from_its_state(self):
        self.converse(self.inspect("hits"), ("hits[#$] ", "curl -s localhost:8000", "hits: 3"),
                      ("hits[#$] ", "exit", ""))

    def test_gdb_shows_its_threads(self):
        self.converse(self.inspect("hits", "--gdb"), (r"\(gdb\) ", "info threads", r"runtime\.epollwait"),
                      (r"\(gdb\) ", "quit", ""))
