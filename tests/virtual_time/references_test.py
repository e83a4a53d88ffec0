"""`bruit init` writes references instead of the values of variables, and each run resolves them."""
import gzip
import hashlib
import json

from init_test import InitCase

TOKEN = "made-up 'token' $4711"
# It prints only hashes, so that a token in the store would be bruit's doing.
SHOW = """
import hashlib, json, os, sys, time
words = sys.argv[1:] + [os.environ.get(name, "") for name in ("FROM_FILE", "URL", "PASSED")]
print(json.dumps([hashlib.sha256(word.encode()).hexdigest() for word in words]), flush=True)
time.sleep(0 if os.environ["BRUIT_NODE"] == "test" else 100000)
"""
COMPOSE = """
    services:
      api:
        command: python3 show.py --token=${OF_SHELL} ${FLAGS} "$OF_DOT_ENV"
        env_file: api.env
        environment: &variables ["URL=db://u:${OF_DOT_ENV}@db/$$", PASSED]
        healthcheck: {test: [CMD, test, -n, "${OF_SHELL}"]}
      test:
        command: [python3, show.py, "${OF_SHELL}"]
        depends_on: {api: {condition: service_healthy}}
        env_file: api.env
        environment: *variables
    """


def hashes(*words):
    return [hashlib.sha256(word.encode()).hexdigest() for word in words]


class References(InitCase):
    def set_token(self, token):
        quoted = json.dumps(token).replace("$", "\\$")
        self.put(".env", f"OF_DOT_ENV={quoted}\nPASSED={quoted}\nFLAGS=-a -b\n")
        self.put("api.env", f"FROM_FILE={quoted}\n")
        return {"variables": {"OF_SHELL": token}}

    def assert_no_file_has_the_token(self):
        for path in self.directory.rglob("*"):
            if path.is_file() and not path.name.endswith(".env"):
                content = gzip.decompress(path.read_bytes()) if path.suffix == ".gz" else path.read_bytes()
                self.assertNotIn(b"made-up", content, path)

    def test_each_run_has_the_present_values_and_no_file_has_any(self):
        self.put("show.py", SHOW)
        self.convert(COMPOSE, **self.set_token(TOKEN))
        self.assertNotIn("made-up", self.said)
        for token in TOKEN, 'another made-up "token"':
            self.bruit("test", "--seed", 1, **self.set_token(token))
            variables = [token, f"db://u:{token}@db/$", token]
            self.assertEqual(json.loads(self.said_by("api")[0]),
                             hashes(f"--token={token}", "-a", "-b", token, *variables))
            self.assertEqual(json.loads(self.said_by("test")[0]), hashes(token, *variables))
        self.put("show.py", "import os\nassert os.environ['BRUIT_NODE'] == 'test' or not os.mkdir('started')\n" + SHOW)
        file = self.directory / "bruit.toml"
        file.write_text(file.read_text().replace("version = 2", 'version = 2\nblind-check = "accept"'))
        self.bruit("hunt", "--seed", 1, "--kinds", "kill", "--shrink-tests", 0, status=1, **self.set_token(TOKEN))
        self.assert_no_file_has_the_token()

    def test_the_words_of_an_image_have_references(self):
        self.put("compose.yaml", 'services: {a: {image: a, command: "run --token=${OF_SHELL} $FLAGS"}}')
        file = self.init("--images", **self.set_token(TOKEN))
        self.assertEqual(file["services"]["a"]["command"],
                         ["run", {"expand": "--token=${OF_SHELL}"}, {"expand": "${FLAGS}", "split": True}])
        self.assert_no_file_has_the_token()

    def test_the_environment_replaces_a_missing_file_and_a_missing_value_is_refused(self):
        self.put("show.py", SHOW)
        self.put(".env", "FROM_FILE=made-up\n")
        self.convert("api: python3 show.py\n", "Procfile")
        (self.directory / ".env").unlink()
        self.assertRegex(self.bruit("test", status=254).said,
                         r"line \d+: .*neither .env nor the environment has FROM_FILE")
        self.run_services(variables={"FROM_FILE": "of CI"})
        self.assertEqual(json.loads(self.said_by("api")[0]), hashes("of CI", "", ""))
        self.write(environment={"URL": {"expand": "db://${NO_HOST}"}})
        self.assertIn("neither the environment nor .env has NO_HOST", self.bruit("test", status=254).said)
        self.write(environment={"URL": {"expands": "x"}})
        self.assertIn("not a reference", self.bruit("test", status=254).said)

    def test_an_error_in_an_env_file_does_not_quote_the_value(self):
        self.put(".env", "TOKEN=a${!made-up}\n")
        self.write(environment={"TOKEN": {"env-file": ".env"}})
        said = self.bruit("test", status=254).said
        self.assertIn(".env: line 1: ", said)
        self.assertNotIn("made-up", said)

    def test_a_path_of_the_container_still_becomes_one_of_the_project(self):
        self.put(".env", "DB=sqlite:////app/data/x\nKEYED=/app/data/x?key=made-up\n")
        service = self.convert("services: {a: {command: x, env_file: .env, working_dir: /app, volumes: ['.:/app']}}")
        self.assertEqual(service["services"]["a"]["environment"],
                         {"DB": "sqlite:///./data/x", "KEYED": {"env-file": ".env"}})
