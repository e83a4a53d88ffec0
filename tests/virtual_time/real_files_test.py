"""No command of a test changes a real file, and without namespaces none starts."""
import contextlib
import fcntl
import functools
import os
import re
import shutil
import sqlite3
import subprocess
import tempfile
import unittest
from pathlib import Path

from application_case import findings_of, toml
from file_calls import ADMINISTRATIVE, CHANGES, FAILING, PRELUDE, WITHOUT_EFFECT_ON_FILES
from harness import IS_EXHAUSTIVE, NODES, python
from project_case import NOBODY, ProjectCase, notes_of

GET_FLAGS = 0x80086601
ROWS = {**CHANGES, **FAILING}
# Each sets $file and $directory for the victims in $real. No hard link can lead into $BRUIT_DIR.
ROUTES = {
    "direct": "file=$real/file directory=$real/directory",
    "linked directory": "ln -s $real $own; file=$own/file directory=$own/directory",
    "symbolic link": "file=$own directory=$own.d; ln -s $real/file $file; ln -s $real/directory $directory",
    "cache": "file=$real/file directory=$real/directory",
    "hard link": "file=$own directory=$real/directory; ln $real/file $file || file=$real/twin",
}
TAG = "Signature: 8a477f597d28d172789f06886806bc55"
IDLE = {"s": "sleep 1d"}
# Each kind of command, with the keys of a file that runs it. A server has no such file.
SUBJECTS = {
    "service": lambda command: {"services": {"s": f"{command}; sleep 1d"}, "load": "sleep 30"},
    "job": lambda command: {"services": {"s": {"command": command, "once": True}}},
    "health check": lambda command: {"services": {"s": {"command": "sleep 1d", "healthcheck": command}}},
    "prepare": lambda command: {"services": {"s": {"prepare": command, "command": "sleep 1d"}}},
    "setup": lambda command: {"services": IDLE, "setup": command},
    "load": lambda command: {"services": IDLE, "load": command},
    "check": lambda command: {"services": IDLE, "load": "true", "check": command},
    "command": lambda command: {"load": command},
    "setup of a command": lambda command: {"load": "true", "setup": command},
    "check of a command": lambda command: {"load": "true", "check": command},
    "server": None,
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
        self.put("bruit.toml", "".join(f"{key} = {toml(value)}\n" for key, value in {"check": "true", **keys}.items()))

    def server_flags(self, command, nodes=1):
        return ["-w", "echo", "--node-count", nodes, "--server", f"{command}; sleep 1d",
                *python("-S", self.put("probes.py", (NODES / "probes.py").read_text()), "echo")]

    def flags_for(self, subject, command, **keys):
        if subject == "server":
            (self.directory / "bruit.toml").unlink(missing_ok=True)
            return self.server_flags(command)
        self.write_file(**SUBJECTS[subject](command), **keys)
        return []

    def run_test(self, *flags, **options):
        return self.bruit("test", "--seed", 1, "--no-report", *flags, **options)


class Table(unittest.TestCase):
    def test_it_has_each_call_that_the_sandbox_allows(self):
        known = {row.split()[0] for row in ROWS} | {*ADMINISTRATIVE, *WITHOUT_EFFECT_ON_FILES}
        self.assertEqual(set(allowed_calls()) - known, set())


class Calls(RealCase):
    subjects = tuple(SUBJECTS)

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
        if route == "cache":
            (real / "CACHEDIR.TAG").write_text(TAG)
        (real / "directory").mkdir()
        with contextlib.suppress(OSError):
            os.setxattr(real / "file", "user.note", b"old")
        if route == "hard link":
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

    def test_each_call_is_harmful_without_bruit(self):
        # The others depend on the kernel, the file system or the user.
        doubtful = "attr", "ioctl", "chown", "fchmodat2", "madvise", "io_submit"
        self.assertEqual([row for row in self.rows if row in CHANGES and not any(part in row for part in doubtful)
                          and not self.is_harmful(row, "direct")], [])

    def test_each_call_of_each_command_changes_only_a_copy(self):
        attempts = {(row, route): self.attempt(row, route) for row in self.rows for route in ROUTES}
        self.put("all.sh", "\n".join([*(command for command, _ in attempts.values()), "echo all >> $BRUIT_DIR/tried"]))
        for subject in self.subjects:
            with self.subTest(subject):
                self.run_test(*self.flags_for(subject, "sh all.sh"))
                self.assertTrue(list(self.directory.glob("store/latest/node-folders/*/tried")))
                self.assertEqual([each for each, (_, states) in attempts.items() if self.changed(states)], [])


class OrdinaryCalls(Calls):
    user = NOBODY
    subjects = Calls.subjects if IS_EXHAUSTIVE else ("service", "prepare", "command")


class Refusal(RealCase):
    def test_without_namespaces_no_command_starts(self):
        notes = self.put("notes", "mine")
        for subject in SUBJECTS:
            for command in "test", "hunt":
                with self.subTest(subject=subject, command=command):
                    flags = self.flags_for(subject, "rm notes")
                    ended = self.run_program(command, *flags, **self.without_namespaces())
                    self.assertEqual((ended.returncode, notes.read_text()), (254, "mine"), ended.stderr)
                    self.assertRegex(" ".join(ended.stderr.split()),
                                     "private files are unavailable.*seccomp=unconfined.*apparmor=unconfined.*Ubuntu.*"
                                     + ("--shared-files" if subject == "server" else 'files = "shared"'))
                    self.assertFalse((self.directory / "store").exists())

    def test_a_replay_is_refused_too(self):
        self.write_file(load="echo new > notes", check="test -s notes", setup="echo old > notes")
        finding = self.hunt("--kinds", "kill", "--shrink-tests", 0, status=1).results["finding"]
        self.assertEqual(self.run_program("replay", finding, **self.without_namespaces()).returncode, 254)
        self.assertFalse((self.directory / "notes").exists())

    def test_a_project_below_a_directory_that_hosts_would_hide(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory(dir="/dev/shm")))
        notes = self.put("notes", "mine")
        self.write_file(services={"s": "rm -f notes; sleep 1d"})
        if self.user is not None:
            shutil.chown(self.directory, self.user)
        ended = self.run_program("test")
        self.assertEqual((ended.returncode, notes.read_text()), (254, "mine"))
        self.assertIn("Move the project", " ".join(ended.stderr.split()))

    def test_real_files_need_no_namespaces(self):
        for subject in "service", "check", "command", "server":
            with self.subTest(subject):
                flags = self.flags_for(subject, "touch real", files="shared")
                self.run_test(*(["--shared-files", *flags] if flags else []), **self.without_namespaces())
                (self.directory / "real").unlink()


class Defaults(RealCase):
    def test_every_version_has_private_files_and_fails_at_the_first_error(self):
        with contextlib.closing(sqlite3.connect(self.directory / "dev.db")) as database:
            database.execute("create table orders as select 7")
        for version in {}, {"version": 1}, {"version": 2}:
            self.write_file(services={"s": "rm dev.db; sleep 1d"}, check="false; true", load="true", **version)
            before = self.real_files()
            self.assertIn("check-failed", findings_of(self.run_test(status=1), "violation"))
            self.assertEqual(self.real_files(), before)
            self.write_file(services={"s": "sleep 3; exit 1"}, load="sleep 5", **version)
            self.assertIn("service-exit", findings_of(self.run_test(status=1), "violation"))

    def test_a_step_that_a_fault_stops_halfway_damages_nothing(self):
        self.put("settings", "mine")
        small = self.node("small_app.py")
        self.write_file(services={"store": f"{small} store"}, setup="sleep 1",
                        load=f"mv settings saved; {small} ask store ant; mv saved settings")
        before = self.real_files()
        self.hunt("--kinds", "kill", "--tests", 8, status=(0, 2))
        self.assertEqual(self.real_files(), before)

    def test_all_steps_of_a_command_share_private_files_that_the_faults_reach(self):
        self.put("notes", "b\na\n")
        self.write_file(setup="echo c >> notes", load="sort notes > sorted; cat sorted > notes", check="grep c notes")
        before = self.real_files()
        for kind in "kill", "disk-full", "power-cut":
            self.assertRegex(self.hunt("--kinds", kind, "--shrink-tests", 0, status=1).said, r"\./(notes|sorted)")
        self.assertEqual(self.real_files(), before)

    def test_the_run_keeps_new_files_and_lists_changed_ones_and_shared_ones_are_real(self):
        for name in "edited", "removed", "out/old":
            self.put(name, "mine")
        self.write_file(services=IDLE, shared=["out"], setup="echo a > report", load="echo b >> edited; rm removed",
                        check="cat report > out/old")
        self.run_application()
        kept = self.directory / "store/latest/node-folders/test.written"
        self.assertEqual({str(path.relative_to(kept)): sorted(path.read_text().split())
                          for path in kept.rglob("*") if path.is_file()},
                         {"project/report": ["a"], "changed.txt": ["./edited", "./removed"]})
        self.assertEqual((self.directory / "out/old").read_text(), "a\n")

    def test_the_run_keeps_no_real_file_under_a_new_name(self):
        for name in "moved", "linked", "edited":
            self.put(name, "mine")
        self.write_file(services=IDLE, setup="mv moved a; ln linked b || true; sed -i.bak s/mine/other/ edited")
        self.run_application()
        kept = self.directory / "store/latest/node-folders/test.written"
        self.assertEqual([path.name for path in kept.rglob("*") if path.is_file()], ["changed.txt"])
        self.assertIn("./edited.bak", (kept / "changed.txt").read_text().split())

    def test_each_server_has_its_own_files_and_the_run_keeps_them(self):
        snapshot = self.put("dump", "mine")
        self.run_test(*self.server_flags("echo $BRUIT_NODE | tee dump > log", nodes=2))
        self.assertEqual(snapshot.read_text(), "mine")
        self.assertEqual([(self.directory / f"store/latest/node-folders/{node}.written/project/log").read_text()
                          for node in ("n0", "n1")], ["n0\n", "n1\n"])

    def test_a_wiped_server_starts_without_its_private_files(self):
        self.put("faults.txt", "scenario 2\n1s kill n0\n1s restart n0\n2s kill n0\n2s wipe n0\n2s restart n0\n")
        self.run_test("--schedule", "faults.txt", "--time-limit", 3,
                      *self.server_flags("echo start >> log; echo starts: $(wc -l < log); sync"))
        log = "".join(path.read_text() for path in (self.directory / "store/latest").rglob("n0*.log"))
        self.assertEqual(re.findall(r"starts: (\d)", log), ["1", "2", "1"])


class Caches(RealCase):
    def test_no_command_changes_a_real_cache(self):
        self.put("module.py")
        for name in ".venv/library.py", "target/old", "__pycache__/old.pyc":
            self.put(name, "mine")
            self.put(f"{name.split('/')[0]}/CACHEDIR.TAG", TAG)
        self.put("change.sh", f"""PYTHONDONTWRITEBYTECODE= {self.script("import module")}
            rm -rf .venv __pycache__/old.pyc; mkdir -p .venv ~/.cache/tool ~/.cache/fontconfig; touch target/old
            echo '{TAG}' | tee .venv/CACHEDIR.TAG ~/.cache/tool/CACHEDIR.TAG target/new ~/.cache/fontconfig/new""")
        for subject in SUBJECTS:
            with self.subTest(subject):
                flags = self.flags_for(subject, "sh -e change.sh")
                self.run_program("--version")  # It gives the files to the user.
                before = self.real_files(), state_of(self.directory / "target/old")
                self.run_test(*flags)
                self.assertEqual((self.real_files(), state_of(self.directory / "target/old")), before)

    def test_a_cache_that_one_run_fills_does_not_change_the_next(self):
        self.put("cache/fontconfig/CACHEDIR.TAG", TAG)
        self.write_file(services=IDLE, load="[ -e cache/fontconfig/new ] || { sleep 1; touch cache/fontconfig/new; }")
        self.assertIn("a second run was the same", self.run_test("--check-repeat").said)

    def test_steps_that_fill_a_cache_are_told_to_build_outside(self):
        self.put("target/CACHEDIR.TAG", TAG)
        self.write_file(services=IDLE, load="cd target; touch $(seq 30)")
        self.assertRegex(notes_of(self.run_test()), "The steps wrote 30 cache files.*build once outside bruit")
        self.assertIn("The steps wrote 30 cache files", self.hunt("--tests", 1, status=(0, 2)).said)
        for number in range(30):
            self.put(f"target/{number + 1}")
        self.assertEqual(notes_of(self.run_test()), "")

    def test_the_steps_get_a_count_for_go_beside_the_flags_of_the_user(self):
        def flags(**variables):
            self.run_test(variables=variables)
            return self.said_by("test")

        self.write_file(services=IDLE, load="echo $GOFLAGS")
        self.assertEqual(flags(), ["-count=1"])
        (self.home / ".config/go").mkdir(parents=True)
        (self.home / ".config/go/env").write_text("GOPROXY=off\nGOFLAGS=-mod=vendor\n")
        self.assertEqual(flags(), ["-count=1 -mod=vendor"])
        self.assertEqual(flags(GOFLAGS="-race"), ["-count=1 -race"])


class Handover(RealCase):
    def setUp(self):
        super().setUp()
        self.put("conf/old", "mine\n")
        self.put("target/CACHEDIR.TAG", TAG)
        self.put("target/api", "true\n").chmod(0o755)

    def run_with(self, earlier, later, is_service_first, status=0):
        """The two commands run 3 s apart, one in the load and one in the service."""
        commands = earlier, f"sleep 3; {later}"
        service, load = commands if is_service_first else reversed(commands)
        self.write_file(load=f"set +e; {load}; sleep 5", services={"s": f"sleep 1; {service}; sleep 1d"})
        return findings_of(self.run_test(status=status), "doubt")

    def test_reading_what_the_other_side_has_changed_ends_the_test(self):
        for change, use in (("echo 1 > conf/new", "cat conf/new"), ("echo 1 >> conf/old", "cat conf/old"),
                            ("rm conf/old", "cat conf/old"), ("echo : > target/api", "target/api"),
                            ("echo 1 > conf/new", "cat <> conf/new"),
                            ("echo 1 > conf/new", "rm -f conf/new; cat conf/new"),
                            ("echo 1 >> conf/old", "echo 2 >> conf/old; cat conf/old"),
                            ("echo 1 >> conf/old", "mv conf/old conf/moved; cat conf/moved")):
            for is_service_first, event in ((True, r"A step used (conf|target)/\S+ after the service s had changed"),
                                            (False, r"The service s used (conf|target)/\S+ after a step had changed")):
                with self.subTest(change=change, use=use, is_service_first=is_service_first):
                    self.assertRegex(self.run_with(change, use, is_service_first, status=2)["unshared-file"],
                                     f'(?s){event}.*volumes = \\["files:(conf|target)')

    def test_so_does_a_read_of_a_file_that_was_opened_before_the_change(self):
        for is_service_first in True, False:
            self.assertIn("conf/old", self.run_with("exec 3< conf/old; sleep 4; read line <&3", "echo 1 >> conf/old",
                                                    is_service_first, status=2)["unshared-file"])

    def test_a_host_may_read_its_own_file_until_the_other_side_gives_it_other_contents(self):
        for own, other, status in ((": >", "echo error >>", 2), ("echo 1 >", "echo 2 >", 2),
                                   ("echo 1 >", "echo 1 >", 0)):
            for is_service_first in True, False:
                with self.subTest(own=own, other=other, is_service_first=is_service_first):
                    self.run_with(f"{own} conf/new; sleep 4; cat conf/new", f"{other} conf/new", is_service_first,
                                  status)
        self.run_with("echo 1 > conf/new", "echo 2 > conf/new; cat conf/new", is_service_first=True)

    def test_a_listing_counts_only_for_a_service(self):
        for change, use in ("echo 1 > conf/new", "ls conf"), ("mkdir conf/sub; touch conf/sub/new", "cat conf/sub/*"):
            with self.subTest(use):
                self.assertIn("unshared-file", self.run_with(change, use, is_service_first=False, status=2))
                self.run_with(change, use, is_service_first=True)

    def test_what_both_sides_write_and_neither_takes_from_the_other_ends_nothing(self):
        rotating = self.script("import logging.handlers\nlogging.root.addHandler(logging.handlers.RotatingFileHandler("
                               "'conf/old', maxBytes=9, backupCount=1))\nfor _ in 1, 2: logging.warning('a line')")
        for both in (rotating, "echo 1 >> conf/new; test -e conf/new; ls conf", "echo : > target/api; target/api",
                     "echo 1 > new; mv new conf/old; cat conf/old", "flock conf/lock true",
                     """perl -e 'open my $log, "+>>", "conf/old"; syswrite $log, "a line"'""",
                     "mkdir -p node_modules/.cache; cat node_modules/.cache/a; echo 1 >> node_modules/.cache/a",
                     "echo 127.0.0.1 own >> /etc/hosts; cat /etc/hosts"):
            for is_service_first in True, False:
                with self.subTest(both=both, is_service_first=is_service_first):
                    self.run_with(both, both, is_service_first)
                    self.assertNotIn("cannot see", (self.directory / "store/latest/results.json").read_text())

    def test_a_check_does_not_query_an_old_database(self):
        with contextlib.closing(sqlite3.connect(self.directory / "conf/shop.db")) as database:
            database.execute("create table charges (item)")
        sql = self.script("import sqlite3, sys\n"
                          "sqlite3.connect('conf/shop.db', isolation_level=None).execute(sys.argv[1])")
        self.assertIn("conf/shop.db", self.run_with(f"{sql} 'insert into charges values (1)'",
                                                    f"{sql} 'select * from charges'", True, status=2)["unshared-file"])

    def test_a_service_keeps_the_program_that_it_has_built_or_prepared(self):
        build = "echo : > target/api"
        for service in ({"command": f"[ -e $BRUIT_DIR/built ] || {build}; touch $BRUIT_DIR/built; "
                                    "target/api; sleep 1d"},
                        {"prepare": build, "command": "target/api; sleep 1d"}):
            self.write_file(load=f"{build}; target/api", services={"s": service})
            self.run_test(*self.faults("1s kill s", "2s restart s"))

    def test_a_change_that_only_a_restart_meets_makes_a_search_inconclusive(self):
        self.write_file(load="echo 1 > conf/old; sleep 2", services={"s": "cat conf/old; sleep 1d"})
        self.assertIn("used conf/old after a step had changed it",
                      " ".join(self.hunt("--kinds", "kill", status=2).said.split()))

    def test_a_volume_hands_the_files_over(self):
        volumes = ["files:./in"]
        self.write_file(steps={"volumes": volumes}, setup="echo 1 > in/new", load="sleep 5", check="cat in/seen",
                        services={"s": {"command": "sleep 3; cp in/new in/seen; sleep 1d", "volumes": volumes}})
        self.run_test()
        self.assertEqual((self.said_by("test"), (self.directory / "in").exists()), (["1"], False))

    def test_files_that_only_the_steps_use_end_nothing(self):
        self.put("module.py")
        service = self.script("import time\ntime.sleep(3)\nimport module\ntime.sleep(999)")
        self.write_file(setup="echo 1 > report; mkdir -p logs", load="sleep 5",
                        services={"s": f"mkdir -p logs; {service}"})
        self.assertEqual(findings_of(self.run_test(), "doubt"), {})


class OrdinaryRefusal(Refusal):
    user = NOBODY


class OrdinaryDefaults(Defaults):
    user = NOBODY


class OrdinaryCaches(Caches):
    user = NOBODY


class OrdinaryHandover(Handover):
    user = NOBODY
