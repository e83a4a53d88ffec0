// The list of runs: sorted by any column, filtered by any word; two of them can be compared.
import { addTokenToHeader, count, element, fetchJson, program, ratio, readableTime, replayCommands, runAddress, runName, shortTime, showError, verdict, withToken, workloadOf } from "./common.js";

addTokenToHeader();

const place = document.getElementById("runs");
const submit = document.getElementById("submit");
const hint = document.getElementById("hint");
const filter = document.getElementById("filter");

const number = (value) => typeof value === "number" ? count(Math.round(value)) : "–";

// A column: its head, what is shown, what it is sorted by. `wide` ones are left out on a phone.
const COLUMNS = [
  { head: "Run", key: (run) => -runs.indexOf(run), cell: (run) => [
    element("a", { href: runAddress(run), className: run.name ? "name" : "", title: readableTime(run.time) }, run.name ?? shortTime(run.time)),
    run.name ? element("div", { className: "faint" }, shortTime(run.time)) : null] },
  { head: "Verdict", key: (run) => verdict(run).textContent, cell: verdictCell },
  { head: "Workload", key: (run) => run.challenge ?? run.workload, cell: (run) => [workloadOf(run)] },
  { head: "Program", key: program, cell: (run) => [element("span", { title: run.program ?? "" }, program(run))] },
  { head: "Nodes", number: true, key: (run) => run.nodes, cell: (run) => [count(run.nodes)] },
  { head: "Rate", number: true, wide: true, key: (run) => run.rate, cell: (run) => [count(run.rate)] },
  { head: "Seed", number: true, wide: true, key: (run) => run.seed, cell: (run) => [String(run.seed ?? "–")] },
  { head: "Operations", number: true, wide: true, key: (run) => run.operations, cell: (run) => [count(run.operations)] },
  { head: "Msgs/op", number: true, key: (run) => run.msgs_per_op, cell: (run) => [ratio(run.msgs_per_op)] },
  { head: "Median ms", number: true, wide: true, key: (run) => run.median_ms, cell: (run) => [number(run.median_ms)] },
  { head: "Worst ms", number: true, key: (run) => run.worst_ms, cell: (run) => [number(run.worst_ms)] },
  { head: "Lost", number: true, key: (run) => run.lost, cell: (run) => [count(run.lost)] },
];

const VERDICTS = ["valid", "invalid", "unknown"];

let runs = [];
let all = 0; // how many there are
let sortedBy = 0;
let descending = true;
const chosen = new Set(); // names

// The verdict, and below it the first reason: the others are on the run's page.
function verdictCell(run) {
  const first = [...(run.why ?? []), ...(run.missed ?? []), ...(run.warnings ?? [])][0];
  return [verdict(run), first ? element("div", { className: "reason", title: first }, first.split("\n")[0]) : null, replayCommands(run)[0] ?? null];
}

function className({ number, wide }) {
  return [number ? "number" : "", wide ? "wide" : ""].filter(Boolean).join(" ");
}

function row(run) {
  const name = runName(run);
  const box = element("input", { type: "checkbox", value: name, checked: chosen.has(name) });
  box.setAttribute("aria-label", `Compare ${name}`);
  const cells = COLUMNS.map((column) => {
    const cell = element("td", { className: className(column) }, ...column.cell(run));
    cell.dataset.head = column.head;
    if (cell.textContent === "–") cell.classList.add("none");
    return cell;
  });
  return element("tr", {}, element("td", { className: "box" }, box), ...cells);
}

function head(column, index) {
  const button = element("button", { type: "button", className: "sort" }, column.head);
  button.addEventListener("click", () => {
    descending = sortedBy === index ? !descending : Boolean(column.number);
    sortedBy = index;
    show();
    place.querySelectorAll("button.sort")[index].focus();
  });
  const cell = element("th", { className: className(column) }, button);
  if (sortedBy === index) cell.setAttribute("aria-sort", descending ? "descending" : "ascending");
  return cell;
}

// Runs without the figure come last, whichever way it goes.
function order(a, b) {
  const { key } = COLUMNS[sortedBy];
  const [left, right] = [key(a), key(b)];
  if ((left ?? null) === null || (right ?? null) === null) return ((left ?? null) === null) - ((right ?? null) === null);
  const rising = typeof left === "number" ? left - right : String(left).localeCompare(String(right));
  return descending ? -rising : rising;
}

// Every term of the filter is somewhere in what the row says. The name of a verdict selects that verdict, and `seed 1`
// and `5 nodes` select exactly that number.
function matches(run) {
  const text = [workloadOf(run), run.name, run.time, readableTime(run.time), program(run), run.program, verdict(run).textContent,
    run.why, run.missed, run.warnings, replayCommands(run)[0]?.title, `seed ${run.seed}`, `${run.nodes} nodes`].flat().join("\n").toLowerCase();
  return [...filter.value.toLowerCase().matchAll(/seed\s+(\d+)(?!\S)|(\d+)\s+nodes?(?!\S)|\S+/g)].every(([term, seed, nodes]) => {
    if (seed) return String(run.seed) === seed;
    if (nodes) return run.nodes === Number(nodes);
    return VERDICTS.includes(term) ? verdict(run).classList.contains(term) : text.includes(term);
  });
}

function show() {
  const shown = runs.filter(matches).sort(order);
  place.replaceChildren(element("table", { className: "runs" },
    element("thead", {}, element("tr", {}, element("th", {}, ""), ...COLUMNS.map(head))),
    element("tbody", {}, ...shown.map(row))));
  if (shown.length === 0) place.append(element("p", { className: "faint" }, "No run matches the filter."));
  if (all > runs.length) place.append(element("p", { className: "faint" }, `These are the newest ${count(runs.length)} of ${count(all)} runs.`));
  heed();
}

function heed() {
  submit.disabled = chosen.size !== 2;
  hint.textContent = chosen.size === 0 || chosen.size === 2 ? "" : `${chosen.size} selected`;
}

document.getElementById("compare").addEventListener("submit", (event) => {
  event.preventDefault();
  if (chosen.size !== 2) return;
  // The older one first: the names end in the time.
  const [a, b] = [...chosen].sort((left, right) => left.split("/")[1].localeCompare(right.split("/")[1]));
  location.href = withToken("/compare", { a, b });
});
place.addEventListener("change", ({ target }) => {
  if (target.type !== "checkbox") return;
  if (target.checked) chosen.add(target.value);
  else chosen.delete(target.value);
  heed();
});
filter.addEventListener("input", show);

try {
  const answer = await fetchJson(withToken("/api/runs"));
  runs = answer.runs;
  all = answer.count;
  if (runs.length === 0) {
    filter.parentElement.hidden = true;
    place.replaceChildren(element("p", {}, `There are no runs in ${answer.store} yet. `, element("code", {}, "bruit test"),
      " and ", element("code", {}, "bruit challenge"), " create runs. You can also open a ", element("a", { href: withToken("/live") }, "live simulation"), "."));
  } else {
    show();
  }
} catch (error) {
  showError(place, error);
}
