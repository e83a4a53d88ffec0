"""What a browser needs of a host, without a browser. scripts/check-linux runs Chromium itself."""
import subprocess
import sys

from linux_case import LinuxCase
from project_case import NOBODY

UNEMULATED = "which virtual time does not emulate"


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
    def test_a_step_computes_for_seconds_without_a_call(self):
        # The loop is calibrated outside, where the clock of CPU time is real.
        calibration = "import time; start = time.process_time(); sum(range(10**7)); print(time.process_time() - start)"
        seconds = float(subprocess.check_output([sys.executable, "-S", "-c", calibration]))
        count = int(10**7 * 4 / seconds)
        self.write(load=self.script(f"print(sum(range({count})))"))
        self.assertEqual(self.run_application().obstacles, [])
        self.assertEqual(self.said_by("test"), [str(count * (count - 1) // 2)])
