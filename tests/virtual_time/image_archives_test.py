"""How bruit gets, verifies, unpacks and caches container images."""
import fcntl
import gzip
import json
import os
import resource
import signal
import tarfile
from concurrent.futures import ThreadPoolExecutor

from image_case import STAY, ImageCase, members_of, sha256, tar_of, tools
from project_case import NOBODY

BASE = "sh sleep"


def zstd_of(data):
    """A frame of RFC 8878 with raw blocks."""
    blocks = [data[at:at + 1024] for at in range(0, len(data), 1024)]
    return b"\x28\xb5\x2f\xfd\0\0" + b"".join(
        (len(block) << 3 | (index == len(blocks) - 1)).to_bytes(3, "little") + block
        for index, block in enumerate(blocks))


class ArchiveCase(ImageCase):
    def setUp(self):
        super().setUp()
        self.write({"s": {"image": "./image.tar"}})

    def save_layers(self, *layers, **settings):
        self.save(members_of([tools(BASE), *layers], **settings))

    def files_below(self, top):
        """Of the only image in the cache."""
        [root] = self.cached_trees()
        return {str(path.relative_to(root / top)): f"-> {os.readlink(path)}" if path.is_symlink() else path.read_text()
                for path in (root / top).rglob("*") if path.is_symlink() or not path.is_dir()}

    def assert_refused(self, said):
        self.assertRegex(self.refusal(), said)
        self.assertEqual([path.name for path in self.cache.rglob("*")], ["aliases"])


class Layers(ArchiveCase):
    def test_later_layers_remove_and_replace_files(self):
        self.save_layers(
            {"t/deleted": "", "t/tree/a/b": "", "t/opaque/old": "", "t/opaque/both/old": "", "t/to-directory": "",
             "t/to-file/old": "", "t/first": "first", "t/second": "=> t/first", "t/link": "-> /t/missing/../real"},
            b"",
            {"t/.wh.deleted": "", "t/.wh.tree": "", "t/opaque/both/new": "new", "t/opaque/.wh..wh..opq": "",
             "t/to-directory/": "", "t/to-directory/new": "new", "t/to-file": "new", "t/to-file/.wh.old": "",
             "./t/café": "new", "t/first": "new", "t/own": "new", "t/.wh.own": "", "t/link/below": "new",
             "t/none/.wh.none": ""})
        self.run_application()
        new = "opaque/both/new", "to-directory/new", "to-file", "café", "first", "own", "real/below"
        self.assertEqual(self.files_below("t"),
                         {"second": "first", "link": "-> /t/missing/../real", **dict.fromkeys(new, "new")})

    def test_no_path_or_link_changes_a_file_outside_the_cache(self):
        real = self.put("outside/file", "real")
        outside, up = real.parent, "../" * 20
        attempts = {
            "dots": {f"{up}{outside}/file": "x", f"{outside}/new": "x"},
            "link": {"a": f"-> {outside}", "a/file": "x", "a/new": "x", "b": f"-> {up}{outside}", "b/other": "x"},
            "link as file": [("a", f"-> {real}"), ("a", "x"), ("b", f"-> {outside}"), ("b/", "")],
            "link in place of a directory": [("a/first", ""), ("a", f"-> {outside}"), ("a/file", "x")],
            "whiteout": {"a": f"-> {outside}", "a/.wh.file": "", "a/.wh..wh..opq": "", f"{up}{outside}/.wh.file": ""},
            "hard link to a link": [("a", f"-> {outside}"), ("b", "=> a"), ("b/file", "x"), ("b", "x")],
            "refused hard link": {"a": f"=> {up}{real}"},
            "refused hard link through a link": {"a": f"-> {outside}", "b": "=> a/file"},
            "refused whiteout": {".wh...": ""},
            "refused loop": {"a": "-> b", "b": "-> a", "a/file": "x"}}
        self.run_program("--version")  # It gives the files to the user.
        before = [path.stat().st_mode for path in (outside, real)], real.stat().st_mtime_ns
        for name, entries in attempts.items():
            with self.subTest(name):
                self.save_layers(entries)
                self.assertEqual(self.run_program("test").returncode, 254 if name.startswith("refused") else 0)
                self.assertEqual((os.listdir(outside), real.read_text(), real.stat().st_nlink), (["file"], "real", 1))
                self.assertEqual(([path.stat().st_mode for path in (outside, real)], real.stat().st_mtime_ns), before)

    def test_a_link_of_the_image_leads_no_mount_to_the_machine(self):
        outside = self.put("outside/file", "real").parent
        self.put("conf", "mounted")
        self.save_layers(dict.fromkeys(["data", "etc", "run", "dev", "srv"], f"-> {outside}"), WorkingDir="/srv/x")
        self.write({"s": {"image": "./image.tar", "volumes": ["./conf:/data/file", "/data/new"]}})
        self.run_application()
        self.assertEqual((os.listdir(outside), (outside / "file").read_text()), (["file"], "real"))

    def test_modes_never_lock_the_user_out(self):
        entries = [tarfile.TarInfo(name) for name in ("t/closed", "t/closed/file", "t/device", "t/again")]
        entries[0].type, entries[0].mode, entries[1].mode, entries[2].type = tarfile.DIRTYPE, 0, 0o6000, tarfile.CHRTYPE
        entries[3].type, entries[3].linkname = tarfile.LNKTYPE, "t/device"
        self.save_layers(b"".join(each.tobuf() for each in entries) + bytes(1024))
        self.run_application()
        [root] = self.cached_trees()
        self.assertEqual({path.name: path.stat().st_mode & 0o7777 for path in (root / "t").rglob("*")},
                         {"closed": 0o700, "file": 0o400})


class OrdinaryLayers(Layers):
    user = NOBODY


class Archives(ArchiveCase):
    def test_archives_and_layers_may_be_compressed_or_linked(self):
        members = members_of([tools(BASE), {"t/a": "1"}, {"t/b": "2"}, {"t/a": "1"}])
        members |= {"1/layer.tar": gzip.compress(members["1/layer.tar"]),
                    "2/layer.tar": zstd_of(members["2/layer.tar"]), "3/layer.tar": "-> ../1/layer.tar"}
        (self.directory / "image.tar").write_bytes(gzip.compress(tar_of(members), 1))
        self.assertIn(f"Unpacking the image ./image.tar into {self.cache}. Remove that directory",
                      self.run_application().said)
        self.assertEqual(self.files_below("t"), {"a": "1", "b": "2"})
        self.save(members)
        self.assertNotIn("Unpacking", self.run_application().said)

    def test_a_damaged_archive_is_refused_and_leaves_nothing(self):
        members = members_of([{"first": "x"}, {"file": "right" * 1000}])
        configuration = next(name for name in members if name.startswith("blobs"))
        manifest = json.loads(members["manifest.json"])
        for changes, said in [
                ({"1/layer.tar": tar_of({"file": "wrong" * 1000})}, "layer 2 does not have the digest sha256:"),
                ({"1/layer.tar": members["1/layer.tar"] + bytes(512)}, "layer 2 does not have the digest"),
                ({"1/layer.tar": members["1/layer.tar"][:2000]}, "the archive is damaged"),
                ({configuration: members[configuration] + b" "}, "configuration does not have the digest"),
                ({"manifest.json": json.dumps(manifest * 2)}, "has 2 images. Save each"),
                ({"manifest.json": json.dumps([{**manifest[0], "Layers": []}])}, "different numbers of layers"),
                ({"manifest.json": json.dumps([{**manifest[0], "Layers": ["0/layer.tar", "blobs/sha256/1"]}])},
                 "lacks blobs/sha256/1, .* containerd image store.* Upgrade Docker"),
                ({"manifest.json": "[1]"}, "manifest.json is invalid"),
                ({"manifest.json": "-> manifest.json"}, "has no manifest.json. Write the file with `docker save")]:
            with self.subTest(said):
                self.save(members | changes)
                self.assert_refused(said)
        for contents in b"", b"FROM debian\n", tar_of(members)[:12000]:
            (self.directory / "image.tar").write_bytes(contents)
            self.assert_refused("Write the file with `docker save")

    def test_another_architecture_is_refused_with_the_remedy(self):
        self.save_layers(architecture="riscv64")
        self.assert_refused("it is for linux/riscv64, but this machine .* --platform linux/(amd|arm)64")

    def test_an_image_beyond_a_limit_is_refused_before_a_file_is_written(self):
        huge = tarfile.TarInfo("huge")
        huge.size = 17 << 30
        first = {"first": "x" * 2_000_000}
        many = members_of([first, b""])
        many["1/layer.tar"] = gzip.compress(tarfile.TarInfo("file").tobuf() * 10_000, 1) * 101

        def forbid_files():
            resource.setrlimit(resource.RLIMIT_FSIZE, (1_000_000, 1_000_000))
        for members, said in [(members_of([first, huge.tobuf()]), "exceeds the limit of 16 GiB"),
                              (many, "exceeds the limit of 1000000 files"),
                              (members_of([b""] * 501), "exceeds the limit of 500 layers")]:
            self.save(members)
            self.assertRegex(self.refusal(preexec_fn=forbid_files), said)
        self.save_layers({"d/" * 300 + "file": ""})
        self.assert_refused("exceeds the limit of 200 levels")


class Cache(ArchiveCase):
    def test_an_unpacking_that_dies_leaves_no_entry(self):
        self.save_layers({"t/first": "x", "t/large": "x" * 5_000_000})

        def die_at_large_file():
            resource.setrlimit(resource.RLIMIT_FSIZE, (4_000_000, 4_000_000))
            resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        ended = self.run_program("test", preexec_fn=die_at_large_file)
        self.assertEqual((ended.returncode, self.cached_trees()), (-signal.SIGXFSZ, []), ended.stderr)
        self.assertTrue(list(self.cache.rglob("first")))
        self.run_application()
        self.assertEqual({name: len(text) for name, text in self.files_below("t").items()},
                         {"first": 1, "large": 5_000_000})
        self.assertFalse((self.cache / "unfinished").exists())

    def test_of_several_commands_one_unpacks(self):
        self.save_layers({f"t/{number}": "x" for number in range(500)})
        with ThreadPoolExecutor() as pool:
            runs = list(pool.map(lambda store: self.run_application("--store", store), "abcd"))
        self.assertEqual(sum("Unpacking" in run.said for run in runs), 1)
        self.assertEqual(len(self.files_below("t")), 500)

    def test_old_images_make_room_unless_they_are_in_use(self):
        entries = []
        for version in "oldest", "in use", "old", "recent":
            self.save_layers({"version": version})
            self.run_application()
            entries += [root.parent for root in self.cached_trees() if root.parent not in entries]
        for age, entry in enumerate(entries):
            (entry / "bytes").write_text(str(9 << 30))
            os.utime(entry, (age, age))
        in_use = os.open(entries[1], os.O_RDONLY)
        self.addCleanup(os.close, in_use)
        fcntl.flock(in_use, fcntl.LOCK_SH)
        self.save_layers({"version": "new"})
        self.run_application()
        self.assertEqual({(root / "version").read_text() for root in self.cached_trees()},
                         {"in use", "old", "recent", "new"})
        self.assertEqual(len(os.listdir(self.cache / "aliases")), 4)


class Engines(ArchiveCase):
    def put_engine(self, name, image=None):
        """It has `image` under the name shop:1, and logs its arguments."""
        identity = sha256((self.directory / image).read_bytes()) if image else ""
        self.put(f"engines/{name}", f"""#!/bin/sh
echo {name} $2 >> {self.directory}/calls
case "$*" in
  "image inspect --format {{{{.Id}}}} shop:1") test -n "{identity}" && echo sha256:{identity} && exit ;;
  "image save {identity}") exec /bin/cat {self.directory}/{image} ;;
esac
echo "No such image" >&2; exit 1
""").chmod(0o755)

    def test_an_image_is_saved_once_by_the_engine_that_has_it(self):
        variables = {"PATH": str(self.directory / "engines"), "CONTAINER_ENGINE": ""}
        self.write({"s": self.shell(f"cat /version{STAY}", image="shop:1", replicas=2)})
        self.assertIn("neither docker nor podman is on the PATH", self.refusal(variables=variables))
        self.put_engine("docker")
        self.assertRegex(self.refusal(variables=variables),
                         "`docker image inspect` failed: No such image. bruit never pulls .* Run `docker pull shop:1`")
        for version in "1", "1", "2":
            self.make_image({"version": version})
            self.put_engine("podman", "image.tar")
            self.bruit("test", variables=variables)
            self.assertEqual(self.said_by("s0"), [version])
        calls = (self.directory / "calls").read_text().splitlines()
        self.assertEqual({call: calls.count(call) for call in calls},
                         {"docker inspect": 4, "podman inspect": 3, "podman save": 2})
        variables["CONTAINER_ENGINE"] = "docker"
        self.assertIn("`docker image inspect` failed", self.refusal(variables=variables))
