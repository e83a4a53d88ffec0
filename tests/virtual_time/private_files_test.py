"""The private files of services, as the user of the tests and, under root, also as an ordinary user."""
import os
import re
import socket
import sqlite3
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

from application_case import DATE, PYTHON, findings_of
from harness import exhaustive
from nodes.random_changes import OLD_FILES
from project_case import NOBODY, ProjectCase, notes_of

STAY = "; sleep 1d"


class PrivateCase(ProjectCase):
    def write_notebook(self, path, synchronous, **keys):
        notebook = self.node("notebook.py")
        self.write({"notes": {"command": f"{notebook} serve '{path}' {synchronous}", "restart": True}},
                   setup=f"{notebook} ping", load=f"{notebook} add", check=f"{notebook} audit", **keys)
        with closing(sqlite3.connect(self.directory / "notes.db")) as database:
            database.execute("create table if not exists notes (text)")


class Isolation(PrivateCase):
    def test_replicas_write_the_same_paths_and_nothing_real_changes(self):
        name = self.top.name + "-own"
        tops = ". $HOME /tmp /var/tmp /var/lib /usr/local /"
        self.put("old", "old\n")
        self.write({"s": {"replicas": 2,
                          "command": f"set -Ce; for top in {tops}; do mkdir $top/{name}; "
                                     f"echo $BRUIT_NODE > $top/{name}/file; done; echo more >> old; sleep 0.1; "
                                     f"cat old /{name}/file; rm old{STAY}"}})
        before = self.real_files()
        run = self.run_application("--check-repeat")
        self.assertEqual([self.said_by("s0"), self.said_by("s1")], [["old", "more", "s0"], ["old", "more", "s1"]])
        self.assertEqual(self.real_files(), before)
        self.assertEqual([top for top in tops.split()[2:] if Path(top, name).exists()], [])
        self.assertEqual((run.obstacles, notes_of(run)), ([], ""))

    def test_the_files_outlast_a_kill_and_are_kept_with_the_run(self):
        self.write({"s": f"echo start >> log; echo own > $HOME/file; truncate -s 70M /tmp/large; cat log{STAY}"})
        self.run_application(*self.faults("0s kill s", "1s restart s"))
        self.assertEqual(self.said_by("s"), ["start"] * 3)
        kept = self.directory / "store/latest/node-folders/s.written"
        self.assertEqual({str(path.relative_to(kept)): path.read_text() for path in kept.rglob("*") if path.is_file()},
                         {"project/log": "start\nstart\n", "home/file": "own\n", "omitted.txt": "/tmp/large\n"})

    def test_the_copy_of_an_empty_file_takes_no_room(self):
        self.write({"s": f"touch empty; cp empty copy && echo copied{STAY}"})
        self.run_application()
        self.assertEqual(self.said_by("s"), ["copied"])

    def test_tmp_lists_only_own_entries_and_hides_the_sockets_of_the_machine(self):
        path = f"/tmp/{self.top.name}.socket"
        self.enterContext(socket.socket(socket.AF_UNIX)).bind(path)
        self.addCleanup(os.unlink, path)
        command = self.script(f"""
import os, socket
server = socket.socket(socket.AF_UNIX); server.bind({path!r}); server.listen()
socket.socket(socket.AF_UNIX).connect({path!r})
for number in range(700):
    open(f"/tmp/file-with-a-name-that-is-long-enough-to-need-several-calls-{{number}}", "w").close()
names = os.listdir("/tmp")
print(len(names), len(set(names)), [name for name in names if not name.startswith("file-")], flush=True)""")
        self.write({"s": {"command": command + STAY, "replicas": 2}})
        run = self.run_application()
        self.assertEqual([self.said_by("s0"), self.said_by("s1")], [[f"701 701 ['{Path(path).name}']"]] * 2)
        self.assertEqual((run.obstacles, notes_of(run)), ([], ""))

    def test_inodes_devices_and_orders_are_the_same_in_tests_side_by_side(self):
        self.write({"s": f"mkdir d; touch d/a d/z d/m; ls -f d; stat -c '%d %i %Y' d/m bruit.toml /usr /{STAY}"})

        def output(store):
            self.bruit("test", "--app", "bruit.toml", "--seed", 1, "--date", DATE, "--store", f"store/{store}")
            return (self.directory / f"store/{store}/latest/node-logs/s.server.log").read_text()

        self.run_application()
        self.keeps_owners = True
        with ThreadPoolExecutor(4) as pool:
            self.assertEqual(len(set(pool.map(output, range(4)))), 1)

    def test_a_project_with_a_mount_below_it_and_one_on_an_overlay(self):
        self.put("top", "old\n")
        for name in "modules", "lower", "work", "merged":
            (self.directory / name).mkdir()
        self.write({"s": f"echo new >> top; sync; echo lost >> top; touch modules/new; cat top{STAY}"})
        faults = self.faults("0s power-cut s", "1s restart s")
        before = self.real_files()
        for mounts in ("mount -t tmpfs memory modules",
                       "mount -t tmpfs memory work && mkdir work/u work/w && cp top bruit.toml work/u && "
                       "mkdir work/u/modules && "
                       "mount -t overlay -o userxattr,lowerdir=lower,upperdir=work/u,workdir=work/w overlay merged && "
                       "cd merged"):
            with self.subTest(mounts):
                run = self.bruit("test", "--app", "bruit.toml", "--seed", 1, "--store", self.directory / "store",
                                 *faults,
                                 prefix=["unshare", "-rm", "sh", "-c", mounts + ' && exec "$@"', "sh"])
                self.assertTrue(run.results["application"]["private-files"], run.said)
                self.assertEqual(self.said_by("s"), ["old", "new", "lost", "old", "new", "new", "lost"])
                self.assertEqual(self.real_files(), before)

    def test_a_kill_of_bruit_leaves_no_mount(self):
        self.write({"s": f"touch own{STAY}"}, check="touch out/began; while true; do sleep 1; done",
                   check_timeout="24h",
                   shared=["out"])
        self.run_program("--version")
        mounts = Path("/proc/self/mountinfo").read_text()
        with subprocess.Popen([self.program, "test", "--app", "bruit.toml"], cwd=self.directory, user=self.user,
                              stderr=subprocess.DEVNULL) as bruit:
            while not (self.directory / "out/began").exists() and bruit.poll() is None:
                time.sleep(0.05)
            bruit.kill()
        self.assertTrue((self.directory / "out/began").exists())
        self.assertEqual(Path("/proc/self/mountinfo").read_text(), mounts)
        self.assertFalse((self.directory / "own").exists())


class Disks(PrivateCase):
    def test_random_changes_and_a_power_cut_leave_what_they_leave_in_the_directory_of_the_host(self):
        for name in OLD_FILES:
            self.put(f"data/{name}", name * 2000)
        changes = self.node("random_changes.py")
        links = "all" if os.geteuid() == 0 and self.user is None else "new"
        copy = "[ -e $BRUIT_DIR/data ] || cp -r data $BRUIT_DIR"
        trees = set()
        for cut in "", "undo 3", "undo all":
            self.write({"view": {"command": f"exec {changes} data {links}", "replicas": 15},
                        "own": {"command": f"{copy}; exec {changes} $BRUIT_DIR/data {links}", "replicas": 15}},
                       load="sleep 3", environment={"ROUND": cut})
            faults = self.faults(f"2s power-cut view {cut}", f"2s power-cut own {cut}", "2.1s restart view",
                                 "2.1s restart own")
            before = self.real_files()
            self.run_application(*faults)
            self.assertEqual(self.real_files(), before)
            for replica in range(15):
                with self.subTest(cut=cut, replica=replica):
                    self.assertEqual(self.said_by(f"view{replica}"), self.said_by(f"own{replica}"))
                    self.assertRegex(self.said_by(f"view{replica}")[0], "^files: ")
                    trees.add(self.said_by(f"view{replica}")[0])
            self.assertIn("was not synced" if not cut else "was lost",
                          "".join(self.output("view0") + self.output("view1")))
        self.assertGreater(len(trees), 35)

    def test_a_loss_in_the_project_is_found_and_its_finding_records_the_private_files(self):
        self.write_notebook("notes.db", "off")
        before = self.real_files()
        run = self.hunt("--kinds", "power-cut", "--tests", 20, "--shrink-tests", 3, status=1)
        self.assertIn("a note is lost", run.said)
        self.assertIn("./notes.db", run.said)
        self.assertEqual(self.real_files(), before)
        finding = Path(self.directory, run.results["finding"])
        self.assertIn("# files: private\n", finding.read_text())
        self.assertIn("Still fails, in the same run", self.bruit("replay", finding, status=1).said)
        finding.write_text(re.sub("# trace: .*", "# trace: " + "0" * 16,
                                  finding.read_text().replace("# files: private\n", "")))
        self.assertIn("which had shared files. Here they are private",
                      self.bruit("replay", finding, status=1).said)

    def test_all_disk_faults_find_nothing_in_a_safe_database_and_change_nothing_real(self):
        for path, tests in ("notes.db", 40), ("~/notes.db", 20):
            self.write_notebook(path, "extra", setup_faults=False)
            before = self.real_files()
            run = self.hunt("--kinds", "disk", "--tests", tests, status=(0, 2))
            self.assertEqual((run.results["runs"], run.results["found"], run.results["undecided"]), (tests, False, 0),
                             run.said)
            self.assertNotIn("met a file in no test", run.said)
            self.assertEqual(self.real_files(), before)

    def test_a_torn_write_does_not_depend_on_the_place_of_the_project_or_the_home(self):
        self.write({"s": f'for file in log "$HOME/log"; do cksum < "$file"; seq 9000 >> "$file"; done{STAY}'})
        outputs = []
        for place in "project", "an odd, a:b \\ place":
            self.directory = self.directory.rename(self.top / place)
            self.home = self.home.rename(self.top / f"home of {place}")
            self.run_application(*self.faults("0s power-cut s tear 3", "1s restart s"))
            outputs.append([line for line in self.output("s") if "cannot open" not in line])
        self.assertEqual(outputs[0], outputs[1])
        for name in "./log", "$HOME/log":
            self.assertIn(f"{name} was not synced", "\n".join(outputs[0]))

    def test_a_power_cut_follows_no_link_out_of_the_private_files(self):
        victim = self.put("real/file", "precious")
        # The link takes the place of the directory in a cache, whose changes the disk does not see.
        self.write({"s": f"[ -e $BRUIT_DIR/ran ] || {{ touch $BRUIT_DIR/ran; sync; mkdir d __pycache__; touch d/file; "
                         f"mv d __pycache__/d; ln -s {victim.parent} __pycache__/link; "
                         f"mv __pycache__/link d; }}{STAY}"})
        self.run_application(*self.faults("0s power-cut s undo all", "1s restart s"))
        self.assertEqual(victim.read_text(), "precious")

    def test_a_power_cut_spares_caches_and_cold_ones_are_named(self):
        for number in range(25):
            self.put(f"module{number}.py", "")
        modules = ", ".join(f"module{number}" for number in range(25))
        command = f"{PYTHON} -c 'import {modules}'; echo ready{STAY}"
        self.write({"s": command})
        self.assertRegex(notes_of(self.run_application()), r"s compiled 25 modules, such as \S+/module0.py")
        self.write({"s": {"command": command, "environment": {"PYTHONDONTWRITEBYTECODE": ""}}})
        run = self.run_application(*self.faults("0s power-cut s tear 1 undo all", "1s restart s"))
        self.assertEqual(self.said_by("s"), ["ready"] * 2)
        self.assertNotIn("pyc", "".join(self.output("s")))
        self.assertIn("s wrote 25 cache files, such as ./__pycache__/", notes_of(run))

    def test_too_many_changes_make_the_test_inconclusive(self):
        self.write({"s": f"fallocate -l 1100M large{STAY}"})
        self.assertIn("s exceeded the limit of 1 GiB for its private files. They are kept in memory",
                      self.run_application(status=2).said)


class Sharing(PrivateCase):
    def test_a_file_of_a_service_that_the_check_needs_is_named_until_it_is_shared(self):
        services = {"s": f"mkdir -p out; echo 1 > out/log{STAY}"}
        for check in "test -e out/log", "cat out/*":
            self.write(services, check=check)
            self.assertIn('a step cannot see what s wrote to out/log. If they must share that, give both '
                          'volumes = ["files:out"]',
                          "".join(findings_of(self.run_application(status=1), "violation").values()))
        self.write(services, check="cat out/log", shared=["out"])
        self.run_application()
        self.assertEqual((self.directory / "out/log").read_text(), "1\n")

    def test_a_check_that_passes_because_it_sees_no_log_gets_a_note(self):
        self.write({"s": f"echo ERROR > log{STAY}"}, check="! test -s log")
        self.assertRegex(notes_of(self.run_application()),
                         "a step cannot see what s wrote to log. .*move it into a directory of its own.*`volumes`")

    def test_two_services_with_one_file_get_a_note_and_replicas_do_not(self):
        command = f"echo 1 >> app.db; cat app.db{STAY}"
        self.write({"api": command, "worker": command})
        self.assertIn("worker cannot see what api wrote to app.db", notes_of(self.run_application()))
        self.write({"api": {"command": command, "replicas": 2}})
        self.assertEqual(notes_of(self.run_application()), "")


class Mounts(PrivateCase):
    """node_modules is a mount, as in many development containers."""

    def run_beside_a_mount(self, *flags, status=0):
        self.run_program("--version")
        prefix = ["unshare", "-m" if os.geteuid() == 0 else "-rm", "sh", "-c",
                  'mount -t tmpfs none node_modules && echo module > node_modules/a && chmod -R a+rwX node_modules && '
                  'mount --bind settings mounted && exec "$@"', "sh"]
        if self.user is not None:
            prefix += ["setpriv", f"--reuid={self.user}", f"--regid={self.user}", "--clear-groups"]
        user, self.user = self.user, None
        try:
            return self.bruit("test", "--seed", 1, *flags, prefix=prefix, status=status)
        finally:
            self.user = user

    def setUp(self):
        super().setUp()
        for name in "build/deep/app.js", "dist/old.js", "settings", "mounted":
            self.put(name, f"{name}\n")
        (self.directory / "node_modules").mkdir()

    def test_the_directories_beside_it_can_be_removed_and_moved(self):
        change = ("rm -rf build; mkdir build; touch build/new node_modules/new; mv dist moved; "
                  "echo build/* moved/* node_modules/* dist*; cat mounted")
        listing = ["build/new moved/old.js node_modules/a node_modules/new dist*", "settings"]
        self.write(load=change)
        before = self.real_files()
        self.run_beside_a_mount("--check-repeat")
        self.assertEqual((self.said_by("test"), self.real_files()), (listing, before))
        self.write({"s": {"prepare": "rm -rf build; mkdir build; touch build/new", "command": f"echo build/*{STAY}"}})
        self.run_beside_a_mount()
        self.assertEqual(self.said_by("s"), ["build/new"])

    def test_a_service_misses_no_such_removal(self):
        self.write({"s": f"sleep 3; cat build/deep/app.js{STAY}"}, load="rm -rf build; sleep 5")
        self.assertIn("unshared-file", findings_of(self.run_beside_a_mount(status=2), "doubt"))


class OrdinaryMounts(Mounts):
    user = NOBODY


class SupplementaryGroup(PrivateCase):
    user = NOBODY

    def test_its_project_is_writable(self):
        group = 1
        for name in "data/deep/edited", "data/moved", "data/removed", "top":
            self.put(name, "old\n")
        self.write(load="echo new >> data/deep/edited; echo new > top; mv data/moved data/deep/new; rm data/removed; "
                        "mkdir data/deep/made; echo data/* data/deep/*; cat data/deep/edited top")
        self.run_program("--version")
        for path in self.directory, *self.directory.rglob("*"):
            os.chown(path, 0, group)
            path.chmod(0o2775 if path.is_dir() else 0o664)
        before = self.real_files()
        self.user = None
        run = self.bruit("test", "--seed", 1, "--check-repeat", user=NOBODY, group=NOBODY, extra_groups=[group])
        self.assertEqual(self.said_by("test"),
                         ["data/deep data/deep/edited data/deep/made data/deep/new", "old", "new", "new"])
        self.assertEqual((self.real_files(), notes_of(run)), (before, ""))
        self.assertFalse((self.directory / "store/latest/node-folders/test.written/project").exists())


class OrdinaryIsolation(Isolation):
    user = NOBODY


class OrdinaryDisks(Disks):
    user = NOBODY

    @exhaustive
    def test_random_changes_and_a_power_cut_leave_what_they_leave_in_the_directory_of_the_host(self):
        super().test_random_changes_and_a_power_cut_leave_what_they_leave_in_the_directory_of_the_host()

    @exhaustive
    def test_a_loss_in_the_project_is_found_and_its_finding_records_the_private_files(self):
        super().test_a_loss_in_the_project_is_found_and_its_finding_records_the_private_files()

    @exhaustive
    def test_all_disk_faults_find_nothing_in_a_safe_database_and_change_nothing_real(self):
        super().test_all_disk_faults_find_nothing_in_a_safe_database_and_change_nothing_real()

    def test_what_an_overlay_refuses_to_an_ordinary_user_is_named(self):
        self.put("old/file")
        self.put("old/foreign/file")
        self.write({"s": self.script("""
import os
for call, *paths in (os.link, "old/file", "link"), (os.rename, "old", "new"), (os.mkdir, "old/foreign/new"):
    try: call(*paths)
    except OSError as error: print(error.errno, flush=True)""") + STAY})
        self.run_program("--version")
        os.chown(self.directory / "old/foreign", NOBODY, 1)
        self.keeps_owners = True
        notes = notes_of(self.run_application())
        self.assertEqual(self.said_by("s"), ["18", "18", "75"])
        for pattern in (r"link\w*\(\) on ./old/file .*EXDEV", r"rename\w*\(\) on ./old .*EXDEV",
                        r"mkdir\w*\(\) on ./old/foreign/new .*EOVERFLOW"):
            self.assertRegex(notes, pattern + ".*add the directory to `shared`")


class OrdinarySharing(Sharing):
    user = NOBODY
