"""ImageCase: a project with container images, which are made of this machine's shell and tools."""
import functools
import hashlib
import io
import json
import os
import re
import shutil
import subprocess
import tarfile
import tempfile
from pathlib import Path

from harness import IS_ARM64, NODES
from project_case import ProjectCase

STAY = "; sleep 1000"
TOOLS = "cat chmod chown cp env id ln ls mkdir mv rm setpriv sh sleep stat sync touch true"
ACCOUNTS = {"etc/passwd": "root:x:0:0::/root:\napp:x:1234:100::/home/app:\n",
            "etc/group": "root:x:0:\nusers:x:100:\nstaff:x:50:other,app\n"}


def sha256(data):
    return hashlib.sha256(data).hexdigest()


def tar_of(entries):
    """An entry is a name and its contents, "-> target" or "=> first name". The name of a directory ends in a slash."""
    data = io.BytesIO()
    with tarfile.open(fileobj=data, mode="w") as tar:
        for name, value in entries.items() if isinstance(entries, dict) else entries:
            entry = tarfile.TarInfo(name)
            entry.mode, entry.mtime = 0o755, 1_700_000_000
            if name.endswith("/"):
                entry.type = tarfile.DIRTYPE
            elif isinstance(value, str) and value[:3] in ("-> ", "=> "):
                entry.type, entry.linkname = tarfile.SYMTYPE if value[0] == "-" else tarfile.LNKTYPE, value[3:]
                value = b""
            contents = value.encode() if isinstance(value, str) else value
            entry.size = len(contents)
            tar.addfile(entry, io.BytesIO(contents))
    return data.getvalue()


def layer_of_programs(programs):
    libraries = re.findall(r"(/\S+) \(0x", subprocess.check_output(["ldd", *programs.values()], text=True))
    files = {f"bin/{name}": path for name, path in programs.items()}
    # The image has no ld.so.cache, so a library from another directory must be where the loader looks by itself.
    files |= {path[1:] if re.match("(/usr)?/lib", path) else f"lib/{Path(path).name}": path for path in libraries}
    return tar_of({name: Path(path).read_bytes() for name, path in files.items()})


@functools.cache
def tools(names=TOOLS):
    return layer_of_programs({name: shutil.which(name, path="/usr/bin:/bin") for name in names.split()})


@functools.cache
def probe():
    """A layer with only /bin/probe and its libraries."""
    with tempfile.TemporaryDirectory() as directory:
        subprocess.run([os.environ.get("CXX", "c++"), "-Wl,--as-needed", "-o", f"{directory}/probe",
                        NODES / "container_probe.cpp"], check=True)
        return layer_of_programs({"probe": f"{directory}/probe"})


def members_of(layers, architecture="arm64" if IS_ARM64 else "amd64", **settings):
    """The members of a file of `docker save`. A layer is a tar archive, or its entries."""
    layers = [each if isinstance(each, bytes) else tar_of(each) for each in layers]
    configuration = json.dumps({
        "architecture": architecture, "os": "linux", "config": {"Cmd": ["sleep", "1000"], **settings},
        "rootfs": {"type": "layers", "diff_ids": [f"sha256:{sha256(each)}" for each in layers]}}).encode()
    members = {f"{index}/layer.tar": layer for index, layer in enumerate(layers)}
    name = f"blobs/sha256/{sha256(configuration)}"
    return members | {"manifest.json": json.dumps([{"Config": name, "Layers": list(members)}]), name: configuration}


class ImageCase(ProjectCase):
    def setUp(self):
        super().setUp()
        self.cache = self.home / ".cache/bruit/images"

    def run_program(self, *arguments, variables=None, **options):
        """No test may reach an engine of the machine."""
        variables = {"CONTAINER_ENGINE": "false", **(variables or {})}
        return super().run_program(*arguments, variables=variables, **options)

    def save(self, members, name="image.tar"):
        (self.directory / name).write_bytes(tar_of(members))

    def make_image(self, *layers, name="image.tar", **settings):
        self.save(members_of([tools(), ACCOUNTS, *layers], **settings), name)

    def shell(self, text, **keys):
        """The table of a service that runs this in the image."""
        return {"image": "./image.tar", "command": ["sh", "-c", text], **keys}

    def refusal(self, **options):
        ended = self.run_program("test", **options)
        self.assertEqual(ended.returncode, 254, ended.stderr)
        return " ".join(ended.stderr.split())

    def cached_trees(self):
        return [path for path in self.cache.glob("*/root") if path.parent.name != "unfinished"]
