"""Runs the recipes of the manual for PostgreSQL, test suites and continuous integration.

scripts/check-applications provides their programs.
"""
import json
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
NOBODY, RUNNER = 65534, 1001
OF_DOCKER = ("chown dac_override fsetid fowner mknod net_raw setgid setuid setfcap setpcap net_bind_service sys_chroot "
             "kill audit_write").split()


class Recipe(unittest.TestCase):
    def setUp(self):
        self.top = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="bruit-recipes-")))
        self.top.chmod(0o755)  # Root runs PostgreSQL as nobody.
        self.project = self.top / "project"
        (self.top / "bin").mkdir()
        shutil.copy(os.environ["BRUIT"], self.top / "bin/bruit")
        self.environment = {"PATH": f"{self.top}/bin:{os.environ['PATH']}", "HOME": str(self.top)}

    def shell(self, command, status=0, prefix=(), **options):
        ended = subprocess.run([*prefix, "sh", "-ec", command], cwd=self.project, env=self.environment, text=True,
                               capture_output=True, **options)
        self.assertEqual(ended.returncode, status, ended.stdout + ended.stderr)
        return ended.stdout + ended.stderr

    def assert_repeats(self, **options):
        self.assertIn("repeatable, and a second run was the same",
                      self.shell("bruit test --seed 1 --date 2027-03-01 --check-repeat --no-report", **options))


class PostgreSQL(Recipe):
    def setUp(self):
        super().setUp()
        tutorial = (ROOT / "docs/workbench/applications.md").read_text()
        self.project.mkdir()
        for name, kind in ("postgresql.sh", "sh"), ("bruit.toml", "toml"):
            text = re.search(rf"(?s)\n## [^\n]*PostgreSQL.*?```{kind}\n(.*?)```", tutorial)[1]
            (self.project / name).write_text(text)

    def test_the_tutorial_runs(self):
        self.assert_repeats()

    @unittest.skipUnless(os.geteuid() == 0, "the other test has run as an ordinary user")
    def test_the_tutorial_runs_as_an_ordinary_user(self):
        for name in "initdb", "postgres", "pg_isready", "psql":  # That user may not reach the usual links.
            (self.top / "bin" / name).symlink_to(Path(shutil.which(name)).resolve())
        os.chown(self.project, NOBODY, NOBODY)
        self.assert_repeats(user=NOBODY, group=NOBODY, extra_groups=[])


class Suites(Recipe):
    def copy(self, name):
        shutil.copytree(ROOT / "examples/suites" / name, self.project, ignore=shutil.ignore_patterns("node_modules"))
        shutil.copy(ROOT / "examples/suites/postgresql.sh", self.top)

    def stores(self):
        self.shell("bruit hunt --seed 1 --tests 1 --jobs 1 --json search.json", status=2)
        search = json.loads((self.project / "search.json").read_text())["application"]
        self.assertFalse(search["fails_without_faults"])
        return search["direct_stores"]

    def assert_only_the_recipe_calls_the_service(self, service, variable):
        self.assert_repeats()
        self.assertEqual(self.stores(), [])
        file = self.project / "bruit.toml"
        file.write_text(re.sub(rf"(?m)^({service}|{variable}|setup) = .*", "", file.read_text()))
        self.assertEqual(self.stores(), ["db"])

    def test_pytest_with_django(self):
        self.copy("django")
        self.assert_only_the_recipe_calls_the_service("web", "WEB_ADDRESS")

    def test_vitest_with_testcontainers(self):
        self.copy("vitest")
        shutil.copytree(Path(os.environ["CORPUS_PACKAGES"], "vitest/node_modules"), self.project / "node_modules",
                        symlinks=True)
        self.assert_only_the_recipe_calls_the_service("api", "API_URL")


@unittest.skipUnless(os.geteuid() == 0, "a container job runs as root")
class Workflows(Recipe):
    """The commands of the workflows, with the capabilities of their container, in a checkout of the runner's user."""

    def setUp(self):
        super().setUp()
        shutil.copytree(ROOT / "examples/applications/payments", self.project)
        subprocess.run(["chown", "-R", f"{RUNNER}:{RUNNER}", self.project], check=True)
        self.github, self.gitlab = ((ROOT / f"examples/workflows/{name}.yml").read_text()
                                    for name in ("github", "gitlab"))
        self.environment |= {"GITHUB_RUN_NUMBER": "1", "CI_PIPELINE_IID": "1",
                             "POSTGRESQL_TEMPLATE": os.environ["POSTGRESQL_TEMPLATE"]}

    def job(self, command, status, added=None):
        names = OF_DOCKER + (re.findall(r"--cap-add (\w+)", self.github.lower()) if added is None else added)
        bounds = ",".join(["-all", *(f"+{name}" for name in names)])
        said = self.shell(command, status, ["setpriv", "--bounding-set", bounds, "--inh-caps", "-all"])
        return " ".join(said.split())

    def assert_finds_and_replays(self, hunt, replay):
        self.assertIn("an order was charged twice", self.job(hunt, 1))
        self.shell("mkdir findings; cp store/hunt/*/finding.txt findings")
        self.assertIn("Still fails, in the same run", self.job(replay, 1))

    def test_github_finds_the_bug_of_payments(self):
        replay, hunt = re.findall(r"run: (.*)", self.github)
        self.assert_finds_and_replays(hunt, replay)

    def test_gitlab_finds_the_bug_of_payments(self):
        scripts = re.findall(r" script:\n((?: +- .*\n)+)", self.gitlab)
        replay, hunt = (re.sub(r"(?m)^ +- ", "", lines) for lines in scripts)
        self.job(replay, 0)
        self.assert_finds_and_replays(hunt, replay)

    def test_with_fewer_capabilities_doctor_and_the_error_name_the_remedy(self):
        for added, remedy in ([], "SYS_ADMIN --cap-add SYS_PTRACE"), (["sys_admin"], "SYS_PTRACE"):
            self.assertIn(f"add `--cap-add {remedy}`", self.job("bruit doctor", 0, added))
            self.assertIn(f"add `--cap-add {remedy}`", self.job("! bruit hunt --seed 1", 0, added))
