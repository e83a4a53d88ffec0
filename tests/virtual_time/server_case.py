"""The base of the tests that run a program with --server."""
import shlex
import subprocess
import sys

from harness import Case, NODES, python

PYTHON = f"{shlex.quote(sys.executable)} -S"
PROBES, SET_SERVER = NODES / "probes.py", NODES / "set_server.py"


def command(script, *arguments):
    return f"{PYTHON} {shlex.join(map(str, [script, *arguments]))}"


class ServerCase(Case):
    def probe(self, server, *faults, nodes=2, flags=(), **options):
        return self.bruit("test", "-w", "echo", "--node-count", nodes, "--time-limit", 15, "--seed", 1, "--no-report",
                          *self.schedule(*faults, "0s client 0 echo 1", "14s client 0 echo 2"), *flags,
                          "--server", server, *python("-S", PROBES, "echo"), **options)

    def server_log(self, node="n0"):
        return [line for line in self.log(f"{node}.server") if not line.startswith("[bruit")]

    def set_arguments(self, *flaws):
        return ["-w", "g-set", "--server", command(SET_SERVER, "server", *flaws), *python("-S", SET_SERVER, "adapter")]

    def run_set(self, *flags, flaws=(), nodes=2, seed=1, **options):
        return self.bruit("test", "--node-count", nodes, "--time-limit", 6, "--seed", seed, *flags,
                          *self.set_arguments(*flaws), **options)

    def assert_no_obstacle(self, run):
        self.assertEqual(run.obstacles, [])

    def assert_as_on_linux(self, script, *wrapper, setup="true"):
        """The script of nodes/ prints the same as a server, and on the real network behind `wrapper` and `setup`."""
        cases = command(NODES / script)
        on_linux = subprocess.run([*wrapper, "sh", "-c", f"{setup} && {cases}"], capture_output=True, text=True,
                                  check=True, timeout=120).stdout.splitlines()
        run = self.probe(f"{cases} && exec sleep 1000", nodes=1)
        self.maxDiff = None
        self.assertEqual(self.server_log(), on_linux)
        self.assert_no_obstacle(run)
        self.assertNotIn("note: n0", run.said)
