"""What ordinary software does leaves a run repeatable: locks of its own files, timers of CPU time, and caches."""
import importlib.util
import os
import shlex
import shutil
import subprocess
import sys

from harness import NODES
from server_case import PROBES, PYTHON, ServerCase, command

TAG = "Signature: 8a477f597d28d172789f06886806bc55\n"

CPU_TIMERS = '''
import ctypes, signal, threading, time

library = ctypes.CDLL("librt.so.1")
timers = []
by_id = time.pthread_getcpuclockid(threading.get_ident())
for clock in time.CLOCK_PROCESS_CPUTIME_ID, time.CLOCK_THREAD_CPUTIME_ID, by_id:
    timers.append(ctypes.c_void_p())
    assert library.timer_create(clock, None, ctypes.byref(timers[-1])) == 0
    assert library.timer_settime(timers[-1], 0, (ctypes.c_long * 4)(2, 0, 1, 0), None) == 0
signal.setitimer(signal.ITIMER_VIRTUAL, 1, 2)
signal.setitimer(signal.ITIMER_PROF, 3)
time.sleep(5)
for timer in timers:
    setting = (ctypes.c_long * 4)()
    library.timer_gettime(timer, setting)
    print(*setting)
print(*signal.getitimer(signal.ITIMER_VIRTUAL), *signal.setitimer(signal.ITIMER_PROF, 0),
      *signal.getitimer(signal.ITIMER_PROF), *signal.getitimer(signal.ITIMER_REAL))
'''

HAPROXY = '''
defaults
  mode http
  timeout connect 1s
  timeout client 1s
  timeout server 1s
frontend front
  bind :8000
  http-request return status 200 content-type text/plain string hello
'''


class OrdinaryCase(ServerCase):
    def serve(self, server, *faults, flags=(), **options):
        run = self.probe(f"{server} && exec sleep 1000", *faults, nodes=1, flags=flags, **options)
        self.skip_unless_repeatable(run.results)
        return run

    def need(self, program):
        if not shutil.which(program):
            self.skipTest(f"{program} is not installed")


class Locks(OrdinaryCase):
    def test_waits_end_as_on_linux(self):
        script = NODES / "file_locks.py"
        on_linux = subprocess.run(f"exec {command(script, self.directory)}", shell=True, check=True, timeout=120,
                                  stderr=subprocess.PIPE, text=True).stderr.splitlines()
        run = self.serve(command(script), flags=["--warm-up", 10])
        self.maxDiff = None
        self.assertEqual(self.server_log(), 2 * on_linux)
        self.assertEqual(run.obstacles, [])

    def test_the_directory_of_a_node_without_sockets_counts_too(self):
        self.need("flock")
        node = f'flock "$0/lock" sleep 3 & sleep 1; flock "$0/lock" true; exec {command(PROBES, "echo")}'
        run = self.virtual("-w", "echo", "--node-count", 1, "--time-limit", 1, "--bin", "/bin/sh", "--", "-c", node,
                           "{node}")
        self.assertEqual((run.obstacles, run.results["waited-in-real-time"]), ([], 0))

    def test_a_lock_in_the_project_is_reported_only_among_real_files(self):
        self.need("flock")
        for flags, obstacles in ([], []), (["--shared-files"], ["n0 waited for a file lock"]):
            run = self.serve("{ flock lock sleep 3 & } && sleep 1 && flock lock true", flags=flags)
            self.assertEqual(run.obstacles, obstacles)


class CpuTimers(OrdinaryCase):
    def test_they_keep_their_setting_and_never_expire(self):
        (self.directory / "timers.py").write_text(CPU_TIMERS)
        run = self.serve(f"{PYTHON} timers.py")
        self.assertEqual(self.server_log(), 3 * ["2 0 1 0"] + ["1.0 2.0 3.0 0.0 0.0 0.0 0.0 0.0"])
        self.assertEqual(run.obstacles, [])
        self.assertIn("note: n0 set a timer of CPU time, which never expires", run.said)

    def test_haproxy_repeats(self):
        self.need("haproxy")
        (self.directory / "haproxy.cfg").write_text(HAPROXY)
        client = "import urllib.request as r; print(r.urlopen('http://n0:8000').read().decode())"
        run = self.serve(f'{{ haproxy -db -f haproxy.cfg & }} && sleep 1 && {PYTHON} -c "{client}"',
                         flags=["--check-repeat"])
        self.assertEqual((self.server_log()[-1], run.obstacles), ("hello", []))


class Caches(OrdinaryCase):
    def shared_after_use_of(self, *paths):
        """The server writes and reads each file, and lists its directory."""
        uses = (f"mkdir -p $(dirname {path}) && echo text > {path} && cat {path} && ls $(dirname {path})"
                for path in paths)
        shared = self.serve(" && ".join(uses), flags=["--shared-files"]).results["shared-files"]
        return [os.path.relpath(path, self.directory.resolve()) for path in shared]

    def mark(self, path, text=TAG):
        (self.directory / path).parent.mkdir(exist_ok=True)
        (self.directory / path).write_text(text)

    def test_caches_are_not_shared_files(self):
        self.mark("tagged/CACHEDIR.TAG")
        self.mark("built/README", "This directory holds cached build artifacts from the Go build system.\n")
        self.assertEqual(self.shared_after_use_of(
            "tagged/a", "tagged/deep/er/a", "built/3f/a", "src/__pycache__/a.nbi", ".hypothesis/examples/a",
            "node_modules/.cache/a", "pytest-cache-files-x1/a", ".coverage", ".coverage.n0.12.X"), [])

    def test_what_only_resembles_a_cache_is_shared(self):
        self.mark("false/CACHEDIR.TAG", "Signature: none")
        self.mark("tagged/CACHEDIR.TAG")
        paths = [".cache/a", ".coveragerc", "false/a", "my__pycache__/a", "tagged/../data/a"]
        self.assertLessEqual(set(map(os.path.normpath, paths)), set(self.shared_after_use_of(*paths)))

    def test_a_project_inside_a_cache_has_shared_files(self):
        self.mark("CACHEDIR.TAG")
        self.assertEqual(self.shared_after_use_of("data/a"), ["data/a"])

    def test_pytest_shares_nothing(self):
        if not importlib.util.find_spec("pytest"):
            self.skipTest("pytest is not installed")
        (self.directory / "test_nothing.py").write_text("def test_nothing():\n    pass\n")
        for _ in "creates its cache", "uses it":
            run = self.serve(f"{shlex.quote(sys.executable)} -m pytest -q test_nothing.py", flags=["--shared-files"])
            self.assertIn("1 passed", self.server_log()[-1])
            self.assertEqual((run.results["shared-files"], run.obstacles), ([], []))
