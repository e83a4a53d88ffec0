"""The drafts of `bruit init --images` agree with `docker compose config`. No image is needed."""
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import tomllib
import unittest
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parent / "virtual_time"))
from compose_keys import FILES, SERVICE_KEYS, project_with  # noqa: E402

COMPOSE = HERE.parents[1] / "build/conda/compose/bin/docker-compose"


def inline(reference: dict[str, Any]) -> str:
    return "{ " + ", ".join(f"{key} = {json.dumps(value)}" for key, value in reference.items()) + " }"


@unittest.skipUnless(COMPOSE.exists(), "Compose is not installed; micromamba provides it")
class Agreement(unittest.TestCase):
    def setUp(self) -> None:
        self.top = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="bruit-compose-"))).resolve()
        self.directory = self.top
        self.variables: dict[str, str] = {}

    def run_program(self, *words: str | Path) -> str:
        ended = subprocess.run(words, cwd=self.directory, capture_output=True, text=True,
                               env={"PATH": "/usr/bin:/bin", "HOME": str(self.top), **self.variables})
        self.assertEqual(ended.returncode, 0, ended.stderr)
        return ended.stdout

    def resolved(self, value: str | dict[str, Any], name: str = "") -> str:
        """bruit itself resolves a reference, for a step that prints it."""
        if isinstance(value, str):
            return value
        reference = {"name": name, **value} if "env-file" in value else {"expand": value["expand"]}
        (self.directory / "show.toml").write_text(
            'load = "printf %s \\"$VALUE\\" > out/value"\ncheck = "true"\nshared = ["out"]\n'
            f"environment = {{ VALUE = {inline(reference)} }}\n")
        self.run_program(os.environ["BRUIT"], "test", "--app", "show.toml")
        return (self.directory / "out/value").read_text()

    def words(self, given: list[Any] | None) -> list[str] | None:
        if given is None:
            return None
        return [word for each in given for word in
                (shlex.split(self.resolved(each)) if isinstance(each, dict) and "split" in each else
                 [self.resolved(each)])]

    def of_draft(self, service: dict[str, Any]) -> dict[str, Any]:
        volumes = {}
        for text in service.get("volumes", []):
            source, target, *options = text.split(":") if ":" in text else ("", text)
            volumes[target] = (str(self.directory / source) if source.startswith(".") else source, options == ["ro"])
        return {"image": service["image"], "command": self.words(service.get("command")),
                "entrypoint": self.words(service.get("entrypoint")), "volumes": volumes,
                "environment": {key: self.resolved(each, key) for key, each in service.get("environment", {}).items()},
                "dependencies": set(service.get("depends-on", []))}

    def of_compose(self, name: str, project: dict[str, Any]) -> dict[str, Any]:
        service = project["services"][name]
        volumes = {each["target"]: (each.get("source", ""), each.get("read_only", False))
                   for each in service.get("volumes", [])}
        for kind, directory in ("secrets", "/run/secrets"), ("configs", "/"):
            for each in service.get(kind, []):
                target = os.path.join(directory, each.get("target", each["source"]))
                volumes[target] = (project[kind][each["source"]]["file"], True)
        return {"image": service.get("image", f"{project['name']}-{name}"), "command": service.get("command"),
                "entrypoint": service.get("entrypoint"), "volumes": volumes,
                "environment": {key: each for key, each in service.get("environment", {}).items() if each is not None},
                "dependencies": {other for other in service.get("depends_on", {}) if other in project["services"]}}

    def test_projects_with_override_files_profiles_and_env_files(self) -> None:
        self.maxDiff = None
        projects = sorted((HERE / "projects").iterdir())
        self.assertTrue(projects)
        for number, self.variables in enumerate([{}, {"COMPOSE_PROFILES": "*", "TAG": "of-shell", "TOKEN": "a $b"}]):
            for source in projects:
                with self.subTest(source.name, **self.variables):
                    self.directory = shutil.copytree(source, self.top / str(number) / source.name)
                    # The output is a Compose file again, and so has $$ for a dollar sign.
                    project = json.loads(self.run_program(COMPOSE, "config", "--format", "json").replace("$$", "$"))
                    self.run_program(os.environ["BRUIT"], "init", "--images")
                    draft = tomllib.loads((self.directory / "bruit.toml").read_text())["services"]
                    self.assertEqual({name: self.of_draft(service) for name, service in draft.items()},
                                     {name: self.of_compose(name, project) for name in project["services"]})

    def test_the_table_of_keys_is_that_of_the_schema_in_compose(self) -> None:
        program = COMPOSE.read_bytes().decode("latin-1")
        schemas = [json.JSONDecoder().raw_decode(program, each.start())[0]
                   for each in re.finditer(r'\{\s*"\$schema"[^{}]*"Compose Specification"', program)]
        definitions = schemas[0].get("$defs") or schemas[0]["definitions"]
        self.assertEqual(set(definitions["service"]["properties"]), set(SERVICE_KEYS))
        for name, text in FILES.items():
            (self.directory / name).write_text(text)
        for key, value in SERVICE_KEYS.items():
            with self.subTest(key):
                (self.directory / "compose.yaml").write_text(json.dumps(project_with({key: value})))
                self.run_program(COMPOSE, "config")
