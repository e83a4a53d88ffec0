"""Every key of a service in the Compose Specification, each with a valid value that is not its default."""
from typing import Any

SERVICE_KEYS: dict[str, Any] = {
    "annotations": {"a": "b"}, "attach": False, "blkio_config": {"weight": 300}, "build": ".", "cap_add": ["ALL"],
    "cap_drop": ["ALL"], "cgroup": "host", "cgroup_parent": "parent", "command": "sleep 2d", "configs": ["site"],
    "container_name": "named", "cpu_count": 2, "cpu_percent": 50, "cpu_period": 1000, "cpu_quota": 1000,
    "cpu_rt_period": 1000, "cpu_rt_runtime": 1000, "cpu_shares": 2, "cpus": 0.5, "cpuset": "0",
    "credential_spec": {"file": "a.json"}, "depends_on": ["other"], "deploy": {"replicas": 2},
    "develop": {"watch": [{"path": ".", "action": "rebuild"}]}, "device_cgroup_rules": ["c 1:3 mr"],
    "devices": ["/dev/fuse"], "dns": "10.0.0.1", "dns_opt": ["use-vc"], "dns_search": "example.com",
    "domainname": "example.com", "entrypoint": "env", "env_file": "a.env", "environment": {"A": "1"}, "expose": [80],
    "extends": "other", "external_links": ["outside"], "extra_hosts": ["a=10.0.0.1"], "gpus": "all",
    "group_add": ["mail"], "healthcheck": {"test": "true"}, "hostname": "own", "image": "another", "init": True,
    "ipc": "shareable", "isolation": "default", "label_file": "a.env", "labels": {"a": "b"}, "links": ["other"],
    "logging": {"driver": "none"}, "mac_address": "02:00:00:00:00:01", "mem_limit": "1g", "mem_reservation": "1g",
    "mem_swappiness": 1, "memswap_limit": "1g", "models": ["small"], "network_mode": "host",
    "networks": {"default": {"aliases": ["alias"]}}, "oom_kill_disable": True, "oom_score_adj": 1, "pid": "host",
    "pids_limit": 9, "platform": "linux/s390x", "ports": [80], "post_start": [{"command": "true"}],
    "pre_start": [{"command": "true"}], "pre_stop": [{"command": "true"}], "privileged": True, "profiles": ["tools"],
    "provider": {"type": "cloud"}, "pull_policy": "always", "pull_refresh_after": "1d", "read_only": True,
    "restart": "always", "runtime": "runc", "scale": 2, "secrets": ["token"], "security_opt": ["no-new-privileges"],
    "shm_size": "1g", "stdin_open": True, "stop_grace_period": "1s", "stop_signal": "SIGINT",
    "storage_opt": {"size": "1G"}, "sysctls": {"net.core.somaxconn": 1}, "tmpfs": "/scratch", "tty": True,
    "ulimits": {"nofile": 99}, "use_api_socket": True, "user": "app", "userns_mode": "host", "uts": "host",
    "volumes": ["data:/data"], "volumes_from": ["other"], "working_dir": "/app"}
# The project needs these files.
FILES = {"a.env": "A=1\n", "Dockerfile": "FROM x\nENV BUILT=1\n"}


def project_with(keys: dict[str, Any]) -> dict[str, Any]:
    """The service `web` has the keys."""
    plain = {"image": "shop", "command": "sleep 1d"}
    return {"services": {"web": plain | keys, "other": plain}, "volumes": {"data": {}},
            "secrets": {"token": {"file": "a.env"}}, "configs": {"site": {"file": "a.env"}},
            "models": {"small": {"model": "small"}}}
