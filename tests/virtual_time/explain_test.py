"""What `explain` shows of an application: file calls, connections and races, but no handshakes."""
import re
import subprocess

from application_case import DATE, PYTHON, SMALL, ApplicationCase
from harness import BRUIT, NODES

# The first messages of PostgreSQL's protocol. The client then sends one statement on each of two connections.
DATABASE = r"""
import socket, struct, sys
def message(kind, body):
    return kind + struct.pack("!I", len(body) + 4) + body
def exchange(connection, request):
    connection.sendall(request)
    connection.recv(1000)
if sys.argv[1] == "server":
    server = socket.create_server(("", 5432))
    while client := server.accept()[0]:
        for reply in message(b"R", bytes(4)), message(b"C", b"COMMIT\0"):
            client.recv(1000)
            client.sendall(reply)
for _ in range(2):
    connection = socket.create_connection(("db", 5432))
    exchange(connection, message(b"", b"\0\3\0\0user\0app\0\0"))
    exchange(connection, message(b"Q", b"COMMIT\0"))
"""


class Explain(ApplicationCase):
    def events(self):
        return self.explain("latest").partition("Events of one failing run")[2]

    def all_events(self):
        return subprocess.check_output([BRUIT, "explain", "--all-messages"], cwd=self.directory, text=True)

    def test_the_changes_and_syncs_of_the_struck_host_surround_the_fault(self):
        save = "cd $BRUIT_DIR; for i in $(seq 40); do echo $i > new$i; sync new$i; mv new$i data; sleep 0.1; done"
        self.write({"saver": save + "; sleep 1d", "other": save.replace("new", "other") + "; sleep 1d"},
                   load="sleep 3", check="false")
        self.run_application(*self.faults("2s kill saver before change 3", "2.5s restart saver"), status=1)
        before, _, after = self.events().partition("ms  kill saver")
        self.assertRegex(before, r"(?s)saver file +fsync\(\) of new\d\d.*saver file +rename\w*\(\) of ")
        self.assertRegex(after, r"(?s)restart saver.*saver file +write\(\) of new1\n")
        self.assertNotRegex(before + after, r"other file|of new5\n")
        self.assertIn("Only the file calls near the fault are listed.", after)
        self.assertRegex(self.all_events(), r"other file +write\(\) of other5\n")

    def test_a_packet_has_its_connection_and_handshakes_are_hidden(self):
        (self.directory / "db.py").write_text(DATABASE)
        self.write({"db": f"{PYTHON} db.py server"}, load=f"{PYTHON} db.py client", check="false")
        self.run_application(status=1)
        self.assertEqual(re.findall(r"(\w+ -> \w+) +(\w+) +#(\d)", self.events()),
                         [(route, "COMMIT", number) for number in "12" for route in ("test -> db", "db -> test")])
        self.assertIn("The handshakes of databases are hidden.", self.events())
        self.assertRegex(self.all_events(), r"test -> db +startup +#1\n.*db -> test +authentication +#1\n")

    def test_a_protocol_without_handshakes_has_no_such_note(self):
        self.write_store(check=f"{SMALL} audit store; false")
        self.run_application(status=1)
        self.assertRegex(self.events(), r"test -> store +put.*#2\n")
        self.assertNotIn("handshakes", self.events())

    def test_the_two_requests_of_a_race_are_named(self):
        self.bruit("test", "--app", NODES.parents[2] / "examples/applications/signup", "--seed", 1, "--date", DATE,
                   *self.faults("0s race test -> api segment 1"), status=1,
                   env={"PATH": "/usr/bin:/bin", "PYTHONDONTWRITEBYTECODE": "1"})
        for role in "original", "copy":
            self.assertRegex(self.events(),
                             rf"(?s)POST /signup/ada +#(\d+), the {role}\n.*200 OK[^\n]+#\1, to the {role}")
