"""Draws the pictures of docs/broadcast/rounds.md: pictures.py BRUIT FOLDER.

Each is a run of `bruit sim` with a schedule of its own, drawn from its trace: a line for each node, time
to the right, an arrow for each message between nodes.
"""
import json
import os
import subprocess
import sys
import tempfile

WIDTH, LEFT, RIGHT, TOP, ROW = 860, 44, 16, 44, 46
STYLE = """
text { font: 15px system-ui, sans-serif; fill: #1d1f21 } .faint { fill: #6b7075 } .small { font-size: 13px }
.node { stroke: #b9bcc0 } .gather { stroke: #c4530a; fill: #c4530a } .scatter { stroke: #1f6feb; fill: #1f6feb }
.push { stroke: #7a49c9; fill: #7a49c9 } .other { stroke: #8a9096; fill: #8a9096 } .lost { stroke: #c4302b; fill: #c4302b }
line.message { stroke-width: 1.6 } .shown { fill: #2f9e6e } .asked { fill: none; stroke: #2f9e6e; stroke-width: 2 }
.fault { fill: #c4302b; opacity: 0.1 } .paper { fill: #fdfdfc }
@media (prefers-color-scheme: dark) {
  text { fill: #e4e6e8 } .faint { fill: #9aa1a8 } .node { stroke: #4a5057 } .gather { stroke: #f29145; fill: #f29145 }
  .scatter { stroke: #6ea8fe; fill: #6ea8fe } .push { stroke: #b794f4; fill: #b794f4 } .lost { stroke: #ff7b72; fill: #ff7b72 }
  .fault { fill: #ff7b72 } .paper { fill: #15171a }
}"""

# name: (flags, schedule, from, to in milliseconds, [(fault's nodes, from, to, text)])
PICTURES = {
    "1-alone": ("--max-latency 600ms", ["2s client 3 broadcast"], 1950, 2350, []),
    "2-round": ("--max-latency 600ms", [f"{2000 + 47 * i}ms client {(3 * i + 1) % 5} broadcast" for i in range(40)], 2900, 3800, []),
    "3-no-time": ("--max-latency 105ms --median-latency 105ms",
                  [f"{2000 + 150 * i}ms client {(3 * i + 1) % 5} broadcast" for i in range(12)], 2540, 3060, []),
    "4-root-dies": ("--max-latency 600ms", [f"{2000 + 90 * i}ms client {1 + i % 4} broadcast" for i in range(30)] + ["3s kill n0"],
                    2900, 4700, [(["n0"], 3000, 4700, "n0 has crashed")]),
    "5-heal": ("--max-latency 600ms", [f"{2000 + 100 * i}ms client {i % 5} broadcast" for i in range(30)]
               + ["2.5s cut n3,n4 <-> n0,n1,n2", "4s mend n3,n4 <-> n0,n1,n2"], 3600, 5100, [(["n3", "n4"], 3600, 4000, "cut off")]),
}


def trace(bruit, flags, schedule):
    faults = [line for line in schedule if " client " not in line]
    operations = [line for line in schedule if " client " in line]
    with tempfile.NamedTemporaryFile("w", suffix=".txt") as file:
        file.write("scenario 1\n" + "\n".join(faults + operations) + "\n")
        file.flush()
        command = f"{bruit} sim --node-count 5 --latency 100 --network ideal --time-limit 6 --seed 1 --schedule {file.name} --trace -"
        lines = subprocess.run(command.split() + flags.split(), capture_output=True, text=True, check=True).stdout
    return [json.loads(line) for line in lines.splitlines() if line.startswith("{")]


def draw(events, start, end, faults):
    names = events[0]["nodes"]
    x = lambda time: LEFT + (WIDTH - LEFT - RIGHT) * (time - start) / (end - start)
    y = lambda node: TOP + ROW * names.index(node)
    parts = []
    for nodes, begin, finish, text in faults:
        parts.append(f'<rect class="fault" x="{x(begin):.1f}" y="{y(nodes[0]) - 16}" width="{x(finish) - x(begin):.1f}" height="{ROW * (len(nodes) - 1) + 32}"/>'
                     f'<text class="faint small" x="{x(finish) - 6:.1f}" y="{y(nodes[0]) - 3}" text-anchor="end">{text}</text>')
    for name in names:
        parts.append(f'<line class="node" x1="{LEFT}" x2="{WIDTH - RIGHT}" y1="{y(name)}" y2="{y(name)}"/><text x="8" y="{y(name) + 4}">{name}</text>')
    step = 100 if end - start <= 1000 else 200
    for time in range((start // step + 1) * step, end, step):
        parts.append(f'<text class="faint small" x="{x(time):.1f}" y="{y(names[-1]) + 37}" text-anchor="middle">{time / 1000:.1f} s</text>')
    ended = {event["id"]: event for event in events if event["event"] in ("received", "lost")}
    count = 0
    seen = set()
    for event in events:
        if event["event"] != "sent" or event["from"] not in names or event["to"] not in names:
            continue
        end_of = ended.get(event["id"])
        if end_of is None or end_of["at"] <= start or event["at"] >= end:
            continue
        count += start <= event["at"] < end
        kind = event["body"]["type"]
        shown = "lost" if end_of["event"] == "lost" else kind if kind in ("gather", "scatter", "push") else "other"
        seen.add((shown, "lost" if shown == "lost" else kind))
        x0, y0 = x(event["at"]), y(event["from"])
        arrives = end_of["at"] if shown != "lost" else event["at"] + 60
        x1, y1 = x(arrives), y(event["to"])
        if shown == "lost":
            y1 = y0 + (y1 - y0) * 0.6
        marker = f'<circle clip-path="url(#within)" class="lost" cx="{x1:.1f}" cy="{y1:.1f}" r="2.5"/>' if shown == "lost" else ""
        parts.append(f'<line clip-path="url(#within)" class="message {shown}" x1="{x0:.1f}" y1="{y0:.1f}" x2="{x1:.1f}" y2="{y1:.1f}"'
                     + (f' marker-end="url(#{shown})"/>' if shown != "lost" else "/>") + marker)
    for event in events:
        if event["event"] == "visible" and start <= event["at"] < end:
            parts.append(f'<circle class="shown" cx="{x(event["at"]):.1f}" cy="{y(event["node"])}" r="3.6"/>')
        if event["event"] == "operation" and event.get("f") == "broadcast" and event.get("type") == "invoke" and start <= event["at"] < end:
            node = event.get("node") or names[int(event["process"]) % len(names)]
            parts.append(f'<circle class="asked" cx="{x(event["at"]):.1f}" cy="{y(node)}" r="7"/>')
    key = [("asked", "a client's value"), ("shown", "delivered")] + sorted(seen)
    place = LEFT
    for shown, text in key:
        mark = f'<circle class="{shown}" cx="{place + 5}" cy="14" r="{5 if shown == "asked" else 4}"/>'
        parts.append(mark + f'<text class="small" x="{place + 15}" y="18">{text}</text>')
        place += 32 + 7.1 * len(text)
    parts.append(f'<text class="faint small" x="{WIDTH - RIGHT}" y="18" text-anchor="end">{count} messages</text>')
    height = y(names[-1]) + 46
    heads = "".join(f'<marker id="{kind}" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="6" markerHeight="6" orient="auto">'
                    f'<path class="{kind}" d="M0,1L7,4L0,7Z"/></marker>' for kind in ("gather", "scatter", "push", "other"))
    within = f'<clipPath id="within"><rect x="{LEFT}" y="0" width="{WIDTH - LEFT - RIGHT + 8}" height="{height}"/></clipPath>'
    return (f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" width="{WIDTH}" height="{height}">'
            f"<style>{STYLE}</style><defs>{heads}{within}</defs>"
            f'<rect class="paper" width="{WIDTH}" height="{height}"/>' + "\n".join(parts) + "</svg>\n")


if __name__ == "__main__":
    bruit, folder = sys.argv[1:]
    os.makedirs(folder, exist_ok=True)
    for name, (flags, schedule, start, end, faults) in PICTURES.items():
        with open(os.path.join(folder, f"{name}.svg"), "w") as file:
            file.write(draw(trace(bruit, flags, schedule), start, end, faults))
