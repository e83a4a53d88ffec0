"""--inspect: a shell, a command, gdb or core files in a test that has stopped."""
import os
import re
import shlex
import shutil
import signal
import stat
import subprocess
import sys
import time
from pathlib import Path

from application_case import DATE, PYTHON
from harness import IS_EXHAUSTIVE, NODES, exhaustive
from image_case import STAY, TOOLS, ImageCase, layer_of_programs, members_of, tools
from project_case import NOBODY
from terminal_session import TerminalSession, wait_until

EXAMPLES = NODES.parents[2] / "examples/applications"
TEST = ["test", "--seed", 1, "--date", DATE]
STORE = f"{PYTHON} small_app.py"
COUNTER = "i=0; while :; do i=$((i + 1)); echo $i > $BRUIT_DIR/count; sleep 1; done"


class InspectCase(ImageCase):
    def write_counter(self, **keys):
        self.write({"counter": COUNTER}, load="echo loaded > note; sleep 5", **keys)

    def write_small_store(self):
        self.node("small_app.py")
        self.write({"store": f"{STORE} store"}, load=f"{STORE} ask store ant; sleep 5", check=f"{STORE} audit store")

    def inspect(self, host, *flags, status=0, command=TEST, **options):
        ended = self.run_program(*command, "--inspect", host, *flags, **{"input": "", **options})
        self.assertEqual(ended.returncode, status, ended.stdout + ended.stderr)
        return ended

    def environment(self):
        return {"PATH": "/usr/bin:/bin", "HOME": str(self.home), "TERM": "dumb", "CONTAINER_ENGINE": "false"}

    def on_terminal(self, host, *flags):
        session = TerminalSession([self.program, *TEST, "--inspect", host, *flags], cwd=self.directory,
                                  env=self.environment())
        self.addCleanup(session.close)
        return session

    def compile_crashing(self):
        subprocess.run([os.environ.get("CXX", "c++"), "-g", "-pthread", "-o", "crashing", NODES / "crashing.cpp"],
                       cwd=self.directory, check=True)


class Shell(InspectCase):
    def open_shell(self, *flags):
        self.write_counter()
        self.session = self.on_terminal("counter", "--at", "2s", *flags)
        self.session.expect(r"The test has stopped at 2\.000 s\.\s+No fault is active.*counter[#$] ")

    def ask(self, command):
        self.session.type(f'echo "<$({command})>"\n')
        answer = self.session.expect(r"<([^$<>]*)>\r\n")[1]
        self.session.expect("counter[#$] ")
        return answer

    def test_time_stands_still_and_sleep_advances_it(self):
        self.open_shell()
        before, count = float(self.ask("date +%s.%N")), int(self.ask("cat $BRUIT_DIR/count"))
        time.sleep(0.5)
        self.assertAlmostEqual(float(self.ask("date +%s.%N")), before, delta=0.02)
        self.assertAlmostEqual(float(self.ask("sleep 30; date +%s.%N")), before + 30, delta=0.02)
        self.assertIn(int(self.ask("cat $BRUIT_DIR/count")) - count, (29, 30))
        self.session.type("exit 7\n")
        self.session.expect(r"30\.0\d\d s of virtual time passed.*?(?=status )")
        self.assertEqual(self.session.status(), 7)

    def test_time_stands_still_while_a_program_waits_for_the_user_through_epoll(self):
        wait = self.script("import select, time\nwaiter = select.epoll()\nwaiter.register(0, select.EPOLLIN)\n"
                           "began = time.time()\nprint('waiting')\nwaiter.poll()\ninput()\n"
                           "print('waited', round(time.time() - began, 1))\n")
        self.open_shell()
        self.session.type(wait + "\n")
        self.session.expect("waiting")
        time.sleep(0.3)
        self.session.type("\n")
        self.assertEqual(self.session.expect(r"waited (\S+)\r")[1], "0.0")

    def test_a_timer_beside_the_user_follows_real_time(self):
        self.open_shell()
        began = time.monotonic()
        self.assertEqual(self.ask("read -t 0.5 line; echo $?"), "142")
        self.assertGreater(time.monotonic() - began, 0.45)

    def test_ctrl_c_ends_the_command_and_not_the_shell(self):
        self.open_shell()
        for wait in "input()", "signal.pause()":
            script = f"import signal; signal.signal(signal.SIGINT, signal.SIG_DFL); print(6 * 7); {wait}"
            self.session.type(f"{PYTHON} -c '{script}'\n")
            self.session.expect("42\r")
            self.session.type("\x03")
            self.session.expect("counter[#$] ")
            self.assertEqual(self.ask("echo $?"), "130")

    def test_no_process_remains_and_the_terminal_is_restored(self):
        for ending, status in ("exit", 0), (signal.SIGINT, 2), (signal.SIGKILL, 137):
            with self.subTest(ending):
                self.open_shell()
                self.ask("stty -echoctl intr ^G; echo")
                self.session.type("sleep 1d &\n")
                self.session.expect("counter[#$] ")
                self.assertFalse(self.session.is_restored())
                self.assertGreater(len(self.session.processes()), 4)
                self.session.type("exit\n") if ending == "exit" else os.kill(self.session.command_id(), ending)
                self.assertEqual(self.session.status(), status)
                wait_until(lambda: not self.session.processes())
                self.assertTrue(self.session.is_restored())

    def test_an_image_without_bash_has_a_shell_and_a_terminal(self):
        self.make_image(tools(TOOLS + " tty"))
        self.write({"box": self.shell("true" + STAY)}, load="sleep 1")
        session = self.on_terminal("box", "--at", "end")
        session.expect("box[#$] ")
        session.type("tty && echo $TERM > /dev/tty; exit 3\n")
        session.expect(r"/dev/tty\r\ndumb\r\n.*?(?=status )")
        self.assertEqual(session.status(), 3)


class Commands(InspectCase):
    def test_a_live_host_has_its_files_its_environment_and_its_network(self):
        self.write_small_store()
        real = self.real_files()
        ended = self.inspect("store", "--at", "2s", "--run", f"echo $BRUIT_NODE; cat $BRUIT_DIR/words; "
                             f"{STORE} list localhost; rm bruit.toml; echo x > ~/new; exit 5", status=5)
        self.assertEqual(ended.stdout.split(), ["store", "ant", "ant", "."])
        self.assertEqual(self.real_files(), real)
        self.assertFalse((self.directory / "store").exists())

    def test_a_killed_host_has_its_files_and_stays_down_unless_it_is_healed(self):
        self.write_small_store()
        flags = [*self.faults("1s kill store", "3s restart store"), "--at", "2s", "--run"]
        ended = self.inspect("store", *flags, f"cat $BRUIT_DIR/words; sleep 10; {STORE} list store", status=1)
        self.assertEqual(ended.stdout, "ant\n")
        self.assertRegex(ended.stderr, r"(?s)Active faults: kill store\. .*--heal.*store is not running.*refused")
        healed = self.inspect("store", *flags, f"{STORE} list store", "--heal")
        self.assertEqual(healed.stdout, "ant .\n")
        self.assertIn("--heal has ended these faults: kill store.", healed.stderr)

    def test_the_host_of_the_steps_reaches_the_services_and_no_later_fault_comes(self):
        self.write_small_store()
        ended = self.inspect("test", *self.faults("3s kill store"), "--at", "fault", "--run",
                             f"cat $BRUIT_DIR/words; sleep 100; {STORE} list store")
        self.assertEqual(ended.stdout, "ant\nant .\n")
        self.assertIn("stopped at 2.999 s, just before its first fault.", ended.stderr)

    def test_a_host_with_an_image_has_that_image(self):
        self.make_image({"data/origin": "image\n"}, WorkingDir="/data", Env=["PATH=/bin", "COLOUR=red"])
        self.write({"box": self.shell("echo written > new" + STAY)}, load="sleep 5")
        for faults in [], self.faults("1s kill box"):
            ended = self.inspect("box", *faults, "--at", "2s", "--run", "cat origin new; echo $COLOUR; ls /usr/share",
                                 status=2)
            self.assertEqual(ended.stdout.split(), ["image", "written", "red"])


class OrdinaryCommands(Commands):
    user = NOBODY


class Details(InspectCase):
    def test_a_cut_stays_until_it_is_healed(self):
        self.write_small_store()
        flags = [*self.faults("1s cut test <-> store"), "--at", "2s", "--run", f"{STORE} list store"]
        self.assertRegex(self.inspect("test", *flags, status=1).stderr, "(?s)Active faults: cut .*timed out")
        self.assertEqual(self.inspect("test", *flags, "--heal").stdout, "ant .\n")

    def test_a_paused_service_stays_paused_unless_it_is_healed(self):
        self.write_counter()
        flags = [*self.faults("1500ms pause counter"), "--at", "2s", "--run",
                 "cd $BRUIT_DIR; cat count; sleep 9; cat count"]
        before, after = self.inspect("counter", *flags).stdout.split()
        self.assertEqual(before, after)
        before, after = self.inspect("counter", *flags, "--heal").stdout.split()
        self.assertEqual(int(after), int(before) + 9)

    def test_a_command_under_test_stops_just_before_the_call_of_its_crash(self):
        self.put("bruit.toml", 'load = "echo one > a; echo two > b"\ncheck = "cat b"\n')
        faults = self.faults("0s kill test before change 3", "1s restart test")
        for flags in [], ["--heal"]:
            ended = self.inspect("test", *faults, *flags, "--at", "fault", "--run", "cat a; sleep 9; cat b", status=1)
            self.assertEqual(ended.stdout, "one\n")

    def test_a_service_that_exits_is_restarted_and_the_steps_stay_frozen(self):
        self.write({"brief": "echo started >> $BRUIT_DIR/starts; sleep 20", "idle": "sleep 1d"},
                   load="sleep 3; echo late > late")
        ended = self.inspect("test", "--at", "1s", "--run", "sleep 50; ls late", status=2)
        self.assertEqual(ended.stderr.count("[bruit: brief exited with status 0]"), 2)
        ended = self.inspect("brief", "--at", "1s", "--run", "sleep 50", status=255)
        self.assertIn("the service brief exited with status 0, which has ended the command", ended.stderr)

    def test_a_piped_shell_may_write_to_a_file_although_the_disk_is_full(self):
        self.write_counter()
        with (self.directory / "out").open("w") as out:
            subprocess.run([self.program, *map(str, [*TEST, *self.faults("1500ms disk counter full"), "--inspect",
                                                     "counter", "--at", "1500ms"])], cwd=self.directory, text=True,
                           input="seq 20000\n", stdout=out, stderr=subprocess.DEVNULL, check=True)
        self.assertEqual((self.directory / "out").read_text().split()[-1], "20000")

    def test_a_host_with_real_files_has_a_shell_and_an_image_without_one_is_refused(self):
        self.write_counter(files="shared")
        ended = self.inspect("counter", "--run", "cat note; echo $BRUIT_NODE", **self.without_namespaces())
        self.assertEqual(ended.stdout, "loaded\ncounter\n")
        self.save(members_of([tools("sleep")]))
        self.write({"bare": {"image": "./image.tar"}})
        self.assertRegex(self.inspect("bare", status=255).stderr, "has no /bin/sh.*--inspect test")

    def test_a_test_that_does_not_repeat_is_reported(self):
        self.write({"store": f"{STORE} store"}, files="shared", load=f"echo x >> runs; {STORE} ask store $(cat runs)")
        self.node("small_app.py")
        self.assertIn("The test does not repeat", self.inspect("test", "--run", "true").stderr)

    def test_each_kind_of_moment(self):
        self.write({"idle": "sleep 1d"}, setup="sleep 1; echo setup >> seen", load="sleep 1; echo load >> seen",
                   check="echo check >> seen; false")
        for moment, seen, said in (("setup 0.500 s", "", "at 0.500 s of its setup"), ("500 ms", "setup", "at 0.500 s"),
                                   ("check-failed", "setup load check", "after the first attempt"),
                                   (None, "setup load check", "The test's failure: The check failed"),
                                   ("end", "setup load check check check", "at its end")):
            ended = self.inspect("test", *(["--at", moment] if moment else []), "--run", "cat seen; true")
            self.assertEqual(ended.stdout.split(), seen.split(), moment)
            self.assertIn(said, ended.stderr)

    def test_every_signal_of_a_crash_is_a_moment(self):
        for name in "TRAP", "SYS", "FPE", "XFSZ":
            self.write(load=f"kill -{name} $$")
            self.assertIn(f"dies of signal {signal.Signals['SIG' + name].value} ",
                          self.inspect("test", "--at", "crash", "--run", "true").stderr)

    def test_an_error_names_its_cause(self):
        self.write_counter()
        for flags, said in ((["db"], 'no host "db". Name one of test, counter'),
                            (["test", "--at", "1h"], r"never comes, because the test ends at 5\.\d+ s"),
                            (["test", "--at", "crash"], "no process of this test dies of SIGSEGV"),
                            (["test", "--at", "fault"], "no fault strikes"),
                            (["test", "--at", "check-failed"], "no attempt of its check has failed"),
                            (["test", "--at", "1.5"], "not a valid moment"),
                            (["test", "--core", "cores"], "test has no process at this moment"),
                            (["counter", "--core", "cores", "--process", "java"], r"It has these:\s+\d+  /bin/sh"),
                            (["counter", "--process", "sleep"], "needs --gdb or --core")):
            self.assertRegex(self.inspect(*flags, status=254).stderr, said)
        self.assertIn("--core", self.inspect("counter", "--gdb", status=254, variables={"PATH": "/none"}).stderr)
        node = ["test", "-w", "echo", "--bin", "/bin/cat"]
        self.assertIn("Add --virtual-time", self.inspect("n1", command=node, status=254).stderr)
        self.assertIn("Add --gdb or --core", self.inspect("n1", "--virtual-time", command=node, status=254).stderr)
        self.assertEqual(sorted(os.listdir(self.directory)), ["bruit.toml"])


class Debugger(InspectCase):
    NODE = ["test", "--seed", 1, "--virtual-time", "-w", "echo", "--node-count", 1, "--time-limit", 5, "--bin",
            "./crashing"]

    def setUp(self):
        super().setUp()
        if not shutil.which("gdb", path="/usr/bin:/bin"):
            self.skipTest("gdb is not installed")
        self.compile_crashing()

    def backtrace(self, printed):
        """Runs the first command that --core has printed."""
        words = shlex.split(printed.splitlines()[1])
        return subprocess.run([*words, "-batch", "-ex", "bt"], capture_output=True, text=True, check=True,
                              env=self.environment()).stdout

    def test_gdb_shows_the_faulting_line_and_the_variables_of_a_thread(self):
        self.write({"orders": "./crashing service"}, load="sleep 5")
        ended = self.inspect("orders", "--at", "crash", "--gdb", status=4,
                             input="print doubled\nprint worker_number\ninfo threads\nquit 4\n")
        self.assertIn("just before `./crashing service` on orders dies of signal 11", ended.stderr)
        self.assertRegex(ended.stdout, r"(?s)settle_order \(order_id=21\).*// the faulting line.*= 42\n.*= 7\n")
        self.assertEqual(len(re.findall(r"^(?:\(gdb\))?[* ]+\d +Thread", ended.stdout, re.MULTILINE)), 3, ended.stdout)

    def test_a_program_that_only_the_host_or_its_image_has_is_copied_or_found(self):
        self.make_image(layer_of_programs({"crashing": str(self.directory / "crashing")}))
        for service in "cp crashing $BRUIT_DIR/own; $BRUIT_DIR/own service", self.shell("crashing service; true"):
            self.write({"orders": service}, load="sleep 5")
            self.assertRegex(self.backtrace(self.inspect("orders", "--at", "crash", "--core", "cores").stdout),
                             r"(?s)settle_order.*crash_later.*start_thread")

    def compile_library(self):
        """The real directory `lib` has another library of the same name."""
        (self.directory / "lib").mkdir()
        for flags in ("-shared -fPIC -DLIBRARY=parse_record -Wl,-soname,librecord.so.1 -o new.so",
                      "-shared -fPIC -DLIBRARY=outdated -o lib/librecord.so.1", "./new.so -o api"):
            subprocess.run([os.environ.get("CC", "cc"), "-g", NODES / "crash_in_library.c", *flags.split()],
                           cwd=self.directory, check=True)

    def test_gdb_shows_mapped_files_and_private_libraries(self):
        self.compile_library()
        prepare = "mkdir own; cp new.so own; ln -s new.so own/librecord.so.1; cp new.so lib/librecord.so.1"
        for directory in "$PWD/own", "own", "$PWD/own/../lib":
            with self.subTest(directory):
                self.write({"api": {"prepare": prepare, "command": f"LD_LIBRARY_PATH={directory} exec ./api"}},
                           load="sleep 5")
                ended = self.inspect("api", "--at", "crash", "--gdb",
                                     input="print shared_text\nprint private_text\nprint deleted_text\nbacktrace\n")
                self.assertRegex(ended.stdout, r'(?s)"ant".*"bee".*"cat".*#0 .* parse_record \(record=0x0\).* main ')
        self.assertIn("parse_record", self.backtrace(self.inspect("api", "--at", "crash", "--core", "cores").stdout))

    def test_the_core_of_a_node_has_its_backtrace_and_is_closed_to_others(self):
        hunt = self.run_program("hunt", "--virtual-time", "-w", "echo", "--exact-node-count", 1, "--seed", 1,
                                "--jobs", 1, "--shrink-tests", 0, "--bin", "./crashing", "--", "node")
        words = shlex.split(hunt.stdout.splitlines()[-1].removeprefix("Inspect: bruit "))
        self.assertEqual(words[2:], ["--inspect", "n0", "--gdb", "--bin", "./crashing", "--", "node"], hunt.stdout)
        words[4:5] = "--core", "cores"
        ended = self.run_program(*words, umask=0)
        self.assertIn("the run is that of the finding", ended.stderr)
        self.assertRegex(self.backtrace(ended.stdout), r"(?s)settle_order \(order_id=3\).*serve_as_node.*main")
        cores = self.directory / "cores"
        self.assertEqual([stat.S_IMODE(path.stat().st_mode) for path in (cores, *cores.iterdir())], [0o700, 0o600])

    def test_a_server_comes_before_its_adapter_unless_the_process_is_named(self):
        command = [*self.NODE, "--server", "./crashing server", "--at", "0s", "--gdb"]
        for flags, role in ([], "server"), (["--process", "node"], "node"):
            ended = self.run_program(*command, "--inspect", "n0", *flags, "--", "node", input="")
            self.assertRegex(ended.stdout, rf"generated by `\S*crashing {role}", ended.stderr)

    def test_gdb_has_the_terminal_and_ends_with_bruit(self):
        self.write({"orders": "./crashing service"}, load="sleep 5")
        for ending in signal.SIGINT, signal.SIGKILL:
            session = self.on_terminal("orders", "--gdb")
            session.expect(r"the faulting line.*\(gdb\) ")
            session.type("\x03")
            session.expect(r"Quit.*\(gdb\) ")
            os.kill(session.command_id(), ending)
            session.status()
            wait_until(lambda: not session.processes())
            self.assertTrue(session.is_restored())


class OrdinaryDebugger(Debugger):
    user = NOBODY
    test_gdb_has_the_terminal_and_ends_with_bruit = None  # The terminal belongs to root.


class Findings(InspectCase):
    """The files of a stopped run are compared with those that the search has kept."""
    MOMENTS = int(os.environ.get("MOMENTS", 7 if IS_EXHAUSTIVE else 4))  # of each finding

    def find(self, *flags):
        hunt = self.hunt("--shrink-tests", 0, *flags, status=1)
        self.skip_unless_repeatable(self.bruit("test", "--seed", 1, status=(0, 1)).results)
        self.run_files = Path(hunt.results["run"])
        self.command = shlex.split(hunt.said.rpartition("\nInspect: bruit ")[2].splitlines()[0])
        self.assertEqual(self.command[0::2], ["replay", "--inspect", "--app"])

    def copy_example(self, name):
        shutil.copytree(EXAMPLES / name, self.directory, dirs_exist_ok=True,
                        ignore=shutil.ignore_patterns("store", "__pycache__"))
        file = self.directory / "bruit.toml"
        file.write_text(file.read_text().replace("python3", shlex.quote(sys.executable)))

    def stopped_files(self, moment):
        with subprocess.Popen([self.program, *self.command, "--at", moment, "--run", "echo stopped; read line; true"],
                              cwd=self.directory, env={"PATH": "/usr/bin:/bin", "HOME": str(self.home)}, text=True,
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as inspection:
            self.assertEqual(inspection.stdout.readline(), "stopped\n")
            (folder,) = self.directory.glob("store/hunt/*/stopped")
            files = {path.relative_to(folder): path.read_text() for path in folder.rglob("*.log")}
            self.assertIn("Up to here, the run is that of the finding.", inspection.communicate()[1])
        return files

    def assert_same_run_at_each_moment(self):
        load_began = self.seen(self.run_files)["application"]["setup_length"] / 1e9
        packets = (self.run_files / "packets.log").read_text().splitlines()
        times = sorted({int((float(line.split()[0]) - load_began) * 1000) for line in packets
                        if float(line.split()[0]) > load_began + 0.001})
        moments = [times[i * len(times) // (self.MOMENTS - 2)] for i in range(self.MOMENTS - 2)]
        for moment in ["fault", *moments, "end"]:
            files = self.stopped_files(moment if isinstance(moment, str) else f"{moment}ms")
            for name, text in files.items():
                self.assertEqual(text, (self.run_files / name).read_text()[:len(text)], (moment, name))
            count = len(files[Path("packets.log")].splitlines())
            if moment == "end":
                self.assertEqual(count, len(packets))
            elif moment != "fault":
                end = load_began + (moment + 1) / 1000
                self.assertLess(float(packets[count - 1].split()[0]), end + 1e-6)
                self.assertGreater(float(packets[count].split()[0]) if packets[count:] else end, end - 1e-6)
        self.assertEqual(len(list(self.directory.glob("store/hunt/*"))), 1)

    @exhaustive
    def test_a_kill(self):
        self.copy_example("shop")
        self.find("--kinds", "kill")
        self.assert_same_run_at_each_moment()

    def test_a_race(self):
        self.copy_example("signup")
        self.find("--kinds", "race")
        self.assert_same_run_at_each_moment()
        self.assertIn("Active faults: a race of POST /signup/ada", self.active_race())
        (self.directory / "api.py").write_text("print('changed')\nimport time\ntime.sleep(0.2)\n"
                                               + (self.directory / "api.py").read_text())
        changed = self.run_program(*self.command, "--run", "true", input="")
        self.assertIn("The run differs from that of the finding.", changed.stderr)

    def active_race(self):
        sent = self.seen(self.run_files)["segments"]["race"]["copy"]["sent"]
        return self.run_program(*self.command, "--at", f"{sent}ns", "--run", "true", input="").stderr

    def test_a_power_cut(self):
        self.node("small_app.py")
        self.write({"store": f"{STORE} store"}, load=f"{STORE} ask store ant bee cat dog",
                   check=f"{STORE} audit store")
        self.find("--kinds", "power-cut")
        self.assert_same_run_at_each_moment()


class Baseline(InspectCase):
    def test_a_search_that_finds_nothing_keeps_its_baseline(self):
        self.write_small_store()
        hunt = self.hunt("--kinds", "pause", "--tests", 3, status=(0, 2))
        (report,) = self.directory.glob("store/**/report.html")
        self.assertIn(f"baseline run, which has no faults:\n  {report.relative_to(self.directory)}\n", hunt.said)
        self.assertIn("The test is valid", self.explain(report.parent))
        self.assertEqual(len(list(self.directory.glob("store/**/results.json"))), 1)
