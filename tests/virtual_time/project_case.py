"""ProjectCase: an application in a project of its own, with a home directory, as root or as an ordinary user."""
import os
import subprocess
from pathlib import Path

from application_case import PYTHON, ApplicationCase
from harness import BRUIT, NODES, SYS_UNSHARE, Run, copy_bruit, refusing, with_one_job

NOBODY = 65534


def notes_of(run):
    findings = run.results["verdict"]["findings"]
    return "\n".join("\n".join(each["text"]) for each in findings if each["severity"] == "note")


class ProjectCase(ApplicationCase):
    user = None  # the user of the tests

    def setUp(self):
        super().setUp()
        if self.user is not None and os.geteuid() != 0:
            self.skipTest("the other tests have run as an ordinary user")
        self.top, self.directory, self.home = self.directory, self.directory / "project", self.directory / "home"
        self.directory.mkdir()
        self.home.mkdir()
        self.top.chmod(0o755)
        self.program = BRUIT if self.user is None else copy_bruit(self.top)
        self.keeps_owners = False

    def run_program(self, *arguments, prefix=(), variables=None, **options):
        if self.user is not None:
            if not self.keeps_owners:
                subprocess.run(["chown", "-hR", f"{self.user}:{self.user}", self.top], check=True)
            options |= {"user": self.user, "group": self.user, "extra_groups": []}
        return subprocess.run([*prefix, self.program, *map(str, arguments)], cwd=self.directory, capture_output=True,
                              text=True, timeout=600,
                              env={"PATH": "/usr/bin:/bin", "HOME": str(self.home), **(variables or {})}, **options)

    def bruit(self, command, *arguments, status=0, **options):
        run = Run(self.run_program(command, "--json", "-", *with_one_job(command, arguments), **options))
        self.assertIn(run.status, status if isinstance(status, tuple) else (status,), run.said)
        return run

    def without_namespaces(self):
        return {"preexec_fn": refusing(SYS_UNSHARE)}

    def put(self, name, text=""):
        path = self.directory / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def script(self, text, name="script.py"):
        """Returns the command that runs it."""
        self.put(name, text)
        return f"{PYTHON} {name}"

    def node(self, name):
        return self.script((NODES / name).read_text(), name)

    def said_by(self, host):
        return [line for line in self.output(host) if not line.startswith("[bruit")]

    def real_files(self):
        """The project and the home directory, apart from the store."""
        paths = [path for top in (self.directory, self.home) for path in Path(top).rglob("*")]
        return {path: path.is_file() and path.read_bytes() for path in paths
                if not path.is_relative_to(self.directory / "store")}
