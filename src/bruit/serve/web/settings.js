// What can be chosen on the live page: fields, what they say, and the part of the address that keeps
// them (#nodes=50&latency_ms=20), so that a link leads to what somebody has seen.
import { element } from "./common.js";

export const STRATEGIES = {
  rounds: { name: "rounds", what: "batches values for as long as the deadline allows" },
  "batched-tree": { name: "tree in batches", what: "sends batches along a tree on a timer" },
  tree: { name: "tree", what: "sends each value along a tree immediately" },
  "reliable-flood": { name: "flood with retries", what: "every node sends to every node until acknowledged" },
  flood: { name: "flood", what: "every node sends to every node once" },
};
export const strategyNames = Object.fromEntries(Object.entries(STRATEGIES).map(([kind, { name }]) => [kind, name]));

const FIELDS = [
  ["nodes", "Nodes", { value: 25, min: 1, max: 100 }],
  ["rate", "Operations per second", { value: 100, min: 0.1, step: "any" }],
  ["latency_ms", "Latency, ms", { value: 100, min: 0, step: "any" }],
  ["distribution", "Latency distribution", { choices: { constant: "constant", uniform: "uniform", exponential: "exponential" } }],
];
const MORE = [
  ["median_latency_ms", "Median budget, ms", { value: "", min: 1, step: "any", placeholder: "any" }],
  ["flush_ms", "Flush interval, ms", { value: "", min: 1, step: "any", placeholder: "best for the deadline" }],
  ["faults", "Faults", { choices: { none: "none", partition: "partitions", chaos: "all kinds" } }],
  ["network", "Network", { choices: { ideal: "ideal", maelstrom: "Maelstrom" } }],
  ["seconds", "Seconds of load", { value: 12, min: 0.1, max: 120, step: "any" }],
  ["seed", "Seed", { value: 1, min: 0 }],
];

const field = ([name, title, how]) => element("label", {}, element("span", {}, title),
  how.choices
    ? element("select", { id: name }, ...Object.entries(how.choices).map(([value, text]) => element("option", { value }, text)))
    : element("input", { id: name, type: "number", value: how.value, min: how.min ?? "", max: how.max ?? "", step: how.step ?? 1, placeholder: how.placeholder ?? "" }));

// Makes the fields. `changed` is called with the name of one that was.
export function makeForm(form, changed) {
  form.append(...FIELDS.map(field), element("details", {}, element("summary", {}, "More"), ...MORE.map(field)));
  form.addEventListener("submit", (event) => event.preventDefault());
  form.addEventListener("change", (event) => changed(event.target.id));
}

// What was chosen. An empty field is what it was at first, or missing.
export function chosenSettings() {
  const settings = {};
  for (const [name, , how] of [...FIELDS, ...MORE]) {
    const value = document.getElementById(name).value || (how.value ?? "");
    if (value !== "") settings[name] = how.choices ? value : Number(value);
  }
  return settings;
}

const atFirst = (how) => String(how.choices ? Object.keys(how.choices)[0] : how.value);

// The address has what differs from how the page begins: fields, and of `usual` whatever is there.
// Sets the fields, all of them, and returns the others: {left: "tree", ...}. A list repeats its name.
export function readAddress(usual) {
  const address = new URLSearchParams(location.hash.slice(1));
  for (const [name, , how] of [...FIELDS, ...MORE]) {
    document.getElementById(name).value = address.get(name) ?? atFirst(how);
  }
  const others = Object.entries(usual).map(([name, value]) => [name, Array.isArray(value) ? address.getAll(name) : address.get(name) ?? value]);
  return Object.fromEntries(others);
}
export function writeAddress(others, usual) {
  const address = new URLSearchParams();
  for (const [name, , how] of [...FIELDS, ...MORE]) {
    const { value } = document.getElementById(name);
    if (value !== atFirst(how)) address.set(name, value);
  }
  for (const [name, value] of Object.entries(others)) {
    if (Array.isArray(value)) value.forEach((each) => address.append(name, each));
    else if (value !== usual[name]) address.set(name, value);
  }
  history.replaceState(null, "", address.size > 0 ? `#${address}` : location.pathname + location.search);
}
