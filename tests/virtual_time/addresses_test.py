"""IPv6 sockets and the name server of a host."""
from linux_case import LinuxCase
from project_case import NOBODY, notes_of

SERVER = """
import socket, sys
server = socket.create_server(("::", 8000), family=socket.AF_INET6, dualstack_ipv6=sys.argv[1] == "both")
while True:
    client, peer = server.accept()
    with client: client.send(peer[0].encode())
"""
CLIENT = """
import socket, sys
for host in sys.argv[1:]: print(socket.create_connection((host, 8000)).recv(99).decode())
"""
# It prints the code of each reply, whether it is truncated, and the data of its records.
RESOLVER = r"""
import socket, struct, sys
server = (open("/etc/resolv.conf").read().split()[1], 53)
for words in sys.argv[1:]:
    name, kind, *how = words.split(",")
    question = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    question += struct.pack("!xHH", int(kind), 1)
    query = struct.pack("!6H", 7, 0x100, 1, 0, 0, 0) + question
    with socket.socket(type=socket.SOCK_STREAM if how else socket.SOCK_DGRAM) as own:
        own.connect(server)
        for part in (b"\0", bytes([len(query)]), query) if how else (query,): own.send(part)
        reply = own.recv(struct.unpack("!H", own.recv(2))[0] if how else 512)
    number, flags, _, count = struct.unpack_from("!4H", reply)
    assert number == 7 and reply[12:].startswith(question)
    rest, records = reply[12 + len(question):], []
    for _ in range(count):
        end = 12 + rest[11]
        records.append(socket.inet_ntoa(rest[12:end]) if kind == "1" else rest[12:end].hex())
        rest = rest[end:]
    print(flags & 15, *records)
"""


class Ipv6(LinuxCase):
    def setUp(self):
        super().setUp()
        self.server, self.client = self.script(SERVER, "server.py"), self.script(CLIENT, "client.py")

    def test_a_listener_on_the_wildcard_accepts_both_families(self):
        said = self.run_load(f"sleep 1; {self.client} web ::ffff:10.77.0.2",
                             {"web": f"{self.server} both & sleep 0.5; {self.client} localhost 127.0.0.1; wait"})
        self.assertEqual(said, ["::ffff:10.77.0.1"] * 2)
        self.assertEqual(self.said_by("web"), ["::1", "::ffff:127.0.0.1"])

    def test_a_published_port_is_on_both_loopback_addresses(self):
        said = self.run_load(f"sleep 1; {self.client} ::1 127.0.0.1",
                             {"web": {"command": f"{self.server} both", "ports": [8000]}})
        self.assertEqual(said, ["::ffff:10.77.0.1"] * 2)

    def test_a_failure_for_want_of_ipv6_between_hosts_is_explained(self):
        self.write({"web": f"{self.server} only"}, load=f"{self.client} web || {self.client} fd00::2")
        run = self.run_application(status=1)
        self.assertRegex(run.said, r"(?s)port 8000 of web.*only\s+over\s+IPv4")
        self.assertIn("test could not use an IPv6 address other than ::1", notes_of(run))


class Names(LinuxCase):
    def setUp(self):
        super().setUp()
        self.resolver = self.script(RESOLVER)

    def test_the_name_server_knows_hosts_and_aliases(self):
        said = self.run_load(f"{self.resolver} API1,1 shop.example,1 shop.example,1,tcp api0,28 localhost,28 "
                             "2.0.77.10.in-addr.arpa,12 nobody,1",
                             {"api": {"command": "sleep 1d", "replicas": 2, "aliases": ["shop.example"]}})
        self.assertEqual(said, ["0 10.77.0.3", *["0 10.77.0.2 10.77.0.3"] * 2, "0", f"0 {1:032}",
                                "0 " + b"\4api0\0".hex(), "3"])

    def test_only_an_unknown_name_gets_the_hint(self):
        self.write(load=f"{self.resolver} idle,1 idle,28 9.9.9.10.in-addr.arpa,12 db,1,tcp; false")
        self.assertIn("The name db did not resolve", self.run_application(status=1).said)

    def test_a_query_to_another_address_names_the_right_one(self):
        for address, words in (("127.0.0.1", r"no\s+name\s+server.\s+Use\s+127.0.0.11"),
                               ("192.0.2.1", r"port 53 of 192.0.2.1.\s+The\s+name\s+server")):
            self.put("other.py", RESOLVER.replace('open("/etc/resolv.conf").read().split()[1]', repr(address)))
            self.write(load=self.resolver.replace("script.py", "other.py idle,1"))
            self.assertRegex(self.run_application(status=1).said, words)


class OrdinaryIpv6(Ipv6):
    user = NOBODY
