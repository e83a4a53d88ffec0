"""The alerts and the dashboard of deploy/monitoring, and the priorities of the log."""
import json
import os
import re
import shutil
import subprocess
import unittest
from pathlib import Path

from harness import AGENT, PATIENCE, AgentTest, metrics, recipe, wait_for

ROOT = Path(__file__).resolve().parents[2]
FILES = ROOT / "deploy/monitoring"
PATH = f"{os.environ.get('BRUIT_UNPACKED', ROOT / 'build/unpacked')}/prometheus/usr/bin:{os.environ['PATH']}"


class Files(AgentTest):
    def shell(self, commands, directory):
        ended = subprocess.run(["sh", "-ec", commands], cwd=directory, env=dict(os.environ, PATH=PATH),
                               capture_output=True, text=True, timeout=PATIENCE, check=False)
        self.assertEqual(ended.returncode, 0, ended.stdout + ended.stderr)

    def test_a_running_agent_has_every_metric(self):
        agent = self.agent("a", "--metrics-listen", "127.0.0.1:0", "--map-bytes", "1MiB")
        agent.call("INCR", "k")  # The refusal gives refusal_causes_total a series.
        found = metrics(agent)
        self.assertEqual((found["bruit_key_bytes_limit"], found["bruit_journal_failing"]), (str(2**20), "0"))
        for name in "alerts.yaml", "alerts_test.yaml", "dashboard.json":
            used = set(re.findall(r"\bbruit_\w+", (FILES / name).read_text()))
            self.assertGreater(len(used), 10)
            self.assertEqual(used - {series.partition("{")[0] for series in found}, set(), name)

    def test_each_alert_has_a_test_and_links_to_its_remedy(self):
        rules = (FILES / "alerts.yaml").read_text()
        names = re.findall(r"- alert: (\w+)", rules)
        self.assertEqual(re.findall(r"runbook_url: (.*)", rules),
                         [f"docs/agent/alerts.md#{name.lower()}" for name in names])
        self.assertEqual(re.findall(r"^### (.*)", (ROOT / "docs/agent/alerts.md").read_text(), re.M), names)
        self.assertEqual(set(re.findall(r'alertname="(\w+)"', (FILES / "alerts_test.yaml").read_text())), set(names))

    @unittest.skipUnless(shutil.which("promtool", path=PATH), "./check --all unpacks promtool")
    def test_promtool_accepts_the_rules_and_the_queries_of_the_dashboard(self):
        self.shell(recipe("agent/alerts.md", "promtool"), FILES)
        panels = json.loads((FILES / "dashboard.json").read_text())["panels"]
        queries = [target["expr"].replace("$__rate_interval", "1m") for panel in panels for target in panel["targets"]]
        rules = [{"record": f"query:{number}", "expr": query} for number, query in enumerate(queries)]
        (self.directory / "queries.yaml").write_text(json.dumps({"groups": [{"name": "dashboard", "rules": rules}]}))
        self.shell("promtool check rules queries.yaml", self.directory)

    def test_the_metrics_show_a_restart_and_whether_data_was_kept(self):
        agent = self.agent("a", "--metrics-listen", "127.0.0.1:0")
        agent.call("SET", "k", 1)
        first = metrics(agent)
        agent.stop()
        agent.start()
        second = metrics(agent)
        self.assertEqual((first["bruit_started_empty"], second["bruit_started_empty"]), ("1", "0"))
        self.assertLess(float(first["bruit_start_time_seconds"]), float(second["bruit_start_time_seconds"]))
        self.assertEqual(metrics(agent)["bruit_start_time_seconds"], second["bruit_start_time_seconds"])

    @unittest.skipUnless(shutil.which("promtool", path=PATH), "./check --all unpacks promtool")
    def test_the_dashboard_shows_an_agent_that_is_down(self):
        panels = {panel["title"]: panel for panel in json.loads((FILES / "dashboard.json").read_text())["panels"]}
        series = {'up{job="bruit-agent",instance="a"}': "1x9", 'bruit_ready{job="bruit-agent",instance="a"}': "1x9",
                  'up{job="bruit-agent",instance="b"}': "1 0x8", 'up{job="node",instance="c"}': "0x9",
                  'bruit_ready{job="bruit-agent",instance="b"}': "1 stale"}
        checks = [{"expr": f"sum by (instance) ({panels[title]['targets'][0]['expr'].replace('$instance', '.*')})",
                   "eval_time": "2m",
                   "exp_samples": [{"labels": '{instance="a"}', "value": 1}, {"labels": '{instance="b"}', "value": 0}]}
                  for title in ("Agents", "Ready")]
        inputs = [{"series": name, "values": values} for name, values in series.items()]
        test = {"tests": [{"interval": "1m", "input_series": inputs, "promql_expr_test": checks}]}
        (self.directory / "test.yaml").write_text(json.dumps(test))
        self.shell("promtool test rules test.yaml", self.directory)


class Priorities(AgentTest):
    def journal_variable(self, name):
        (self.directory / name).touch()
        status = (self.directory / name).stat()
        return {"JOURNAL_STREAM": f"{status.st_dev}:{status.st_ino}"}

    def test_lines_have_a_priority_only_in_the_journal(self):
        variable = self.journal_variable("a.log")
        a, b = self.agent("a", environment=variable), self.agent("b", environment=variable)
        for agent in a, b:
            agent.call("INCR", "k")
        self.assertEqual({re.match(r"(<.>)\S+ (\w+)", line).groups() for line in self.lines("a.log")},
                         {("<6>", "info"), ("<4>", "warning")})
        self.assertNotRegex(b.log.read_text(), "(?m)^<")

    def test_a_subscriber_warns_and_a_failed_start_is_an_error(self):
        agent = self.agent()
        agent.cli("publish", "t", "v")
        environment = {**os.environ, **self.journal_variable("others.log")}
        self.spawn(AGENT, "run", env=environment).wait(PATIENCE)
        self.spawn(AGENT, "subscribe", "--socket", agent.socket, "t", "--from", "start", "--exec", "false",
                   env=environment)
        wait_for(lambda: len(self.lines("others.log")) > 1)
        self.assertEqual([line[:15] for line in self.lines("others.log")[:2]], ["<3>bruit-agent:", "<4>bruit-agent:"])
