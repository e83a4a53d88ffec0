"""With its default settings, the agent loses nothing that it has acknowledged, and shows nothing to other users."""
import os
import shutil
import signal
import stat
import subprocess
from pathlib import Path

from harness import AGENT, PATIENCE, Agent, AgentTest, numbered, repeated_if_late, stats_in, wait_for
from restart_window_test import Clock, WindowTest

RUN = ("run", "--key-file", "key", "--listen", "127.0.0.1:0", "--socket", "a.sock")


def mode_of(path: Path) -> int:
    return stat.S_IMODE(path.stat().st_mode)


class Storage(AgentTest):
    def test_the_storage_must_be_chosen(self) -> None:
        for flags, environment in ((), {}), ((), {"BRUIT_AGENT_DATADIR": "a"}), (("--data-dir=a", "--in-memory"), {}):
            ended = self.cli(*RUN, *flags, check=False, env={**os.environ, **environment})
            self.assertEqual(ended.returncode, 254)
            self.assertRegex(ended.stderr, "--data-dir .*--in-memory")

    def test_an_abandoned_handover_fails(self) -> None:
        a = self.agent("a")
        b = self.agent("b", "--join", a.listen, durable=False)
        b.wait_for_status(ready=True)
        a.kill()
        b.call("SET", "k", 1)
        b.process.terminate()
        self.assertEqual(b.process.wait(PATIENCE), 1)
        self.assertIn("stopped before the handover was confirmed", b.log.read_text())


class NewDisk(AgentTest):
    def first_answer(self, agent: Agent) -> str:
        return str(wait_for(lambda: (reply := agent.call("GET", "revoked")).startswith("-LOADING") is False and reply))

    def lose_disk(self, agent: Agent, peer: Agent) -> None:
        self.assertEqual(agent.client().pipeline([("SET", "revoked", "yes"), ("WAIT", 1, 0)]), ["+OK", 1])
        peer.wait_for_status(ready=True)
        agent.kill()
        shutil.rmtree(self.directory / agent.name)
        agent.awaits_peers = True

    @repeated_if_late
    def test_the_first_agent_answers_only_with_the_keys_of_its_cluster(self) -> None:
        a, b = self.cluster("ab")
        self.lose_disk(a, b)
        with self.within(5):  # The agent waits this long to be dialled.
            a.start()
            self.assertEqual(self.first_answer(a), "yes")

    def test_a_newcomer_does_not_end_the_wait(self) -> None:
        a, b = self.cluster("ab")
        self.lose_disk(a, b)
        b.pause()
        a.flags += ["--join", a.listen]
        a.start()
        c = self.agent("c", "--join", a.listen)
        self.wait_for_roster(a, c)
        for agent in a, c:
            self.assertRegex(agent.call("GET", "revoked"), "^-LOADING")
        b.resume()
        self.assertEqual([self.first_answer(agent) for agent in (a, c)], ["yes", "yes"])

    def test_the_first_steps_work_at_once(self) -> None:
        a = self.agent("a", awaits_peers=True)
        b = self.agent("b", "--join", a.listen)
        self.assertEqual(b.cli("get", "ban", check=False).returncode, 4)
        a.cli("set", "ban", "spam", "--ttl", "1h", "--wait", 1)
        self.assertEqual(b.cli("get", "ban").stdout, "spam\n")


class DefaultWindow(WindowTest):
    def test_a_subscriber_gets_the_messages_of_an_orderly_restart(self) -> None:
        a, b = self.cluster("ab")
        self.messages(b.client(), ("SUBSCRIBE", "t"))
        b.stop()
        purges = a.publish(numbered("page", 10))
        b.start()
        self.assert_delivers(b, purges)
        self.assertEqual(self.messages(b.client(), ("SUBSCRIBE", "t")), purges)
        self.assertEqual(b.call("XREAD", "STREAMS", "t", "$"), "*-1")

    def test_a_new_agent_has_no_window(self) -> None:
        for durable in True, False:
            agent = self.agent(f"durable-{durable}", durable=durable)
            agent.publish(["earlier"])
            self.assertEqual(self.messages(agent.client(), ("SUBSCRIBE", "t")), [])

    def test_the_window_ends_and_a_short_retention_shortens_it(self) -> None:
        clock = Clock(self)
        agent = self.agent("a", "--retain-for", "100s", environment=clock.environment)
        for _ in range(2):
            self.messages(agent.client(), ("SUBSCRIBE", "t"))
        self.restart(agent)
        agent.publish(["earlier"])
        self.assertEqual(self.messages(agent.client(), ("SUBSCRIBE", "t")), ["earlier"])
        clock.host.set("resumed_seconds", 51)
        self.assertEqual(self.messages(agent.client(), ("SUBSCRIBE", "t")), [])


class OtherUsers(AgentTest):
    def setUp(self) -> None:
        super().setUp()
        self.addCleanup(os.umask, os.umask(0o022))

    def test_the_files_in_an_existing_directory_are_private(self) -> None:
        data = self.directory / "a"
        data.mkdir()
        agent = self.agent("a")
        for _ in range(2):
            agent.call("SET", "session", "token")
            self.assertIn(data / "member.journal-wal", list(data.iterdir()))
            self.assertEqual({stat.S_IMODE(file.st_mode) for file in stats_in(data)}, {0o600})
            agent.kill()
            for path in data.iterdir():
                path.chmod(0o644)
            agent.start()
        self.assertEqual({stat.S_IMODE(file.st_mode) for file in stats_in(data)}, {0o600})

    def test_a_secret_that_all_users_can_read_or_replace_is_refused(self) -> None:
        self.write_secret("password", "secret\n")
        for name, mode in ("key", 0o644), ("password", 0o604), ("key", 0o602):
            (self.directory / name).chmod(mode)
            ended = self.cli(*RUN, "--data-dir", "a", "--password-file", "password", check=False)
            self.assertEqual(ended.returncode, 1)
            self.assertRegex(ended.stderr, f"run: chmod o-rwx \\S*{name}\n")
            (self.directory / name).chmod(0o640)
        agent = self.agent("a", "--password-file", "password")
        for name in "key", "password":
            (self.directory / name).chmod(0o644)
        agent.process.send_signal(signal.SIGHUP)
        wait_for(lambda: sum("keeping the previous" in line and "chmod" in line for line in self.lines("a.log")) == 2)

    def test_export_closes_the_file_of_a_redirection(self) -> None:
        agent = self.agent()
        agent.call("SET", "session", "token")
        (self.directory / "group").touch(0o640)
        for words, mode in ("> new", 0o600), ("/dev/stdout > named", 0o600), (">> group", 0o640):
            subprocess.run(["sh", "-c", f"bruit-agent export {words}"], cwd=self.directory, check=True,
                           env=self.shell_environment(agent), timeout=PATIENCE, capture_output=True)
            file = self.directory / words.split()[-1]
            self.assertEqual((mode_of(file), "token" in file.read_text()), (mode, True), words)

    def test_keygen_closes_the_file_of_a_redirection(self) -> None:
        subprocess.run(["sh", "-c", '"$0" keygen > new.key', AGENT], cwd=self.directory, check=True, timeout=PATIENCE)
        self.assertEqual(mode_of(self.directory / "new.key") & stat.S_IRWXO, 0)
