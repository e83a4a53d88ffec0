"""The base of the tests of what ordinary programs expect of a host."""
from project_case import ProjectCase, notes_of


class LinuxCase(ProjectCase):
    def run_load(self, load, services=None, **keys):
        """Returns what the load has printed. It does so in two runs, and without a note."""
        self.write(services, load=load, **keys)
        run = self.last_run = self.run_application("--check-repeat", "--no-report")
        self.assertEqual(run.obstacles, [])
        self.assertEqual([note for note in notes_of(run).splitlines() if note.startswith("test ")], [])
        return self.said_by("test")
