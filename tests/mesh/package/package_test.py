"""Builds the program of docs/library/mesh.md against the installed package, and runs three members.

    package_test.py SOURCE BUILD CMAKE CXX
"""

import os
import pathlib
import re
import secrets
import shutil
import socket
import subprocess
import sys
import tempfile


def free_addresses(count):
    servers = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    addresses = [f"127.0.0.1:{server.getsockname()[1]}" for server in servers]
    for server in servers:
        server.close()
    return addresses


def build(work, source, tree, cmake, compiler):
    page = (pathlib.Path(source) / "docs/library/mesh.md").read_text()
    for language, name in (("cpp", "chat.cpp"), ("cmake", "CMakeLists.txt")):
        (work / name).write_text(re.search(f"```{language}\n(.*?)```", page, re.S)[1])
    prefix = work / "prefix"
    for arguments in (["--install", tree, "--prefix", prefix, "--component", "library"],
                      ["-S", work, "-B", work / "build", f"-DCMAKE_PREFIX_PATH={prefix}",
                       f"-DCMAKE_CXX_COMPILER={compiler}"],
                      ["--build", work / "build"]):
        subprocess.run([cmake, *arguments], check=True, stdout=subprocess.DEVNULL)
    if not shutil.which("pkg-config"):
        return [work / "build/chat"] * 3
    search = f"{next(prefix.rglob('bruit-mesh.pc')).parent}:{os.environ.get('PKG_CONFIG_PATH', '')}"
    flags = subprocess.check_output(["pkg-config", "--cflags", "--libs", "bruit-mesh"], text=True,
                                    env={**os.environ, "PKG_CONFIG_PATH": search})
    subprocess.run([compiler, "chat.cpp", "-o", "chat", *flags.split()], check=True, cwd=work)
    return [work / "build/chat", work / "build/chat", work / "chat"]


def main():
    with tempfile.TemporaryDirectory() as directory:
        work = pathlib.Path(directory)
        programs = build(work, *sys.argv[1:])
        (work / "cluster.key").write_text(secrets.token_hex(32) + "\n")
        addresses = free_addresses(3)
        members = [subprocess.Popen([program, name, address, addresses[0]], cwd=work, text=True, stdin=subprocess.PIPE,
                                    stdout=subprocess.PIPE)
                   for program, name, address in zip(programs, "abc", addresses)]
        for name, member in zip("abc", members):
            print("from", name, file=member.stdin, flush=True)
        for member in members:
            assert sorted(member.stdout.readline() for _ in members) == ["from a\n", "from b\n", "from c\n"]
        for member in members:
            member.communicate()
            assert member.returncode == 0
        print("three members exchanged their lines and left")


main()
