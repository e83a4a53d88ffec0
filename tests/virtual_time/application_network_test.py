"""The ports, names, variables and addresses of the services of an application."""
import json
import os
import socket
from pathlib import Path

from application_case import findings_of
from project_case import NOBODY, ProjectCase, notes_of

ECHO = """
import os, socket, sys
if sys.argv[1] == "serve":
    server = socket.create_server(("0.0.0.0", int(sys.argv[2])))
    while True:
        with server.accept()[0] as peer: peer.sendall(os.environ["BRUIT_NODE"].encode())
for address in sys.argv[1:]:
    host, port = address.split(":")
    try: print(socket.create_connection((host, int(port)), timeout=2).recv(99).decode(), flush=True)
    except OSError as error: print(type(error).__name__, flush=True)
"""


class Network(ProjectCase):
    def setUp(self):
        super().setUp()
        self.echo = self.script(ECHO, "echo.py")

    def test_a_published_port_leads_to_the_service_unless_the_host_listens_itself(self):
        self.write({"db": {"command": f"{self.echo} serve 5432", "ports": ["15432:5432"]},
                    "api": {"command": f"{self.echo} serve 8000", "ports": [8000], "replicas": 2},
                    "web": f"{self.echo} serve 8000 & sleep 0.5; {self.echo} localhost:8000 127.0.0.1:15432; wait"},
                   load=f"{self.echo} localhost:15432 127.0.0.1:8000 localhost:5432")
        self.run_application()
        self.assertEqual(self.said_by("test"), ["db", "api0", "ConnectionRefusedError"])
        self.assertEqual(self.said_by("web"), ["web", "db"])

    def test_a_fault_of_the_link_applies_to_a_published_port(self):
        self.write({"db": {"command": f"{self.echo} serve 5432", "ports": [5432]}},
                   load=f"sleep 1; {self.echo} localhost:5432")
        self.run_application(*self.faults("0s cut test <-> db"))
        self.assertEqual(self.said_by("test"), ["TimeoutError"])

    def test_a_published_port_takes_datagrams(self):
        command = self.script("""
import socket, sys
own = socket.socket(type=socket.SOCK_DGRAM)
if sys.argv[1:]:
    own.bind(("0.0.0.0", 8125))
    while True: own.sendto(b"pong", own.recvfrom(9)[1])
own.connect(("localhost", 8125)); own.send(b"ping"); assert own.recv(9) == b"pong"
""")
        self.write({"stats": {"command": f"{command} serve", "ports": ["8125:8125/udp"]}}, check=command)
        self.run_application()

    def test_a_refused_port_of_localhost_names_the_key(self):
        self.write({"db": f"{self.echo} serve 5432"}, check=f"{self.echo} localhost:5432 | grep db")
        self.assertIn("give that service ports = [5432]", self.run_application(status=1).said)

    def test_aliases_resolve_and_replicas_share_them(self):
        self.write({"db": {"command": f"{self.echo} serve 1234", "aliases": ["db.example.com", "primary"]},
                    "api": {"command": "sleep 1d", "replicas": 2, "aliases": ["api"]}},
                   load=f"{self.echo} db.example.com:1234 PRIMARY:1234; "
                        "getent ahostsv4 api | cut -d ' ' -f 1 | sort -u")
        self.run_application()
        self.assertEqual(self.said_by("test"), ["db", "db", "10.77.0.2", "10.77.0.3"])

    def test_the_environment_of_a_service_overrides_that_of_the_file(self):
        show = "env | grep ^MY_ | sort"
        self.write({"a": {"command": f"{show}; sleep 1d", "environment": {"MY_MODE": "own", "MY_PORT": 1}},
                    "b": f"{show}; sleep 1d"},
                   load=show, environment={"MY_MODE": "all", "MY_NAME": "$x y"})
        self.run_application()
        self.assertEqual(self.said_by("a"), ["MY_MODE=own", "MY_NAME=$x y", "MY_PORT=1"])
        self.assertEqual([self.said_by("b"), self.said_by("test")], [["MY_MODE=all", "MY_NAME=$x y"]] * 2)

    def test_the_key_and_the_flag_choose_the_subnet(self):
        for keys, flags, address in (({}, [], "10.77.0.2"), ({"subnet": "192.168.7.0/24"}, [], "192.168.7.2"),
                                     ({"subnet": "127.1.0.0/16"}, [], "127.1.0.2"),
                                     ({"subnet": "192.168.7.0/24"}, ["--subnet", "10.0.0.0/8"], "10.0.0.2")):
            with self.subTest(keys=keys, flags=flags):
                self.write({"s": "getent ahostsv4 $(hostname) | head -n 1 | cut -d ' ' -f 1; sleep 1d"}, **keys)
                self.run_application(*flags)
                self.assertEqual(self.said_by("s"), [address])

    def test_only_a_loopback_subnet_is_suspected_of_a_refusal(self):
        for subnet in "127.1.0.0/16", "10.77.0.0/24":
            self.write(subnet=subnet, check=f"{self.echo} idle:1 | grep idle")
            self.assertEqual("refuses an address that begins with 127" in self.run_application(status=1).said,
                             subnet.startswith("127"))

    def test_each_host_has_its_own_abstract_sockets(self):
        name = "\0" + self.top.name
        machine = self.enterContext(socket.socket(socket.AF_UNIX))
        machine.bind(name)
        machine.listen()
        command = self.script(f"""
import os, socket, threading
own = os.environ["BRUIT_NODE"].encode()
def unix(kind=socket.SOCK_STREAM): return socket.socket(socket.AF_UNIX, kind)
print(unix().connect_ex({name!r}))
server = unix(); server.bind({name!r}); server.listen(0)
def call():
    client = unix(); client.connect({name!r}); client.sendall(client.getpeername() + own)
for _ in range(4): threading.Thread(target=call).start()
print({{server.accept()[0].recv(99) for _ in range(4)}} == {{server.getsockname() + own}},
      server.getsockname() == {name.encode()!r})
long = "\\0" + "x" * 107
inbox = unix(socket.SOCK_DGRAM); inbox.bind(long)
unix(socket.SOCK_DGRAM).sendto(own, long); unix(socket.SOCK_DGRAM).sendmsg([b"message"], [], 0, long)
print(inbox.recv(9).decode(), inbox.recv(9).decode(), flush=True)""")
        self.write({"s": {"command": f"{command}; sleep 1d", "replicas": 2}})
        run = self.run_application("--check-repeat")
        for host in "s0", "s1":
            self.assertEqual(self.said_by(host), ["111", "True True", f"{host} message"])
        self.assertEqual((run.obstacles, notes_of(run)), ([], ""))

    def test_run_has_the_directories_of_the_machine_without_their_files(self):
        self.write({"s": "find /run -mindepth 1 -regex '/run/bruit\\(-output\\)?' -prune -o -print; sleep 1d"})
        self.run_application()
        real = {str(path) for path in Path("/run").iterdir() if path.is_dir() and not path.is_symlink()}
        real -= {"/run/bruit", "/run/bruit-output"}  # The host has its own files there.
        self.assertEqual({line for line in self.said_by("s") if line.startswith("/")}, real | {"/run/tmp"})

    def test_setup_ends_when_it_reports_that_it_is_complete(self):
        for status, expected in ("complete", 0), ("started", 255):
            line = json.dumps({"antithesis_setup": {"status": status, "details": None}})
            self.write(setup=f"sleep 3; echo '{line}' >> $ANTITHESIS_OUTPUT_DIR/sdk.jsonl; sleep 1d",
                       load="echo loaded")
            run = self.run_application(status=expected)
            self.assertEqual("loaded" in self.output(), expected == 0)
            self.assertEqual(list(findings_of(run, "violation")), [] if expected == 0 else ["start-timeout"])

    def test_wrong_values_are_refused_with_their_cause(self):
        def service(**keys):
            return {"s": {"command": "sleep 1d", **keys}}

        self.put("file")
        for services, keys, cause in (
                (service(ports=["80-90"]), {}, "which is not a port"),
                (service(ports=[70000]), {}, "which is not a port"),
                (service(ports=["1:2:3"]), {}, "which is not a port"), (service(ports=[True]), {}, "must be a list"),
                ({**service(ports=[80]), "t": {"command": "true", "ports": ["80:81"]}}, {},
                 "publishes port 80, which `s`"),
                (service(ports=list(range(1, 102))), {}, "limit of 100 entries"),
                (service(aliases=["db:5432"]), {}, "not a valid name"),
                (service(aliases=["localhost"]), {}, "use `ports`"),
                ({**service(aliases=["T"]), "t": "true"}, {}, "the name of another host"),
                (service(environment=["A=1"]), {}, "must be a table"),
                (service(environment={"TMPDIR": "x"}), {}, "bruit sets itself"),
                (service(env={"A": 1}), {}, "Did you mean `environment`"),
                (service(shared=["out"]), {}, "stands below [services.s]"),
                (None, {"subnet": "10.0.0.1/24"}, "expected 10.0.0.0/24"),
                (service(replicas=5), {"subnet": "10.0.0.0/30"}, "only 2 addresses, for 6 hosts"),
                (None, {"shared": ["file"]}, "is not a directory"), (None, {"shared": ["/"]}, 'write files = "shared"'),
                (None, {"shared": ["/run/x"]}, "lies in /run"), (None, {"shared": ["$HOME/x"]}, "is not expanded")):
            with self.subTest(cause):
                self.write(services, **keys)
                self.assertIn(cause, self.run_application(status=254).said)
        self.assertEqual(sorted(os.listdir(self.directory)), ["bruit.toml", "echo.py", "file"])


class OrdinaryNetwork(Network):
    user = NOBODY
