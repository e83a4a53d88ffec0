"""Volumes, `localhost`, variables and the files of the system behave as they do under Docker."""
import io
import os
import tarfile

from image_case import STAY, ImageCase, probe, tools
from project_case import NOBODY, ProjectCase, notes_of

RESTART = "1s kill s", "2s restart s"


def data_layer() -> bytes:
    """A directory with each kind of entry, and with modes that no umask gives."""
    data = io.BytesIO()
    with tarfile.open(fileobj=data, mode="w") as tar:
        for name, kind, mode, target in [("data", tarfile.DIRTYPE, 0o700, ""), ("data/sub", tarfile.DIRTYPE, 0o750, ""),
                                         ("data/sub/table", tarfile.REGTYPE, 0o606, ""),
                                         ("data/same", tarfile.LNKTYPE, 0o606, "data/sub/table"),
                                         ("data/link", tarfile.SYMTYPE, 0o777, "/none"),
                                         ("data/pipe", tarfile.FIFOTYPE, 0o622, "")]:
            entry = tarfile.TarInfo(name)
            entry.type, entry.mode, entry.linkname, entry.mtime = kind, mode, target, 1_600_000_000
            tar.addfile(entry)
    return data.getvalue()


class Volumes(ImageCase):
    def test_no_rename_and_no_link_crosses_the_border_of_a_mount(self) -> None:
        self.make_image(probe(), {"tmp/": ""}, Volumes={"/declared": {}})
        self.put("conf", "old\n").chmod(0o444)
        attempts = {"rename /tmp/a /named/a": "EXDEV", "link /tmp/a /named/a": "EXDEV",
                    "rename /named/b /tmp/b": "EXDEV", "rename /named/b /bare/b": "EXDEV",
                    "rename /tmp/a /declared/a": "EXDEV", "rename /named /moved": "EBUSY",
                    "rename /tmp/a /conf": "EBUSY", "rename /tmp/a /etc/hosts": "EBUSY",
                    "rename /named/b /named/c": "ok"}
        command = "touch /tmp/a /named/b; " + "; ".join(f"probe {each}" for each in attempts) + "; cat /conf"
        table = self.shell(command + STAY, volumes=["named:/named", "/bare", "./conf:/conf"])
        for keys, text in ({}, "old"), ({"prepare": "echo new > /conf; echo x >> /etc/hosts; touch /named/x"}, "new"):
            self.write({"s": table | keys})
            self.assertEqual(notes_of(self.run_application("--check-repeat")), "")
            self.assertEqual(self.said_by("s"), [*attempts.values(), text])

    def test_a_volume_without_an_image_is_a_mount_too(self) -> None:
        rename = self.script("import errno, os\nopen('a', 'w')\ntry:\n    os.rename('a', 'data/a')\n"
                             "except OSError as error:\n    print(errno.errorcode[error.errno], *os.listdir('data'))")
        for keys, said in ({}, "EXDEV"), ({"prepare": "touch data/made"}, "EXDEV made"):
            self.write({"s": {"command": rename + STAY, "volumes": ["data:./data"], **keys}})
            self.assertEqual((notes_of(self.run_application()), self.said_by("s")), ("", [said]))

    def test_the_files_of_the_image_can_be_renamed_and_linked_within_a_volume(self) -> None:
        self.make_image(probe(), {"data/index/deep/part": "old\n", "data/file": "", "data/gone/file": ""})
        self.write({"s": self.shell(
            "ls -m /data; test -e /data/second && sleep 1000; probe link /data/file /data/second; rm -r /data/gone; "
            "sync; probe rename /data/index/deep /data/deep; probe rename /data/index /data/old; cat /data/deep/part"
            + STAY, volumes=["data:/data"])})
        self.run_application("--check-repeat", *self.faults(*RESTART, "3s power-cut s undo 2", "4s restart s"))
        self.assertEqual(self.said_by("s"), ["file, gone, index", "ok", "ok", "ok", "old", "deep, file, old, second",
                                             "file, index, second"])
        changed = (self.directory / "store/latest/node-folders/s.written/changed.txt").read_text()
        self.assertEqual(changed.split(), ["/data/gone", "/data/gone/file", "/data/second"])

    def test_a_large_volume_is_not_copied(self) -> None:
        self.make_image(probe(), dict.fromkeys((f"data/many/{number}" for number in range(2001)), ""))
        self.write({"s": self.shell(f"probe rename /data/many /data/moved{STAY}", volumes=["/data"])})
        is_refused = "`prepare` replace the original with a copy" in notes_of(self.run_application())
        self.assertEqual(self.said_by("s"), ["EXDEV" if is_refused else "ok"])
        self.assertEqual(is_refused, self.user is not None or os.geteuid() != 0)

    def test_prepare_keeps_the_mode_of_a_volume_and_its_removals(self) -> None:
        self.make_image({"data/old/file": "", "data/file": "", "data/kept/file": ""})
        self.write({"s": self.shell(f"stat -c %a /data; ls -m /data /data/kept{STAY}", volumes=["data:/data"],
                                    prepare="chmod 700 /data; rm -r /data/old /data/file; mv /data/kept/file /data/a")})
        self.run_application()
        self.assertEqual(" ".join(self.said_by("s")).split(), ["700", "/data:", "a,", "kept", "/data/kept:"])

    def test_a_volume_begins_with_the_modes_times_links_and_pipes_of_the_image(self) -> None:
        self.make_image(data_layer())
        table = self.shell(f"cd /data; stat -c %A . sub pipe; stat -c '%A %h %Y' sub/table same link{STAY}",
                           volumes=["data:/data"])
        for others in {}, {"backup": self.shell("sleep 1000", volumes=["data:/data:ro"])}:
            self.write({"s": table, **others})
            self.run_application("--check-repeat")
            self.assertEqual(self.said_by("s"), ["drwx------", "drwxr-x---", "prw--w--w-",
                                                 *["-rw----rw- 2 1600000000"] * 2, "lrwxrwxrwx 1 1600000000"])


class Settings(ImageCase):
    def test_only_the_steps_and_hosts_without_an_image_have_the_published_ports(self) -> None:
        self.make_image(tools("bash"))
        attempt = "bash -c 'for host in localhost store; do (: < /dev/tcp/$host/7000) 2> /dev/null; echo $?; done'"
        later = f"sleep 0.5; {attempt}{STAY}"
        self.write({"store": {"command": f"{self.node('small_app.py')} store", "ports": [7000]},
                    "container": self.shell(later), "machine": later}, steps={"image": "./image.tar"}, load=attempt)
        self.run_application()
        self.assertEqual([self.said_by(host) for host in ("container", "machine", "test")],
                         [["1", "0"], ["0", "0"], ["0", "0"]])

    def test_the_hints_name_what_helps_a_container(self) -> None:
        self.make_image(tools("bash"), Healthcheck={"Test": ["CMD", "bash", "-c", ": < /dev/tcp/localhost/7000"]})
        self.write({"s": {"image": "./image.tar"}}, setup_timeout=3)
        said = " ".join(self.run_application(status=255).said.split())
        self.assertIn("give it `healthcheck = false`", said)
        self.assertIn("connect to its name instead of localhost.", said)

    def test_a_variable_may_have_any_name_and_value(self) -> None:
        self.make_image()
        variables = {"discovery.type": "single", "1st-one": "x", "TMPDIR": "/t", "TEXT": "$HOME:${TEXT}"}
        table = {"image": "./image.tar", "command": ["env"], "once": True,
                 "environment": {f'"{name}"': value for name, value in variables.items()}}
        self.write({"s": table}, steps={"image": "./image.tar"}, environment={'"for.all"': "1"})
        self.run_application()
        self.assertLess({f"{name}={value}" for name, value in (variables | {"for.all": "1"}).items()},
                        set(self.said_by("s")))
        self.write({"s": table}, environment={'"for.all"': "1"})
        self.assertIn("`environment` of a service with an image", self.refusal())
        for name, said in ('"a=b"', "without ="), ("BRUIT_DIR", "sets itself"), ("a.b", "with dots in quotes"):
            self.write({"s": {"image": "./image.tar", "environment": {name: "x"}}})
            self.assertIn(said, self.refusal())

    def test_the_empty_entry_point_is_none(self) -> None:
        self.make_image(Entrypoint=["cat"])
        self.make_image(name="reset.tar", Entrypoint=[""], Cmd=["sh", "-c", f"echo of image{STAY}"])
        self.write({"s": self.shell(f"echo of file{STAY}", entrypoint=[""]), "other": {"image": "./reset.tar"}})
        self.run_application()
        self.assertEqual([self.said_by("s"), self.said_by("other")], [["of file"], ["of image"]])

    def test_the_owner_of_a_semaphore_is_pretended(self) -> None:
        self.make_image(probe())
        self.write({"s": {"image": "./image.tar", "command": ["probe", "objects"], "user": "app"}})
        self.run_application()
        self.assertEqual(self.said_by("s"), ["ok", "ok", "ok", "1234 640"])


class SystemFiles(ImageCase):
    def test_each_can_be_copied(self) -> None:
        self.make_image(tools("cmp"))
        paths = ("/etc/hosts /etc/resolv.conf /etc/hostname /etc/nsswitch.conf /etc/host.conf /etc/mtab ./hosts "
                 "/etc/../etc/hosts /proc/meminfo /proc/self/mounts /proc/$$/cgroup")
        command = (f"cd /etc; for path in {paths}; do cp -fp $path $BRUIT_DIR/copy && cmp $path $BRUIT_DIR/copy; done; "
                   "cp ./hosts $BRUIT_DIR; cmp /etc/hosts $BRUIT_DIR/hosts; "
                   "stat -c %s hosts - $BRUIT_DIR/hosts < hosts")
        self.write({"s": self.shell(command + STAY), "machine": command + STAY})
        self.assertEqual(self.run_application("--check-repeat").obstacles, [])
        size = (self.directory / "store/latest/node-folders/s/hosts").stat().st_size
        self.assertGreater(size, 0)
        self.assertEqual([self.said_by("s"), self.said_by("machine")], [[str(size)] * 3] * 2)

    def test_a_line_that_is_appended_counts_until_the_next_start(self) -> None:
        self.make_image(tools("getent grep"))
        self.put("resolver", "search own\n")
        command = f"echo 10.9.8.7 extra >> /etc/hosts; getent hosts extra; grep -c -e extra -e ' test' /etc/hosts{STAY}"
        self.write({"s": self.shell(command), "machine": command,
                    "mounted": self.shell(f"cat /etc/resolv.conf{STAY}", volumes=["./resolver:/etc/resolv.conf:ro"])})
        with open("/etc/hosts", "rb") as file:
            before = file.read()
            self.run_application("--check-repeat", *self.faults(*RESTART, "3s power-cut s", "4s restart s"))
            self.assertEqual((file.seek(0), file.read()), (0, before))
        self.assertEqual(" ".join(self.said_by("s")).split(), ["10.9.8.7", "extra", "2"] * 3)
        self.assertEqual(self.said_by("mounted"), ["search own"])
        # The machine's file may be read-only among the private files, but no line is lost in silence.
        self.assertRegex(" ".join(self.said_by("machine")), r"^10.9.8.7 +extra 2$|cannot create /etc/hosts")


COPIES = """
import os
MANY = 0x7ffff000

def show(copy):
    target = os.open("copy", os.O_WRONLY | os.O_CREAT | os.O_TRUNC)
    try:
        print(copy(target), flush=True)
    except OSError:
        print("refused", flush=True)

source, sink = os.pipe()
os.write(sink, b"abc")
show(lambda target: os.copy_file_range(source, target, MANY))
show(lambda target: os.splice(source, target, MANY))
os.close(sink)
show(lambda target: os.splice(source, target, MANY))
for path in "/proc/sys/kernel/ostype", "/proc/self/environ", "/dev/null":
    show(lambda target: os.copy_file_range(os.open(path, os.O_RDONLY), target, MANY))
    show(lambda target: os.sendfile(target, os.open(path, os.O_RDONLY), None, MANY))
"""


class Copies(ProjectCase):
    def test_a_copy_counts_its_bytes_and_not_the_length_that_it_asks_for(self) -> None:
        self.write({"s": f"{self.script(COPIES)}; cat /proc/self/environ > saved && test -s saved && echo saved{STAY}"})
        self.run_application()
        # Which files of the kernel the calls accept depends on its version.
        self.assertRegex(" ".join(self.said_by("s")), r"^refused 3 0 (refused|0) 6( refused| \d+){4} saved$")


class Searches(ImageCase):
    def test_a_crash_cuts_a_move_into_a_volume_short(self) -> None:
        self.make_image({"tmp/": "", "data/state": "whole\n"})
        for directory, status in ("/tmp", 1), ("/data", 0):
            self.write({"s": self.shell(
                'test "$(cat /data/state)" = whole || { echo the state is damaged; exit 3; }; '
                f"sleep 2; echo whole > {directory}/new; mv {directory}/new /data/state{STAY}",
                volumes=["data:/data"], init=True)}, load="sleep 3")
            hunt = self.hunt("--kinds", "kill", "--shrink-tests", 0, status=status)
            self.assertEqual("the state is damaged" in hunt.said, status == 1, hunt.said)


class OrdinaryVolumes(Volumes):
    user = NOBODY


class OrdinarySettings(Settings):
    user = NOBODY


class OrdinarySystemFiles(SystemFiles):
    user = NOBODY


class OrdinaryCopies(Copies):
    user = NOBODY
