"""`bruit init --images`. tests/images/compose_test.py searches such a project with real servers."""
import textwrap

from image_case import ImageCase
from init_test import InitCase


class InitImages(InitCase):
    def convert(self, text, **options):
        (self.directory / "bruit.toml").unlink(missing_ok=True)
        self.put("compose.yaml", textwrap.dedent(text))
        return self.init("--images", **options)

    def test_each_service_has_its_image_and_its_keys(self):
        services = self.convert("""
            name: _My Shop!
            services:
              API:
                build: {context: ., args: {A: 1}}
                command: serve --greeting "two words" $$HOME
                entrypoint: ""
                user: 1000:1000
                working_dir: /app
                init: true
                stop_signal: SIGINT
                restart: always
                environment: [OF_SHELL, UNSET]
                healthcheck: {test: [CMD, /probe, x]}
                privileged: true
                depends_on: {db: {condition: service_healthy}, cache: {condition: service_started}}
              tagged: {build: ., image: "shop/tagged:1", healthcheck: {disable: true},
                       depends_on: {API: {condition: service_healthy}}}
              db: {image: "postgres:16", command: -c fsync=on, healthcheck: {test: pg_isready}}
              replica: {image: "postgres:16", depends_on: [db]}
              client: {image: "postgres:16", command: psql, restart: "no"}
              cache: {image: redis}
              neither: {command: x}
            """, variables={"OF_SHELL": "1"})["services"]
        self.assertEqual(services, {
            "API": {"image": "myshop-api", "entrypoint": [], "command": ["serve", "--greeting", "two words", "$HOME"],
                    "healthcheck": ["/probe", "x"], "user": "1000:1000", "directory": "/app", "init": True,
                    "stop-signal": "SIGINT", "depends-on": ["db", "cache"],
                    "environment": {"OF_SHELL": {"expand": "${OF_SHELL}"}}},
            "tagged": {"image": "shop/tagged:1", "healthcheck": False, "depends-on": ["API"]},
            "db": {"image": "postgres:16", "prepare": True, "command": ["-c", "fsync=on"],
                   "healthcheck": ["CMD-SHELL", "pg_isready"]},
            "replica": {"image": "postgres:16", "healthcheck": False, "depends-on": {"db": "started"}},
            "client": {"image": "postgres:16", "command": ["psql"], "once": True},
            "cache": {"image": "redis", "healthcheck": False}})
        self.assertIn("\n# restart = true  #", (self.directory / "bruit.toml").read_text())
        for text in ("API: `privileged`.", "neither: the whole service",
                     "  docker compose --file compose.yaml build\n  docker pull postgres:16\n  docker pull redis\n"):
            self.assertIn(text, self.said)

    def test_the_name_of_the_project_is_that_of_compose(self):
        for variables, image in ({}, "project-a"), ({"COMPOSE_PROJECT_NAME": "other"}, "other-a"):
            self.assertEqual(self.convert("services: {a: {build: .}}", variables=variables)["services"]["a"]["image"],
                             image)
        self.convert("{name: Лавка, services: {a: {build: .}}}", status=254)
        self.assertIn("the name of the project has no ASCII letter", self.said)

    def test_mounts_secrets_and_configs_become_volumes(self):
        for name in "conf/a", "password", "site.conf", "pgdata/PG_VERSION":
            self.put(name)
        services = self.convert("""
            services:
              web:
                image: web
                volumes: [.:/app, /app/node_modules, "./conf:/etc/web:ro", "static:/static", "./uploads:/uploads",
                          ./logs:/logs, ./missing.conf:/m, /dev/shm:/dev/shm, {type: bind, source: conf, target: /long}]
                secrets: [password, {source: password, target: other}, token]
                configs: [site, {source: site, target: /etc/site.conf}]
              worker: {image: web, volumes: ["static:/static:ro", "./uploads:/in"]}
              db: {image: postgres, volumes: ["./pgdata:/var/lib/postgresql/data"]}
            secrets: {password: {file: password}, token: {environment: TOKEN}}
            configs: {site: {file: ./site.conf}}
            """)["services"]
        self.assertEqual({name: service["volumes"] for name, service in services.items()}, {
            "web": [".:/app", "/app/node_modules", "./conf:/etc/web:ro", "/logs", "./conf:/long", "static:/static",
                    "mount-1:/uploads", "./password:/run/secrets/password:ro", "./password:/run/secrets/other:ro",
                    "./site.conf:/site:ro", "./site.conf:/etc/site.conf:ro"],
            "worker": ["mount-1:/in", "static:/static:ro"], "db": ["/var/lib/postgresql/data"]})
        for text in ("./missing.conf at /m, which does not exist", "the mount of /dev/shm", "token of `secrets`",
                     "db starts without the data in ./pgdata"):
            self.assertIn(text, self.said)
        self.assertNotIn("The key `secrets`", self.said)

    def test_it_says_if_images_cannot_run_here(self):
        self.convert("services: {a: {image: a}}", **self.without_namespaces())
        self.assertIn("Images cannot run here, because ", self.said)

    def test_plain_init_recommends_it_if_a_service_is_left_out(self):
        for text, recommends in ("{image: nginx}", True), ("{command: sleep 1d}", False):
            super().convert(f"services: {{a: {text}}}")
            self.assertEqual("`bruit init --images`" in self.said, recommends)

    def test_it_needs_a_compose_file(self):
        self.put("Procfile", "web: true\n")
        self.init("--images", status=254)
        self.assertIn("--images needs a Compose file", self.said)


class Runs(ImageCase):
    def test_the_draft_runs_with_its_test_service_as_the_steps(self):
        self.make_image()
        self.put("password", "secret\n")
        self.put("Dockerfile", 'FROM base\nCMD ["sh", "-c", "cat /out/file; echo $WORD"]\n')
        self.put("compose.yaml", textwrap.dedent("""
            services:
              app: {image: app, command: sh -c 'cp /run/secrets/password /out/file; sleep 1000', secrets: [password],
                    volumes: ["out:/out"]}
              test: {build: ., environment: {WORD: word}, volumes: ["out:/out"], depends_on: [app]}
            secrets: {password: {file: ./password}}
            """))
        self.put("engine", '#!/bin/sh\nif [ $2 = save ]; then cat image.tar; else printf %064d 0; fi').chmod(0o755)
        self.assertEqual(self.run_program("init", "--images").returncode, 0)
        self.bruit("test", variables={"CONTAINER_ENGINE": "./engine"})
        self.assertEqual(self.said_by("test"), ["secret", "word"] * 2)
