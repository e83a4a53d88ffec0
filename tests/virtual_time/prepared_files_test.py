"""The `prepare` of a service, from whose files each test starts."""
from application_case import DATE, findings_of
from project_case import NOBODY, ProjectCase

STAY = "; sleep 1d"
LIST = "find . -mindepth 1 -printf '%p %y %m %l\\n' | sort"


class PreparedFiles(ProjectCase):
    def write_service(self, prepare, command, replicas=None, **keys):
        service = {"prepare": prepare, "command": command + STAY} | ({"replicas": replicas} if replicas else {})
        self.write({"s": service}, **keys)

    def test_a_host_starts_with_the_files_and_no_power_cut_undoes_them(self):
        self.write_service("cd $BRUIT_DIR; mkdir -p d/e; echo $BRUIT_NODE > d/file; ln -s d/file link; mkfifo pipe; "
                           "truncate -s 20G hole; echo end >> hole; chmod 640 d/file hole pipe; chmod 500 d d/e",
                           f"cd $BRUIT_DIR; cat link; tail -c 4 hole; {LIST}", replicas=2)
        run = self.run_application("--check-repeat", *self.faults("0s power-cut s0 undo all", "1s restart s0"))
        listed = ["./d d 500 ", "./d/e d 500 ", "./d/file f 640 ", "./hole f 640 ", "./link l 777 d/file",
                  "./pipe p 640 "]
        self.assertEqual([line.rstrip() for line in self.said_by("s0")], [each.rstrip() for each in
                                                                          ["s0", "end", *listed] * 2])
        self.assertEqual(self.said_by("s1")[0], "s1")
        self.assertEqual(run.obstacles, [])
        self.assertFalse((self.directory / "store/latest/prepared").exists())

    def test_it_may_change_private_files_and_talk_to_its_own_server(self):
        for name in "data/old", "data/edited", "data/replaced/old", "data/kept":
            self.put(name, "old\n")
        talk = self.script("import socket\nwith socket.create_server(('', 80)) as server:\n"
                           "    socket.create_connection(('s', 80)).sendall(b'heard\\n')\n"
                           "    print(server.accept()[0].recv(9).decode(), end='')\n")
        self.write_service(f"{talk} > $HOME/talk; cd data; sleep 2; rm -r old replaced; mkdir replaced; "
                           "echo new > replaced/new; echo more >> edited; head -c 8 /dev/urandom | od -x > random",
                           "cd data; cat $HOME/talk edited; echo * replaced/*; cat random; stat -c %y random")
        before = self.real_files()
        self.run_application()
        said = self.said_by("s")
        self.assertEqual(said[:4], ["heard", "old", "more", "edited kept random replaced replaced/new"])
        self.bruit("test", "--app", ".", "--seed", 2, "--date", DATE)
        self.assertEqual(self.said_by("s"), said)
        self.assertEqual(self.real_files(), before)

    def test_a_search_runs_it_once_and_keeps_nothing_of_it(self):
        self.write_service("echo ran >> out/runs; echo clean > $BRUIT_DIR/file",
                           "grep -q dirty $BRUIT_DIR/file && exit 1; echo dirty > $BRUIT_DIR/file",
                           shared=["out"], blind_check="accept")
        run = self.hunt("--tests", 6, "--jobs", 2, "--kinds", "pause", status=(0, 2))
        self.assertEqual((run.results["runs"], run.results["undecided"]), (6, 0))
        self.assertEqual((self.directory / "out/runs").read_text(), "ran\n")
        self.assertEqual(list(self.directory.glob("store/**/prepared")), [])

    def test_the_files_that_it_reads_identify_the_application(self):
        self.put("schema.sh", "true")
        self.write_service("sh schema.sh", "true")
        self.run_application()
        self.assertRegex((self.directory / "store/latest/files.tsv").read_text(), r"\n[0-9a-f]{16}\tschema.sh\n")

    def test_it_is_refused_outside_the_table_of_a_service(self):
        for services, keys in ({"prepare": "true"}, {}), (None, {"prepare": "true"}):
            self.write(services, **keys)
            self.assertIn("`prepare` is a key of a service", self.run_application(status=254).said)

    def test_a_failure_names_the_service_and_quotes_its_output(self):
        for prepare, keys, text in (
                ("echo no space; false; true", {}, "The `prepare` of s exited with status 1.\n  Its output ends with:"),
                ("sleep 1h", {"setup_timeout": "5s"}, "The `prepare` of s did not end within 5s. No other host runs")):
            self.write_service(prepare, "true", **keys)
            for command in "test", "hunt":
                ended = self.run_program(command)
                self.assertEqual(ended.returncode, 255, ended.stderr)
                self.assertIn(text, ended.stderr)
                self.assertEqual(ended.stderr.count("bruit: "), 1, ended.stderr)
                self.assertEqual("no space" in ended.stderr, "no space" in prepare)

    def test_what_virtual_time_does_not_model_is_reported(self):
        self.write_service(self.script("import ctypes\nctypes.CDLL(None).unshare(0)"), "true")
        run = self.run_application()
        self.assertIn("s used unshare(), which virtual time does not emulate in `prepare`", run.obstacles,
                      findings_of(run, "note"))


class PreparedFilesOfAnOrdinaryUser(PreparedFiles):
    user = NOBODY
