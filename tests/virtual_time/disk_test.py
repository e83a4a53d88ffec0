"""The rules of a program's disk, which docs/workbench/virtual-time-model.md states, under written schedules."""
import os
import shutil
import subprocess
import sys

from harness import BRUIT, Case, copy_bruit, python
from languages import NODES

SECTOR, PAGE = 512, 4096
NOBODY = 65534


class DiskCase(Case):
    def run_steps(self, steps, *faults, flags=(), status=0):
        """Step N runs at N + 1 seconds."""
        operations = [f"{number + 1}s client 0 generate" for number in range(len(steps))]
        return self.bruit("test", "-w", "unique-ids", "--node-count", 1, "--time-limit", len(steps) + 2, "--seed", 1,
                          "--no-report", "--allow-failures", *self.schedule(*faults, *operations), *flags,
                          *python("-S", NODES / "file_calls.py", "{node}", *steps), status=status)

    def files(self):
        root = self.directory / "store/latest/node-folders/n0"
        return {str(path.relative_to(root)): path.read_bytes() for path in root.rglob("*") if path.is_file()}

    def after_cut(self, step, words="", **options):
        self.run_steps([step], f"1.5s power-cut n0 {words}", **options)
        return self.files()

    def printed(self):
        return [line for line in self.log() if not line.startswith("[bruit: ")]


class RandomCalls(DiskCase):
    def check(self, seed, cuts, *flags, bruit=BRUIT, node=NODES / "random_file_calls.py", **options):
        faults = [f"{cut}.9s {what}" for cut in range(cuts) for what in ("power-cut n0 undo all", "restart n0")]
        operations = [f"{cut}.{step}s client 0 generate" for cut in range(cuts + 1) for step in range(1, 7)]
        record = self.directory / f"tree-{seed}.json"
        command = [bruit, "test", "-w", "unique-ids", "--node-count", 1, "--time-limit", cuts + 1, "--seed", seed,
                   "--no-report", *self.schedule(*faults, *operations), *flags, *python("-S", node, "{node}", record)]
        ended = subprocess.run(list(map(str, command)), cwd=self.directory, capture_output=True, text=True, **options)
        self.assertEqual(ended.returncode, 0, ended.stderr)
        log = self.log()
        self.assertEqual(sum(line.startswith("the tree is the last synced one") for line in log), cuts)
        self.assertGreater(sum("was lost" in line or "was not synced" in line for line in log), cuts)
        self.assertGreaterEqual(len({kind for line in log if line.startswith("calls:") for kind in line.split()}), 17)

    def test_a_power_cut_leaves_the_last_synced_tree(self):
        self.check(1, 25)

    def test_it_does_so_on_a_host_with_namespaces(self):
        self.check(2, 15, "--sockets")

    def test_it_does_so_without_root(self):
        if os.geteuid() != 0:
            return self.check(3, 15)
        if subprocess.run(["setpriv", "--reuid", str(NOBODY), sys.executable, "-c", ""]).returncode != 0:
            self.skipTest("another user cannot run this Python")
        os.chown(self.directory, NOBODY, NOBODY)
        self.check(3, 15, bruit=copy_bruit(self.directory), user=NOBODY, group=NOBODY, extra_groups=[],
                   node=shutil.copy(NODES / "random_file_calls.py", self.directory))


class PowerCuts(DiskCase):
    def test_it_keeps_a_prefix_of_the_changes_of_names(self):
        step = "os.fsync(create('a', b'1')); os.rename('a', 'b'); os.link('b', 'c'); os.unlink('b')"
        for words, names in ("", "c"), ("undo 1", "bc"), ("undo 2", "b"), ("undo all", "a"):
            with self.subTest(words):
                self.assertEqual(self.after_cut(step, words), {name: b"1" for name in names})
        self.assertRegex(self.log()[1],
                         r"the rename of a to b was lost, because no sync followed it \(unsynced for 499\.\d+ms\)")

    def test_a_sync_commits_the_names_of_synced_files_but_only_its_own_contents(self):
        step = "create('a', b'1'); os.rename('a', 'b'); os.fsync(create('c', b'2'))"
        self.assertEqual(self.after_cut(step, "undo all"), {"c": b"2"})
        step = "a = create('a', b''); os.fsync(a); os.write(a, b'1'); os.rename('a', 'b'); os.fsync(create('c', b'2'))"
        self.assertEqual(self.after_cut(step, "undo all"), {"b": b"", "c": b"2"})
        self.assertRegex(self.log()[1], r"b, which was renamed from a, was not synced: it has 0 of its 1 bytes "
                                        r"\(unsynced for 499\.\d+ms\)")

    def test_a_lost_truncation_takes_the_later_writes_with_it(self):
        step = "f = create('a', b'old'); os.fsync(f); os.ftruncate(f, 0); os.pwrite(f, b'newer', 0)"
        self.assertEqual(self.after_cut(step), {"a": b""})
        for seed in range(4):
            self.assertEqual(self.after_cut(step, f"undo 1 tear {seed}"), {"a": b"old"})

    def test_msync_covers_only_the_file_of_its_mapping(self):
        step = ("a, b = (mmap.mmap(create(name, b'0'), 0) for name in 'ab'); os.sync(); a[0] = b[0] = ord('1');"
                "a.flush()")
        self.assertEqual(self.after_cut(step), {"a": b"1", "b": b"0"})

    def test_a_spared_file_keeps_its_contents(self):
        self.assertEqual(self.after_cut("create('A b', b'1'); create('c', b'2')", "keep A%20b"),
                         {"A b": b"1", "c": b""})

    def test_a_sync_takes_effect_in_the_middle_of_its_time(self):
        for step in "os.fsync(create('a', b'1'))", "create('a', b'1', os.O_DSYNC)":
            for time, left in ("2.09s", b""), ("2.11s", b"1"):
                with self.subTest(step=step, time=time):
                    self.run_steps(["", step], "0s disk n0 slow 200ms", f"{time} power-cut n0")
                    self.assertEqual(self.files(), {"a": left})

    def test_a_wipe_leaves_nothing_to_restore(self):
        self.run_steps(["os.fsync(create('a', b'1')); os.unlink('a')"], "1.2s kill n0", "1.3s wipe n0",
                       "1.4s restart n0", "1.6s power-cut n0 undo all")
        self.assertEqual(self.files(), {})

    def test_a_link_to_an_absolute_path_leads_into_the_disk(self):
        step = ("os.mkdir('d'); os.symlink(os.path.abspath('d'), 'l'); os.fsync(create('l/a', b'1'));"
                "os.rename('l/a', 'l/b')")
        self.after_cut(step, "undo all", flags=["--sockets"])
        self.assertEqual(os.listdir(self.directory / "store/latest/node-folders/n0/d"), ["a"])

    def test_a_torn_file_has_old_or_new_sectors_and_whole_new_pages(self):
        step = ("for name in range(60):\n"
                f"  f = create(str(name), b'o' * {2 * PAGE}); os.fsync(f); os.pwrite(f, b'n' * {3 * PAGE}, {PAGE})\n"
                "  os.pwrite(f, b'n' * 100, os.fstat(f).st_size)")
        files = self.after_cut(step, "tear 7")
        self.assertEqual({len(data) for data in files.values()}, {2 * PAGE, 3 * PAGE, 4 * PAGE, 4 * PAGE + 100})
        overwritten, appended = set(), set()
        for data in files.values():
            self.assertEqual(data[:PAGE], b"o" * PAGE)
            sectors = {data[at:at + SECTOR] for at in range(PAGE, 2 * PAGE, SECTOR)}
            self.assertLessEqual(sectors, {b"o" * SECTOR, b"n" * SECTOR})
            overwritten.add(len(sectors))
            appended |= {bytes(set(data[at:at + PAGE])) for at in range(2 * PAGE, len(data), PAGE)}
        self.assertEqual((overwritten, appended), ({1, 2}, {b"n", b"\0"}))
        self.assertEqual(self.after_cut("create('other', b'x')\n" + step, "tear 7 keep other"),
                         {**files, "other": b"x"})
        self.assertNotEqual(self.after_cut(step, "tear 8"), files)


class BrokenDisks(DiskCase):
    def test_a_full_disk_refuses_only_new_blocks(self):
        self.run_steps([
            "a, b, c = create('a', b'x' * 4000), create('b', b'x' * 4000), create('c'); os.posix_fallocate(c, 0, 9000)",
            "print(*(attempt(os.write, a, b'y' * 200) for _ in 'ab'), attempt(os.writev, b, [b'y' * 50] * 4))\n"
            "print(attempt(os.pwrite, a, b'z' * 10, 0), attempt(os.write, c, b'z' * 9000), attempt(os.fsync, a))\n"
            "print(attempt(os.posix_fallocate, a, 0, 9000), attempt(os.rename, 'a', 'd'), os.statvfs('.').f_bavail)\n"
            "print(attempt(os.sendfile, create('e'), b, 0, 10))",
            "print(attempt(os.write, a, b'y' * 200), os.statvfs('.').f_bavail > 0)"],
            "1.5s disk n0 full", "2.5s disk n0 usual")
        self.assertEqual(self.printed(), ["96 ENOSPC 96", "10 9000 None", "ENOSPC None 0", "ENOSPC", "200 True"])
        self.assertIn("[bruit: write() on a failed with ENOSPC]", self.log())

    def test_a_failed_sync_drops_its_pages_and_tells_each_open_descriptor_once(self):
        self.run_steps([
            f"a = create('a', b'o' * {2 * PAGE}); other, clean = create('a'), create('b'); os.sync()",
            f"os.pwrite(a, b'n' * {2 * PAGE}, 0); print(*(attempt(os.fsync, each) for each in (a, a, clean)))",
            "print(*(attempt(os.fsync, each) for each in (other, other, create('a'))), os.pread(a, 1, 0))\n"
            f"os.pwrite(a, b'n', {PAGE}); os.fsync(a)"],
            "1.5s disk n0 failing", "2.5s disk n0 usual", "3.5s power-cut n0")
        self.assertEqual(self.printed(), ["EIO None None", "EIO None None b'n'"])
        self.assertEqual(self.files()["a"], b"o" * PAGE + b"n" * PAGE)
        self.assertIn("a had a sync that failed: 8 of 8 changed sectors are lost", self.log()[-1])

    def test_a_synchronous_write_that_fails_keeps_its_position(self):
        self.run_steps(["a = create('a', flags=os.O_DSYNC); print(attempt(os.write, a, b'1'))", "os.write(a, b'2')"],
                       "0s disk n0 failing", "1.5s disk n0 usual", "2.5s power-cut n0")
        self.assertEqual((self.printed(), self.files()), (["EIO"], {"a": b"2"}))

    def test_a_slow_disk_delays_a_sync_until_it_is_usual(self):
        step = "began = time.monotonic(); os.fsync(create('a')); print(round(time.monotonic() - began, 2))"
        self.run_steps([step] * 3, "0s disk n0 slow 300ms", "1.5s disk n0 slow 1h", "2.6s disk n0 usual")
        self.assertEqual(self.printed(), ["0.3", "0.6", "0.0"])

    def test_a_node_that_exits_after_an_error_gets_a_power_cut_and_restarts_on_a_usual_disk(self):
        steps = ["create('unsynced', b'1')", "create('a', b'1')"]
        self.run_steps(steps, "1.5s disk n0 full", "3s disk n0 usual", flags=["--client-timeout", 0.5])
        self.assertEqual(self.files(), {"unsynced": b"", "a": b""})
        history = (self.directory / "store/latest/history.edn").read_text()
        self.assertRegex(history, r'(?s)"disk n0 full".*"power-cut n0".*"disk n0 usual".*"restart n0"')

    def test_an_exit_without_an_error_is_still_a_failure(self):
        run = self.run_steps(["", "sys.exit(1)"], "1.5s disk n0 full", status=(1, 255))
        self.assertIn("node n0 exited with status 1 during the test", run.said)


class Flags(DiskCase):
    def faults_of(self, *flags):
        self.virtual("-w", "unique-ids", "--node-count", 1, "--time-limit", 20, "--rate", 1, "--nemesis-interval", 4,
                     "--seed", 1, "--allow-failures", "--no-report", *flags,
                     *python("-S", NODES / "file_calls.py", "{node}"))
        return (self.directory / "store/latest/history.edn").read_text()

    def test_disk_selects_the_five_kinds_for_a_program_and_chaos_none(self):
        of_disk, of_chaos = self.faults_of("--nemesis", "disk"), self.faults_of("--faults", "chaos")
        for words in " tear ", " undo ", "n0 full", "n0 failing", "n0 slow":
            self.assertIn(words, of_disk)
            self.assertNotIn(words, of_chaos)
