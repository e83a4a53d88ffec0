"""The commands of docs/agent/deployment.md. scripts/check-containers provides `docker` and the other programs."""
import json
import os
import re
import secrets
import shutil
import socket
import subprocess
import tempfile
import threading
import time
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def recipe(page, name):
    text = (ROOT / "docs" / page).read_text()
    return re.search(rf"<!-- test: not here, recipe {name} -->\n```sh\n(.*?)```", text, re.S)[1]


class Commands(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.environment = dict(os.environ, HOME=str(self.directory))
        shutil.copytree(ROOT / "deploy", self.directory / "deploy",
                        ignore=shutil.ignore_patterns("cluster.key", "password"))

    def shell(self, commands, directory=None, check=True, timeout=300):
        ended = subprocess.run(["bash", "-eo", "pipefail", "-c", commands], cwd=directory or self.directory,
                               env=self.environment, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                               timeout=timeout, check=False)
        if check:
            self.assertEqual(ended.returncode, 0, ended.stdout[-4000:] + ended.stderr[-4000:])
        return ended

    def enter_own_network(self):
        self.assertEqual([name for _, name in socket.if_nameindex() if name.startswith(("eth", "en", "wl"))], [],
                         "this test needs a network namespace of its own")
        self.shell("ip link set lo up")

    def start(self, command, probe):
        log = self.directory / f"{command.split()[0]}.log"
        with log.open("w") as output:
            process = subprocess.Popen(command.split(), cwd=self.directory, env=self.environment, stdout=output,
                                       stderr=output)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        deadline = time.monotonic() + 120
        while self.shell(probe, check=False).returncode != 0:
            self.assertTrue(process.poll() is None and time.monotonic() < deadline, log.read_text()[-4000:])
            time.sleep(0.5)


class Images(Commands):
    def test_both_images_build_in_this_clone_and_run(self):
        self.shell(recipe("agent/deployment.md", "image"), ROOT, timeout=7200)
        libraries = self.shell("docker run --rm --entrypoint ldd bruit-agent /usr/bin/bruit-agent").stdout
        self.assertIn("mimalloc", libraries)
        build, run = recipe("install.md", "image").replace("podman ", "docker ").splitlines()
        self.shell(build, ROOT, timeout=7200)
        shutil.copy(ROOT / "examples/broadcast.py", self.directory / "node.py")
        self.assertIn("Everything looks good", self.shell(run).stdout)


class Compose(Commands):
    def run_health_checks(self, done):
        """Podman leaves their timers to systemd, which this machine may lack."""
        while not done.wait(1):
            self.shell("docker ps --quiet | xargs -r -n 1 docker healthcheck run", check=False)

    def test_a_key_outlasts_the_containers(self):
        self.enter_own_network()
        self.environment["DOCKER_HOST"] = f"unix://{self.directory}/podman.sock"
        self.start(f"docker system service --time 0 {self.environment['DOCKER_HOST']}", "test -S podman.sock")
        done = threading.Event()
        checker = threading.Thread(target=self.run_health_checks, args=[done])
        checker.start()
        self.addCleanup(checker.join)
        self.addCleanup(done.set)
        deploy = self.directory / "deploy"
        self.addCleanup(self.shell, "docker compose down --volumes", deploy)

        self.assertEqual(self.shell(recipe("agent/deployment.md", "compose")).stdout.count("alive"), 3)
        before = self.shell("docker ps --quiet").stdout.split()
        self.shell("docker compose exec a bruit-agent set colour blue --wait-durable 2", deploy)
        self.shell("docker compose down && docker compose up --detach --wait", deploy)
        self.assertEqual(set(before) & set(self.shell("docker ps --quiet").stdout.split()), set())
        members = json.loads(self.shell("docker compose exec b bruit-agent members --json", deploy).stdout)
        self.assertCountEqual([member["name"] for member in members], "abc")
        # The image has no Redis client, but bash can connect.
        password = (deploy / "password").read_text().strip()
        self.environment["REQUESTS"] = f"AUTH {password}\r\nGET colour\r\nQUIT\r\n"
        client = "docker compose exec --env REQUESTS=\"$REQUESTS\" a bash -c"
        replies = self.shell(client + """ 'exec 3<> /dev/tcp/c/6379; printf %s "$REQUESTS" >&3; cat <&3'""", deploy)
        self.assertEqual(replies.stdout.split(), ["+OK", "$4", "blue", "+OK"])

        save, restore = recipe("agent/backup.md", "compose").splitlines()
        self.shell(f"{save}\ndocker compose exec a bruit-agent del colour\n{restore}", deploy)
        self.assertEqual(self.shell("docker compose exec c bruit-agent get colour", deploy).stdout, "blue\n")


class Kubernetes(Commands):
    def start_api_server(self):
        self.enter_own_network()
        self.start("etcd --data-dir etcd --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls "
                   "http://127.0.0.1:2379", "exec 3<> /dev/tcp/127.0.0.1/2379")
        token = secrets.token_hex()
        (self.directory / "tokens.csv").write_text(f"{token},admin,admin,system:masters\n")
        self.environment["KUBECONFIG"] = str(self.directory / "kubeconfig")
        self.shell(f"""
            openssl genrsa -out accounts.key 2048
            kubectl config set-cluster test --server https://127.0.0.1:6443 --insecure-skip-tls-verify
            kubectl config set-credentials admin --token {token}
            kubectl config set-context test --cluster test --user admin
            kubectl config use-context test""")
        self.start("kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 "
                   "--cert-dir certificates "
                   "--advertise-address 192.0.2.1 --service-cluster-ip-range 10.96.0.0/24 --token-auth-file tokens.csv "
                   "--service-account-key-file accounts.key --service-account-signing-key-file accounts.key "
                   "--service-account-issuer https://127.0.0.1:6443", "kubectl get namespace default")

    def test_an_api_server_accepts_the_manifest_without_a_warning(self):
        self.start_api_server()
        self.shell("kubectl label namespace default pod-security.kubernetes.io/warn=restricted")
        # A reader has the program. Here it is in the image.
        program = 'bruit-agent() { docker run --rm --network none --user 0 -v "$PWD:/work" -w /work bruit-agent "$@"; }'
        ended = self.shell(program + "\n" + recipe("agent/deployment.md", "kubernetes"))
        self.assertNotIn("Warning", ended.stderr)
        self.assertRegex(ended.stdout, r"bruit-agent +0/3")
        password = self.shell("kubectl get secret bruit-agent --output jsonpath={.data.password} | base64 --decode")
        self.assertRegex(password.stdout, r"\A\S+\Z")

        manifest = (ROOT / "deploy/kubernetes.yaml").read_text()
        for right, wrong, sign in ("readinessProbe", "readynessProbe", "unknown field"), ("[ALL]", "[]", "PodSecurity"):
            (self.directory / "wrong.yaml").write_text(manifest.replace(right, wrong))
            self.assertIn(sign, self.shell("kubectl apply --filename wrong.yaml", check=False).stderr)

    def test_an_api_server_accepts_the_job_of_a_search(self):
        self.start_api_server()
        shutil.copytree(ROOT / "examples/shards", self.directory / "examples/shards")
        self.assertNotIn("Warning", self.shell(recipe("workbench/continuous-integration.md", "kubernetes")).stderr)
        job = json.loads(self.shell("kubectl get job bruit-hunt --output json").stdout)["spec"]
        self.assertEqual((job["completionMode"], job["backoffLimitPerIndex"]), ("Indexed", 0))


if __name__ == "__main__":
    unittest.main()
