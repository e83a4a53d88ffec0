"""Runs scripts against the agent and against redis-server, in RESP2 and RESP3, and compares the replies."""
import re
import shlex
import time

from harness import AgentTest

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

RANGES = """
a XADD s * n 0
a XADD s * n 1
a XADD t * n 2
a XADD s * n 3
a XREVRANGE s + -
a XREVRANGE s + - COUNT 2
a XREVRANGE s + - COUNT 0
a XREVRANGE s + - COUNT -1
a XREVRANGE s + - COUNT
a XREVRANGE s + - LIMIT 1
a XREVRANGE s - +
a XREVRANGE s @1 @1
a XREVRANGE s (@3 (@0
a XREVRANGE s @2 - COUNT 1
a XREVRANGE s + @2
a XREVRANGE s + 1
a XREVRANGE s 1 -
a XREVRANGE s (0-0 -
a XREVRANGE s x -
a XREVRANGE s +
a XREVRANGE none + -
a XREVRANGE none + - COUNT 0
a XRANGE s 1 +
a XRANGE s 0-1 +
a XRANGE s 1-1 + COUNT 1
a XRANGE s (1 +
a XRANGE s 1 2
a XRANGE none 1 +
a XRANGE s (- +
a XRANGE s - (0-0
a XRANGE s (18446744073709551615-18446744073709551615 +
a XREAD STREAMS s 1
a XREAD STREAMS s 0-1
a QUIT
"""

DATABASES = """
a SELECT 16
a SELECT -1
a SELECT 15
a XADD s * db 15
b XLEN s
b XADD s * db 0
a XRANGE s - +
a XREAD STREAMS s 0
b XREVRANGE s + -
a > XREAD BLOCK 0 STREAMS s @0
b XADD s * db 0
b SELECT 15
b XADD s * db 15
a <
a SUBSCRIBE s
b XADD s * db 15
b PUBLISH s shared
a <
b XLEN s
b PUBSUB NUMSUB s
a RESET
a AUTH secret
a XLEN only15
b XADD only15 * db 15
a XLEN only15
a QUIT
"""

SHARDS = """
a SUNSUBSCRIBE
a SSUBSCRIBE
a SSUBSCRIBE room other
a <
a SSUBSCRIBE room
a SUBSCRIBE plain
a PSUBSCRIBE ro*
b PUBSUB SHARDNUMSUB room plain none room
b PUBSUB NUMSUB room plain ''
b PUBSUB SHARDNUMSUB
b pubsub numsub
b PUBSUB
b SPUBLISH plain no
b PUBLISH other no
b SPUBLISH room
b SELECT 3
b SPUBLISH room yes
a <
a UNSUBSCRIBE
a PUNSUBSCRIBE
a PING
a XLEN room
a CLIENT GETNAME
a SUNSUBSCRIBE other none
a <
b PUBSUB SHARDNUMSUB room other
a SUNSUBSCRIBE
a XLEN room
a SSUBSCRIBE room
a RESET
b PUBSUB SHARDNUMSUB room
a QUIT
"""

TRANSACTIONS = """
a UNWATCH
a UNWATCH now
a MULTI
a UNWATCH
a EXEC
a EXEC
a DISCARD
a EXEC now
a MULTI now
a MULTI
a EXEC
a MULTI
a MULTI
a PING
a DISCARD now
a EXEC
a MULTI
a MULTI
a XLEN s
a XADD s * n 0
b XLEN s
a XLEN s
a XRANGE s - +
a XREAD STREAMS s $
a XREAD BLOCK 0 STREAMS none 0
a PING one two
a XADD s nonsense a b
a XADD s * a b c
a XRANGE s x +
a SELECT 99
a XADD s * n 1
a XREVRANGE s + -
a XREAD BLOCK 0 STREAMS s 0
a ECHO done
a EXEC
a EXEC
a MULTI
a XADD s * discarded 1
a DISCARD
a MULTI
a XADD s * aborted 1
a PUBLISH s
a XADD s * aborted 2
a EXEC
a MULTI
a XADD s * aborted 3
a CLIENT SETNAME
a EXEC
a MULTI
a XADD s * aborted 4
a EXEC now
a EXEC
a MULTI
a XADD s * reset 1
a RESET
a MULTI
a EXEC
a AUTH secret
a XLEN s
b SUBSCRIBE news
b SSUBSCRIBE news
a MULTI
a SELECT 2
a XADD s * db 2
a XLEN s
a PUBSUB NUMSUB news none
a PUBLISH news 1
a SPUBLISH news 2
a PUBSUB SHARDNUMSUB news
a SELECT 0
a XLEN s
a SELECT 2
a CLIENT SETNAME me
a CLIENT GETNAME
a EXEC
b <
b <
a XLEN s
b MULTI
b EXEC
b RESET
b AUTH secret
a MULTI
a SELECT 5
a DISCARD
a XLEN s
a MULTI
a SUBSCRIBE live
a PSUBSCRIBE li*
a SSUBSCRIBE live
a PING
a EXEC
b PUBLISH live hello
a <
a <
a RESET
a AUTH secret
a MULTI
a QUIT
"""

# No reply depends on the order of keys. Times to live are compared by their first digit.
KEYS = """
a GET k
a GET
a GET k j
a DBSIZE
a SCAN 0
a KEYS *
a SET k v
a set k 'two words'
a GET k
a SET '' ''
a GET ''
a SET k
a SET k v nonsense
a SET k v EX
a SET k v EX 0
a SET k v EX -1
a SET k v EX x
a SET k v EX 1.5
a SET k v EX 01
a SET k v PX +1
a EXPIRE k -0
a SCAN 0 COUNT 01
a SETEX k 010 v
a SET k v EX 9223372036854775807
a SET k v PX 9223372036854775807
a SET k v EXAT 0
a SET k v EX 1 PX 1
a SET k v EX 1 KEEPTTL
a SET k v KEEPTTL EX 1
a GET k
a TTL k
a PTTL k
a TTL none
a PTTL none
a SET k v EX 5 ex 9000
a TTL k
a SET k w KEEPTTL
a TTL k
a SET k x
a TTL k
a SET k x KEEPTTL
a TTL k
a SET k v PX 2000000
a PTTL k
a SET k v EXAT 4000000000
a PERSIST k
a PERSIST k
a PERSIST none
a SET k v PXAT 4000000000000
a PERSIST k
a SET k v PXAT 1
a EXISTS k
a SETEX k 3000 v
a TTL k
a PSETEX k 4000000 w
a TTL k
a SETEX k 0 v
a PSETEX k x v
a SETEX k 1
a EXPIRE k 5000
a TTL k
a GET k
a PEXPIRE k 6000000
a TTL k
a EXPIRE none 1
a EXPIRE k x
a EXPIRE k 1 nonsense
a EXPIRE k 9223372036854775807
a PEXPIRE k 9223372036854775807
a EXPIRE k -9223372036854775807
a EXPIREAT k 4000000000
a PEXPIREAT k 4000000000000
a EXPIRE k 0
a GET k
a SET k v
a PEXPIREAT k 1
a EXISTS k
a GETEX none
a GETEX none EX 0
a SET k v
a GETEX k
a GETEX k EX 5000
a TTL k
a GETEX k px 6000000
a TTL k
a GETEX k PERSIST
a TTL k
a GETEX k EX 0
a GETEX k EX x
a GETEX k EX
a GETEX k EX 1 PERSIST
a GETEX k EX 1 PX 1
a GETEX k KEEPTTL
a GETEX k EXAT 4000000000
a GETEX k PXAT 1
a EXISTS k
a MSET a 1 b 2 a 3
a MSET a 1 b
a MSET a
a MGET a none b a
a MGET
a EXISTS a a none b
a STRLEN a
a STRLEN none
a TYPE a
a TYPE none
a DBSIZE
a KEYS [a]
a KEYS nothing*
a SCAN 0 MATCH b* COUNT 100 TYPE string
a SCAN 0 TYPE hash
a SCAN x
a SCAN 0 COUNT 0
a SCAN 0 COUNT x
a SCAN 0 MATCH
a SCAN 0 a b
a DEL a a none
a UNLINK b ''
a DEL
a DBSIZE
a SELECT 15
a SET k fifteen
b GET k
b SET k zero
a GET k
a DBSIZE
a SELECT 0
a MULTI
a SET j 1 EX 8000
a GET j
a TTL j
a DEL k
a EXISTS k j
a KEYS *
a SCAN 0
a SET x y EX nonsense
a PERSIST j
a SET j 2 KEEPTTL
a TTL j
a DBSIZE
a PUBLISH news v
a XADD s * f v
a SELECT 15
a EXPIRE k 2000
a MGET k j
b GET j
a EXEC
a TTL k
b MGET k j
a MULTI
a SET j discarded
a DISCARD
a MULTI
a SET j aborted
a GET
a EXEC
a MULTI
a GET j
a EXPIRE none 1
a EXEC
a > SET p 1
a > EXPIRE p 1000
a > PUBLISH news v
a > PERSIST none
a > DEL p
a > DEL p
a > GET p
a <
a <
a <
a <
a <
a <
a <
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


def rounded(reply):
    if isinstance(reply, list):
        return [rounded(item) for item in reply]
    return float(f"{reply:.0e}") if isinstance(reply, int) and reply > 100 else reply


def play(script, clients, protocol):
    ids, replies = [], []
    for client in clients.values():
        assert client.call("PING").startswith("-NOAUTH")
        hello = client.call("HELLO", protocol, "AUTH", "default", "secret")
        for key in ("server", "version", "id"):  # Documented differences.
            hello[hello.index(key) + 1] = None
        hello[hello.index("modules") + 1] = None  # Redis 8 has built-in modules.
        replies.append(("HELLO", hello))
    for line in script.strip().splitlines():
        name, *words = shlex.split(re.sub(r"@(\d)", lambda match: ids[int(match[1])], line))
        if words[0] == ">":
            clients[name].send(*words[1:])
            continue
        reply = clients[name].read() if words == ["<"] else clients[name].call(*words)
        if words[0].upper() == "XADD" and not reply.startswith("-"):
            ids += [reply] if reply != "+QUEUED" else []
            time.sleep(0.002)  # Within one millisecond, two streams of Redis would get the same id.
        if words[0] == "EXEC" and isinstance(reply, list):
            ids += [item for item in reply if re.fullmatch(r"\d+-\d+", str(item))]
            time.sleep(0.002)
        reply = rounded(reply) if script is KEYS else reply
        replies.append((line, re.sub(r"\d+-\d+", lambda match: f"@{ids.index(match[0])}", repr(as_in_redis_7(reply)))))
    assert clients["a"].rest() == b""
    return replies


class Conformance(AgentTest):
    def compare(self, script, protocol):
        self.write_secret("password", "secret\r\n")
        agent = self.agent("a", "--client-listen", "127.0.0.1:0", "--password-file", "password")
        address = ("127.0.0.1", agent.port_of("TCP clients"))
        redis = self.redis_server("--requirepass", "secret")
        ours = play(script, {name: self.connect(address) for name in "ab"}, protocol)
        theirs = play(script, {name: self.connect(redis) for name in "ab"}, protocol)
        self.assertEqual([pair for pair in zip(ours, theirs) if pair[0] != pair[1]], [])

    def test_resp2(self):
        self.compare(SCRIPT, 2)

    def test_resp3(self):
        self.compare(SCRIPT, 3)

    def test_ranges_in_resp2(self):
        self.compare(RANGES, 2)

    def test_ranges_in_resp3(self):
        self.compare(RANGES, 3)

    def test_databases_in_resp2(self):
        self.compare(DATABASES, 2)

    def test_databases_in_resp3(self):
        self.compare(DATABASES, 3)

    def test_shards_in_resp2(self):
        self.compare(SHARDS, 2)

    def test_shards_in_resp3(self):
        self.compare(SHARDS, 3)

    def test_transactions_in_resp2(self):
        self.compare(TRANSACTIONS, 2)

    def test_transactions_in_resp3(self):
        self.compare(TRANSACTIONS, 3)

    def test_keys_in_resp2(self):
        self.compare(KEYS, 2)

    def test_keys_in_resp3(self):
        self.compare(KEYS, 3)
