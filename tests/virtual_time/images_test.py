"""Applications in container images, as the user of the tests and, under root, also as an ordinary user."""
from harness import IS_ARM64
from image_case import ACCOUNTS, STAY, ImageCase, members_of, probe, tools
from project_case import NOBODY, notes_of

RESTART = "1s kill s", "2s restart s"


class Containers(ImageCase):
    def run_probe(self, words, *flags, layers=(), **keys):
        self.save(members_of([probe(), *layers], Entrypoint=["probe"], Cmd=words))
        self.write({"s": {"image": "./image.tar", **keys}}, load="sleep 3")
        run = self.run_application("--check-repeat", *flags)
        self.assertEqual(run.obstacles, [])
        return run

    def test_a_service_has_the_settings_of_its_image_and_nothing_of_the_machine(self):
        self.save(members_of([probe(), {**ACCOUNTS, "data/old": "x"}, {"data/.wh.old": ""}], User="app",
                             Entrypoint=["probe", "settings"], Cmd=["word"], WorkingDir="/data",
                             Env=["PATH=/bin", "MODE=first", "MODE=image"]))
        self.write({"s": {"image": "./image.tar"},
                    "other": {"image": "image.tar", "command": "'two words'", "user": "77:5", "directory": "/new/one",
                              "environment": {"MODE": "file"}},
                    "third": {"image": "./image.tar", "entrypoint": ["/bin/probe", "settings"], "user": 0}})
        run = self.bruit("test", "--check-repeat", variables={"OF_MACHINE": "1"})
        self.assertEqual([self.said_by(host) for host in ("s", "other", "third")],
                         [["word user=1234 in=/data mode=image home=/home/app deleted=1 apart=1"],
                          ["two words user=77 in=/new/one mode=file home=/ deleted=1 apart=1"],
                          ["settings user=0 in=/data mode=image home=/root deleted=1 apart=1"]])
        self.assertEqual((run.obstacles, notes_of(run)), ([], ""))

    def test_a_restarted_service_is_process_one_and_finds_its_stale_id(self):
        self.run_probe(["id-file"], *self.faults(*RESTART))
        self.assertEqual(self.said_by("s"), ["already running as 1"])
        self.run_probe(["id-file"], *self.faults(*RESTART), init=True)
        self.assertEqual(self.said_by("s"), [])

    def test_process_one_reaps_orphans_and_ignores_signals_without_a_handler(self):
        stop = self.faults("2s stop s", "3s restart s")
        run = self.run_probe(["orphan"], *stop)
        self.assertEqual(self.said_by("s")[:4], ["reaped 0", "parent=1", "reaped 7", "parent=0 group=1 session=1"])
        self.assertIn("[bruit: the service was killed at its limit of 10s]", self.output("s"))
        self.assertIn("init = true", notes_of(run))
        self.run_probe(["wait"], *stop, init=True)
        self.assertIn("killed by signal 15", "\n".join(self.output("s")))

    def test_only_the_first_process_gets_the_stop_signal(self):
        self.make_image(StopSignal="SIGQUIT")
        command = ("(trap 'echo child' QUIT USR1; sleep 1000 & wait) & "
                   "trap 'echo quit; sleep 1; exit' QUIT; trap 'echo user; sleep 1; exit' USR1; wait")
        self.write({"s": self.shell(command), "other": self.shell(command, **{"stop-signal": "usr1"})})
        self.run_application(*self.faults("1s stop s", "1s stop other", "5s restart s", "5s restart other"))
        self.assertEqual([self.said_by("s"), self.said_by("other")], [["quit"], ["user"]])
        self.assertIn("[bruit: the service got SIGQUIT]", self.output("s"))

    def test_users_are_pretended(self):
        self.run_probe(["users"])
        self.assertEqual(self.said_by("s"), ["dropped=1 back=-1 groups=-1 peer=7:8"])
        self.make_image({"etc/passwd": "-> /etc/accounts", "etc/accounts": ACCOUNTS["etc/passwd"]})
        self.write({"s": self.shell(f"id -u; id -G; stat -c %u:%g /bin; chown 5 /none{STAY}", user="app"),
                    "root": self.shell("chown -R app /bin && exec setpriv --reuid 9 --regid 9 --clear-groups "
                                       f"sh -c 'id -u; echo own > /bin/new; stat -c %u /bin/new{STAY}'")})
        self.run_application()
        self.assertEqual(self.said_by("s")[:3], ["1234", "100 50", "1234:100"])
        self.assertIn("No such file", self.said_by("s")[3])
        self.assertEqual(self.said_by("root"), ["9", "9"])

    def test_files_outlast_a_kill_and_a_power_cut_undoes_what_was_not_synced(self):
        self.make_image({"data/old": "old\n", "var/run": "-> /run"})
        self.put("app/kept", "kept\n")
        self.write({"s": self.shell(
            "cat /data/* /app/* /var/run/own /dev/shm/own 2> /dev/null; echo .; test -e /run/own && sleep 1000; "
            "echo run > /run/own; echo shm > /dev/shm/own; echo synced > /data/synced; chmod 444 /data/synced; sync; "
            f"echo more >> /data/synced; echo more >> /data/old; rm /app/kept; echo new > /app/new{STAY}",
            volumes=["./app:/app"])})
        before = self.real_files()
        self.run_application("--check-repeat", *self.faults(*RESTART, "3s power-cut s undo 2", "4s restart s"))
        self.assertEqual(" ".join(self.said_by("s")).split(" . "),
                         ["old kept", "old more synced more new run", "old synced kept run ."])
        self.assertEqual({path: text for path, text in self.real_files().items() if path in before}, before)
        self.assertEqual((self.cached_trees()[0] / "data/old").read_text(), "old\n")

    def test_mounts_are_private_unless_they_are_shared(self):
        self.make_image({"app/modules/built": "built\n", "app/hidden": "", "conf": "-> /etc/real", "etc/real/a": "a"})
        for name in "source", "modules/own", "out/old", "data/file", "one.conf":
            self.put(name, f"{name}\n")
        self.write({"s": self.shell(
            "cat /app/source /app/modules/* /etc/real/one /ro/file /ro-file; ls /app/hidden; echo x > /app/source; "
            f"echo x > /conf/one; echo x > /app/modules/new; echo x > /ro/file; echo x > /ro-file; "
            f"echo real > /app/out/new; echo real > /old{STAY}",
            volumes=[".:/app", "/app/modules", "./one.conf:/conf/one", "./data:/ro:ro", "./one.conf:/ro-file:ro,z",
                     "./out/old:/old"])}, shared=["out"])
        before = self.real_files()
        run = self.run_application()
        self.assertEqual(self.said_by("s")[:5], ["source", "built", "one.conf", "data/file", "one.conf"])
        self.assertEqual([line.split(": ")[-1] for line in self.said_by("s")[5:]],
                         ["No such file or directory", *["Read-only file system"] * 2])
        after = {path: text for path, text in self.real_files().items() if path.is_relative_to(self.directory)}
        self.assertEqual({path.name: text for path, text in after.items() if before.get(path) != text},
                         {"new": b"real\n", "old": b"real\n"})
        self.assertEqual(notes_of(run), "")
        kept = self.directory / "store/latest/node-folders/s.written"
        self.assertEqual(sorted(str(path.relative_to(kept)) for path in kept.rglob("*") if path.is_file()),
                         ["changed.txt", "root/app/modules/new"])
        self.assertEqual((kept / "changed.txt").read_text().split(), ["/app/source", "/etc/real/one"])

    def test_a_job_fills_a_volume_for_a_service_with_a_health_check(self):
        self.make_image({"static/built": "built\n", "www/default": "default\n"},
                        Healthcheck={"Test": ["CMD-SHELL", "test -e /up && test $(id -u) = 1234"]}, User="app")
        self.save(members_of([probe()], Cmd=["probe"]), "probe.tar")
        self.write({"job": self.shell("echo made > /static/made", once=True, volumes=["files:/static"]),
                    "s": self.shell(f"cat /www/*; sleep 5; touch /up{STAY}", volumes=["files:/www:ro"],
                                    **{"depends-on": ["job"]}),
                    "bare": {"image": "./probe.tar", "healthcheck": ["probe", "exists", "/bin/probe"]},
                    "unchecked": self.shell("sleep 1000", healthcheck=False),
                    "machine": {"command": f"cat files/*{STAY}", "volumes": ["files:./files"], "depends-on": ["s"]}})
        self.run_application("--check-repeat")
        self.assertEqual([self.said_by("s"), self.said_by("machine")], [["built", "made"]] * 2)
        self.assertEqual(["[bruit: the health check passed]" in self.output(host)
                          for host in ("s", "bare", "unchecked")], [True, True, False])

    def test_a_health_check_that_is_one_text_runs_in_the_shell_of_the_image(self):
        self.make_image(Shell=["env", "IN_SHELL=1", "sh", "-c"], Healthcheck={"Test": ["CMD-SHELL", "[ $IN_SHELL ]"]})
        self.write({"own": self.shell(STAY[1:]), "text": self.shell(STAY[1:], healthcheck="[ $IN_SHELL ]"),
                    "words": self.shell(STAY[1:], healthcheck=["sh", "-c", "[ ! $IN_SHELL ]"])})
        self.run_application()
        for host in "own", "text", "words":
            self.assertIn("[bruit: the health check passed]", self.output(host))

    def test_the_steps_run_in_an_image(self):
        self.make_image({"only-here": "here\n"})
        self.put("test.sh", "cat /only-here /prepared note $BRUIT_DIR/note; id -u; ls store")
        self.write(steps={"image": "./image.tar", "volumes": [".:/app"], "directory": "/app", "user": "app",
                          "prepare": "echo prepared > /prepared"},
                   load="echo private > note; echo own > $BRUIT_DIR/note", check="sh test.sh")
        self.run_application("--check-repeat")
        self.assertEqual(self.said_by("test"), ["here", "prepared", "private", "own", "1234"])
        self.assertFalse((self.directory / "note").exists())

    def test_a_database_is_prepared_by_its_first_start(self):
        enter = ("#!/bin/sh\ntest -e /data/ready || { echo first; sleep 3; mkdir -p /data; touch /data/ready; "
                 "echo made > /srv/app/made; }\nexec \"$@\"")
        server = "#!/bin/sh\ncat /srv/app/made; trap 'exit 0' TERM; sleep 1000 & wait"
        self.make_image({"bin/enter": enter, "bin/postgres": server}, Entrypoint=["enter"], Cmd=["postgres"])
        real = self.put("out/real")
        self.put("app/source")
        table = {"image": "./image.tar", "volumes": ["./app:/srv/app", "./out:/srv/out"]}
        self.write({"s": table, "plain": {**table, "prepare": False}}, load="sleep 5", shared=["out"])
        self.run_application("--check-repeat")
        self.assertEqual([self.said_by("s"), self.said_by("plain")], [["made"], ["first", "made"]])
        self.assertTrue(real.exists())
        self.write({"s": table}, setup_timeout=4)
        self.assertRegex(self.run_application(status=255).said, "sent it SIGTERM after 2s. It then kept running")

    def test_listings_have_one_order_and_survive_removals(self):
        names = [f"d/{number:04}-{'x' * 60}" for number in range(1200)]
        self.run_probe(["remove", "/d"], layers=[dict.fromkeys(names, "")])
        self.assertEqual(self.said_by("s"), ["removed=1200 empty=1"])
        self.make_image(dict.fromkeys(["image/a", "image/b", "image/c", "image/d"], ""))
        self.write({"s": self.shell(f"mkdir /new; touch /new/c /new/a /new/d /new/b; ls -f /image; ls -f /new{STAY}")})
        self.run_application()
        self.assertEqual(self.said_by("s"), [".", "..", "d", "a", "c", "b"] * 2)

    def test_the_files_of_the_kernel_are_those_of_a_container(self):
        self.make_image({"log": "-> /var/out", "var/out": "-> /proc/1/fd/1"})
        self.write({"s": self.shell("echo linked >> /log; cat /etc/hostname; echo $HOSTNAME ${TMPDIR-none}; "
                                    f"ls /dev/pts; test -w /proc/sys/kernel/domainname || echo kept{STAY}")})
        self.assertEqual(self.run_application("--check-repeat").obstacles, [])
        self.assertEqual(self.said_by("s"), ["linked", "s", "s none", "ptmx", "kept"])
        self.write({"s": self.shell("chown app /dev/stdout; cd /proc/self/fd; echo own > 1; set -- /proc/[0-9]*; "
                                    f"echo $*; cat /proc/1/status{STAY}", user="app")})
        self.run_application()
        self.assertEqual(self.said_by("s")[:2], ["own", "/proc/1"])
        self.assertLess({"PPid:\t0", "Uid:\t1234\t1234\t1234\t1234", "Groups:\t100 50"},
                        {line.strip() for line in self.said_by("s")})

    def test_what_an_overlay_cannot_do_has_a_note_whose_remedy_works(self):
        self.make_image({"tree/file": ""})
        table = self.shell(f"mv /tree /moved; ln /moved/file /second{STAY}")
        self.write({"s": table})
        self.assertRegex(notes_of(self.run_application()), "/tree .*EXDEV.* `prepare` replace the original with a copy")
        self.write({"s": {**table, "prepare": "cp -a /tree /copy; rm -r /tree; mv /copy /tree"}})
        self.assertEqual((notes_of(self.run_application()), self.said_by("s")), ("", []))

    def test_missing_compiled_modules_have_a_note(self):
        self.make_image()
        reads = "; ".join(f"cat /lib/__pycache__/m{number}.cpython-311.pyc" for number in range(20))
        self.write({"s": self.shell(reads + STAY)})
        self.assertRegex(notes_of(self.run_application()), "s compiled 20 modules, such as /lib/m0.py.* compileall")

    def test_a_missing_program_is_named(self):
        self.save(members_of([probe()], Cmd=["probe"]))
        for keys, what in ({"command": "missing"}, "missing"), ({"healthcheck": "true"}, "/bin/sh"):
            self.write({"s": {"image": "./image.tar", **keys}})
            self.assertRegex(" ".join(self.run_application(status=(2, 255)).said.split()),
                             f"cannot execute {what}: .* The image ./image.tar lacks that program")

    def test_without_namespaces_nothing_runs(self):
        self.make_image()
        self.write({"s": self.shell(f"touch {self.directory}/real{STAY}")})
        self.assertRegex(self.refusal(**self.without_namespaces()),
                         "images cannot run here, because the system refuses namespaces.* seccomp=unconfined.*AppArmor")
        ended = self.run_program("test", "--app", ".", "--prepared-files", "of-search", **self.without_namespaces())
        self.assertEqual((ended.returncode, "private files are unavailable" in ended.stderr), (254, True), ended.stderr)
        self.assertFalse((self.directory / "real").exists())


class OrdinaryContainers(Containers):
    user = NOBODY


class Searches(ImageCase):
    def write_counter(self, version, name="image.tar"):
        """After a restart, the service finds its own lock."""
        self.save(members_of([tools("sh sleep mkdir"), {"version": version}],
                             Cmd=["sh", "-c", "mkdir /lock || exit 3; . /conf; sleep 1000"]), name)

    def test_replay_names_a_changed_image_and_a_changed_mount(self):
        self.write_counter("1")
        self.put("conf", "")
        self.write({"s": {"image": "./image.tar", "volumes": ["./conf:/conf"], "restart": False}}, load="sleep 1")
        hunt = self.hunt("--kinds", "kill", "--shrink-tests", 0, status=1)
        self.assertIn("node-failure", hunt.said)
        self.assertNotIn("has changed", hunt.said)
        finding = next(self.directory.glob("store/hunt/*/finding.txt"))
        unchanged = self.bruit("replay", finding, status=1).said
        self.assertNotIn("has changed", unchanged)
        self.assertIn("build them again", unchanged)
        self.write_counter("2")
        self.put("conf", "# other")
        changed = self.bruit("replay", finding, status=1).said
        self.assertIn("has changed in conf and image ./image.tar.", changed)
        self.assertNotIn("build them again", changed)

    def test_the_tests_of_a_search_keep_the_first_image(self):
        self.write({"s": self.shell(f"cat /version{STAY}")})
        for version in "1", "2":
            self.make_image({"version": version})
            self.run_application("--prepared-files", self.directory / "of-search")
            self.assertEqual(self.said_by("s"), ["1"])
        self.run_application()
        self.assertEqual(self.said_by("s"), ["2"])

    def test_a_warm_start_has_the_user_of_its_original(self):
        self.save(members_of([probe(), ACCOUNTS], Cmd=["probe", "long-start"]))
        starts, hashes = self.put("starts"), []
        for user in "app", "app", "root":
            self.write({"s": {"image": "./image.tar", "user": user, "environment": {"HOME": "/"}}})
            run = self.run_application("--warm-starts", starts)
            is_warm = "s" in self.file_uses().get("warm_programs", [])
            hashes.append((run.results["trace-hash"], is_warm, self.said_by("s")))
        self.skip_unless_repeatable(run.results)
        self.assertEqual([each[1:] for each in hashes], [(False, ["1234"]), (not IS_ARM64, ["1234"]), (False, ["0"])])
        self.assertEqual(hashes[0][0], hashes[1][0])


class Keys(ImageCase):
    def test_a_wrong_key_is_refused_with_its_remedy(self):
        self.make_image()
        self.put("file")
        for keys, said in [
                ({"command": "a && b"}, "`command` has &, but in an image no shell runs it"),
                ({"command": "serve $PORT"}, r"`command` has \$"),
                ({"command": [["a"]]}, "must be a list of words"),
                ({"entrypoint": []}, "it has no command"),
                ({"image": "--help"}, "neither the name of an image"),
                ({"image": "./none.tar"}, "none.tar is not a file. Write it with `docker save"),
                ({"user": "other"}, "it has no user other"),
                ({"user": "app:wheel"}, "it has no group wheel"),
                ({"directory": "app"}, "must be an absolute path"),
                ({"working_dir": "/app"}, "Did you mean `directory`"),
                ({"stop-signal": "SIGNONE"}, "is not a signal"),
                ({"healthcheck": ["CMD", "true"]}, "begins with a keyword of Compose"),
                ({"prepare": "true"}, "Write true without quotes"),
                ({"prepare": True, "once": True}, "has both `once` and `prepare = true`"),
                ({"volumes": ["./none:/x"]}, '"./none", which does not exist'),
                ({"volumes": ["data:relative"]}, "is not a volume"),
                ({"volumes": ["data:/x:r0"]}, "has an unknown option"),
                ({"volumes": ["data:/run"]}, "overlaps the host's own /run/bruit"),
                ({"volumes": ["/proc:/host"]}, "has files of the machine's kernel"),
                ({"volumes": ["./file:/x", "data:/x/"]}, "/x is the path of two volumes"),
                ({"build": "."}, "Build the image first")]:
            with self.subTest(keys):
                self.write({"s": {"image": "./image.tar", **keys}})
                self.assertRegex(self.refusal(), said)

    def test_an_image_needs_private_files_and_its_keys_need_an_image(self):
        image = {"image": "./image.tar"}
        for services, keys, said in [({"s": image}, {"files": "shared"}, "has an image, which needs private files"),
                                     ({"s": {"command": "x", "user": "app"}}, {}, "Add `image`, or remove it"),
                                     (None, {"steps": {"user": "app"}}, "`user` is a key of steps with an image"),
                                     (None, {"steps": {**image, "command": "x"}}, "is not a key of `steps`"),
                                     ({"steps": image}, {}, r"Write its table as \[steps\]")]:
            self.write(services, **keys)
            self.assertRegex(self.refusal(), said)
        self.write({"steps": "sleep 1d"}, environment={"steps": "3"}, check="test $steps = 3")
        self.run_application()
