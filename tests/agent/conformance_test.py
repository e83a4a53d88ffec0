"""Runs one script against the agent and against redis-server, in RESP2 and RESP3, and compares the replies."""
import re
import shlex
import shutil
import time

from harness import AgentTest, wait_for

# "a" and "b" are two connections. "a <" reads one more reply, "a >" only sends, and @N is the Nth id from XADD.
SCRIPT = """
a PING
a PING hello
a PING one two
a ECHO ''
a ECHO
a SELECT 0
a SELECT 99
a SELECT x
a CLIENT GETNAME
a CLIENT SETNAME 'a b'
a CLIENT SETNAME me
a CLIENT GETNAME
a CLIENT SETNAME
a HELLO 4
a HELLO x
a HELLO 2 nonsense
a AUTH default wrong
a AUTH other secret
a AUTH a b c
a AUTH secret
a INFO cluster
a INFO nothing
a XLEN s
a XRANGE s - +
a XREAD STREAMS s 0
a XADD s * ip 1
a xadd s * one 1 two '' one 3
a XADD t * value v
a XADD s MAXLEN ~ 1000 * value last
a XADD s * odd
a XADD s * a b c
a XADD s nonsense a b
a XLEN s
a XLEN
a XRANGE s - +
a XRANGE s - + COUNT 2
a XRANGE s - + COUNT 0
a XRANGE s - + COUNT x
a XRANGE s - + COUNT
a XRANGE s @1 @1
a XRANGE s (@0 +
a XRANGE s 0 (@3
a XRANGE s + -
a XRANGE s x +
a XREAD STREAMS s t none 0 0-0 0
a XREAD COUNT 1 STREAMS s @0
a XREAD COUNT 0 STREAMS s @0
a XREAD STREAMS s @3
a XREAD STREAMS s $
a XREAD STREAMS s t 0
a XREAD STREAMS s x
a XREAD COUNT x STREAMS s 0
a XREAD BLOCK -1 STREAMS s 0
a XREAD BLOCK x STREAMS s 0
a XREAD a b c
a XREAD BLOCK 20 STREAMS s $
a > XREAD BLOCK 0 STREAMS t s @2 @3
b XADD s * wake up
a <
a UNSUBSCRIBE
a PUNSUBSCRIBE
b PUBLISH news nobody
b PUBLISH news
a SUBSCRIBE news other
a <
a SUBSCRIBE news
a PSUBSCRIBE n[a-f]w?
b PUBSUB NUMSUB news none
b PUBLISH news hello
a <
a <
a PING
a PING x
a XLEN s
a UNSUBSCRIBE other unknown
a <
a UNSUBSCRIBE
a PUNSUBSCRIBE
a PSUBSCRIBE h*l[^x]o
b PUBLISH hlxo no
b PUBLISH heeello yes
a <
a PUNSUBSCRIBE h*l[^x]o
a PSUBSCRIBE a\\\\*b
b PUBLISH axb no
b PUBLISH a*b yes
a <
a RESET
a XLEN s
a HELLO 3
a QUIT
"""

# Later versions of Redis have reworded two errors. The agent uses the wording of Redis 7.0.
REWORDED = {
    "Unbalanced 'xread' list": "Unbalanced XREAD list",
    "an ID, '+', or '$'": "an ID or '$'",
    "HELLO <proto> AUTH": "HELLO AUTH",
}


def as_in_redis_7(reply):
    if isinstance(reply, str):
        for later, earlier in REWORDED.items():
            reply = reply.replace(later, earlier)
    return reply


def play(clients, protocol):
    ids, replies = [], []
    for client in clients.values():
        assert client.call("PING").startswith("-NOAUTH")
        hello = client.call("HELLO", protocol, "AUTH", "default", "secret")
        for key in ("server", "version", "id"):  # Documented differences.
            hello[hello.index(key) + 1] = None
        hello[hello.index("modules") + 1] = None  # Redis 8 has built-in modules.
        replies.append(("HELLO", hello))
    for line in SCRIPT.strip().splitlines():
        name, *words = shlex.split(re.sub(r"@(\d)", lambda match: ids[int(match[1])], line))
        if words[0] == ">":
            clients[name].send(*words[1:])
            continue
        reply = clients[name].read() if words == ["<"] else clients[name].call(*words)
        if words[0].upper() == "XADD" and not reply.startswith("-"):
            ids.append(reply)
            time.sleep(0.002)  # Within one millisecond, two streams of Redis would get the same id.
        replies.append((line, re.sub(r"\d+-\d+", lambda match: f"@{ids.index(match[0])}", repr(as_in_redis_7(reply)))))
    assert clients["a"].rest() == b""
    return replies


class Conformance(AgentTest):
    def compare(self, protocol):
        self.write_secret("password", "secret\r\n")
        agent = self.agent("a", "--client-listen", "127.0.0.1:0", "--password-file", "password")
        address = ("127.0.0.1", agent.port_of("TCP clients"))
        # In Debian, redis-server is a link to this program of redis-tools.
        program = shutil.which("redis-server") or shutil.which("redis-check-rdb")
        self.spawn("redis-server", "--port", 0, "--unixsocket", "redis.sock", "--requirepass", "secret", "--save", "",
                   executable=program)
        wait_for(lambda: "ready to accept" in "".join(self.lines("others.log")).lower(), "redis-server")
        ours = play({name: self.connect(address) for name in "ab"}, protocol)
        theirs = play({name: self.connect(self.directory / "redis.sock") for name in "ab"}, protocol)
        self.assertEqual([pair for pair in zip(ours, theirs) if pair[0] != pair[1]], [])

    def test_resp2(self):
        self.compare(2)

    def test_resp3(self):
        self.compare(3)
