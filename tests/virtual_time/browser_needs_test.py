"""What a browser needs of a host, without a browser. scripts/check-linux runs Chromium itself."""
import subprocess
import sys

from linux_case import LinuxCase
from project_case import NOBODY

UNEMULATED = "which virtual time does not emulate"
SIBLING = "threading.Thread(target=threading.Event().wait, daemon=True).start()"


class Needs(LinuxCase):
    def need(self, name):
        return f"{self.node('browser_needs.py')} {name}"

    def on_linux(self, name):
        return subprocess.run([sys.executable, "-S", "browser_needs.py", name], cwd=self.directory, check=True,
                              stdout=subprocess.PIPE, text=True).stdout.splitlines()

    def test_an_emulated_file_is_open_only_for_reading(self):
        self.assertEqual(self.run_load(self.need("system_files")), self.on_linux("system_files"))

    def test_credentials_have_the_ids_that_programs_see(self):
        self.assertEqual(self.run_load(self.need("credentials")), ["b'a' True", "b'a' True", "b'bc' True"])

    def test_optional_features_are_absent(self):
        self.assertEqual(self.run_load(self.need("probes")), ["-1 ENOSYS", "ENOTTY", "True"])

    def test_a_watch_without_an_event_is_repeatable(self):
        self.assertEqual(self.run_load(self.need("quiet_watches")), ["[]", "True"])

    def test_an_event_wakes_its_reader_and_is_reported(self):
        self.write(load=self.need("own_event"))
        self.assertEqual(self.run_application().obstacles, [f"test read an event of inotify, {UNEMULATED}"])
        self.assertEqual(self.said_by("test"), ["True"])

    def test_an_event_from_another_host_is_reported_even_if_it_is_never_read(self):
        volumes = ["inbox:./inbox"]
        self.write({"reader": {"command": self.need("foreign_event") + "; sleep 1d", "volumes": volumes}},
                   load="sleep 1; touch inbox/letter", steps={"volumes": volumes})
        self.assertEqual(self.run_application().obstacles,
                         [f"test caused an event of inotify for another program, {UNEMULATED}"])


class OrdinaryNeeds(Needs):
    user = NOBODY

    def test_the_sandbox_of_a_browser_is_named(self):
        self.write(load="unshare --user --net true")
        run = self.run_application(status=2)
        self.assertIn("as Chromium does without --no-sandbox", run.said)
        self.assertNotIn("infinite loop", run.said)


class Computing(LinuxCase):
    def steps_in(self, seconds):
        """The loop is calibrated outside, where the clock of CPU time is real."""
        calibration = "import time; start = time.process_time(); sum(range(10**7)); print(time.process_time() - start)"
        return int(10**7 * seconds / float(subprocess.check_output([sys.executable, "-S", "-c", calibration])))

    def obstacles_of(self, prelude, seconds):
        count = self.steps_in(seconds)
        self.write(load=self.script(f"import mmap, threading\n{prelude}\nprint(sum(range({count})))"))
        run = self.run_application()
        self.assertEqual(self.said_by("test"), [str(count * (count - 1) // 2)])
        return run.obstacles

    def test_a_single_thread_is_not_interrupted(self):
        self.assertEqual(self.obstacles_of("", 2), [])

    def test_a_runtime_that_generates_code_is_not_interrupted(self):
        code = "code = mmap.mmap(-1, 1 << 20, mmap.MAP_PRIVATE, mmap.PROT_READ | mmap.PROT_EXEC)"
        self.assertEqual(self.obstacles_of(f"{SIBLING}\n{code}", 2), [])

    def test_any_other_thread_is_interrupted_but_does_not_spin(self):
        self.assertEqual(self.obstacles_of(SIBLING, 4), ["test had to be interrupted while computing or spinning"])
