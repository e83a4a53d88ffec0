"""Warm starts: a test is the same with tapes, and no finding depends on them."""
import os
import resource
import subprocess
import time
from pathlib import Path

from application_case import DATE, PYTHON
from harness import IS_ARM64
from project_case import NOBODY, ProjectCase

STAY = "; sleep 1d"
HEAVY = f"{PYTHON} -c 'import asyncio, decimal, http.server, unittest; print()'"


class WarmCase(ProjectCase):
    def setUp(self):
        super().setUp()
        if IS_ARM64:
            self.skipTest("arm64 has no warm starts")
        self.write()
        self.skip_unless_repeatable(self.run_application().results)
        self.starts = self.top / "starts"
        self.starts.touch()

    def run_warm(self, *flags):
        """Returns the trace hash, the output of the service, and the files that it has used."""
        return self.observe(self.run_application("--no-report", "--warm-starts", self.starts, *flags))

    def observe(self, run):
        uses = self.file_uses()
        self.warm_starts = uses.pop("warm_programs", []).count("s")
        return run.results["trace-hash"], self.output("s"), uses


class Copies(WarmCase):
    def assert_is_same(self, *flags, warm_starts):
        self.starts.write_text("")
        cold = self.observe(self.run_application("--no-report", *flags))
        self.run_warm()
        self.assertEqual(self.warm_starts, 0)
        for _ in range(2 if flags else 1):
            self.assertEqual(self.run_warm(*flags), cold)
        self.assertEqual(self.warm_starts, warm_starts)

    def assert_notices_change(self, said):
        """One test may find that the tape is stale, and the next records a new one."""
        counts = []
        for _ in range(3):
            self.run_warm()
            self.assertEqual(self.said_by("s"), [said])
            counts.append(self.warm_starts)
        self.assertEqual((counts[0], counts[2]), (0, 1))

    def test_a_copy_has_the_state_of_its_original_and_a_restart_keeps_its_time(self):
        self.write({"s": f"{self.node('start_state.py')} pass{STAY}"})
        self.assert_is_same(*self.faults("0s power-cut s undo all", "1234ms restart s"), warm_starts=2)
        self.assertEqual([self.said_by("s").count(line) for line in ("handled", "b'kept'")], [2, 2])

    def test_a_copy_has_the_settings_of_its_process(self):
        statements = ("os.umask(0o71); os.chdir('/'); resource.setrlimit(resource.RLIMIT_CORE, (7, 7)); "
                      "LIBC.personality(0x60000); waiter.register(1); memory.madvise(18); "
                      "os.set_inheritable(0, False); directory = os.open('/', 0); "
                      "server = __import__('socket').create_server(('', 0))")
        self.write({"s": f"{self.node('start_state.py')} \"{statements}\"{STAY}"})
        self.assert_is_same(warm_starts=1)

    def test_restored_programs_go_on_as_their_originals(self):
        for case, said in (("discarded_memory", "[120, 0, 120, 0]"), ("memory_of_a_child", "b'child!'"),
                           ("unmapped_file", "b'kept'"), ("database", "[(7,)]"),
                           ("threads_and_signals", "[b'child\\n', 'alarm']"), ("open_input", "(4, b'_state')"),
                           ("remapped_file", "b'keptanew'"), ("unknown_call", "0")):
            with self.subTest(case):
                # The fault comes before the rest, so the first image is the last that serves.
                self.write({"s": f"{self.node('taped_state.py')} {case}", "idle": "sleep 1d"})
                self.assert_is_same(*self.faults("setup 1ms kill idle", "setup 2ms restart idle"), warm_starts=1)
                self.assertEqual(self.said_by("s"), [said])

    def test_a_start_includes_a_test_for_ipv6_and_the_lookup_of_a_user(self):
        """The later socket shows how many sockets and ports were used before it."""
        self.write({"s": "env -u HOME " + self.script("""import os, pwd, socket
with socket.socket(socket.AF_INET6) as probe: probe.bind(("::1", 0))
found = pwd.getpwuid(os.getuid()), open("/etc/nsswitch.conf").read(), os.stat("/etc/nsswitch.conf")
import asyncio
later = socket.create_server(("", 0))
print(found, later.getsockname(), os.readlink(f"/proc/self/fd/{later.fileno()}"))""") + STAY})
        self.assert_is_same(*self.faults("0s kill s", "1s restart s"), warm_starts=2)

    def test_a_test_with_faults_records_only_a_start_that_recurs(self):
        self.write({"s": HEAVY + STAY})
        counts = []
        for _ in range(3):
            self.run_warm(*self.faults("0s pause s", "1s resume s"))
            counts.append(self.warm_starts)
        self.assertEqual(counts, [0, 0, 1])

    def test_a_short_start_has_no_tape(self):
        self.write({"s": "exec sleep 1d"})
        self.assert_is_same(warm_starts=0)

    def test_a_test_begins_again_if_a_host_departs_from_its_tape(self):
        word = self.put("out/word", "one")
        # The calls after the read are enough for a further segment, however fast the machine is.
        program = "import asyncio, os\nprint(open('out/word').read())\nfor _ in range(400): os.stat('/')"
        self.write({"s": self.script(program) + STAY}, shared=["out"])
        self.run_warm()
        word.write_text("two")
        counts = []
        for _ in range(3):
            self.run_warm()
            self.assertEqual(self.said_by("s"), ["two"])
            counts.append(self.warm_starts)
        # After two mismatches, the tape ends before that file.
        self.assertEqual(counts, [0, 0, 1])
        self.assertEqual(len(list((self.directory / "store/application").glob("2*"))), 5)

    def test_tapes_leave_half_of_a_small_disk_free(self):
        if os.geteuid() != 0:
            self.skipTest("only root can mount the small disk")
        self.write({"s": HEAVY + STAY, "t": self.script("import asyncio, socket\ndata = b'x' * (20 << 20)\n"
                                                        "socket.create_server(('', 0))") + STAY})
        cold = self.run_application("--no-report").results["trace-hash"]
        disk = self.top / "disk"
        disk.mkdir()
        script = (f'mount -t tmpfs -o size=8m disk {disk} && touch {disk}/f && '
                  f'"$@" >&2 && "$@" && stat -c %s {disk}/f >&2')
        run = self.bruit("test", "--app", "bruit.toml", "--seed", 1, "--date", DATE, "--warm-starts", disk / "f",
                         prefix=["unshare", "--mount", "sh", "-c", script, "sh"])
        self.assertEqual(run.results["trace-hash"], cold)
        self.assertLessEqual(int(run.said.split()[-1]), 5 << 20)

    def test_each_change_of_an_input_between_two_tests_is_noticed(self):
        def edit_in_place(text):
            before = module.stat()
            module.write_text(text)
            os.utime(module, ns=(before.st_atime_ns, before.st_mtime_ns))

        module = self.put("settings.py", "WORD = 'one'")
        self.put("plugins/a")
        self.put("targets/first", "1")
        self.put("targets/second", "2")
        (self.directory / "link").symlink_to("targets/first")
        self.write({"s": self.script("import asyncio, os, settings\n"
                                     "print(settings.WORD, *sorted(os.listdir('plugins')), os.path.exists('flag'),\n"
                                     "      open('link').read())\n") + STAY})
        for change, said in ((lambda: None, "one a False 1"),
                             (lambda: edit_in_place("WORD = 'two'"), "two a False 1"),
                             (lambda: self.put("plugins/b"), "two a b False 1"),
                             (lambda: self.put("flag"), "two a b True 1"),
                             (lambda: subprocess.run(["ln", "-sf", "targets/second", self.directory / "link"],
                                                     check=True), "two a b True 2")):
            change()
            self.assert_notices_change(said)

    def test_a_change_of_a_type_or_of_a_count_of_links_is_noticed(self):
        entry = self.put("plugins/entry")
        self.put("tree/file")
        self.write({"s": self.script("import asyncio, os\n"
                                     "print(next(os.scandir('plugins')).is_dir(), os.stat('tree').st_nlink)") + STAY})
        for change in lambda: (entry.unlink(), entry.mkdir()), (self.directory / "tree/branch").mkdir:
            self.run_warm()
            change()
            self.assertEqual(self.run_warm(), self.observe(self.run_application()))

    def test_a_lookup_that_fails_for_another_reason_is_noticed(self):
        (self.directory / "top").mkdir()
        entry = self.directory / "top/entry"
        self.write({"s": self.script("import asyncio, errno, os\ntry:\n    os.stat('top/entry/file')\n"
                                     "except OSError as error:\n    print(errno.errorcode[error.errno])") + STAY})
        for change, said in ((lambda: None, "ENOENT"), (entry.touch, "ENOTDIR"),
                             (lambda: (entry.unlink(), entry.symlink_to("entry")), "ELOOP")):
            change()
            self.assert_notices_change(said)

    def test_a_prepared_file_is_the_same_input_in_each_test(self):
        self.write({"s": {"prepare": "echo made > settings",
                          "command": self.script("import asyncio\nprint(open('settings').read())") + STAY}})
        self.assert_is_same(warm_starts=1)

    def test_only_unchanged_prepared_files_pass_to_the_next_test(self):
        """The many later files let the clock of the file system advance before the service starts."""
        real = self.put("real/linked", "made\n")
        prepare = ("cp -pR real $BRUIT_DIR; cd $BRUIT_DIR; echo made | tee kept forged; "
                   "seq -f z%g 2000 | xargs touch")
        command = ("cd $BRUIT_DIR; cat kept forged real/linked; touch -r forged time; echo edit > forged; "
                   f"touch -r time forged; rm -r real; ln -s {real.parent} real")
        self.write({"s": {"prepare": prepare, "command": command + STAY}})
        prepared, folder = self.top / "prepared", self.directory / "store/latest/node-folders/s"
        self.run_warm("--prepared-files", prepared)
        inode = (folder / "kept").stat().st_ino
        folder.rename(prepared / "s.files.spare")
        self.run_warm("--prepared-files", prepared)
        self.assertEqual(self.said_by("s"), ["made"] * 3)
        self.assertEqual(((folder / "kept").stat().st_ino, real.exists()), (inode, True))

    def test_the_overlaps_of_two_requests_share_their_rehearsal(self):
        loads = self.put("out/loads", "")
        get = (f"{PYTHON} -c 'import http.client; server = http.client.HTTPConnection(\"s\"); "
               "server.request(\"GET\", \"/%s\"); server.getresponse()'")
        self.write({"s": f"{PYTHON} -m http.server 80"}, shared=["out"], setup=get % "up",
                   load=f"echo >> out/loads; {get % 'one'}; {get % 'two'}")
        self.run_warm(*self.faults("0s overlap test -> s segment 1"))
        faults = self.faults("0s overlap test -> s segment 1 reversed apart")
        warm = self.run_warm(*faults)
        self.assertEqual(loads.read_text().count("\n"), 3)
        self.assertEqual(warm[:2], self.observe(self.run_application("--no-report", *faults))[:2])
        self.assertRegex(str(self.output("s")), "/two.*/one")

    def test_a_file_that_the_test_has_written_is_read_again(self):
        self.put("count", "")
        self.write({"s": self.script("import asyncio\nprint(open('count').read(), open('count', 'a').write('x'))")
                    + STAY})
        self.assert_is_same(*self.faults("0s kill s", "1s restart s"), warm_starts=2)
        self.assertEqual(self.said_by("s"), [" 1", "x 1"])


class CopiesOfAnOrdinaryUser(WarmCase):
    user = NOBODY

    def test_a_copy_has_the_state_of_its_original(self):
        self.write({"s": f"{self.node('start_state.py')} pass{STAY}"})
        first = self.run_warm()
        self.keeps_owners = True  # chown would change the files.
        self.assertEqual((self.run_warm(), self.warm_starts), (first, 1))


class Searches(WarmCase):
    def test_each_test_of_a_search_is_the_same_without_tapes(self):
        """The second run of each test has none, and a difference would leave that test undecided."""
        self.write_store("synced")
        run = self.hunt("--tests", 10, "--check-repeat", "--jobs", 2, status=(0, 2))
        self.assertEqual((run.results["runs"], run.results["undecided"]), (10, 0), run.said)

    def switches_of(self, *arguments, **options):
        before = resource.getrusage(resource.RUSAGE_CHILDREN).ru_nvcsw
        run = self.bruit(*arguments, "--jobs", 1, **options)
        return run, resource.getrusage(resource.RUSAGE_CHILDREN).ru_nvcsw - before

    def test_the_tests_of_a_search_share_their_starts_unless_a_flag_forbids_it(self):
        self.write({"s": HEAVY + STAY}, load=HEAVY, check=HEAVY, blind_check="accept")
        hunt = ["hunt", "--seed", 1, "--date", DATE, "--tests", 8, "--kinds", "pause"]
        warm = self.switches_of(*hunt, status=(0, 2))[1]
        self.assertLess(warm, self.switches_of(*hunt, "--no-warm-starts", status=(0, 2))[1] * 0.7)

    def test_a_finding_is_a_run_without_warm_starts(self):
        self.write_store()
        run = self.hunt("--tests", 30, "--kinds", "power-cut", "--shrink-tests", 0, status=1)
        kept = Path(run.results["run"])
        self.assertNotIn("warm_programs", self.file_uses(kept))
        self.assertNotIn("--warm-starts", run.said + Path(run.results["finding"]).read_text())
        for flags in [], ["--no-warm-starts"]:
            self.bruit("replay", run.results["finding"], *flags, status=1)

    def test_a_failure_that_needs_a_warm_start_is_no_finding(self):
        # Only the second test fails. It is the first with a fault and with warm starts, and the third repeats it
        # without.
        (self.directory / "out").mkdir()
        self.write({"s": HEAVY + STAY}, load="echo >> out/tests", shared=["out"], blind_check="accept",
                   check='test "$(wc -l < out/tests)" != 2')
        run = self.hunt("--tests", 6, "--jobs", 1, "--kinds", "pause", status=(0, 2))
        self.assertEqual((run.results["found"], run.results["undecided"]), (False, 1))
        self.assertIn("it failed with warm starts, and passed without them", run.said)

    def test_no_stored_process_has_a_name_or_outlasts_a_killed_search(self):
        self.write({"s": HEAVY + STAY}, load=HEAVY, blind_check="accept")
        secret = os.urandom(8).hex()
        with subprocess.Popen([self.program, "hunt", "--seed", "1", "--for", "10min"], cwd=self.directory,
                              env={"PATH": "/usr/bin:/bin", "HOME": str(self.home), "SECRET": secret},
                              stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as hunt:
            self.addCleanup(hunt.kill)
            while not (stored := stored_processes_of(hunt.pid, secret)):
                self.assertIsNone(hunt.poll())
                time.sleep(0.1)
            hunt.kill()
        self.assertEqual((stored.st_nlink, stored.st_mode & 0o777), (0, 0o600))


def stored_processes_of(pid, secret):
    """Returns the status of the file in which the search has stored the secret."""
    for link in Path(f"/proc/{pid}/fd").iterdir():
        try:
            if "warm-starts" in os.readlink(link) and secret.encode() in link.read_bytes():
                return link.stat()
        except FileNotFoundError:
            pass  # The search has closed another descriptor.
    return None
