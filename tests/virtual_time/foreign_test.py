"""A node that was built for another operating system or processor is named as such, with the remedy."""
import struct
import subprocess

from harness import BRUIT, IS_ARM64, Case

OWN, OTHER = ("arm64", "x86-64") if IS_ARM64 else ("x86-64", "arm64")
REMEDY = f"GOOS=linux GOARCH={'arm64' if IS_ARM64 else 'amd64'} go build"
FOREIGN_ELF = b"\x7fELF\x02\x01\x01" + bytes(9) + struct.pack("<HH", 2, 62 if IS_ARM64 else 183)
HEADERS = {b"\xcf\xfa\xed\xfe\x0c\x00\x00\x01": "macOS", b"\xca\xfe\xba\xbe\x00\x00\x00\x02": "macOS",
           b"MZ\x90\x00": "Windows", FOREIGN_ELF: f"Linux on {OTHER}"}
COMMANDS = [["test"], ["test", "--virtual-time"], ["hunt", "--tests", "2"]]


class ForeignPrograms(Case):
    def error_of(self, header, command, *wrapper, mode=0o755):
        node = self.directory / "node"
        node.write_bytes(header.ljust(4096, b"\0"))
        node.chmod(mode)
        ended = subprocess.run([*wrapper, BRUIT, *command, "-w", "echo", "--bin", node], cwd=self.directory,
                               stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=300)
        self.assertIn(ended.returncode, (2, 254, 255), ended.stdout)  # never a verdict on the node
        return " ".join(ended.stdout.split())

    def assert_names(self, target, error):
        self.assertIn(f"It is a program for {target}, but bruit runs on Linux on {OWN}.", error)
        self.assertIn(REMEDY, error)

    def test_each_command_names_the_target(self):
        for header, target in HEADERS.items():
            for command in COMMANDS:
                with self.subTest(target=target, command=command):
                    self.assert_names(target, self.error_of(header, command))

    def test_chmod_is_not_the_advice_for_a_foreign_program(self):
        error = self.error_of(b"MZ\x90\x00", ["test"], mode=0o644)
        self.assert_names("Windows", error)
        self.assertNotIn("chmod", error)

    def test_a_class_file_is_not_taken_for_a_program_of_macos(self):
        self.assertNotIn("macOS", self.error_of(b"\xca\xfe\xba\xbe\x00\x00\x00\x3d", ["test"]))

    def test_a_program_that_fails_under_an_emulator(self):
        """Docker on a Mac starts such a program. From Linux 6.7 on, a user namespace has its own list of emulators."""
        formats = self.directory / "formats"
        formats.mkdir()
        magic = "".join(f"\\x{byte:02x}" for byte in FOREIGN_ELF)
        script = 'mount -t binfmt_misc none "$1" && printf %s "$2" > "$1/register" && shift 2 && exec "$@"'
        wrapper = ["unshare", "--map-root-user", "--mount", "sh", "-c", script, "sh", formats,
                   f":emulator:M::{magic}::/bin/false:"]
        if subprocess.run([*wrapper, "true"], capture_output=True).returncode != 0:
            self.skipTest("this system has no private list of emulators")
        for command in COMMANDS:
            with self.subTest(command):
                error = self.error_of(FOREIGN_ELF, command, *wrapper)
                self.assertIn("exited with status 1", error)
                self.assert_names(f"Linux on {OTHER}", error)
