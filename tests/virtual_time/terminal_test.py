"""What `bruit` shows on a terminal, what it says that it has tested, and what `bruit doctor` finds."""
import contextlib
import os
import pty
import re
import shutil
import subprocess
import termios
from unittest import mock

from harness import BRUIT, SYS_PERSONALITY, SYS_PTRACE, SYS_UNSHARE, Case, copy_bruit, refusing
from project_case import NOBODY

ESCAPE = re.compile(r"\x1b\[[0-9;]*[A-Za-z]")
FAILING_APPLICATION = 'version = 2\ncheck = "exit 1"\n[services]\na = "sleep 1d"\n'


class Terminal(Case):
    needs_virtual_time = False

    def on_terminal(self, columns, *words, **variables):
        master, slave = pty.openpty()
        termios.tcsetwinsize(slave, (24, columns))
        environment = {**os.environ, "TERM": "xterm", "NO_COLOR": "", **variables}
        shown = b""
        with subprocess.Popen([BRUIT, *words], stdout=slave, stderr=slave, cwd=self.directory, env=environment):
            os.close(slave)
            with contextlib.suppress(OSError):  # Linux reports the end of a terminal as an error.
                while chunk := os.read(master, 65536):
                    shown += chunk
        os.close(master)
        return shown.decode()

    def lines(self, columns, *words):
        """What remains visible: a carriage return begins its line again."""
        return [line.rpartition("\r")[2] for line in ESCAPE.sub("", self.on_terminal(columns, *words)).split("\r\n")]

    def piped(self, *words, cwd="."):
        return subprocess.run([BRUIT, *words], cwd=self.directory / cwd, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, check=False)

    def test_tables_and_help_fit(self):
        for command in ("challenge 3d --sim --seed 1 --no-report --no-trace", "sim --time-limit 1 --seeds 0..1",
                        "sweep --strategy tree,flood --time-limit 1 --seeds 0..1", "explore --count",
                        "hunt --strategy rounds --seed 1 --tests 10", "", "--help", "hunt -h", "test --help"):
            for columns in (50,) if "3d" in command else (80, 50):
                wide = [line for line in self.lines(columns, *command.split()) if len(line) > columns]
                self.assertEqual(wide, [], command)

    def test_notes_lists_and_explanations_fit_and_lose_no_word(self):
        (self.directory / "Procfile").write_text("web: sleep 1d\nrelease: true\n")
        self.piped(*"test --strategy flood --faults loss=0.5 --seed 1 --time-limit 2 --no-report".split())
        for command, part in (("explain latest", "The test is INVALID"), ("init", "  bruit hunt --app bruit.toml"),
                              ("hunt --strategy rounds --for 1 --tests 1 --seed 1", "note: --for without a unit")):
            shown = self.lines(60, *command.split())
            self.assertIn(part, "\n".join(shown))
            self.assertEqual([line for line in shown if len(line) > 60], [], command)
        self.assertEqual(" ".join(self.lines(60, "explain")).split(), self.piped("explain").stdout.split())
        self.assertIn("\x1b[1;31mThe test is INVALID", self.on_terminal(80, "explain"))

    def test_a_finding_in_place_of_a_run_leads_to_replay(self):
        self.piped(*"hunt --strategy flood --seed 1 --tests 10 --kinds cut --shrink-tests 0".split())
        shutil.copy(next(self.directory.glob("store/hunt/*/finding.txt")), self.directory)
        for command in "explain", "report", "check":
            ended = self.piped(command, "finding.txt")
            self.assertEqual(ended.returncode, 254)
            self.assertIn("`bruit replay finding.txt`", ended.stdout)

    def test_only_a_terminal_without_no_color_gets_colours(self):
        words = "challenge 3a --sim --seed 1 --no-report".split()
        self.assertIn("\x1b[1;32mpassed\x1b[0m", self.on_terminal(80, *words))
        self.assertNotRegex(self.on_terminal(80, *words, NO_COLOR="1"), r"\x1b\[[0-9;]*m")
        self.assertNotIn("\x1b", self.on_terminal(80, *words, TERM="dumb") + self.piped(*words).stdout)

    def test_a_finding_is_announced_at_once_and_ends_with_its_headline_only_on_a_terminal(self):
        words = "hunt --strategy flood --seed 1 --jobs 1 --tests 10 --faults cut".split()
        shown = "\n".join(self.lines(120, *words))
        self.assertRegex(shown, r"\nFound a failure after \d+ runs?: lost value.*\nReplay +bruit replay store/.*\n$")
        self.assertRegex(shown, r"(?m)^Report +store/hunt/")
        self.assertRegex("\n".join(self.lines(120, "replay", "latest", "--strategy", "flood")),
                         r"\nStill fails, in the same run: lost value.*\nRerun +bruit test .*\n$")
        self.assertRegex(
            self.piped(*words).stdout,
            r"(?s)\nfound a failure, examining it: lost value.*\nFound a failure after .*\nReport: /\S+\n$")

    def test_a_command_without_a_subject_names_the_remedy(self):
        (self.directory / "project/tests").mkdir(parents=True)
        (self.directory / "project/bruit.toml").write_text(FAILING_APPLICATION)
        for command in "test", "hunt":
            self.assertIn("`bruit init`", self.piped(command).stdout)
            ended = self.piped(command, cwd="project/tests")
            self.assertEqual(ended.returncode, 254)
            self.assertIn("Did you mean --app ../bruit.toml?", ended.stdout)
        self.assertIn("did you mean --app other.toml?", self.piped("test", "other.toml", cwd="project").stdout)

    def test_the_manual_page_has_every_key_of_an_application(self):
        page = self.piped("manual").stdout.partition(".SH COMMANDS")[0].replace("\\-", "-")
        described = set(re.findall(r"[a-z-]+", " ".join(re.findall(r"(?m)^\\fB\\&(.*)\\fR$", page))))
        for text in 'zzzz = 1', 'check = "true"\n[services]\na = { image = "a", zzzz = 1 }':
            (self.directory / "bruit.toml").write_text(text)
            keys = re.search("the keys are (.*)", self.piped("test", "--app", ".").stdout)[1].split(", ")
            self.assertEqual(set(keys) - described, set())

    def test_a_new_or_empty_store_ignores_itself(self):
        (self.directory / "empty").mkdir()
        for store in "new", "empty":
            self.piped("test", "--strategy", "rounds", "--time-limit", "1", "--no-report", "--store", store)
        self.piped(*"hunt --strategy flood --seed 1 --tests 10 --kinds cut --shrink-tests 0 --store found".split())
        for store in "new", "empty", "found":
            self.assertIn("*", (self.directory / store / ".gitignore").read_text().splitlines())


class Doctor(Case):
    def doctor(self, engine="true", **options):
        """Returns the exit status, and the text on each missing ability. No test may reach a real engine."""
        self.directory.chmod(0o777)
        program = copy_bruit(self.directory) if "user" in options else BRUIT
        ended = subprocess.run([program, "doctor"], cwd=self.directory, capture_output=True, text=True, check=False,
                               env={**os.environ, "CONTAINER_ENGINE": engine}, **options)
        rows = re.findall(r"(?m)^(\S.*?)  +(ok|missing)\n((?:  .*\n)*)", ended.stdout)
        self.assertEqual(len(rows), 5 + (options.get("user", os.geteuid()) == 0), ended.stdout + ended.stderr)
        return ended.returncode, {name: text for name, state, text in rows
                                  if state == "missing" and name != "other users"}

    def has_private_files(self, **options):
        (self.directory / "bruit.toml").write_text(FAILING_APPLICATION)
        program = self.directory / "bruit" if "user" in options else BRUIT
        ended = subprocess.run([program, "test", "--no-report", "--store", f"store-{len(options)}"], cwd=self.directory,
                               capture_output=True, text=True, check=False, **options)
        is_refused = "private files are unavailable" in ended.stderr
        self.assertEqual(ended.returncode, 254 if is_refused else 1, ended.stderr)
        return not is_refused

    def test_it_agrees_with_a_test_for_each_user(self):
        for options in [{}] + [{"user": NOBODY, "group": NOBODY, "extra_groups": []}] * (os.geteuid() == 0):
            status, missing = self.doctor(**options)
            self.assertNotIn("virtual time", missing)
            self.assertEqual([status == 0, "private files" not in missing], [self.has_private_files(**options)] * 2)

    def test_without_namespaces_private_files_and_images_are_missing(self):
        status, missing = self.doctor(preexec_fn=refusing(SYS_UNSHARE))
        self.assertEqual((status, missing.keys() - {"deterministic runs"}), (1, {"private files", "images"}))
        self.assertRegex(missing["private files"], r"Cause: .*\n  Consequence: .*\n  Remedy: .*namespaces")
        self.assertFalse(self.has_private_files(preexec_fn=refusing(SYS_UNSHARE)))

    @mock.patch.dict(os.environ, LSAN_OPTIONS="detect_leaks=0")  # LeakSanitizer needs ptrace.
    def test_without_ptrace_only_the_engine_remains(self):
        status, missing = self.doctor(preexec_fn=refusing(SYS_PTRACE))
        self.assertEqual((status, len(missing)), (1, 4))
        self.assertRegex(missing["virtual time"], r"refuses ptrace.*\n  Consequence: .*\n  Remedy: .*ptrace_scope")
        refused = self.virtual("--bin", "/bin/true", status=254, preexec_fn=refusing(SYS_PTRACE))
        self.assertIn("bruit doctor", refused.said)

    def test_an_engine_and_fixed_addresses_are_optional(self):
        status, _ = self.doctor()
        without, missing = self.doctor(engine="false", preexec_fn=refusing(SYS_PERSONALITY))
        self.assertEqual(without, status)
        self.assertIn("`false image ls` failed", missing["container engine"])
        self.assertIn("address randomisation", missing["deterministic runs"])
