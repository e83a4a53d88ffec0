"""Only the user's own steps change real files, whether the machine allows namespaces or not."""
import contextlib
import fcntl
import functools
import itertools
import os
import shutil
import sqlite3
import subprocess
import tempfile
import unittest
from pathlib import Path

from application_case import findings_of, toml
from file_calls import ADMINISTRATIVE, CHANGES, FAILING, PRELUDE, WITHOUT_EFFECT_ON_FILES
from project_case import NOBODY, ProjectCase

GET_FLAGS = 0x80086601
ROWS = {**CHANGES, **FAILING}
# Each sets $file and $directory for the victims in $real. With namespaces, no hard link can lead into $BRUIT_DIR.
ROUTES = {
    "direct": "file=$real/file directory=$real/directory",
    "linked directory": "ln -s $real $own; file=$own/file directory=$own/directory",
    "symbolic link": "file=$own directory=$own.d; ln -s $real/file $file; ln -s $real/directory $directory",
    "hard link": "file=$own directory=$real/directory; ln $real/file $file || file=$real/twin",
}
SUBJECTS = {
    "service": lambda command: {"services": {"s": f"{command}; sleep 1d"}, "load": "sleep 30"},
    "job": lambda command: {"services": {"s": {"command": command, "once": True}}},
    "prepare": lambda command: {"services": {"s": {"prepare": command, "command": "cat tried; sleep 1d"}}},
    "command": lambda command: {"load": command},
}


@functools.cache
def allowed_calls():
    """The numbers of the calls that the sandbox does not fail with ENOSYS, by name."""
    listed = subprocess.run(os.environ["RUN_IN_SANDBOX"], capture_output=True, text=True, check=True)
    return {name.removesuffix("()"): number for number, name, call_class in map(str.split, listed.stdout.splitlines())
            if call_class != "absent"}


def state_of(path):
    if not path.exists():
        return None
    status = path.lstat()
    state = [status.st_ino, status.st_mode, status.st_uid, status.st_gid, status.st_mtime_ns]
    if path.is_file():
        state += [path.read_bytes(), {name: os.getxattr(path, name) for name in os.listxattr(path)}]
        with path.open() as file, contextlib.suppress(OSError):
            state.append(fcntl.ioctl(file, GET_FLAGS, bytes(8)))
    return state


class RealCase(ProjectCase):
    def write_file(self, **keys):
        self.put("bruit.toml", "".join(f"{key} = {toml(value)}\n"
                                       for key, value in {"version": 2, "check": "true", **keys}.items()))

    def run_unprotected(self, *flags, status=0):
        return self.bruit("test", "--seed", 1, "--no-report", *flags, status=status, **self.without_namespaces())


class Table(unittest.TestCase):
    def test_it_has_each_call_that_the_sandbox_allows(self):
        known = {row.split()[0] for row in ROWS} | {*ADMINISTRATIVE, *WITHOUT_EFFECT_ON_FILES}
        self.assertEqual(set(allowed_calls()) - known, set())


class Calls(RealCase):
    def setUp(self):
        super().setUp()
        self.rows = [row for row in ROWS if row.split()[0] in allowed_calls()]
        self.victims = 0
        for index, row in enumerate(self.rows):
            self.put(f"{index}.pl", PRELUDE + ROWS[row])
        self.run_program("--version")
        self.keeps_owners = True

    def attempt(self, row, route):
        """Returns the shell command, and the states of its new victims."""
        self.victims += 1
        real = self.put(f"real/{self.victims}/file", "precious").parent
        (real / "directory").mkdir()
        with contextlib.suppress(OSError):
            os.setxattr(real / "file", "user.note", b"old")
        if route == "hard link" and self.has_namespaces:
            os.link(real / "file", real / "twin")
        for path in real.parent, real, *real.iterdir():
            os.utime(path, (1, 1))
            if self.user is not None:
                os.chown(path, self.user, self.user)
        numbers = " ".join(f"SYS_{name}={allowed_calls()[name]}"
                           for name in ("read", "mmap", "io_setup", "name_to_handle_at"))
        return (f"real={real} own=$BRUIT_DIR/{self.victims}; {ROUTES[route]}; {numbers} "
                f"perl {self.rows.index(row)}.pl {allowed_calls()[row.split()[0]]} $file $directory",
                {path: state_of(path) for path in real.iterdir()})

    @staticmethod
    def changed(states):
        return [path for path, state in states.items() if state_of(path) != state]

    def is_harmful(self, row, route):
        """The control: whether the attempt changes its victims without bruit."""
        command, states = self.attempt(row, route)
        subprocess.run(command, shell=True, check=True, cwd=self.directory, user=self.user,
                       env={"PATH": "/usr/bin:/bin", "BRUIT_DIR": self.home})
        return bool(self.changed(states))

    def test_with_namespaces_each_call_changes_only_a_copy(self):
        self.need_private_files()
        self.has_namespaces = True
        for subject in SUBJECTS:
            attempts = {(row, route): self.attempt(row, route) for row in self.rows for route in ROUTES}
            self.put("all.sh", "\n".join([*(command for command, _ in attempts.values()), "echo all | tee tried"]))
            self.write_file(**SUBJECTS[subject]("sh all.sh"))
            self.bruit("test", "--seed", 1, "--no-report")
            self.assertIn("all", self.output("test" if subject == "command" else "s"))
            self.assertEqual([each for each, (_, states) in attempts.items() if self.changed(states)], [], subject)

    def test_without_namespaces_the_test_ends_before_each_call(self):
        self.has_namespaces = False
        harmful = {(row, route) for row in self.rows for route in ROUTES if self.is_harmful(row, route)}
        # The others depend on the kernel, the file system or the user.
        self.assertEqual([row for row in self.rows if row in CHANGES and (row, "direct") not in harmful and not any(
            part in row for part in ("attr", "ioctl", "chown", "fchmodat2", "madvise", "io_submit"))], [])
        # Each attempt needs a test of its own. The subjects take turns, so that each meets every row and every route.
        for (index, row), (turn, route) in itertools.product(enumerate(self.rows), enumerate(ROUTES)):
            subject = list(SUBJECTS)[(index + turn) % len(SUBJECTS)]
            with self.subTest(subject=subject, row=row, route=route):
                command, states = self.attempt(row, route)
                self.write_file(**SUBJECTS[subject](command))
                run = self.run_unprotected(status=(0, 255 if subject == "prepare" else 2))
                self.assertEqual(self.changed(states), [])
                if row in CHANGES and (route == "direct" or (row, route) in harmful):
                    self.assertIn("would have changed the real file", run.said)


class OrdinaryCalls(Calls):
    user = NOBODY


class Fallback(RealCase):
    def test_a_prepare_does_not_delete_the_real_data_and_the_note_comes_first(self):
        data = self.put("data/dev.db", "orders")
        self.write_file(services={"db": {"prepare": "rm -rf data; mkdir data", "command": "sleep 1d"}})
        for command in "test", "hunt":
            said = self.bruit(command, status=255, **self.without_namespaces()).said
            self.assertRegex(said, r'(?s)note: private files are unavailable.*`prepare` of db would have changed the '
                                   r'real file data/dev.db.*shared = \["data"\].*can then change or delete')
        self.assertEqual(data.read_text(), "orders")

    def test_a_project_below_a_directory_that_hosts_would_hide(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory(dir="/dev/shm")))
        notes = self.put("notes", "mine")
        self.write_file(services={"s": "rm -f notes; sleep 1d"})
        if self.user is not None:
            shutil.chown(self.directory, self.user)
        run = self.run_application(status=2)
        self.assertIn("do not share the whole project", findings_of(run, "doubt")["real-file"])
        self.assertEqual((notes.read_text(), findings_of(run, "violation")), ("mine", {}))

    def test_new_shared_and_cached_files_and_devices_may_change(self):
        for name in "out/log", "__pycache__/old", "fixture":
            self.put(name, "old")
        job = ("set -e; mkdir -p new; echo a >> new/file; chmod 600 new/file; mv of-prepare new; cat <> fixture; "
               "echo a > $BRUIT_DIR/own; ln $BRUIT_DIR/own $BRUIT_DIR/link; echo b >> $BRUIT_DIR/link; "
               "echo a > out/log; rm -f __pycache__/old; echo > /dev/null; echo > /dev/stderr; chmod u+r fixture")
        self.write_file(shared=["out"], setup="echo a > of-setup", load="sleep 1", check="test ! -e of-setup",
                        services={"job": {"prepare": "touch of-prepare $BRUIT_DIR/own", "command": job, "once": True},
                                  "s": "until rm of-setup; do sleep 0.3; done; sleep 1d"})
        before = self.real_files()
        for _ in range(2):
            self.run_unprotected("--test-count", 2)
        del before[self.directory / "__pycache__/old"]
        self.assertEqual(self.real_files(), {**before, self.directory / "out/log": b"a\n"})

    def test_the_tests_of_a_search_may_change_what_another_has_created(self):
        self.write_file(services={"s": "echo up >> log; sleep 1d"}, load="sleep 1")
        hunt = self.hunt("--kinds", "kill", "--tests", 5, **self.without_namespaces())
        self.assertEqual((hunt.results["undecided"], (self.directory / "log").exists()), (0, False))

    def test_new_files_are_removed_unless_they_are_shared_or_a_step_has_used_their_path(self):
        for name in "edited", "moved", "linked":
            self.put(name, "mine")
        self.write_file(shared=["out"], setup="sed -i s/m/M/ edited; mv moved $BRUIT_DIR", check="touch reports/own",
                        load="sed -i s/e/E/ edited; mv $BRUIT_DIR/moved back; mkdir -p a/b reports; ln -s ../linked a; "
                             "touch a/b/c index.lock reports/log out/new; mv a renamed")
        self.run_unprotected()
        self.assertEqual({str(path.relative_to(self.directory)) for path in self.real_files()},
                         {"bruit.toml", "edited", "back", "linked", "reports", "reports/own", "out", "out/new"})

    def test_a_real_database_can_be_read_but_is_not_changed_through_a_new_log(self):
        sql = self.script("import sqlite3, sys, time\ndatabase = sqlite3.connect(sys.argv[1])\n"
                          "print(*database.execute(sys.argv[2]), flush=True); time.sleep(999)")
        for mode in "wal", "delete":
            with contextlib.closing(sqlite3.connect(self.directory / mode)) as database:
                database.executescript(f"pragma journal_mode = {mode}; create table t as select 7")
            for statement, status in ("drop table t", 2), ("select * from t", 0):
                self.write_file(services={"s": f"{sql} {mode} '{statement}'"})
                before = self.real_files()
                self.assertEqual(f"real file {mode} with" in self.run_unprotected(status=status).said, status == 2)
                self.assertEqual(self.real_files(), before)
            self.assertEqual(self.said_by("s"), ["(7,)"])

    def test_a_change_that_only_a_fault_causes_makes_a_search_inconclusive(self):
        notes = self.put("notes", "mine")
        self.write_file(services={"s": "trap 'rm notes; exit' TERM; sleep 1d & wait"}, load="sleep 1")
        hunt = self.hunt(status=2, **self.without_namespaces())
        self.assertIn("The service s would have changed the real file notes", hunt.said)
        self.assertEqual((hunt.results["found"], notes.read_text()), (False, "mine"))

    def test_the_setup_and_the_check_of_a_command_are_steps_of_the_user(self):
        notes, report = self.put("notes", "mine"), self.put("report")
        steps = {"setup": "cp -al notes $BRUIT_DIR; echo setup > report", "check": "echo check >> report"}
        self.write_file(load="cd $BRUIT_DIR; echo new > draft; mv draft notes", **steps)
        self.run_unprotected()
        self.assertEqual(report.read_text(), "setup\ncheck\n")
        self.write_file(load="echo new > $BRUIT_DIR/notes", **steps)
        self.assertIn("is a hard link", self.run_unprotected(status=2).said)
        self.assertEqual(notes.read_text(), "mine")


class Commands(RealCase):
    def test_all_steps_share_private_files_that_the_faults_reach(self):
        self.need_private_files()
        self.put("notes", "b\na\n")
        self.write_file(setup="echo c >> notes", load="sort notes > sorted; cat sorted > notes", check="grep c notes")
        before = self.real_files()
        for kind in "kill", "disk-full", "power-cut":
            self.assertRegex(self.hunt("--kinds", kind, "--shrink-tests", 0, status=1).said, r"\./(notes|sorted)")
        self.assertEqual(self.real_files(), before)


class OrdinaryFallback(Fallback):
    user = NOBODY


class OrdinaryCommands(Commands):
    user = NOBODY
