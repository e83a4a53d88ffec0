"""bruit as root in a container, whose capabilities setpriv imitates, in a checkout that belongs to another user."""
import os
import re
import subprocess
from pathlib import Path

from project_case import ProjectCase, notes_of

WORKFLOW = Path(__file__).resolve().parents[2] / "examples/workflows/github.yml"
OF_DOCKER = ("chown dac_override fsetid fowner mknod net_raw setgid setuid setfcap setpcap net_bind_service sys_chroot "
             "kill audit_write").split()
OF_RECIPE = [name.lower() for name in re.findall(r"--cap-add (\w+)", WORKFLOW.read_text())]
RUNNER = 1001
AS_NOBODY = "setpriv --reuid 65534 --regid 65534 --clear-groups"
# The calls that need more than Docker's default capabilities.
NEEDS = [f"{AS_NOBODY} true", "chown 65534 $BRUIT_DIR", "cat private"]


def container(*added):
    names = ",".join(["-all", *(f"+{name}" for name in [*OF_DOCKER, *added])])
    return {"prefix": ["setpriv", "--bounding-set", names, "--inh-caps", "-all"]}


class Containers(ProjectCase):
    def setUp(self):
        super().setUp()
        if os.geteuid() != 0 or subprocess.run(["unshare", "--mount", "true"], capture_output=True).returncode != 0:
            self.skipTest("only root with SYS_ADMIN can give up that capability")
        if subprocess.run([*container()["prefix"], "unshare", "--user", "true"], capture_output=True).returncode != 0:
            self.skipTest("this system refuses user namespaces")
        self.put("data/old", "old\n")
        self.put("private").chmod(0o600)
        subprocess.run(["chown", "-R", f"{RUNNER}:{RUNNER}", self.top], check=True)

    def other_users(self, *added):
        said = self.run_program("doctor", variables={"CONTAINER_ENGINE": "true"}, **container(*added)).stdout
        self.assertRegex(said, r"private files +ok")
        return " ".join(re.search(r"(?m)^other users +(.*\n(?:  .*\n)*)", said)[1].split())

    def test_the_recipe_allows_all_that_root_does(self):
        self.write(check="\n".join([*NEEDS, "echo >> data/old"]))
        run = self.bruit("test", "--seed", 1, **container(*OF_RECIPE))
        self.assertNotIn("--cap-add", run.said)
        self.assertEqual(self.other_users(*OF_RECIPE), "ok")
        self.write(check="false")
        self.assertNotIn("--cap-add", self.bruit("test", "--seed", 1, status=1, **container(*OF_RECIPE)).said)

    def test_the_checkout_can_be_changed_without_further_capabilities(self):
        self.write(check="echo > new; echo > data/new; echo more >> data/old; grep more data/old; rm -f bruit.toml")
        run = self.bruit("test", "--seed", 1, **container())
        self.assertEqual(notes_of(run), "")
        self.assertNotIn("--cap-add", run.said)
        self.assertEqual((self.directory / "data/old").read_text(), "old\n")

    def test_each_failure_names_the_missing_capability(self):
        for need in NEEDS:
            for command, keys in (("test", {"check": need}),
                                  ("test", {"services": {"db": f"{need} && sleep 1d"}, "files": "shared"}),
                                  ("hunt", {"services": {"db": {"prepare": need, "command": "sleep 1d"}}})):
                with self.subTest(command, **keys):
                    self.write(**{"check": "sleep 60", "check_timeout": 100, **keys})
                    ended = self.run_program(command, "--seed", 1, **container("sys_ptrace"))
                    self.assertNotEqual(ended.returncode, 0)
                    self.assertIn("add `--cap-add SYS_ADMIN`", " ".join(ended.stderr.split()))
                    self.assertNotIn("Install it", ended.stdout + ended.stderr)

    def test_doctor_names_each_missing_capability(self):
        self.assertRegex(self.other_users(), "^missing .*`--cap-add SYS_ADMIN --cap-add SYS_PTRACE`")
        self.assertRegex(self.other_users("sys_admin"), "^missing .*`--cap-add SYS_PTRACE`")
