"""--date: the wall clocks start at it, and whatever repeats a run keeps it."""
import datetime
import json
import re
import subprocess
import time

from harness import BRUIT, Case, printed_command, python

# It logs its clock at `init`. From 2030 on, it echoes the wrong text.
NODE = '''
import json, sys, time

for message in map(json.loads, sys.stdin):
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "init":
        print(time.time(), file=sys.stderr)
    else:
        reply["echo"] = body["echo"] if time.gmtime().tm_year < 2030 else "expired"
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
'''


def seconds_of(date):
    return datetime.datetime.strptime(date, "%Y-%m-%dT%H:%M:%S%z").timestamp()


class DateCase(Case):
    def setUp(self):
        super().setUp()
        (self.directory / "node.py").write_text(NODE)
        self.node = python("-S", self.directory / "node.py")

    def run_at(self, date, status=(0, 1)):
        return self.bruit("test", "-w", "echo", "--node-count", 1, "--time-limit", 1, "--seed", 1, "--no-report",
                          *(["--virtual-time"] if date is None else ["--date", date]), *self.node, status=status)

    def hunt(self, *flags, status):
        return self.bruit("hunt", "-w", "echo", "--seed", 1, "--tests", 6, "--shrink-tests", 2, "--kinds", "none",
                          "--exact-node-count", 1, *flags, *self.node, status=status)


class Forms(DateCase):
    def test_the_clock_starts_at_the_date(self):
        for written, date in (("2027-03-01", "2027-03-01T00:00:00Z"),
                              ("2028-02-29T12:34", "2028-02-29T12:34:00Z"),
                              ("2027-03-01 12:34:56Z", "2027-03-01T12:34:56Z"),
                              ("2027-03-01T00:30+01:00", "2027-02-28T23:30:00Z"),
                              ("2027-12-31T23:00:01-05:30", "2028-01-01T04:30:01Z"),
                              ("1971-01-01", "1971-01-01T00:00:00Z"),
                              ("2149-12-31T23:59:59", "2149-12-31T23:59:59Z")):
            with self.subTest(written):
                run = self.run_at(written)
                self.assertIn(f"\ndate {date}\n", run.said)
                self.assertEqual(run.results["date"], date)
                self.assertAlmostEqual(float(self.log()[0]), seconds_of(date) + 0.05, delta=0.05)

    def test_the_default_is_the_first_of_january_2027(self):
        run = self.run_at(None)
        self.assertEqual(time.gmtime(float(self.log()[0]))[:3], (2027, 1, 1))
        self.assertNotIn("date", run.results)

    def test_now_is_the_next_whole_hour(self):
        before = time.time()
        date = seconds_of(self.run_at("now").results["date"])
        self.assertEqual(date % 3600, 0)
        self.assertTrue(before < date <= time.time() + 3600)

    def test_other_forms_are_refused(self):
        for why, dates in {
                "is not a date. Write 2027-03-01,": (
                    "tomorrow", "1798761600", "01.03.2027", "27-03-01", "2027-3-1", "2027-03-01T", "2027-03-01T12",
                    "2027-03-01Z", "2027-03-01T12:00:00.5", "2027-03-01T12:00+1", "2027-03-01T12:00 CET"),
                "names a day that does not exist": ("2027-02-29", "2027-13-01", "2027-04-00"),
                "has a time that is not from": ("2027-03-01T24:00", "2027-03-01T12:60", "2027-03-01T12:00+24:00"),
                "has seconds that are not from": ("2027-03-01T12:00:60",),
                "is not a date from 1971-01-01T00:00:00Z to 2149-12-31T23:59:59Z": (
                    "1970-12-31", "2150-01-01", "9999-01-01", "1971-01-01T00:00+00:01")}.items():
            for date in dates:
                with self.subTest(date):
                    self.assertIn(f'--date: "{date}" {why}', self.run_at(date, status=254).said)

    def test_it_needs_a_program_in_virtual_time(self):
        self.assertIn("--date", self.bruit("test", "--strategy", "rounds", "--date", "2027-03-01", status=254).said)
        self.assertIn("--date", self.hunt("--date", "2027-03-01", "--real-time", status=254).said)


class Findings(DateCase):
    def test_a_finding_keeps_its_date_and_replay_can_replace_it(self):
        hunt = self.hunt("--date", "2031-05-06 07:08", status=1)
        self.assertIn("\ndate 2031-05-06T07:08:00Z\n", hunt.said)
        self.assertEqual(self.bruit(*printed_command(hunt), status=1).results["date"], "2031-05-06T07:08:00Z")
        finding = hunt.results["finding"]
        self.assertIn("date 2031-05-06T07:08:00Z\n", self.bruit("replay", finding, *self.node, status=1).said)
        self.bruit("replay", finding, "--date", "2029-01-01", "--tests", 20, *self.node)
        later = self.bruit("replay", finding, "--date", "2040-01-01", *self.node, status=1).results["findings"][0]
        self.assertEqual(re.findall(r"--date (\S+)", later["command"]), ["2040-01-01T00:00:00Z"])

    def test_a_part_has_the_resolved_date_and_parts_of_different_dates_merge(self):
        self.hunt("--shard", "0/2", "--date", "now", status=(0, 1))
        part = json.loads((self.directory / "hunt-0-of-2.json").read_text())
        self.assertNotIn("now", part["flags"] + part["search"])
        for index in range(2):
            self.hunt("--shard", f"{index}/2", "--date", f"2028-01-0{index + 1}", status=0)
        merge = subprocess.run([BRUIT, "hunt", "merge", *self.directory.glob("hunt-*.json")],
                               cwd=self.directory, capture_output=True, text=True)
        self.assertEqual(merge.returncode, 0, merge.stderr)
