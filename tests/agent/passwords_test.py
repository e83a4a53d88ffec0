"""--password-file, and the TLS proxy of docs/agent/operations.md."""
import os
import shutil
import signal
import socket
import ssl
import subprocess
import unittest
from pathlib import Path

from harness import PATIENCE, Agent, AgentTest, recipe, request, wait_for

UNPACKED = Path(os.environ.get("BRUIT_UNPACKED", Path(__file__).parents[2] / "build/unpacked"))
STUNNEL = shutil.which("stunnel4", path=UNPACKED / "stunnel4/usr/bin")


class Passwords(AgentTest):
    def start(self) -> Agent:
        self.write_secret("password", "old\n")
        return self.agent("a", "--client-listen", "127.0.0.1:0", "--password-file", "password")

    def reload(self, agent: Agent, content: bytes) -> str:
        """Returns the line that the agent logs."""
        def results() -> list[str]:
            return [line for line in self.lines("a.log") if "the password file" in line]

        before = len(results())
        (self.directory / "password").write_bytes(content)
        agent.process.send_signal(signal.SIGHUP)
        return wait_for(lambda: results()[before:])[0]

    def accepted(self, agent: Agent, *passwords: str) -> list[str]:
        address = ("127.0.0.1", agent.port_of("TCP clients"))
        return [password for password in passwords if self.connect(address).call("AUTH", password) == "+OK"]

    def test_a_rotation_keeps_clients_connected(self) -> None:
        agent = self.start()
        client = self.connect(("127.0.0.1", agent.port_of("TCP clients")))
        self.assertEqual(client.call("AUTH", "old"), "+OK")
        for content, valid in (b"old\nnew\n", ["old", "new"]), (b"new\n", ["new"]):
            self.reload(agent, content)
            self.assertEqual(self.accepted(agent, "old", "new", "old\nnew", ""), valid)
        self.assertEqual(client.call("PING"), "+PONG")

    def test_a_file_may_be_saved_in_any_usual_way(self) -> None:
        agent = self.start()
        for text in ("one\ntwo é", "\ufeffone\r\n\r\ntwo é\r\n", "one\rtwo é\r", "\n \t\n one \n\ufefftwo é\t\n\n",
                     "\ufeff\r\none\n\u00a0\n\u200b \ntwo é\n"):
            self.assertIn("Passwords: 2", self.reload(agent, text.encode()))
            self.assertEqual(self.accepted(agent, "one", "two é", "", " ", "\r", "\u00a0", "two"), ["one", "two é"])
        self.reload(agent, b"#the-only-line\n")
        self.assertEqual(self.accepted(agent, "#the-only-line"), ["#the-only-line"])

    def test_a_comment_is_no_password(self) -> None:
        self.write_secret("password", "#leaked\nold\n")
        agent = self.agent("a", "--client-listen", "127.0.0.1:0", "--password-file", "password")
        self.assertEqual(self.accepted(agent, "#leaked", "leaked", "old"), ["old"])
        self.assertIn("Passwords: 1", self.reload(agent, b"# since May\n  #old\nnew\n"))
        self.assertEqual(self.accepted(agent, "# since May", "#old", "old", "new"), ["new"])

    def test_an_invalid_file_is_explained_and_changes_nothing(self) -> None:
        agent = self.start()
        for content, cause in ((b"", "no password"), (b"\xef\xbb\xbf \r\n\n", "no password"),
                               ("hunter2\n".encode("utf-16"), "UTF-8"), (b"hunter2\r\n\r\na\0b", "line 3"),
                               (b"x" * 1025, "line 1"), (b"hunter2\n" * 3000, "right file"),
                               (b"# since May\n#hunter2\n", "no password"), (b"# since May\n", "no password"),
                               (b"caf\xe9\n", "UTF-8")):
            self.assertRegex(self.reload(agent, content), f"keeping the previous password: .*{cause}")
            self.assertEqual(self.accepted(agent, "old", "hunter2", "# since May", ""), ["old"])
        self.assertNotIn("hunter2", agent.log.read_text())

    @unittest.skipUnless(STUNNEL, "stunnel is missing; ./check --all unpacks it on Debian")
    def test_stunnel_encrypts_the_traffic_of_clients(self) -> None:
        agent, port = self.start(), self.reserve_port()
        subprocess.run("openssl req -x509 -newkey ed25519 -nodes -subj /CN=agent -keyout server.key -out server.crt"
                       .split(), cwd=self.directory, capture_output=True, check=True, timeout=PATIENCE)
        service = recipe("agent/operations.md", "stunnel").replace("0.0.0.0:6380", f"127.0.0.1:{port}")
        service = service.replace(":6379\n", f":{agent.port_of('TCP clients')}\n")
        (self.directory / "stunnel.conf").write_text(f"foreground = yes\nsyslog = no\ndebug = 7\n{service}")
        self.spawn(STUNNEL, "stunnel.conf")
        wait_for(lambda: any("bound to" in line for line in self.lines("others.log")), "stunnel")
        context = ssl.create_default_context(cafile=self.directory / "server.crt")
        connection = socket.create_connection(("127.0.0.1", port), PATIENCE)
        with context.wrap_socket(connection, server_hostname="agent") as tls:
            tls.sendall(request("PING") + request("AUTH", "old") + request("PING"))
            with tls.makefile("rb") as replies:
                self.assertEqual([replies.readline().split()[0] for _ in range(3)], [b"-NOAUTH", b"+OK", b"+PONG"])
