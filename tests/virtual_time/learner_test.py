"""What `challenge`, `hunt --challenge` and `explain` tell the author of a node, about the bugs of nodes/learner.py."""
import re
import shlex
from pathlib import Path

from harness import BRUIT, Case, python
from languages import NODES

BIN = Path(BRUIT).parent
CHALLENGES = NODES.parents[2] / "challenges"


def learner(*bug):
    return python("-S", NODES / "learner.py", *bug)


class LearnerCase(Case):
    def challenge(self, name, *node, seed=1, **options):
        return self.bruit("challenge", name, "--virtual-time", "--no-report", "--seed", seed, *node, **options)


class Challenges(LearnerCase):
    def test_endless_retries_get_a_note(self):
        for bug, advice in (("ignores-duplicates", "acknowledges a duplicate"),
                            ("ignores-duplicates-with-new-ids", "acknowledges a duplicate"),
                            ("ignores-acknowledgements", "matches a reply to its request")):
            with self.subTest(bug):
                said = " ".join(self.challenge("3c", *learner(bug)).said.split())
                self.assertRegex(said, rf"never stopped retransmitting \d+ requests? of the type `batch`.*{advice}")

    def test_retries_that_end_and_periodic_gossip_get_no_note(self):
        for node in learner(), learner("gossips-too"):
            self.assertNotRegex(self.challenge("3c", *node).said, "retransmitting|bruit explain")

    def test_a_failure_names_the_command_that_explains_it(self):
        run = self.challenge("3c", "--bin", BIN / "simple-broadcast-3b", status=1)
        self.assertIn("lost", self.explain(re.search(r"`bruit explain (\S+)`", run.said)[1]))

    def test_a_missed_limit_names_that_command_too(self):
        run = self.bruit("challenge", "3d", "--sim", "--strategy", "batched-tree", "--no-report", status=1)
        self.assertRegex(run.said, r"`bruit explain \S+`")

    def test_a_partition_of_two_nodes_cuts_their_link(self):
        self.challenge("6b")
        history = (self.directory / "store/latest/history.edn").read_text()
        partitions = re.findall(r":isolated\s+(\{.*)", history)
        self.assertTrue(partitions)
        for partition in partitions:
            self.assertRegex(partition, r'"n0" #\{"n1"\}')


class Storms(LearnerCase):
    def test_a_storm_is_named_and_stopped(self):
        for bug in "circle", "storm":
            with self.subTest(bug):
                said = " ".join(self.challenge("3b", *learner(bug), status=2).said.split())
                self.assertRegex(said, r"may be slow.* of the type `relay`.*The test was stopped")


class Explanations(LearnerCase):
    def test_a_story_shows_the_replies_to_its_requests(self):
        self.virtual("--node-count", 3, "--latency", 40, "--rate", 20, "--time-limit", 3,
                     *learner("clears-later-values"), status=1)
        story = self.explain("latest")
        requests, replies = (len(re.findall(rf" ms  n\d -> n\d +{kind}\b", story)) for kind in ("batch", "batch_ok"))
        self.assertGreater(requests, 4)
        self.assertGreaterEqual(2 * replies, requests, story)

    def conclusions(self, latency):
        """Returns the time queued, the flights and the conclusion of each path that `explain` shows."""
        self.virtual("--node-count", 16, "--latency", latency, "--rate", 50, "--time-limit", 2, *learner())
        paths = [part.split("\n\n")[:2] for part in self.explain("latest").split("\nPath to ")[1:]]
        self.assertTrue(paths)
        return [(sum(map(float, re.findall(r"\(([\d.]+) ms after", path))),
                 list(map(float, re.findall(r"\(([\d.]+) ms in flight", path))), text) for path, text in paths]

    def test_many_hops_are_blamed_before_one_longer_wait(self):
        for queued, flights, text in self.conclusions(latency=62):
            self.assertGreater(sum(flights), queued)
            total = re.match(rf"In flight: (\d+) ms of \d+ ms in {len(flights)} hops", text)
            self.assertAlmostEqual(int(total[1]), sum(flights), delta=len(flights))

    def test_many_waits_are_added_up(self):
        for queued, flights, text in self.conclusions(latency=10):
            total = re.match(rf"Queued: (\d+) ms of \d+ ms before {len(flights)} hops", text)
            self.assertAlmostEqual(int(total[1]), queued, delta=len(flights))


class Searches(LearnerCase):
    def hunt(self, challenge, *node, seed=1, tests=200, **options):
        return self.bruit("hunt", "--challenge", challenge, "--seed", seed, "--tests", tests, "--shrink-tests", 0,
                          *node, **options)

    def assert_found(self, challenge, bug, seeds=(1, 2, 3)):
        for seed in seeds:
            with self.subTest(challenge=challenge, seed=seed):
                said = self.hunt(challenge, *learner(bug), seed=seed, status=1).said
                self.assertIn("lost-value", said)
                self.assertIn("--virtual-time", said)

    def test_an_acknowledgement_clears_later_values(self):
        self.assert_found("3c", "clears-later-values")
        # Only a client's value during a round trip is lost here, which needs a latency.
        self.assert_found("3c", "floods-and-clears-later-values")

    def test_one_acknowledgement_ends_the_retries_to_all_peers(self):
        self.assert_found("3c", "first-acknowledgement-ends-retries")

    def test_retries_end_before_the_partition(self):
        self.assert_found("3c", "gives-up")

    def test_a_value_overwrites_the_queue(self):
        self.assert_found("3e", "overwrites-queue", seeds=[1])

    def test_a_batch_waits_until_it_is_full(self):
        self.assert_found("3e", "waits-for-full-batch", seeds=[1])

    def test_nothing_is_found_in_a_correct_node(self):
        for node in learner(), ["--bin", BIN / "classic-broadcast", "--", 200], ["--bin", BIN / "broadcast-3c"]:
            self.hunt("3c", *node, tests=60)

    def test_the_flag_of_virtual_time_allows_no_test_in_real_time(self):
        # Only a search that is bounded by time has such tests, and the first is its 25th. It counts once it has ended.
        for seconds in 25, 120:
            results = self.bruit("hunt", "--challenge", "3a", "--virtual-time", "--for", f"{seconds}s", "--jobs", 2,
                                 "--bin", BIN / "simple-broadcast-3a").results
            if results["in_virtual_time"] > 50:
                break
        self.assertGreater(results["in_virtual_time"], 50)
        self.assertEqual(results["with_real_threads"], 0)


class Table(LearnerCase):
    def test_each_command_of_the_readme_passes(self):
        commands = re.findall(r"`\./bruit challenge ([^`]+)`", (CHALLENGES / "README.md").read_text())
        self.assertGreater(len(commands), 12)
        for command in commands:
            with self.subTest(command):
                self.challenge(*(word.replace("./", f"{BIN}/") for word in shlex.split(command)))
