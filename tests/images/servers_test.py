"""The images of recipes/ under faults, and their unpacked trees. scripts/check-images builds them."""
import hashlib
import json
import os
import stat
import subprocess
import tempfile
import unittest
from pathlib import Path

NOBODY = 65534
FAULTS = "scenario 7\n1s kill s\n2s restart s\n10s power-cut s\n11s restart s\n20s stop s\n21s restart s\n"
PSQL = "PGPASSWORD=x psql -h s -U postgres -tAc"


def docker(*arguments):
    subprocess.run(["docker", *map(str, arguments)], check=True, stdout=subprocess.DEVNULL)


class ImageCase(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="bruit-images-")))
        subprocess.run([Path(__file__).parents[1] / "copy_bruit.sh", os.environ["BRUIT"], self.directory], check=True)
        self.program = str(self.directory / "bruit")

    def bruit(self, *arguments, cache, **options):
        variables = {"PATH": os.environ["PATH"], "CONTAINER_ENGINE": "docker", "XDG_CACHE_HOME": str(cache)}
        ended = subprocess.run([self.program, *arguments], cwd=self.directory, env=variables, capture_output=True,
                               text=True, **options)
        self.assertEqual(ended.returncode, 0, ended.stderr)
        return ended

    def write(self, image, keys="", **steps):
        lines = [f"{name} = {json.dumps(text)}" for name, text in {"check": "true", **steps}.items()]
        (self.directory / "bruit.toml").write_text("\n".join(
            ["version = 2", "date = 2031-05-06", *lines, "[services.s]", f'image = "{image}"', keys, ""]))


class Faults(ImageCase):
    def assert_survives(self, image, signal, keys="", **steps):
        """The ordinary user has a cache on another file system, and must see the same run."""
        docker("save", "--quiet", "--output", self.directory / "image.tar", image)
        (self.directory / "faults.txt").write_text(FAULTS)
        self.write("./image.tar", keys, **steps)
        in_memory = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="bruit-images-", dir="/dev/shm")))
        hashes = []
        for user, cache in (0, self.directory / "cache"), (NOBODY, in_memory):
            subprocess.run(["chown", "-hR", f"{user}:{user}", self.directory, in_memory], check=True)
            ended = self.bruit("test", "--seed", "1", "--schedule", "faults.txt", "--check-repeat", "--json", "-",
                               cache=cache, user=user, group=user, extra_groups=[])
            self.assertIn("repeatable, and a second run was the same", ended.stderr)
            log = (self.directory / "store/latest/node-logs/s.server.log").read_text()
            self.assertIn(f"the service got {signal}", log)
            self.assertNotIn("was killed at its limit", log)
            hashes.append(json.loads(ended.stdout)["trace-hash"])
        self.assertEqual(hashes[0], hashes[1])
        return log, ended.stderr

    def assert_serves(self, image, signal="SIGTERM"):
        return self.assert_survives(image, signal, setup="curl -fsS s", check="curl -fsS s | grep hello")

    def assert_counts(self, image):
        return self.assert_survives(image, "SIGTERM", setup="curl -fsS s", load="curl -fsS s > $BRUIT_DIR/count",
                                    check="test $(curl -fsS s) = $(($(cat $BRUIT_DIR/count) + 1))")

    def test_postgres(self):
        keys = 'environment = { POSTGRES_PASSWORD = "x" }\n[steps]\nimage = "./image.tar"'
        log, _ = self.assert_survives("postgres", "SIGINT", keys,
                                      setup=f"{PSQL} 'select 1'", load=f"{PSQL} 'create table t as select 7'",
                                      check=f"{PSQL} 'table t' | grep 7")
        self.assertIn("automatic recovery in progress", log)
        self.assertNotIn("initdb", log, "a database is prepared by default")

    def test_redis(self):
        log, _ = self.assert_survives("redis", "SIGTERM", 'command = "--appendonly yes --appendfsync always"',
                                      load="redis-cli -e -h s set k 7", check="redis-cli -e -h s get k | grep 7")
        self.assertIn("the health check passed", log)

    def test_nginx(self):
        log, _ = self.assert_serves("nginx", "SIGQUIT")
        self.assertIn('"GET / HTTP/1.1" 200', log)

    def test_python(self):
        _, said = self.assert_serves("python")
        remedy = (Path(__file__).parent / "orders/app/Dockerfile").read_text().splitlines()[2]
        self.assertIn(remedy, " ".join(said.split()))

    def test_node(self):
        self.assert_serves("node")

    def test_java(self):
        self.assert_serves("java")

    def test_musl(self):
        self.assertIn("starting in / as 0", self.assert_counts("musl")[0])

    def test_static(self):
        self.assert_counts("static")


def tree_of(root):
    """What both unpackers must agree on. bruit drops devices, owners, attributes and the bits for set-user-ID and
    set-group-ID, lets the owner read each file and change each directory, and keeps no time of a directory."""
    entries, first_names = {}, {}
    for path in sorted(root.rglob("*")):
        status, name = path.lstat(), str(path.relative_to(root))
        mode = status.st_mode & ~(stat.S_ISUID | stat.S_ISGID) | stat.S_IRUSR
        if stat.S_ISDIR(mode):
            entries[name] = mode | stat.S_IRWXU
        elif not stat.S_ISCHR(mode) and not stat.S_ISBLK(mode):
            contents = (os.readlink(path) if stat.S_ISLNK(mode) else
                        stat.S_ISREG(mode) and hashlib.sha256(path.read_bytes()).hexdigest())
            entries[name] = mode, status.st_mtime_ns, contents, first_names.setdefault(status.st_ino, name)
    return entries


class Trees(ImageCase):
    def test_trees_equal_those_of_umoci(self):
        for image in "layers", "static", "musl", "redis", "nginx", "python", "postgres", "node", "java":
            with self.subTest(image), tempfile.TemporaryDirectory(dir=self.directory) as name:
                work = Path(name)
                docker("push", "--quiet", image, f"oci:{work}/layout:it")
                subprocess.run(["umoci", "--log=error", "raw", "unpack", "--image", f"{work}/layout:it",
                                work / "umoci"], check=True)
                program = '["/counter"]' if image == "static" else '["sleep", "1000"]'
                self.write(image, f"entrypoint = {program}\nhealthcheck = false")
                self.bruit("test", cache=work / "cache")
                ours, theirs = tree_of(next(work.glob("cache/bruit/images/*/root"))), tree_of(work / "umoci")
                self.assertGreater(len(theirs), 0)
                self.assertEqual({name: (ours.get(name), theirs.get(name)) for name in ours.keys() | theirs.keys()
                                  if ours.get(name) != theirs.get(name)}, {})
