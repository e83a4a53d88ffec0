"""A thread that waits costs no stops, which the context switches of a test show."""
import os
import resource

from application_case import DATE
from harness import refusing
from project_case import NOBODY, ProjectCase

SYS_PIDFD_GETFD = 438
WAITERS = 8


def can_copy_descriptors():
    return tuple(map(int, os.uname().release.split(".")[:2])) >= (5, 6)


class WaiterCase(ProjectCase):
    def run_waiters(self, kind, count=WAITERS, **options):
        """Returns the trace hash and the context switches."""
        self.write(load=f"{self.node('idle_waiters.py')} {kind} {count}")
        before = resource.getrusage(resource.RUSAGE_CHILDREN).ru_nvcsw
        run = self.bruit("test", "--app", ".", "--seed", 1, "--date", DATE, "--no-report", **options)
        self.assertEqual(self.said_by("test"), [f"0 early, {count} woken"])
        return run.results["trace-hash"], resource.getrusage(resource.RUSAGE_CHILDREN).ru_nvcsw - before


class Waiters(WaiterCase):
    def test_no_kind_of_wait_is_resumed_in_vain(self):
        if not can_copy_descriptors():
            self.skipTest("needs Linux 5.6")
        # A repetition of a call with two stops would take four switches.
        allowed = self.run_waiters("poll", 0)[1] + WAITERS * 200 * 2
        for kind in ("poll", "large-poll", "masked-poll", "select", "epoll", "read", "accept", "receive",
                     "receive-tcp", "child", "signal", "signal-file"):
            with self.subTest(kind):
                self.assertLess(self.run_waiters(kind)[1], allowed)

    def test_a_waiter_wakes_after_a_change_that_only_the_virtual_network_knows(self):
        for kind in "shut-down-receive", "shut-down-poll", "shut-down-epoll":
            with self.subTest(kind):
                self.run_waiters(kind, 2)

    def test_a_run_is_the_same_if_the_tracer_cannot_copy_descriptors(self):
        def allow_few_files():
            resource.setrlimit(resource.RLIMIT_NOFILE, (64, 64))

        for kind in "select", "epoll", "read", "receive-tcp":
            usual = self.run_waiters(kind)[0]
            for obstacle in refusing(SYS_PIDFD_GETFD), allow_few_files:
                with self.subTest(kind=kind, obstacle=obstacle):
                    self.assertEqual(self.run_waiters(kind, preexec_fn=obstacle)[0], usual)


class WaitersOfAnOrdinaryUser(WaiterCase):
    user = NOBODY

    def test_the_threads_of_a_process_that_is_not_dumpable_wake(self):
        for kind in "poll", "epoll", "read":
            self.run_waiters(kind, variables={"NOT_DUMPABLE": "1"})
