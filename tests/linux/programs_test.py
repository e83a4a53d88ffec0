"""Real runtimes, servers and resolvers use the IPv6 sockets, the name server and /proc of a host.

scripts/check-linux provides the programs.
"""
import os
import shutil
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "virtual_time"))
from harness import obstacle  # noqa: E402
from linux_case import LinuxCase  # noqa: E402
from project_case import NOBODY, notes_of  # noqa: E402

SOURCES = Path(__file__).resolve().with_name("programs")
CURL = "curl -sS --retry 5 --retry-connrefused"
ALIAS = "shop.example"
CLIENT, SERVER = "10.77.0.1", "10.77.0.2"


class Programs(LinuxCase):
    user = NOBODY if os.geteuid() == 0 else None  # PostgreSQL refuses root, and nginx would change its user.

    def setUp(self):
        self.assertIsNone(obstacle())
        super().setUp()
        shutil.copytree(SOURCES, self.directory, dirs_exist_ok=True)

    def build(self, *command, **variables):
        subprocess.run(command, cwd=self.directory, check=True, env={**os.environ, **variables})

    def assert_serves_both_families(self, command, ipv4_form="{}", ipv6_loopback="::1"):
        """The server replies with the address of its client. As a client, the program prints such replies."""
        said = self.run_load(f"sleep 9; {command} web", {
            "web": f"{command} & sleep 4; {command} ::1 127.0.0.1; {CURL} -w '\\n' localhost:8000 > /dev/null; wait"})
        self.assertEqual(said[-1], ipv4_form.format(CLIENT))
        self.assertEqual(self.said_by("web")[-2:], [ipv6_loopback, ipv4_form.format("127.0.0.1")])
        self.assertNotIn("socket option", notes_of(self.last_run))

    def test_go(self):
        self.build("go", "build", "-o", "peer", "peer.go", CGO_ENABLED="0")
        self.assert_serves_both_families("./peer")

    def test_java(self):
        self.build("javac", "Peer.java")
        self.assert_serves_both_families("java -cp . Peer", ipv6_loopback="0:0:0:0:0:0:0:1")

    def test_node(self):
        self.assert_serves_both_families(f"{shutil.which('node')} peer.js", "::ffff:{}")

    def test_python(self):
        self.put("word", "served\n")
        said = self.run_load(f"{CURL} web:8000/word", {"web": "python3 -m http.server --bind ::"})
        self.assertEqual(said[-1], "served")
        self.assertIn(f"::ffff:{CLIENT} ", self.said_by("web")[-1])

    def test_nginx_listens_on_both_families_and_resolves_its_upstream(self):
        shutil.copy(shutil.which("nginx"), self.directory)  # The user may not reach the original.
        nginx = "./nginx -e stderr -p $BRUIT_DIR -c $PWD/nginx.conf"
        said = self.run_load(f"sleep 2; {CURL} proxy/peer proxy/via/{ALIAS}; curl -sI proxy/via/nobody | head -n 1",
                             {"proxy": f"{nginx} & sleep 1; {CURL} 'http://[::1]/peer'; wait",
                              "shop": {"command": nginx, "aliases": [ALIAS]}})
        self.assertEqual(said, [CLIENT, SERVER, "HTTP/1.1 502 Bad Gateway"])
        self.assertIn("::1", self.said_by("proxy"))

    def test_redis(self):
        said = self.run_load("sleep 2; redis-cli -h cache mget a b", {
            "cache": "ln -s $(command -v redis-check-rdb) $BRUIT_DIR/redis-server; "
                     "$BRUIT_DIR/redis-server --bind '* ::*' --protected-mode no --dir $BRUIT_DIR & sleep 1; "
                     "redis-cli -h ::1 set a six; redis-cli -h localhost set b local; wait"})
        self.assertEqual(said, ["six", "local"])

    def test_postgresql(self):
        package = shutil.copytree(Path(shutil.which("initdb")).resolve().parents[3] / "postgresql",
                                  self.directory / "usr/lib/postgresql")
        shutil.copytree(Path(shutil.which("initdb")).resolve().parents[4] / "share/postgresql",
                        self.directory / "usr/share/postgresql")
        programs = next(package.glob("*/bin/initdb")).parent
        ask = f"{Path(shutil.which('psql')).resolve()} -U postgres -Atc 'select inet_client_addr()' -h"
        said = self.run_load(f"sleep 9; {ask} db", {"db": {
            "prepare": f"{programs}/initdb -D $BRUIT_DIR/data -U postgres -A trust --no-locale --no-sync && "
                       "echo 'host all all all trust' >> $BRUIT_DIR/data/pg_hba.conf",
            "command": f"{programs}/postgres -D $BRUIT_DIR/data -h '*' -k $BRUIT_DIR & sleep 5; "
                       f"{ask} ::1; {ask} localhost; wait"}})
        self.assertEqual((said, self.said_by("db").count("::1")), ([CLIENT], 2))
        self.assertNotIn("could not", "\n".join(self.said_by("db")))

    def show_page(self, script, flags=""):
        """Returns what Chromium prints for a page with this script. Its own sandbox does not work on a host."""
        self.put("index.html", f"<script>{script}</script>")
        return "\n".join(self.run_load(
            f"sleep 1; chromium-headless-shell --no-sandbox {flags} --user-data-dir=$TMPDIR/profile "
            "--dump-dom http://web:8000/", {"web": "python3 -m http.server"}))

    def test_chromium(self):
        script = "document.write(Math.random(), crypto.getRandomValues(new Uint32Array(1)), ' total ' + 6 * 7)"
        self.assertIn("total 42", self.show_page(script))

    def test_chromium_computes_for_seconds(self):
        """Without the flag, the loop is never optimised, and 5e8 rounds take a slow processor the whole long turn."""
        for flags, rounds in ("", "2e8"), ("--js-flags=--no-concurrent-recompilation", "5e8"):
            script = f"let rest = 0; for (let i = 0; i < {rounds}; i++) rest = (rest + 3) % 9; document.write(rest)"
            self.assertIn("<body>6</body>", self.show_page(script, flags))

    def test_psutil(self):
        self.assertEqual(self.run_load("python3 -B metrics.py")[-1], "checked")

    def test_top(self):
        self.assertRegex("\n".join(self.run_load("top -b -n 2; free")), r"(?s)Tasks: +2 total.* 16384 .* top\n")

    def assert_resolves(self, command):
        """The command prints the addresses of each name in a line, or `unknown`."""
        said = self.run_load(f"{command} web {ALIAS} nobody", {"web": {"command": "sleep 1d", "aliases": [ALIAS]}})
        self.assertEqual(said, [SERVER, SERVER, "unknown"])
        self.assertRegex((self.directory / "store/latest/packets.log").read_text(), r"test:53 > .* datagram \d+ web #")

    def test_the_resolver_of_c_ares(self):
        self.assert_resolves(f"{shutil.which('node')} resolve.js")

    def test_the_resolver_of_go(self):
        self.build("go", "build", "-o", "resolve", "resolve.go", CGO_ENABLED="0")
        self.assert_resolves("./resolve")

    def test_the_resolver_of_musl(self):
        self.build("musl-gcc", "-static", "-o", "resolve", "resolve.c")
        self.assert_resolves("./resolve")

    def test_dig(self):
        said = self.run_load(f"dig +short web; dig +short +tcp {ALIAS}; dig +short -x {SERVER}; "
                             "dig web AAAA nobody | grep -o 'status: [A-Z]*'",
                             {"web": {"command": "sleep 1d", "aliases": [ALIAS]}})
        self.assertEqual(said, [SERVER, SERVER, "web.", "status: NOERROR", "status: NXDOMAIN"])
