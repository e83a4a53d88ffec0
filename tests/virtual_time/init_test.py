"""`bruit init`. tests/applications/unchanged_test.py runs its commands for real databases."""
import json
import re
import textwrap
import tomllib

from project_case import NOBODY, ProjectCase

SHOW = """
import json, os, sys, time
print(json.dumps([sys.argv[1:], os.environ.get("TEXT"), os.path.basename(os.getcwd())]), flush=True)
time.sleep(100000)
"""


class InitCase(ProjectCase):
    def init(self, *arguments, status=0, **options):
        ended = self.run_program("init", *arguments, **options)
        self.assertEqual(ended.returncode, status, ended.stderr)
        self.said = ended.stdout + ended.stderr
        self.assertEqual((self.directory / "bruit.toml").exists(), status == 0)
        return tomllib.loads((self.directory / "bruit.toml").read_text()) if status == 0 else None

    def convert(self, text, name="compose.yaml", **options):
        (self.directory / "bruit.toml").unlink(missing_ok=True)
        self.put(name, textwrap.dedent(text))
        return self.init(**options)

    def run_services(self, **options):
        file = self.directory / "bruit.toml"
        lines = ['check = "true"' if line.startswith("check = ") else line for line in file.read_text().split("\n")]
        file.write_text("\n".join(lines))
        return self.bruit("test", "--seed", 1, **options)


class Templates(InitCase):
    def test_a_template_says_what_is_missing_and_is_never_overwritten(self):
        self.assertEqual(self.init()["version"], 2)
        self.assertIn("as a template", self.said)
        self.assertIn("\n  bruit test --app bruit.toml\n", self.said)
        self.assertIn("Name the command of your service", self.bruit("test", status=(1, 255)).said)
        self.put("bruit.toml", "mine")
        ended = self.run_program("init")
        self.assertEqual((ended.returncode, (self.directory / "bruit.toml").read_text()), (254, "mine"))
        self.assertIn("never overwrites", ended.stderr)

    def test_the_file_is_written_next_to_its_source(self):
        self.put("sub dir/Procfile", "a: sleep 1d\n")
        self.assertIn("bruit test --app 'sub dir/bruit.toml'", self.run_program("init", "sub dir/Procfile").stdout)
        self.assertIn("sleep 1d", (self.directory / "sub dir/bruit.toml").read_text())
        self.init("missing.yaml", status=254)


class Procfiles(InitCase):
    def test_processes_get_their_ports_and_the_variables_of_dot_env(self):
        self.put(".env", "# comment\nexport A=1 # one\nB='$A'\nC=\"two\\nlines $A\"\n")
        self.put("manage.py")
        file = self.convert("release: echo migrated $A $B $C\n\n# comment\nweb: python3 -m http.server $PORT\n"
                            "worker: no-such-program; sleep 1d\n", "Procfile")
        self.assertEqual(file["environment"], dict.fromkeys("ABC", {"env-file": ".env"}))
        self.assertEqual(file["services"], {"web": {"command": "python3 -m http.server $PORT", "ports": [5000],
                                                    "depends-on": ["release"], "environment": {"PORT": "5000"}},
                                            "release": {"command": "echo migrated $A $B $C", "once": True},
                                            "worker": {"command": "no-such-program; sleep 1d",
                                                       "depends-on": ["release"]}})
        self.assertEqual(file["check"], "python3 manage.py test")
        self.assertIn("which this machine lacks: no-such-program\n", self.said)
        self.run_services()
        self.assertIn("migrated 1 $A two lines 1", self.output("release"))

    def test_a_port_in_a_command_is_published_and_a_missing_server_is_named(self):
        self.put(".env", "CACHE=redis://localhost:6380/0\nDATABASE_URL=postgres://localhost/app\n")
        file = self.convert("web: python3 -m http.server 3000\ncache: redis-server --port=6380\nw: sleep 9000\n",
                            "Procfile")
        self.assertEqual([each.get("ports") for each in file["services"].values()], [[3000], [6380], None])
        self.assertIn("/dev/tcp/web/3000", file["setup"])
        self.assertIn("On localhost: 3000 (web) and 6380 (cache).", self.said)
        self.assertEqual(re.findall(r"server on localhost that (\w+)", self.said), ["DATABASE_URL"])

    def test_a_line_without_a_name_is_refused(self):
        self.convert("web: true\npython3 app.py --bind :80\n", "Procfile", status=254)
        self.assertIn("Procfile: line 2: expected a name and a command", self.said)


class ComposeFiles(InitCase):
    def test_ports_names_replicas_and_variables_are_taken_in_all_their_forms(self):
        self.put(".env", "FROM_FILE=file\nEMPTY=\nOVERRIDDEN=file\n")
        self.put("app.env", "LISTED=${FROM_FILE}d\nA=lost\n")
        services = self.convert("""
            x-common: &common
              command: sleep 1d
              environment: &variables {A: 1, B: true,
                                       C: "${FROM_FILE}-${EMPTY:-default}-${EMPTY-kept}-$$x-${NONE:-${OVERRIDDEN}}"}
            services:
              api:
                <<: *common
                env_file: [app.env]
                container_name: my_api
                networks: {back: {aliases: [api.internal]}}
                deploy: {replicas: 2}
                restart: unless-stopped
                ports: [80, "8080:81", "127.0.0.1:82:82/tcp", "90-91:100-101",
                        {target: 5, published: "6"}, "127.0.0.1::7"]
              2nd.worker:
                <<: *common
                environment: [D=a=b, FROM_FILE, UNSET, "E=${MISSING}"]
            """, variables={"OVERRIDDEN": "shell"})["services"]
        self.assertEqual(services, {
            "api": {"command": "exec sleep 1d", "ports": [80, "8080:81", 82, "90:100", "91:101", "6:5", 7],
                    "replicas": 2,
                    "aliases": ["api", "my_api", "api.internal"],
                    "environment": {"A": "1", "B": "true", "LISTED": {"env-file": "app.env"}, "C": {
                        "expand": "${FROM_FILE}-${EMPTY:-default}-${EMPTY-kept}-$$x-${NONE:-${OVERRIDDEN}}"}}},
            "app-2nd-worker": {"command": "exec sleep 1d", "aliases": ["2nd.worker"],
                               "environment": {"D": "a=b", "FROM_FILE": {"expand": "${FROM_FILE}"},
                                               "E": {"expand": "${MISSING-}"}}}})
        self.assertIn("The variable MISSING, which is not set", self.said)
        self.assertEqual((self.directory / "bruit.toml").read_text().count("\n# restart = true  #"), 1)

    def test_all_that_is_left_out_or_missing_is_listed(self):
        file = self.convert("""
            include: [other.yaml]
            services:
              mail: {image: "mailhog/mailhog"}
              debug: {command: sleep 1d, profiles: [tools]}
              web:
                image: node:20
                command: sh -c "no-such-tool && ./missing.sh"
                enviroment: {A: 1}
                environment: {TMPDIR: /x}
                env_file: none.env
                healthcheck: {test: [CMD, "true"], retries: 3}
                ports: [http]
            """)
        self.assertEqual(list(file["services"]), ["web"])
        for text in ("`include`", "mailhog/mailhog", "debug: the whole service", "the image node:20",
                     "`enviroment` and `healthcheck.retries`", "TMPDIR",
                     "none.env", 'the port "http"', "lacks: ./missing.sh, no-such-tool\n"):
            self.assertIn(text, self.said)

    def test_volumes_are_taken_and_mounts_and_extended_services_are_listed(self):
        file = self.convert("""
            services:
              api:
                command: cat /etc/named.ini
                working_dir: /code
                volumes: ["up:/data", "own:/own", ".:/code", "./a.ini:/etc/a.ini:ro", "./named.ini:/etc/named.ini"]
                ports: ["5678:5678", "8000:8000"]
                healthcheck: {test: "curl -f localhost:8000/up"}
              worker: {command: sleep 1d, volumes: ["up:/data"]}
              jobs: {extends: api, command: sleep 1d}
            """)
        self.assertEqual([each["volumes"] for each in file["services"].values()],
                         [["up:/data", "own:/own"], ["up:/data"]])
        self.assertEqual(re.findall(r"the mount at (\S+)\.", self.said), ["/etc/a.ini"])
        self.assertRegex(self.said, "jobs: the whole service, because of `extends`.*docker compose config")
        self.assertEqual(file["setup"], "bash -c ': < /dev/tcp/api/8000'")

    def test_the_variables_of_a_dockerfile_are_expanded_in_its_paths(self):
        self.put("Dockerfile", 'FROM x\nARG TOP=/srv\nENV H=${TOP}/code\nWORKDIR $H\nCOPY . $H\nENV LIB=$H/lib\n'
                               'CMD ["python3", "/srv/code/app.py"]\n')
        self.assertEqual(self.convert("services: {a: {build: .}}")["services"]["a"],
                         {"command": "exec python3 ./app.py", "environment": {"H": ".", "LIB": "./lib"}})

    def test_a_dockerfile_gives_the_command_and_the_directory(self):
        self.put("back end/show.py", SHOW)
        self.put("back end/Dockerfile", """
FROM python:3 AS base
WORKDIR /srv/app
ENV TEXT="from the image" PATH=/opt/bin:$PATH
COPY . .
FROM base AS dev
ENTRYPOINT ["python", \\
  "/srv/app/show.py"]
CMD ["dev"]
FROM base
CMD exit 1
""")
        self.convert("services: {a: {build: {context: back end, target: dev}}}")
        self.run_services()
        self.assertEqual(json.loads(self.said_by("a")[0]), [["dev"], "from the image", "back end"])

    def test_a_service_that_ends_becomes_a_job_and_one_named_test_the_check(self):
        file = self.convert("""
            services:
              migrate: {command: sh -c 'echo $$WHAT', environment: {WHAT: migrated}}
              app: {command: sleep 1d, depends_on: {migrate: {condition: service_completed_successfully}}}
              test: {command: [echo, tested], profiles: [test]}
            """)
        self.assertEqual(list(file["services"]), ["migrate", "app"])
        self.assertRegex(self.said, "migrate is a job.*\n.*test is the `check`")
        self.bruit("test", "--seed", 1)
        self.assertEqual((self.said_by("migrate"), self.said_by("test")), (["migrated"], ["tested"] * 2))

    def test_the_command_runs_where_its_copied_files_are(self):
        for name in "server/start", "server/a.txt", "server/lib/b.txt", "other/c.txt", "x.txt", "y.txt":
            self.put(name)
        for copies in ("COPY server/start server/a.txt ./", "COPY server .", "COPY server/* /srv/app/",
                       'COPY --chown=1 ["server/start", "."]', "COPY server/lib lib", "COPY server /srv\nWORKDIR /srv",
                       "COPY . /src\nWORKDIR /src/server", "COPY x.txt y.txt server/start ./",
                       "COPY server .\nCOPY other .", "COPY server .\nFROM y\nWORKDIR /a\nCOPY --from=one /srv/app ."):
            with self.subTest(copies):
                self.put("Dockerfile", f'FROM x AS one\nWORKDIR /srv/app\n{copies}\nCMD ["sh", "start"]\n')
                self.assertEqual(self.convert("services: {a: {build: .}}")["services"]["a"]["command"],
                                 "cd ./server && exec sh start")
                self.assertEqual("the COPY of" in self.said, "x.txt" in copies or "other" in copies)

    def test_options_for_the_entry_point_of_an_image_are_no_program(self):
        file = self.convert("""
            services:
              metrics: {image: prom/prometheus, command: [--config.file=/etc/p.yml]}
              app: {command: sleep 1d, depends_on: [metrics]}
            """)
        self.assertEqual(file["services"], {"app": {"command": "exec sleep 1d"}})
        self.assertRegex(self.said, "(?s)metrics: the whole service.*only options.*app: `depends_on` metrics")

    def test_compose_profiles_selects_the_services(self):
        text = "services: {a: {command: x}, b: {command: x, profiles: [one, two]}, c: {command: x, profiles: [three]}}"
        self.put(".env", "COMPOSE_PROFILES=other, two\n")
        self.assertEqual(list(self.convert(text)["services"]), ["a", "b"])
        self.assertEqual(list(self.convert(text, variables={"COMPOSE_PROFILES": "*"})["services"]), ["a", "b", "c"])

    def test_a_health_check_is_taken_in_all_its_forms(self):
        self.put("Dockerfile", "FROM x\nHEALTHCHECK --interval=1s CMD test -e built\nCMD sleep 1d\n")
        waiting = "b: {command: sleep 1d, depends_on: {a: {condition: service_healthy}}}"
        for check, command in (("{test: test -e up}", "exec sh -c 'test -e up'"),
                               ("{test: [CMD-SHELL, test -e up]}", "exec sh -c 'test -e up'"),
                               ("{test: [CMD, test, -e, up]}", "exec test -e up"), ("{test: [NONE]}", None),
                               ("{}", "exec sh -c 'test -e built'"), ("{disable: true}", None),
                               ("{test: no-such-program}", "exec sh -c no-such-program")):
            services = self.convert(f"services: {{a: {{build: ., healthcheck: {check}}}, {waiting}}}")["services"]
            self.assertEqual(services["a"].get("healthcheck"), command, check)
        self.assertIn("which this machine lacks: no-such-program", self.said)

    def test_a_path_in_a_url_follows_its_volume_and_a_mount_that_is_not_shared_is_listed(self):
        services = self.convert("""
            services:
              a: &a
                command: x
                working_dir: /app
                volumes: [".:/app", "v:/app/data", "./empty:/state"]
                environment: {A: /app/data/x, B: "sqlite:////app/data/x", C: "file:/state/x", D: "http://app/data"}
              b: *a
            """)["services"]
        self.assertEqual(services["a"]["volumes"], ["v:data", "mount-1:/state"])
        self.assertEqual(list(services["a"]["environment"].values()),
                         ["./data/x", "sqlite:///./data/x", "file:/state/x", "http://app/data"])
        self.assertEqual(self.said.count("The sharing of the mount ."), 1)

    def test_nested_keys_that_are_not_followed_are_listed(self):
        self.convert("""
            services:
              a:
                command: x
                build: {context: ., args: [A=1]}
                networks: {back: {ipv4_address: 10.0.0.2}}
                volumes: ["v:/v:ro", {type: volume, source: w, target: /w, volume: {subpath: x}}]
              b: {command: x}
            volumes: {v: {external: true}, w: {}}
            """)
        for key in "build.args", "networks.ipv4_address", "networks", "read_only", "volumes.volume", "volumes.external":
            self.assertIn(f"`{key}`", self.said)

    def test_the_texts_of_the_user_stay_text(self):
        self.put("show.py", SHOW)
        self.put("manage.py", "import os, json; print(json.dumps(os.environ['TEXT']))")
        texts = ["a b", "'; touch stolen; '", '"$(touch stolen)" `touch stolen`', "'''\n[services.x]\n\\",
                 "\u2013 \u201ca\u201d \U0001f600 \t", "*", ""]
        text = " ".join(texts)
        service = {"command": ["python3", "show.py", *texts], "environment": {"TEXT": text}}
        compose = json.dumps({"services": {"a": service}}, ensure_ascii=False).replace("$", "$$")
        self.convert(compose)
        self.bruit("test", "--seed", 1)
        self.assertEqual(json.loads(self.said_by("a")[0]), [texts, text, "project"])
        self.assertEqual(json.loads(self.said_by("test")[0]), text)
        self.assertEqual(list(self.directory.rglob("stolen")), [])

    def test_a_file_as_editors_save_it_gives_the_same_result(self):
        text = 'services:\n  a:\n    command: "sleep 1d"\n    ports:\n      - "80:81"\n'
        expected = self.convert(text)
        for saved in text.replace("\n", "\r\n").encode("utf-8-sig"), f"---\n{text}...\n".encode():
            (self.directory / "bruit.toml").unlink()
            (self.directory / "compose.yaml").write_bytes(saved)
            self.assertEqual(self.init(), expected)

    def test_a_wrong_or_excessive_file_is_refused_with_its_cause(self):
        doubling = "".join(f"x-{level + 1}: &a{level + 1} [*a{level}, *a{level}]\n" for level in range(40))
        for text, cause in (("", "has no services"), ("services:\n\ta: {}", "line 2: the line is indented with a tab"),
                            ("services:\n  a:\n  command: x", "the service a has no keys"),
                            ("services: [", "invalid YAML"),
                            ("services:\n  a: {command: x}\n  a: {command: y}", "line 3: the key `a` is given twice"),
                            ("services: {a: {command: \"'\"}}", "a quote is not closed"),
                            ("services: {a: {command: '${'}}", "closing }"),
                            ("services: {a: {command: x, scale: 51}}", "replicas from 0 to 50"),
                            ("services: {a: {command: x, depends_on: [b]}}", '"b", which is not a service'),
                            ("services: {a: {command: x, depends_on: [b]}, b: {links: [a]}}", "cycle a -> b -> a"),
                            ("services: {a: {command: x, volumes: [{type: Bind}]}}", "not a type of a volume"),
                            ("services: {a: {depends_on: {b: {condition: healthy}}}}", "the condition is unknown"),
                            ("a: 1\n---\nb: 1", "a second document"),
                            ("services: &a {b: *a}", "within its own anchor"), ("[" * 200_000, "32 levels of nesting"),
                            ("x-0: &a0 x\n" + doubling, "with its aliases expanded"),
                            ("#" * 300_000, "limit of 256 KiB")):
            with self.subTest(cause):
                self.convert(text, status=254)
                self.assertIn(cause, self.said)
        self.put(".env", "A=x\n" + "A=$A$A\n" * 40)
        self.convert("services: {a: {command: x}}", status=254)
        self.assertRegex(self.said, r"\.env: line \d+: the expanded variables exceed the limit")


class Projects(InitCase):
    """Each passes `bruit init` and `bruit test` without an edit."""

    def test_a_slow_database_with_a_migration_and_a_seeding_job(self):
        small = self.node("small_app.py")
        self.convert(f"""
            services:
              seed:
                command: {small} ask db seeded
                restart: "no"
                depends_on: {{migrate: {{condition: service_completed_successfully}}}}
              migrate: {{command: {small} ask db migrated, depends_on: {{db: {{condition: service_healthy}}}}}}
              db:
                command: sh -c "sleep 8; {small} store"
                healthcheck: {{test: {small} list localhost}}
              cache: {{command: sh -c "sleep 8; {small} store", expose: [7000]}}
              api: {{command: sh -c "{small} list cache && sleep 1d", depends_on: [cache]}}
              test: {{command: sh -c "sleep 5; {small} list db"}}
            """)
        self.assertIn('seed is a job with `once = true`, because it has `restart: "no"`', self.said)
        self.assertEqual(self.run_application().results["application"]["exits"], {})
        self.assertEqual(self.said_by("test"), ["migrated seeded ."] * 2)

    def test_a_job_that_migrates_sqlite_in_a_volume_and_spares_the_real_directory(self):
        real = self.put("../home/data/mine.db", "precious").parent
        sql = self.script("import sqlite3, sys; print(*sqlite3.connect(sys.argv[1]).execute(sys.argv[2]))")
        for source in "data", "./state":
            self.convert(f"""
                services:
                  migrate:
                    command: sh -c "rm -f {real}/*; {sql} {real}/app.db 'create table notes (text)'"
                    volumes: ["{source}:{real}"]
                  app:
                    command: sh -c "{sql} /data/app.db 'select count(*) from notes' && sleep 1d"
                    volumes: ["{source}:/data"]
                    depends_on: {{migrate: {{condition: service_completed_successfully}}}}
                  test: {{command: "true"}}
                """)
            before = self.real_files()
            self.run_application()
            self.assertEqual((self.said_by("app"), self.real_files()), (["(0,)"], before))


class OrdinaryProjects(Projects):
    user = NOBODY
