"""`bruit init` reads a project as Compose does. tests/images/agreement_test.py compares it with Compose itself."""
import json
import re
import textwrap
from pathlib import Path
from typing import Any

from compose_keys import FILES, SERVICE_KEYS, project_with
from image_case import ImageCase, tools
from init_test import InitCase
from project_case import NOBODY

MANUAL = Path(__file__).resolve().parents[2] / "docs/workbench/applications-reference.md"


class ComposeCase(InitCase):
    def draft(self, files: dict[str, str], *arguments: str, **options: Any) -> Any:
        (self.directory / "bruit.toml").unlink(missing_ok=True)
        for name, text in files.items():
            self.put(name, textwrap.dedent(text))
        file = self.init(*arguments, **options)
        self.said = " ".join(self.said.split())
        return file and file["services"]

    def with_images(self, text: str, **options: Any) -> Any:
        return self.draft({"compose.yaml": text}, "--images", **options)


class Overrides(ComposeCase):
    def test_the_first_override_file_goes_with_the_first_file(self) -> None:
        for main, override in [("docker-compose.yaml", "docker-compose.override.yaml"),
                               ("docker-compose.yml", "docker-compose.override.yml"),
                               ("compose.yml", "compose.override.yaml"), ("compose.yaml", "compose.override.yml")]:
            services = self.draft({main: f"services: {{a: {{build: ., command: {main}}}}}",
                                   override: f"services: {{a: {{user: {override}}}}}"}, "--images")
            self.assertEqual((services["a"]["command"], services["a"]["user"]), ([main], override))
            self.assertIn(f"docker compose --file {main} --file {override} build", self.said)
        self.assertIn("docker-compose.override.yml. As in Compose, one override file is merged", self.said)
        self.assertNotIn("user", self.draft({}, "--images", "compose.yaml")["a"])
        self.assertIn("Left out: compose.override.yml.", self.said)

    def test_compose_file_names_the_files(self) -> None:
        services = self.draft({".env": "COMPOSE_FILE=base.yaml:ci/more.yaml\n",
                               "base.yaml": "services: {a: {image: a}}",
                               "ci/more.yaml": "services: {b: {image: b}}",
                               "compose.override.yml": "services: {c: {image: c}}"}, "--images")
        self.assertEqual(list(services), ["a", "b"])
        self.assertNotIn("Left out", self.said)
        self.assertEqual(list(self.draft({}, "--images", "base.yaml")), ["a"])
        self.assertIn("Any other file that COMPOSE_FILE names", self.said)

    def test_each_key_is_merged_by_its_rule(self) -> None:
        services = self.draft({"a.env": "F=a\n", "b.env": "G=b\n", "one": "", "two": "", "compose.yaml": """
            services:
              web:
                image: web
                command: [a, b]
                entrypoint: enter
                user: app
                env_file: a.env
                environment: [A=1, B=1, C=1]
                volumes: ["old:/data/", "kept:/kept"]
                secrets: [one]
                ports: [80]
                networks: [default]
                depends_on: [db]
              db: {image: db, environment: {A: 1, B: 1}, ports: [1], user: app, healthcheck: {test: [CMD, a]}}
              gone: {image: gone}
            secrets: {one: {file: one}, two: {file: two}}
            """, "compose.override.yaml": """
            services:
              web:
                command: [c]
                entrypoint:
                user:
                env_file: [b.env]
                environment: {B: 2, C: , D: 2}
                volumes: [{source: new, target: /data}]
                secrets: [{source: two, target: one}]
                ports: [80, 81]
                networks: {default: {aliases: [www]}}
                depends_on: {added: {condition: service_started}, db: {condition: service_healthy}}
              db:
                environment: {A: !reset null}
                ports: !override [2]
                user: !reset
                healthcheck: {test: [CMD, b]}
              gone: !reset null
              added: {image: added, ports: !reset [3]}
            """}, "--images")
        files = {"env-file": ["a.env", "b.env"]}
        self.assertEqual(services, {
            "web": {"image": "web", "command": ["c"], "user": "app", "healthcheck": False, "ports": [80, 81],
                    "environment": {"A": "1", "B": "2", "D": "2", "F": files, "G": files}, "aliases": ["www"],
                    "volumes": ["new:/data", "kept:/kept", "./two:/run/secrets/one:ro"], "depends-on": ["db", "added"]},
            "db": {"image": "db", "environment": {"B": "1"}, "ports": [2], "healthcheck": ["b"]},
            "added": {"image": "added", "healthcheck": False}})

    def test_an_error_names_the_file_of_its_line(self) -> None:
        for main, override, said in [("{command: x}", "\n\n    {scale: x}", "compose.override.yml: line 4: expected"),
                                     ("{scale: x}", "{command: x}", "compose.yaml: line 2: expected"),
                                     ("{command: x}", "[", "compose.override.yml: line ")]:
            self.draft({"compose.yaml": f"services:\n  a: {main}",
                        "compose.override.yml": f"services:\n  a: {override}"}, status=254)
            self.assertIn(said, self.said)


class Keys(ComposeCase):
    def test_each_key_of_a_service_is_carried_over_or_listed_or_without_effect(self) -> None:
        table = MANUAL.read_text().split("| keys without an effect on a test |")[1].split("\n\n")[0]
        without_effect = set(re.findall(r"`(\w+)`", table))
        for flags in [], ["--images"]:
            def outcome(keys: dict[str, Any]) -> tuple[str, str]:
                self.draft(FILES | {"compose.yaml": json.dumps(project_with(keys))}, *flags)
                return (self.directory / "bruit.toml").read_text(), self.said

            plain = outcome({})
            silent = set()
            for key, value in SERVICE_KEYS.items():
                file, said = outcome({key: value})
                is_listed = said != plain[1] and re.search(rf"Left out:.* web: .*\b{key}\b", said)
                if file == plain[0] and not is_listed and said.count("--file") == plain[1].count("--file"):
                    silent.add(key)
            self.assertEqual(silent, without_effect, flags)

    def test_what_is_only_partly_carried_over_is_listed(self) -> None:
        for flags in [], ["--images"]:
            self.draft({"compose.yaml": """
                services:
                  a:
                    image: a
                    command: x
                    hostname: node1
                    volumes: [{type: tmpfs, target: /scratch}, {type: image, source: b, target: /b}, "vol:/v:nocopy"]
                  b: {image: b, command: x, hostname: b}
                  test: {image: a, command: x, ports: [80], stop_signal: SIGINT}
                """}, *flags)
            for text in ("a: `hostname`. node1 is only an alias", "the `tmpfs` at /scratch", "type `image` at /b",
                         "`nocopy`", "test: `ports` and `stop_signal`"):
                self.assertIn(text, self.said)
            self.assertNotIn("b: `hostname`", self.said)


class Guesses(ComposeCase):
    def test_no_as_the_policy_makes_a_job_only_if_it_is_meant_for_that_service(self) -> None:
        self.put(".env", "POLICY=no\n")
        for policy, other, is_job in [('"no"', "ports: [80]", True), ('"${POLICY}"', "ports: [80]", False),
                                      ('"${UNSET:-no}"', "ports: [80]", False), ('"no"', "depends_on: [a]", False),
                                      ('"no"', 'ports: [80], restart: "no"', False)]:
            services = self.with_images(f"services: {{a: {{image: a, restart: {policy}}}, b: {{image: b, {other}}}}}")
            self.assertEqual((services["a"].get("once", False), "a keeps running" in self.said), (is_job, not is_job))

    def test_a_port_that_setup_awaits_is_a_guess_unless_it_is_that_of_a_database(self) -> None:
        self.with_images("services: {a: {image: a, ports: [5000, 53/udp], expose: [9600]}, db: {image: redis}}")
        self.assertEqual(re.findall(r"`setup` waits until (\w+) accepts connections on port (.*?)\.", self.said),
                         [("a", "5000 or 9600")])

    def test_without_images_a_port_of_another_service_on_localhost_is_named(self) -> None:
        self.draft({"compose.yaml": "services: {a: {command: x, ports: [80], environment: [U=http://localhost:80]}, "
                                    "b: {command: x, environment: [U=http://localhost:80]}}"})
        self.assertEqual(re.findall(r"(\w) reaches (\w) at localhost:80", self.said), [("b", "a")])


class Runs(ComposeCase, ImageCase):
    """Compose runs each of these projects, and so must the draft."""

    def run_project(self, text: str, *flags: str, **settings: Any) -> None:
        self.make_image(tools("bash"), **settings)
        self.put("engine", '#!/bin/sh\nif [ $2 = save ]; then cat image.tar; else printf %064d 0; fi').chmod(0o755)
        self.draft({"compose.yaml": text}, *flags)
        file = self.directory / "bruit.toml"
        file.write_text(re.sub("(?m)^check = .*Name the command.*", 'check = "sleep 2"', file.read_text()))
        self.bruit("test", "--seed", 1, variables={"CONTAINER_ENGINE": "./engine"})

    def test_a_health_check_that_no_service_awaits_blocks_nothing(self) -> None:
        self.put("Dockerfile", "FROM x\nHEALTHCHECK CMD false\n")
        for flags in [], ["--images"]:
            self.run_project("""
                services:
                  worker: {build: ., command: sleep 1d}
                  own: {image: a, command: sleep 1d, healthcheck: {test: "false"}}
                  later: {image: a, command: sh -c 'echo started; sleep 1d', depends_on: [worker, own]}
                """, *flags, Healthcheck={"Test": ["CMD", "false"]})
            self.assertIn("own: `healthcheck`, because no service waits", self.said)
            self.assertEqual(self.said_by("later"), ["started"])

    def test_a_health_check_and_a_command_use_the_shell_of_the_dockerfile(self) -> None:
        shell = ["/bin/bash", "-o", "pipefail", "-c"]
        self.put("Dockerfile", f"FROM x AS base\nHEALTHCHECK CMD [[ -d / ]]\nSHELL {json.dumps(shell)}\n"
                               "FROM base\nCMD [[ -d / ]] && sleep 1d\n")
        for flags in [], ["--images"]:
            self.run_project("""
                services:
                  own: {build: .}
                  text: {build: ., healthcheck: {test: "[[ -d / ]]"}}
                  list: {build: ., healthcheck: {test: [CMD-SHELL, "[[ -d ${ROOT:-/} ]]"]}}
                  later:
                    image: a
                    command: sh -c 'echo started; sleep 1d'
                    depends_on: {own: &ok {condition: service_healthy}, text: *ok, list: *ok}
                """, *flags, Shell=shell, Healthcheck={"Test": ["CMD-SHELL", "[[ -d / ]]"]})
            self.assertEqual(self.said_by("later"), ["started"])

    def test_a_plain_dependency_waits_only_for_the_start(self) -> None:
        for flags in [], ["--images"]:
            self.run_project("""
                x-base: &base {image: a, volumes: ["state:/state"]}
                services:
                  hub: {<<: *base, command: sleep 1d, healthcheck: {test: test -e /state/joined}}
                  seed: {<<: *base, command: sh -c 'until test -e /state/joined; do sleep 1; done; touch /state/seeded'}
                  member: {<<: *base, command: sh -c 'sleep 3; touch /state/joined; sleep 1d', depends_on: [hub, seed]}
                  client:
                    <<: *base
                    command: sh -c 'ls -m /state; sleep 1d'
                    depends_on: {hub: {condition: service_healthy}, seed: {condition: service_completed_successfully}}
                """, *flags)
            self.assertEqual(self.said_by("client"), ["joined, seeded"])

    def test_setup_accepts_any_port_of_a_service(self) -> None:
        store = f"{self.node('small_app.py')} store"
        self.run_project(f"""
            services:
              a: {{command: sh -c 'sleep 5; {store}', ports: [5000, 7000]}}
              b: {{command: sleep 1d, depends_on: [a]}}
              test: {{command: "bash -c ': < /dev/tcp/a/7000 && echo reached'"}}
            """)
        self.assertEqual(self.said_by("test")[-2:], ["reached"] * 2)

    def test_a_worker_keeps_running_with_its_variables_and_without_an_entry_point(self) -> None:
        self.put(".env", "POLICY=no\nof.file=2\n")
        self.run_project("""
            x-base: &base
              image: a
              entrypoint: [""]
              environment: [discovery.type=1, of.file, TMPDIR=/t, TEXT=$$HOME, replicas=3]
            services:
              worker: {<<: *base, restart: "${POLICY}", command: bash -c 'env; sleep 1d'}
              test: {<<: *base, command: env}
            """, "--images", Entrypoint=["cat"])
        for host in "worker", "test":
            self.assertLess({"discovery.type=1", "of.file=2", "TMPDIR=/t", "TEXT=$HOME", "replicas=3"},
                            set(self.said_by(host)))


class OrdinaryRuns(Runs):
    user = NOBODY
