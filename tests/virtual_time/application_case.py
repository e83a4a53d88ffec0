"""What the tests of applications share."""
import json
import shlex
import sys

from harness import NODES, Case

DATE = "2031-05-06T07:00:00Z"
PYTHON = f"{shlex.quote(sys.executable)} -S"
SMALL = f"{PYTHON} {shlex.quote(str(NODES / 'small_app.py'))}"
RETRYING = f"{PYTHON} {shlex.quote(str(NODES / 'retrying.py'))}"


def toml(value):
    if isinstance(value, dict):
        return "{ " + ", ".join(f"{key} = {toml(each)}" for key, each in value.items()) + " }"
    return json.dumps(value)


class ApplicationCase(Case):
    def write(self, services=None, **keys):
        """Writes bruit.toml. An underscore in a key stands for a dash."""
        lines = [f"{key.replace('_', '-')} = {toml(value)}" for key, value in {"check": "true", **keys}.items()]
        services = services or {"idle": "sleep 1d"}
        lines += ["[services]", *(f"{name} = {toml(each)}" for name, each in services.items())]
        (self.directory / "bruit.toml").write_text("\n".join(lines) + "\n")

    def write_store(self, mode="", **keys):
        self.write({"store": f"{SMALL} store {mode}"},
                   **{"load": f"{SMALL} ask store ant bee", "check": f"{SMALL} audit store", **keys})

    def run_application(self, *flags, status=0):
        return self.bruit("test", "--app", "bruit.toml", "--seed", 1, "--date", DATE, *flags, status=status)

    def hunt(self, *flags, seed=1, status=0, **options):
        return self.bruit("hunt", "--seed", seed, "--date", DATE, *flags, status=status, **options)

    def faults(self, *lines):
        path = self.directory / "faults.txt"
        path.write_text("\n".join(["scenario 10", *lines, ""]))
        return ["--schedule", path]

    def seen(self, run="store/latest"):
        """What the record of a run says that its test has observed."""
        return json.loads((self.directory / run / "record.json").read_text())["seen"]

    def file_uses(self, run="store/latest"):
        return self.seen(run)["application"]["files"]

    def output(self, host="test"):
        return self.log(f"{host}.server")


def findings_of(run, severity):
    return {each["kind"]: "\n".join(each["text"]) for each in run.results["verdict"]["findings"]
            if each["severity"] == severity}
