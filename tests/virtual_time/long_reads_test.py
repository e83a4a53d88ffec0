"""Only history.edn has the whole lists of long reads, and nothing is lost by that."""
import collections
import gzip
import json
import re
import subprocess

from harness import BRUIT, Case, python

# It returns its values in a random order, and sometimes leaves one out or repeats one.
NODE = """
import json, random, sys
values = []
for line in sys.stdin:
    request = json.loads(line)
    body, reply = request["body"], {}
    if body["type"] in ("broadcast", "add"):
        values.append(body.get("message", body.get("element")))
    elif body["type"] == "read":
        listed = random.sample(values, len(values))
        reply[sys.argv[1]] = listed[random.randrange(2):] + listed[:random.randrange(2)]
    reply |= {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": reply}), flush=True)
"""


def restored(reads):
    """`reads` has a node and a list or a change for each read. Returns the sorted lists."""
    latest, lists = collections.defaultdict(collections.Counter), []
    for node, read in reads:
        if isinstance(read, dict):
            latest[node] += collections.Counter(read["added"])
            latest[node] -= collections.Counter(read["removed"])
            assert latest[node].total() == read["count"]
            read = latest[node].elements()
        lists.append(sorted(read))
    return lists


class LongReads(Case):
    def assert_has_all_reads(self, field):
        run = self.directory / "store/latest"
        history = re.findall(r":type :ok, .*:f :read, :value \[(.*)]", (run / "history.edn").read_text())
        lists = [sorted(map(int, values.split())) for values in history]
        self.assertGreater(len(lists[-1]), 150)
        lines = gzip.decompress((run / "trace.jsonl.gz").read_bytes()).splitlines()
        events = [json.loads(line) for line in lines]
        reads = [event.get("change", event.get("value")) for event in events
                 if event.get("f") == "read" and event["type"] == "ok"]
        self.assertEqual(restored((isinstance(read, dict) and read["node"], read) for read in reads), lists)
        replies = [(event["from"], event["body"][field]) for event in events
                   if event["event"] == "sent" and event["to"].startswith("c") and field in event["body"]]
        self.assertEqual(restored(replies), lists)
        for read in reads[-1], replies[-1][1]:
            self.assertLess(len(read["added"]), read["count"] / 4)

    def test_the_trace_has_the_changes_between_the_reads_of_a_program(self):
        (self.directory / "node.py").write_text(NODE)
        for workload, field in ("broadcast", "messages"), ("g-set", "value"):
            with self.subTest(workload):
                self.virtual("-w", workload, "--node-count", 1, "--concurrency", 1, "--rate", 100, "--time-limit", 4,
                             *python(self.directory / "node.py", field), status=(0, 1))
                self.assert_has_all_reads(field)

    def test_each_node_has_its_own_changes_and_an_abbreviated_history_is_refused(self):
        self.bruit("challenge", "3d", "--virtual-time", "--seed", 1)
        self.assert_has_all_reads("messages")
        text = self.directory / "store/latest/history.txt"
        self.assertRegex(text.read_text(), r"\t\[\d+ \d+ \d+ \.\.\. \d+ \d+ \d+] \(\d+ values, see history.edn\)\n$")
        ended = subprocess.run([BRUIT, "check", "-w", "broadcast", text], capture_output=True, text=True)
        self.assertEqual(ended.returncode, 254)
        self.assertIn("the read is abbreviated; check history.edn instead", ended.stderr)
