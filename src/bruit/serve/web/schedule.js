// The buttons that inject faults. Each fault is a line of a schedule (scenario_text.h), without its time.
import { element } from "./common.js";
import { brokenAt } from "./film.js";

// The page writes an isolation as `cut n3 <-> others`, so that it remains one when the number of nodes changes.
const othersThan = (node, count) => Array.from({ length: Math.max(count, 2) }, (_, i) => `n${i}`).filter((name) => name !== node).join(",");
export const withPeers = (schedule, count) => schedule.replace(/\b(n\d+) <-> others\b/g, (_, node) => `${node} <-> ${othersThan(node, count)}`);
// The reverse. Between two nodes, a cut is as much that of one link.
export const withoutPeers = (schedule, count) => schedule.replace(/\b(n\d+) <-> (n\d+(?:,n\d+)+)(?![\w,])/g,
  (links, node, peers) => (peers === othersThan(node, count) ? `${node} <-> others` : links));

// What can be done to the chosen nodes (one or two) at a moment: [[title, fault], ...].
function possible(film, time, chosen) {
  const { cut, dead, frozen } = brokenAt(film, time);
  const [a, b] = chosen.map((node) => film.nodes[node]);
  if (chosen.length === 1) {
    return [
      dead.includes(chosen[0]) ? ["Restart", `restart ${a}`] : ["Kill", `kill ${a}`],
      frozen.includes(chosen[0]) ? ["Resume", `resume ${a}`] : ["Pause node", `pause ${a}`],
      ...(film.nodes.length === 1 ? [] : [["Isolate", `cut ${a} <-> others`], ["Heal its links", `mend ${a} <-> others`]]),
    ];
  }
  const isCut = cut.some((link) => chosen.every((node) => link.includes(node)));
  return [
    ["Cut the link", `cut ${a} <-> ${b}`], [`Cut ${a} → ${b}`, `cut ${a} -> ${b}`], [`Cut ${b} → ${a}`, `cut ${b} -> ${a}`],
    ...(isCut ? [["Heal", `mend ${a} <-> ${b}`]] : []),
  ];
}

// Shows buttons for that; `act` is called with the fault, `done` when nobody is chosen any more.
// Whoever has pressed one with the keyboard stays where they were.
export function showPossible(place, film, time, chosen, act, done) {
  const choices = chosen.length > 0 ? possible(film, time, chosen) : [];
  const state = JSON.stringify([chosen, choices]);
  if (place.dataset.state === state) return; // so that a click finds its button while time goes on
  place.dataset.state = state;
  if (chosen.length === 0) {
    place.replaceChildren(element("span", { className: "faint" }, "Click a node to kill, pause or isolate it. Click a second node to select the link between them."));
    return;
  }
  const pressed = [...place.querySelectorAll("button")].indexOf(document.activeElement);
  place.replaceChildren(element("strong", {}, chosen.map((node) => film.nodes[node]).join(" and ")),
    ...choices.map(([title, fault]) => element("button", { type: "button", onclick: () => act(fault) }, title)),
    element("button", { type: "button", onclick: done }, "Done"));
  const buttons = place.querySelectorAll("button");
  if (pressed >= 0) buttons[Math.min(pressed, buttons.length - 1)].focus();
}
