"""Draws docs/pictures/architecture.svg: the parts of bruit and the rooms of the workbench, by what their READMEs allow.

    architecture.py SOURCE [--check]     SOURCE: src/bruit. --check: draws nothing, and fails if the picture is another

An arrow leads from a room to one that it may use. Where others lead there too, it is left out. All point down. Rooms within a
room are drawn as one with it.
"""
import re
import sys
from pathlib import Path

CENTRE, WIDTH, HEIGHT, ROW = 430, 120, 26, 40
# Where each stands: the middle of its box, and its row from below.
PLACES = {
    "text": (500, -1), "core": (500, 0), "maelstrom": (CENTRE, 1), "platform": (690, 0.9), "journal": (815, 2),
    "node": (190, 2), "mesh": (800, 3), "agent": (800, 4), "sandbox": (85, 1.6),
    "basics": (CENTRE, 2), "checkers": (CENTRE, 3), "workbench/options": (CENTRE, 4.2),
    "workbench/network": (CENTRE, 5.2), "workbench/faults": (CENTRE, 6.2), "workbench/record": (580, 7.2),
    "workbench/trace": (CENTRE, 7.2), "workbench/nodes": (280, 8.2), "workbench/warnings": (CENTRE, 8.2),
    "workbench/workloads": (CENTRE, 9.2), "workbench/engine": (CENTRE, 10.2), "workbench/judge": (CENTRE, 11.2),
    "workbench/runs": (CENTRE, 12.2), "simulator": (CENTRE, 13.4), "report": (640, 13.4), "search": (CENTRE, 14.4),
    "application": (130, 15.4), "simulation": (330, 15.6), "serve": (640, 15.4),
    "cli": (CENTRE, 17.4), "terminal": (930, 3), "node/program": (915, 14.8),
}
WIDE = {"core": 980, "text": 980}
NOTES = {"core": "core: broadcast as state machines, without clock, randomness or I/O", "node/program": "node/program"}
TOP = 17.4 * ROW + 36
STYLE = """
text { font: 14px system-ui, sans-serif; fill: #1d1f21; text-anchor: middle } .paper { fill: #fdfdfc }
.part { fill: #e6effd; stroke: #1f6feb } .room { fill: #fdfdfc; stroke: #8a9096 } .workbench { fill: #f0f2f4 }
.arrow { fill: none; stroke: #6b7075; stroke-width: 1.3; marker-end: url(#head) } .head { fill: #6b7075 }
@media (prefers-color-scheme: dark) {
  text { fill: #e4e6e8 } .paper { fill: #15171a } .part { fill: #1c2b45; stroke: #6ea8fe }
  .room { fill: #15171a; stroke: #6b7075 } .workbench { fill: #22262b } .arrow { stroke: #9aa1a8 } .head { fill: #9aa1a8 }
}"""


def part_of(room):
    """Rooms of the workbench and of the node are drawn one by one, other parts as a whole."""
    return "/".join(room.split("/")[:2 if room.startswith(("workbench/", "node/")) else 1])


def read_rooms(source):
    uses = {}
    for readme in sorted(source.glob("*/**/README.md")):
        room = part_of(readme.parent.relative_to(source).as_posix())
        if room == "workbench":  # only an index of its rooms
            continue
        allowed = re.search(r"^May use: (.+)\.$", readme.read_text(), re.M)[1]
        uses.setdefault(room, set()).update(part_of(name) for name in allowed.split(", ") if name != "nothing")
    return {room: used - {room} for room, used in uses.items()}


def arrows(uses):
    def reached(room):
        return uses[room].union(*(reached(used) for used in uses[room]))

    return [(room, used) for room in uses for used in sorted(uses[room])
            if not any(used in reached(other) for other in uses[room])]


def box(room):
    x, row = PLACES[room]
    width, y = WIDE.get(room, WIDTH), TOP - row * ROW
    return x - width / 2, x + width / 2, y - HEIGHT / 2, y + HEIGHT / 2


def path(user, used):
    """Straight down if one stands above the other; else with one corner, beside the column in the middle."""
    (left, right, _, bottom), (used_left, used_right, top, _) = box(user), box(used)
    (x, _), (used_x, _) = PLACES[user], PLACES[used]
    low, high = max(left, used_left), min(right, used_right)
    if low < high:
        return f"M{(low + high) / 2:g} {bottom:g}V{top:g}"
    if used_x == CENTRE:
        return f"M{x:g} {bottom:g}V{top + HEIGHT / 2:g}H{used_right if x > used_x else used_left:g}"
    return f"M{right if used_x > x else left:g} {bottom - HEIGHT / 2:g}H{used_x:g}V{top:g}"


def draw(uses):
    _, _, top, _ = box("workbench/runs")
    _, _, _, bottom = box("workbench/options")
    lines = [f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 1000 {TOP + ROW + 24:g}">',
             "<title>The modules of bruit and of its workbench</title>", f"<style>{STYLE}</style>",
             '<marker id="head" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="7" markerHeight="7" orient="auto">'
             '<path class="head" d="M0 0L8 4L0 8z"/></marker>',
             '<rect class="paper" width="100%" height="100%"/>',
             f'<rect class="workbench" x="205" y="{top - 9:g}" width="450" height="{bottom - top + 16:g}" rx="8"/>',
             f'<text x="255" y="{bottom - 6:g}">workbench</text>']
    for user, used in arrows(uses):
        if PLACES[user][1] <= PLACES[used][1]:
            sys.exit(f"architecture.py: {user} may use {used}, and so must stand above it: see PLACES")
        lines.append(f'<path class="arrow" d="{path(user, used)}"/>')
    for room in uses:
        left, right, top, bottom = box(room)
        lines.append(f'<rect class="{"room" if "/" in room else "part"}" x="{left:g}" y="{top:g}" width="{right - left:g}" '
                     f'height="{HEIGHT}" rx="5"/>')
        lines.append(f'<text x="{(left + right) / 2:g}" y="{bottom - 8:g}">{NOTES.get(room, room.split("/")[-1])}</text>')
    return "\n".join([*lines, "</svg>", ""])


def main():
    uses = read_rooms(Path(sys.argv[1]))
    if uses.keys() != PLACES.keys():
        sys.exit(f"architecture.py: PLACES must have the rooms that there are; not so: {', '.join(uses.keys() ^ PLACES.keys())}")
    picture = Path(__file__).resolve().parents[2] / "docs/pictures/architecture.svg"
    if "--check" not in sys.argv:
        picture.write_text(draw(uses))
    elif picture.read_text() != draw(uses):
        sys.exit("docs/pictures/architecture.svg shows other rooms or arrows than the READMEs allow: scripts/manual/architecture.py src/bruit draws it again")


if __name__ == "__main__":
    main()
