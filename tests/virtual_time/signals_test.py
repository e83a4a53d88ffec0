"""A host signals only its own processes. Every target here is a process that the test has started."""
import os
import resource
import shlex
import signal
import subprocess
import sys

from application_case import PYTHON, ApplicationCase, findings_of
from harness import NODES

INTRUDER = f"{PYTHON} {shlex.quote(str(NODES / 'intruder.py'))}"
NOTE = "tried to signal a process of another host or of the real machine"


class Signals(ApplicationCase):
    def start_outsider(self):
        """It leads a group of its own in this session, which another process could join."""
        outsider = subprocess.Popen(["sleep", "600"], preexec_fn=os.setpgrp)
        self.addCleanup(outsider.wait)
        self.addCleanup(outsider.kill)
        return outsider

    def assert_untouched(self, outsider, log):
        self.assertEqual([line for line in log if not line.startswith("[bruit") and not line.endswith(" ESRCH")],
                         ["setpgid EPERM"])
        self.assertEqual(resource.prlimit(outsider.pid, resource.RLIMIT_NOFILE),
                         resource.getrlimit(resource.RLIMIT_NOFILE))
        outsider.send_signal(signal.SIGUSR1)
        self.assertEqual(outsider.wait(), -signal.SIGUSR1)

    def test_a_service_cannot_reach_a_process_of_the_machine(self):
        outsider = self.start_outsider()
        self.write({"api": f"{INTRUDER} {outsider.pid}; sleep 1d"})
        run = self.run_application()
        self.assert_untouched(outsider, self.output("api"))
        self.assertIn(f"note: api {NOTE}", run.said)
        self.assertIn("note: api could not use prlimit64() on a process", run.said)

    def test_a_node_cannot_either(self):
        outsider = self.start_outsider()
        echo = shlex.join([sys.executable, "-S", str(NODES / "probes.py"), "echo"])
        run = self.virtual("-w", "echo", "--node-count", 1, "--time-limit", 1, "--seed", 1, "--no-report",
                           "--bin", "/bin/sh", "--", "-c", f"{INTRUDER} {outsider.pid}; exec {echo}")
        self.assert_untouched(outsider, self.log())
        self.assertIn(f"note: n0 {NOTE}", run.said)

    def test_a_host_cannot_reach_another_by_its_real_id(self):
        self.write({"api": "ls /proc/$$/task > out/pid; exec sleep 1d"}, load=f"{INTRUDER} $(cat out/pid) kill",
                   shared=["out"])
        run = self.run_application()
        self.assertIn("kill ESRCH", self.output())
        self.assertIn(f"note: test {NOTE}", run.said)
        self.assertNotIn("service-restarted", findings_of(run, "note"))

    def test_a_probe_and_a_signal_to_an_ended_child_cause_no_note(self):
        outsider = self.start_outsider()
        self.write(load=f"{INTRUDER} {outsider.pid} probe; kill -0 $PPID || exit; true & wait; ! kill $!")
        run = self.run_application()
        self.assertIn("probe ESRCH", self.output())
        self.assertNotIn(NOTE, run.said)
