"""What `challenge`, `hunt --challenge` and `explain` tell the author of a node, about the bugs of nodes/learner.py."""
import re
import shlex
import subprocess
from pathlib import Path

from harness import BRUIT, IS_EXHAUSTIVE, Case, exhaustive, python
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


class Partitions(LearnerCase):
    def verdicts(self, run):
        return [(each["challenge"], each["passed"]) for each in run.results]

    def latest(self):
        return (self.directory / "store/latest").resolve()

    def test_a_node_that_never_retransmits_meets_the_limits_and_fails_under_partitions(self):
        run = self.challenge("3e", *learner("never-retries"), status=1)
        self.assertEqual(self.verdicts(run), [("3e", True), ("3e partition", False)])
        self.assertIn("3e partition: The test is INVALID", run.said)
        self.assertEqual(self.latest(), (self.directory / run.results[1]["folder"]).resolve())

    def test_the_second_test_has_no_limits_and_leaves_the_first_as_the_latest_run(self):
        for name, limit_ms in ("3d", 600), ("3e", 2000):
            run = self.bruit("challenge", name, "--sim", "--no-report")
            self.assertEqual(self.verdicts(run), [(name, True), (f"{name} partition", True)])
            self.assertGreater(run.results[1]["results"]["workload"]["stable-latencies"]["1"], limit_ms)
            self.assertEqual(self.latest(), (self.directory / run.results[0]["folder"]).resolve())

    def test_the_second_test_waits_for_a_pass_and_is_no_repetition(self):
        run = self.bruit("challenge", "3e", "--sim", "--strategy", "tree", "--no-report", status=1)
        self.assertEqual(self.verdicts(run), [("3e", False)])
        self.assertIn("3e partition: not run, because 3e has not passed", run.said)
        run = self.bruit("challenge", "3e", "--sim", "--nemesis", "partition", "--no-report")
        self.assertEqual(self.verdicts(run), [("3e", True)])

    def test_both_solutions_are_named_in_one_table(self):
        run = self.challenge("3b", "--both-solutions")
        self.assertEqual([(each["solution"], Path(each["results"]["program"].split()[0]).name) for each in run.results],
                         [("classic", "classic-broadcast"), ("rounds", "bruit")])
        self.assertRegex(run.said, r"challenge +solution +nodes.*\n.*\n3b +classic +5 .*passed\n3b +rounds +5 .*passed")
        self.challenge("4", "--both-solutions", status=254)
        self.challenge("3b", "--both-solutions", *learner(), status=254)


class Timeouts(LearnerCase):
    NOTE = r"of the type `batch` before the reply can arrive: after 100 ms, although a round trip takes 2[34]"

    def notes(self, bug, *flags, seconds=3, status=0):
        run = self.virtual("--node-count", 4, "--latency", 120, "--rate", 10, "--time-limit", seconds, "--no-report",
                           *flags, *learner(bug), status=status)
        return {each["kind"]: " ".join(each["text"]) for each in run.results["verdict"]["findings"]}

    def test_a_timeout_below_the_round_trip_is_the_only_advice(self):
        for bug in "impatient", "impatient-with-new-ids":
            with self.subTest(bug):
                notes = self.notes(bug)
                self.assertEqual(list(notes), ["early-retries"])
                self.assertRegex(notes["early-retries"], self.NOTE)

    def test_other_repetitions_are_no_early_retries(self):
        self.assertEqual(self.notes("", "--nemesis", "partition", "--nemesis-interval", 1), {})
        self.assertNotIn("early-retries", self.notes("gossips-too"))
        self.assertEqual(list(self.notes("ignores-acknowledgements")), ["endless-retries"])
        notes = self.notes("storm-with-replies", "--event-limit", 20000, seconds=1, status=2)
        self.assertNotIn("early-retries", notes)

    def test_a_challenge_stops_retries_that_pile_up(self):
        said = " ".join(self.challenge("3e", *learner("impatient-with-new-ids"), status=2).said.split())
        self.assertRegex(said, r"The test was stopped.*before the reply can arrive")
        self.assertNotIn("Check ", said)


class Sanitizers(LearnerCase):
    def warnings(self, text, *flags, status=0):
        run = self.virtual("--node-count", 2, "--time-limit", 1, "--no-report", *flags, *learner("logs", text),
                           status=status)
        findings = run.results["verdict"]["findings"]
        return [each["text"][0] for each in findings if each["kind"] == "sanitizer-report"]

    def test_a_race_is_a_warning_or_on_request_a_failure(self):
        race = "==================\nWARNING: DATA RACE\nWrite at 0x00c000012345 by goroutine 7:"
        expected = ["Go's race detector wrote 2 reports in the logs of n0 and n1. "
                    'Search node-logs/n0.log for "WARNING: DATA RACE".']
        self.assertEqual(self.warnings(race), expected)
        for flags in ["--strict"], ["--fail-on", "sanitizer-report"]:
            self.assertEqual(self.warnings(race, *flags, status=1), expected)

    def test_each_sanitizer_is_quoted_without_what_varies(self):
        for before, heading, after in (
                ("", "WARNING: ThreadSanitizer: data race", " (pid=7)\nSUMMARY: ThreadSanitizer: data race a.c:3 in f"),
                ("==7==", "ERROR: AddressSanitizer: heap-use-after-free", " on address 0x602000000010 at pc 0x55"),
                ("==7==", "ERROR: LeakSanitizer: detected memory leaks", ""),
                ("12:00:01 ", "src/a.c:12:7: runtime error: signed integer overflow", ": 2147483647 + 1 cannot be")):
            with self.subTest(heading):
                self.assertEqual(self.warnings(before + heading + after), [
                    f'A sanitizer wrote 2 reports in the logs of n0 and n1. Search node-logs/n0.log for "{heading}".'])

    def test_similar_lines_are_no_reports(self):
        self.assertEqual(self.warnings("\n".join((
            "no WARNING: DATA RACE so far", "built with ThreadSanitizer: yes", "panic: runtime error: bad index",
            "main.go:12: runtime error: recovered", "2027/01/02 12:30:45: runtime error: recovered",
            "==7==WARNING: AddressSanitizer failed to allocate 0x10 bytes"))), [])

    def test_the_log_of_a_service_counts_in_a_test_and_in_a_search(self):
        (self.directory / "bruit.toml").write_text(
            'check = "true"\nblind-check = "accept"\n[services]\napi = "echo WARNING: DATA RACE >&2; sleep 1d"\n')
        for command in ["test"], ["hunt", "--tests", 2]:
            run = self.bruit(*command, "--app", "bruit.toml", status=(0, 2))
            if "are unavailable" in run.said or "is unavailable" in run.said:
                self.skipTest(run.said)
            self.assertRegex(" ".join(run.said.split()), r"race detector wrote 1 report.*node-logs/api\.server\.log")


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

    def test_the_first_screen_has_the_cause_of_a_loss(self):
        for bug, cause in (("gives-up", r"never reached n\d.*\n +n\d sent it to n\d 10 times, .* were lost\.\n"
                                        r" +No node retransmitted it afterwards\.\n +The fault `partition` lasted"),
                           ("never-retries", r"never reached n\d.*\n +n\d sent it to n\d once"),
                           ("waits-for-full-batch", r"no node sent n\d.* a message with the value")):
            with self.subTest(bug):
                self.challenge("3c", *learner(bug), status=1)
                lines = self.explain("latest").splitlines()
                self.assertRegex("\n".join(lines[:20]), "Cause: .*" + cause)
                self.assertTrue(any(line.startswith("Messages of one failing run") for line in lines[20:]))

    def test_a_long_read_is_described_and_not_quoted_as_the_trace_has_it(self):
        self.virtual("--node-count", 2, "--rate", 100, "--time-limit", 4, *learner())
        listing = subprocess.run([BRUIT, "explain", "latest", "--all-messages"], cwd=self.directory,
                                 capture_output=True, text=True, check=True).stdout
        self.assertRegex(listing, r'read_ok messages="<a list of 1\d\d values; new: \d+')
        for text in listing, (self.directory / "store/latest/report.html").read_text():
            self.assertNotRegex(text, r'added\\?":')

    def test_a_missed_limit_on_messages_counts_them_by_type(self):
        for flags in (["--sim", "--strategy", "tree"],
                      ["--virtual-time", "--no-trace", "--bin", BIN / "classic-broadcast"]):
            with self.subTest(flags[0]):
                (outcome,) = self.bruit("challenge", "3e", "--no-report", *flags, status=1).results
                table = re.search(r"Messages by type.*\n((  .*\n)+)", self.explain("latest"))[1]
                counts = {name: int(count) for name, count in re.findall(r"  (\S.*?) +(\d+) +[\d.]+\n", table)}
                self.assertEqual(len(counts), 3, table)
                self.assertEqual(sum(counts.values()), outcome["results"]["net"]["all"]["msg-count"])
        self.bruit("challenge", "3d", "--sim", "--strategy", "batched-tree", "--no-report", status=1)
        self.assertNotIn("Messages by type", self.explain("latest"), "only the latency is too high")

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
        for seed in seeds if IS_EXHAUSTIVE else seeds[:1]:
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

    def test_an_efficient_node_meets_partitions_among_few_nodes_first(self):
        for challenge, seed in ("3d", 1), ("3e", 2), ("3e", 3):
            said = self.hunt(challenge, *learner("never-retries"), seed=seed, tests=5, status=1).said
            self.assertRegex(said, "(?s)lost-value.*occurs with 3 nodes.* a partition")

    def test_a_node_may_rely_on_the_size_of_its_challenge(self):
        said = self.hunt("3e", *learner("needs-25-nodes"), tests=2, status=2).said
        self.assertIn("Only 2 tests had a verdict", said)

    def test_nothing_is_found_in_a_correct_node(self):
        nodes = ["--bin", BIN / "broadcast-3c"], ["--bin", BIN / "classic-broadcast", "--", 200], learner()
        for node in nodes if IS_EXHAUSTIVE else nodes[:1]:
            self.hunt("3c", *node, tests=60)

    @exhaustive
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
            if command.startswith(("3d", "3e")) and not IS_EXHAUSTIVE:
                continue  # examples.both_solutions_pass_the_challenges runs these.
            with self.subTest(command):
                self.challenge(*(word.replace("./", f"{BIN}/") for word in shlex.split(command)))
