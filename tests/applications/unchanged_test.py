"""Runs real servers with their usual paths, and the projects that `bruit init` describes.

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

PROJECTS = Path(__file__).resolve().parent / "projects"


class Project(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="bruit-applications-")))
        self.directory.chmod(0o755)
        self.file = self.directory / "bruit.toml"

    def bruit(self, *arguments):
        environment = {"PATH": os.environ["PATH"], "HOME": str(self.directory), "PYTHONDONTWRITEBYTECODE": "1"}
        ended = subprocess.run([os.environ["BRUIT"], *arguments], cwd=self.directory, env=environment,
                               capture_output=True, text=True)
        self.assertEqual(ended.returncode, 0, ended.stdout + ended.stderr)
        return ended

    def files(self):
        return {path for path in self.directory.rglob("*")
                if path.is_file() and "store" not in path.relative_to(self.directory).parts}


class UsualPaths(Project):
    def assert_repeats(self, setup, check, services):
        self.file.write_text(f"version = 2\nsetup = {json.dumps(setup)}\ncheck = {json.dumps(check)}\n"
                             f"[services]\n{services}\n")
        before = self.files()
        ended = self.bruit("test", "--seed", "1", "--check-repeat", "--json", "-")
        self.assertTrue(json.loads(ended.stdout)["application"]["private-files"], ended.stderr)
        self.assertIn("repeatable, and a second run was the same", ended.stderr)
        self.assertEqual(self.files(), before)

    def test_postgresql_with_its_usual_socket_directory(self):
        """The service asks its own server through /run/postgresql, and keeps its data in /var/lib."""
        programs = Path(shutil.which("postgres")).resolve().parent
        (self.directory / "start.sh").write_text(
            f"set -e\ncd /\n{programs}/initdb -A trust -U postgres -D /var/lib/shop/data\n"
            "echo 'host all all all trust' >> /var/lib/shop/data/pg_hba.conf\n"
            f"(sleep 2; {Path(shutil.which('psql')).resolve()} -U postgres -c 'create table made_locally ()') &\n"
            f"exec {programs}/postgres -D /var/lib/shop/data -h 0.0.0.0\n")
        as_owner = "chown postgres /var/lib/shop && runuser -u postgres -- " if os.geteuid() == 0 else ""
        self.assert_repeats("psql -h localhost -U postgres -c 'table made_locally'",
                            "psql -h db -U postgres -c 'insert into made_locally default values'",
                            f'db = {{ command = "mkdir -p /var/lib/shop && {as_owner}sh start.sh", ports = [5432] }}')

    def test_redis_with_its_default_directory(self):
        self.assert_repeats("redis-cli -e ping && redis-cli -e -h redis1 ping",
                            "redis-cli -e incr n && redis-cli -e save && redis-cli -e -h redis1 save",
                            'redis = { command = "redis-server --protected-mode no --appendonly yes", '
                            'replicas = 2, ports = [6379] }')

    def test_three_alertmanagers(self):
        (self.directory / "alertmanager.yml").write_text("route: {receiver: none}\nreceivers: [{name: none}]\n")
        # The package is only unpacked, so each host installs its templates in its private files.
        self.assert_repeats("true", "true", 'idle = "sleep 1d"')
        share = Path(shutil.which("prometheus-alertmanager")).resolve().parents[1] / "share/prometheus"
        install = "" if share == Path("/usr/share/prometheus") else f"cp -r {share} /usr/share/ && "
        peers = " ".join(f"--cluster.peer=am{number}:9094" for number in range(3))
        self.assert_repeats("for host in am0 am1 am2; do curl -fsS $host:9093/api/v2/status | "
                            "grep '\"status\":\"ready\"'; done",
                            "test $(curl -fsS am2:9093/api/v2/status | grep -o '\"address\"' | wc -l) = 3",
                            f'am = {{ command = "{install}prometheus-alertmanager --config.file=alertmanager.yml '
                            f'--storage.path=data {peers}", replicas = 3 }}')

    def test_seaweedfs(self):
        if not shutil.which("weed"):
            self.skipTest("weed is not installed; micromamba provides it")
        self.assert_repeats("curl -fsS -F file=@bruit.toml localhost:8888/folder/",
                            "curl -fsS localhost:8888/folder/bruit.toml | cmp - bruit.toml",
                            'weed = { command = "weed server -filer", ports = [8888] }')


class Init(Project):
    def assert_passes(self, **edits):
        """Each keyword replaces one line of the file."""
        said = self.bruit("init").stdout
        self.assertNotIn("this machine lacks", said)
        for key, value in edits.items():
            self.file.write_text(re.sub(f"(?m)^{key} = .*", lambda _, line=f"{key} = {json.dumps(value)}": line,
                                        self.file.read_text()))
        before = self.files()
        self.bruit("test", "--seed", "1")
        self.assertEqual(self.files(), before)

    def copy(self, name):
        shutil.copytree(PROJECTS / name, self.directory, dirs_exist_ok=True)

    def test_a_django_project_passes_with_its_own_check(self):
        self.copy("django")
        self.assert_passes(check="python3 -m unittest test_visits")

    def test_a_node_project_passes_with_its_own_check(self):
        self.copy("node")
        self.assert_passes(check="node counter.test.js")

    def test_a_rails_project_passes_as_it_is(self):
        self.copy("rails")
        self.assert_passes()

    def test_the_databases_get_their_users_whatever_is_in_the_names(self):
        user, database, password = "o `b` r;", "a\"b`c'd", "p'\\w\"$(x)"
        (self.directory / "compose.yaml").write_text(json.dumps({"services": {
            "pg": {"image": "postgres", "environment": {"POSTGRES_USER": user, "POSTGRES_DB": database}},
            "my": {"image": "mysql:8", "command": "--default-authentication-plugin=mysql_native_password",
                   "ports": [3306],
                   "environment": {"MYSQL_USER": user, "MYSQL_DATABASE": database,
                                   "MYSQL_PASSWORD": password}}}}).replace("$", "$$"))
        (self.directory / "check.py").write_text(
            "import psycopg2, pymysql\n"
            f"psycopg2.connect(host='pg', user={user!r}, dbname={database!r}).cursor().execute('select 1')\n"
            f"mysql = pymysql.connect(host='localhost', user={user!r}, password={password!r}, database={database!r})\n"
            "mysql.cursor().execute('create table if not exists notes (number int)')\n")
        self.assert_passes(check="python3 check.py")
