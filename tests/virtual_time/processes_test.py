"""The processes of a host: their named pipes, their files in /proc, and the signals with which they start."""
import os
import signal
import subprocess

from application_case import DATE, PYTHON
from harness import NODES
from linux_case import LinuxCase
from project_case import NOBODY

MEETING = "mkfifo pipe; cat pipe & echo hello > pipe; wait; rm pipe"


class Pipes(LinuxCase):
    def test_they_behave_as_on_linux(self):
        self.node("differential.py")
        command = self.node("named_pipes.py").replace("named_pipes.py", "-B $OLDPWD/named_pipes.py")
        (self.top / "real").mkdir()
        on_linux = subprocess.run(f"cd ../real; {command}", shell=True, cwd=self.directory, capture_output=True,
                                  text=True, check=True, timeout=120).stdout.splitlines()
        self.maxDiff = None
        self.assertEqual(self.run_load(f"cd $BRUIT_DIR; {command}"), on_linux)

    def test_the_private_files_of_a_service_can_have_one_across_a_power_cut(self):
        self.write({"s": "mkfifo kept; sync; cat kept & sleep 1; echo hello > kept; cat kept"},
                   load="sleep 5")
        run = self.run_application(*self.faults("2s power-cut s", "3s restart s"))
        self.assertEqual((self.said_by("s").count("hello"), run.obstacles), (2, []))

    def test_one_among_real_files_works_and_is_reported(self):
        self.write(files="shared", load=MEETING)
        run = self.run_application()
        self.assertEqual(self.said_by("test"), ["hello"])
        self.assertIn("test used a named pipe", run.obstacles)


class Files(LinuxCase):
    def test_they_agree_with_system_calls_and_repeat(self):
        self.assertEqual(self.run_load(self.node("process_files.py"))[-1], "checked")

    def test_they_do_not_depend_on_the_session_of_bruit(self):
        usual = self.run_load("ps -o pid,sid,pgid; " + self.node("process_files.py"))
        ways = [["setsid", "--wait"]]
        if self.user is None and os.geteuid() == 0:
            ways.append(["unshare", "--pid", "--fork", "--mount-proc"])  # as by `docker exec`
        for prefix in ways:
            with self.subTest(prefix):
                if subprocess.run([*prefix, "true"], capture_output=True).returncode != 0:
                    self.skipTest("this machine refuses the namespace")
                self.bruit("test", "--app", "bruit.toml", "--seed", 1, "--date", DATE, "--no-report", prefix=prefix)
                self.assertEqual(self.said_by("test"), usual)

    def test_ps_lists_only_the_processes_of_its_host(self):
        said = self.run_load("sleep 7 & sleep 1; ps -eo args | grep ^sleep; pkill sleep; wait; ps aux > /dev/stderr",
                             {"other": "sleep 1d"})
        self.assertEqual(said[0], "sleep 7")
        self.assertEqual([line.split()[10] for line in said[1:] if "Terminated" not in line],
                         ["COMMAND", "/bin/sh", "ps"])


def ignore_and_block_signals():
    for number in signal.valid_signals() - {signal.SIGKILL, signal.SIGSTOP}:
        signal.signal(number, signal.SIG_IGN)
    signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())


class Signals(LinuxCase):
    def test_a_host_inherits_no_ignored_or_blocked_signal(self):
        self.write(load="grep -E 'Sig(Ign|Blk)' /proc/self/status; sh -c 'kill -HUP $$; echo survived' || true")
        usual = self.run_application().results["trace-hash"]
        run = self.bruit("test", "--app", ".", "--seed", 1, "--date", DATE, preexec_fn=ignore_and_block_signals)
        self.assertEqual(self.said_by("test"), [f"SigBlk:\t{0:016}", f"SigIgn:\t{0:016}", "Hangup"])
        self.assertEqual(run.results["trace-hash"], usual)

    def test_a_node_in_real_time_inherits_none_either(self):
        echo = f"{PYTHON} {NODES / 'probes.py'} echo"
        self.bruit("test", "-w", "echo", "--node-count", 1, "--time-limit", 0.2, "--no-report",
                   "--bin", "/bin/sh", "--", "-c", f"sh -c 'kill -HUP $$'; echo $? >&2; exec {echo}",
                   preexec_fn=lambda: signal.signal(signal.SIGHUP, signal.SIG_IGN))
        self.assertEqual(self.log()[-1], "129")


class OrdinaryPipes(Pipes):
    user = NOBODY


class OrdinaryFiles(Files):
    user = NOBODY
