"""The recipes of docs/workbench/continuous-integration.md under real launchers, which scripts/check-shards provides."""
import json
import os
import re
import shutil
import socket
import subprocess
import tempfile
import unittest
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]
EXAMPLES = ROOT / "examples/shards"
SHARDS = 4

# It logs a random number, which the seed of its test decides, and reads no file. It tells its peers nothing.
NODE = '''#!/usr/bin/python3 -S
import json, os, sys

values = set()
for line in sys.stdin:
    message = json.loads(line)
    me, body = message["dest"], message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    if body["type"] == "init" and me == "n0":
        with open(os.environ["TEST_LOG"], "a") as log:
            print(os.urandom(8).hex(), file=log)
    elif body["type"] == "broadcast":
        values.add(body["message"])
    elif body["type"] == "read":
        reply["messages"] = sorted(values)
    print(json.dumps({"src": me, "dest": message["src"], "body": reply}), flush=True)
'''

SLURM_CONF = """
ClusterName=test
SlurmctldHost={host}(127.0.0.1)
AuthType=auth/munge
AuthInfo=socket={directory}/munge.socket
SlurmUser=root
StateSaveLocation={directory}/state
SlurmdSpoolDir={directory}/spool
SlurmctldPidFile={directory}/slurmctld.pid
SlurmdPidFile={directory}/slurmd.pid
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
MpiDefault=none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SlurmdParameters=config_overrides
SchedulerParameters=sched_interval=1,batch_sched_delay=0
NodeName={host} NodeAddr=127.0.0.1 CPUs=4 State=UNKNOWN
PartitionName=all Nodes=ALL Default=YES State=UP
"""


def recipe(name):
    text = (ROOT / "docs/workbench/continuous-integration.md").read_text()
    return re.search(rf"<!-- test: not here, recipe {name} -->\n```sh\n(.*?)```", text, re.S)[1]


def on_one_node(commands):
    """The node is correct in a cluster of one. A short search is enough to test a launcher."""
    assert "--tests 200" in commands
    return commands.replace("--tests 200", "--tests 12 --exact-node-count 1 --kinds none")


class Launcher(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.environment = dict(os.environ, HOME=str(self.directory), TEST_LOG=str(self.directory / "tests.log"))
        (self.directory / "node.py").write_text(NODE)
        (self.directory / "node.py").chmod(0o755)
        shutil.copytree(EXAMPLES, self.directory / "examples/shards")

    def shell(self, commands, status=0):
        """Like a terminal, the shell goes on after a command that fails."""
        ended = subprocess.run(["bash", "-c", commands], cwd=self.directory, env=self.environment, timeout=600,
                               stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        if status is not None:
            self.assertEqual(ended.returncode, status, ended.stdout[-4000:])
        return ended.stdout

    def wait_until(self, command):
        self.shell(f"for i in $(seq 600); do {command} && exit; sleep 0.2; done; exit 1")

    def assert_four_distinct_shards_pass(self, commands):
        self.assertIn(f"Nothing found in 48 runs of {SHARDS} shards.", self.shell(on_one_node(commands)))
        tests = (self.directory / "tests.log").read_text().split()
        self.assertEqual((len(tests), len(set(tests))), (48, 48))

    def assert_merge_notices_missing_and_foreign_shards(self):
        (self.directory / "parts/hunt-2-of-4.json").unlink()
        said = self.shell("bruit hunt merge parts/*.json", status=2)
        command = re.search(r"Shard 2 is missing\.\n  (bruit hunt .*)", said)[1]
        self.shell(command.replace("--seed 1", "--seed 2"))
        self.assertIn("different searches", self.shell("bruit hunt merge parts/*.json", status=254))
        self.shell(command)
        self.shell("bruit hunt merge parts/*.json")

    def assert_finding_replays(self, commands):
        said = self.shell(commands, status=1)
        self.assertIn("Still fails, in the same run", self.shell(re.search(r"failure:\n\n  (.*)", said)[1], status=1))


class Parallel(Launcher):
    def test_four_shards_merge(self):
        self.assert_four_distinct_shards_pass(recipe("parallel"))
        self.assert_merge_notices_missing_and_foreign_shards()

    def test_a_finding_replays(self):
        self.assert_finding_replays(recipe("parallel"))

    def test_a_killed_shard_is_named(self):
        self.shell(on_one_node(recipe("parallel")))
        endless = on_one_node(recipe("parallel")).replace("--tests 12", "--tests 1000000")
        said = self.shell(endless.replace("parallel ", "parallel --jobs 4 --timeout 3 --termseq KILL,100 "), status=2)
        self.assertEqual(len(re.findall(r"Shard \d is unfinished", said)), SHARDS)


class Slurm(Launcher):
    def setUp(self):
        super().setUp()
        slurm = self.directory / "slurm"
        for name in "state", "spool":
            (slurm / name).mkdir(parents=True)
        (slurm / "slurm.conf").write_text(SLURM_CONF.format(directory=slurm, host=socket.gethostname().split(".")[0]))
        (slurm / "munge.key").write_bytes(os.urandom(128))
        (slurm / "munge.key").chmod(0o600)
        self.environment["SLURM_CONF"] = str(slurm / "slurm.conf")
        self.start("munged", "--foreground", "--force", *(f"--{flag}={slurm}/munge.{name}" for flag, name in (
            ("key-file", "key"), ("socket", "socket"), ("pid-file", "pid"), ("seed-file", "seed"))))
        self.wait_until("test -S slurm/munge.socket")
        self.start("slurmctld", "-D")
        self.start("slurmd", "-D")
        self.wait_until("sinfo --noheader --format %t | grep -qx idle")

    def start(self, *command):
        with (self.directory / f"slurm/{command[0]}.log").open("w") as log:
            process = subprocess.Popen(command, env=self.environment, stdout=log, stderr=log)
        self.addCleanup(process.wait)
        self.addCleanup(process.terminate)

    def test_an_array_merges(self):
        self.assert_four_distinct_shards_pass(recipe("sbatch"))
        self.assert_merge_notices_missing_and_foreign_shards()

    def test_the_tasks_of_srun_merge(self):
        self.assert_four_distinct_shards_pass(recipe("srun"))

    def test_a_finding_replays(self):
        self.assert_finding_replays(recipe("sbatch"))

    def test_killed_and_cancelled_shards_are_named(self):
        submit = on_one_node(recipe("sbatch")).splitlines()[0].replace("--tests 12", "--tests 1000000")
        job = self.shell(submit.replace("--wait", "--parsable")).strip()
        self.wait_until(f"test $(cat hunt-{job}-*.log | grep -c ^searching) = {SHARDS}")
        self.shell(f"pkill -KILL --oldest --full '^bruit hunt' && scancel {job}")
        self.wait_until('test -z "$(squeue --noheader)"')
        self.shell("bruit hunt merge parts/*.json --json merged.json", status=2)
        states = [shard["state"] for shard in json.loads((self.directory / "merged.json").read_text())["open_shards"]]
        self.assertEqual(len(states), SHARDS)
        self.assertIn("unfinished", states)


class Files(Launcher):
    def steps(self, job, shard=0):
        steps = yaml.safe_load((EXAMPLES / "hunt.yml").read_text())["jobs"][job]["steps"]
        commands = "\n".join(step["run"] for step in steps if "run" in step)
        return commands.replace("${{ matrix.shard }}", str(shard)).replace("${{ github.run_number }}", "1") + "\n"

    def test_the_linters_accept_the_workflows(self):
        self.shell("actionlint examples/shards/hunt.yml")
        self.shell(f"cd '{ROOT}' && actionlint examples/workflows/github.yml .github/workflows/*.yml")
        self.shell(f"check-jsonschema --builtin-schema vendor.gitlab-ci '{ROOT}/examples/workflows/gitlab.yml'")
        self.shell("sed s/matrix.shard/matrix.part/ examples/shards/hunt.yml | actionlint -", status=1)

    def test_the_steps_of_the_workflow_find_and_replay_a_bug(self):
        commands = "".join(self.steps("shard", shard) for shard in range(SHARDS)) + self.steps("merge")
        self.assert_four_distinct_shards_pass(commands)
        self.shell(commands, status=1)
        said = self.shell("mv new-findings findings\n" + self.steps("replay"), status=1)
        self.assertIn(f"{SHARDS} findings: {SHARDS} failed", said)

    def test_the_container_of_the_job_is_a_shard(self):
        job = yaml.safe_load((EXAMPLES / "job.yaml").read_text())["spec"]
        command = " ".join(["bruit", *job["template"]["spec"]["containers"][0]["args"]]).replace("/tmp/store", "store")
        shards = [command.replace("$(JOB_COMPLETION_INDEX)", str(index)) for index in range(job["completions"])]
        self.assert_four_distinct_shards_pass("\n".join([*shards, "bruit hunt merge parts/*.json"]))


if __name__ == "__main__":
    unittest.main()
