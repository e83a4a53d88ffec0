// Two clusters under the same load, with the same faults and the same deadline, and what each costs.
//
// A whole test is simulated in milliseconds, and this page is the player of both films. What somebody
// does to a cluster at some moment becomes a line of the schedule, and both run again with it: what
// was before that moment comes out the same, so the films go on from there.
import { ClusterPanel } from "./cluster_panel.js";
import { count, duration, element, milliseconds, ratio, withToken } from "./common.js";
import { addCopyBox } from "./copy.js";
import { countUpTo, makeFilm, nextEvent } from "./film.js";
import { drawFrontier } from "./frontier_view.js";
import { showPossible, withoutPeers, withPeers } from "./schedule.js";
import { chosenSettings, makeForm, readAddress, STRATEGIES, strategyNames, writeAddress } from "./settings.js";
import { frontier, pages, simulate } from "./simulator.js";
import { drawTraffic } from "./traffic_view.js";

const at = (id) => document.getElementById(id);
const DEADLINE = { least: 20, most: 10_000 }; // milliseconds
const USUAL = { left: "tree", right: "rounds", deadline: "600", schedule: [] };
const MESSAGES = 400_000; // that a film is simulated for, about
const NODES = 100; // that a simulation may have
const OPERATIONS = 20_000; // that a simulation may have

let deadline = Number(USUAL.deadline); // milliseconds
let ownFaults = []; // schedules that were typed, and a line for each click; the simulation adds them to the random faults
let accepted = { ownFaults, random: "none" }; // the faults of the address, to which a refused change of them returns
let now = 1e6; // microseconds; at first when messages are under way
let playing = false;
let looping = true; // until somebody takes the film into their hands
let chosen = []; // up to two nodes
let asked = 0; // only the answers to the latest question count
let asking = null; // while there is one without an answer
let curves = { of: "", found: new Map(), bound: [] };
let frontierScale = null;

const hands = {
  onStrategy: () => { retuned = ""; run(); },
  onNode: (node) => {
    if (node < 0) chosen = [];
    else chosen = chosen.includes(node) ? chosen.filter((one) => one !== node) : [...chosen, node].slice(-2);
    takeOver();
    moveTo(now);
  },
  onStep: (direction, stays) => {
    if (!isReady()) return;
    const { length } = films()[0].nodes;
    const first = stays ? chosen.slice(0, 1) : [];
    let node = chosen.at(-1) ?? (direction > 0 ? -1 : length);
    do node = (node + direction + length) % length; while (first.includes(node) && length > 1);
    chosen = [...new Set([...first, node])];
    takeOver();
    moveTo(now);
  },
};
const panels = [new ClusterPanel(at("left"), USUAL.left, hands), new ClusterPanel(at("right"), USUAL.right, hands)];
const commands = ["left", "right"].map((side) => addCopyBox(at("copies"), `${side}_command`, `command of the ${side} cluster`, 4));
const link = addCopyBox(at("copies"), "link", "link", 2);
const films = () => panels.map((panel) => panel.film);
const isReady = () => films().every((film) => film !== null);

// --- What is asked for ---

// The batch timeout that costs least of those that keep the deadline; the shortest if none does.
let retuned = "";
function batchTimeout(settings) {
  if (settings.flush_ms) return settings.flush_ms;
  const points = curves.found.get("batched-tree")?.points ?? [];
  const inTime = points.filter((point) => point.latency_ms <= deadline);
  const best = inTime.sort((a, b) => a.msgs_per_op - b.msgs_per_op)[0] ?? points[0];
  return best?.setting_ms ?? Math.max(1, settings.latency_ms / 4);
}

// Floods of large clusters, and whatever is asked for often, are shown for a shorter time.
function secondsOf(settings) {
  const { nodes, rate, seconds } = settings;
  const most = Math.max(...panels.map(({ strategy }) => ({ flood: nodes * nodes / 2, "reliable-flood": nodes * nodes })[strategy] ?? nodes));
  return Math.max(0.5, Math.min(seconds, OPERATIONS / rate, MESSAGES / most / rate));
}

function requestOf(strategy) {
  const settings = chosenSettings();
  return { ...settings, strategy, max_latency_ms: deadline, seconds: secondsOf(settings),
    own_faults: ownFaults.map((schedule) => withPeers(schedule, Math.min(settings.nodes, NODES))),
    median_latency_ms: settings.median_latency_ms ?? deadline, flush_ms: batchTimeout(settings) };
}

const showError = (error) => { at("error").textContent = error ? String(error.message ?? error) : ""; };

// Who drags the deadline asks faster than large clusters are simulated: of what was asked meanwhile
// only the latest is simulated next.
function run() {
  ++asked;
  return (asking ??= answerLatest());
}

async function answerLatest() {
  try {
    for (let question = 0; question !== asked;) await answer(question = asked);
  } finally {
    asking = null;
  }
}

async function answer(question) {
  try {
    const answers = await Promise.all(panels.map((panel) => simulate(requestOf(panel.strategy))));
    if (question !== asked) return;
    showError();
    // Only now, so that a reload after a refusal shows the last scene.
    writeAddress({ left: panels[0].strategy, right: panels[1].strategy, deadline: String(deadline), schedule: ownFaults }, USUAL);
    accepted = { ownFaults, random: at("faults").value };
    at("schedule").value = answers[1].schedule;
    commands.forEach((box, i) => { box.value = answers[i].command; });
    link.value = location.origin + location.pathname + location.hash; // The query may have the server's token.
    showOmissions(answers[1]);
    panels.forEach((panel, i) => panel.take(makeFilm(answers[i]), deadline));
    chosen = chosen.filter((node) => node < answers[0].nodes.length);
    showRun();
    explore();
  } catch (error) {
    if (question !== asked) return;
    showError(error);
    document.querySelector("main").classList.add("refused");
    play(false);
    if (ownFaults !== accepted.ownFaults) at("faults").value = accepted.random;
    ({ ownFaults } = accepted);
    if (!isReady()) at("schedule").value = ownFaults.join("\n"); // so that those of a link can be corrected
  }
}

// All strategies on this network, one after the other; ours comes first, and the bound with it.
async function explore() {
  const { nodes, rate, latency_ms, distribution, network, seed } = chosenSettings();
  const network_of = { nodes, rate, latency_ms, distribution, network, seed };
  const key = JSON.stringify(network_of);
  if (curves.of === key) return showFrontier();
  const mine = (curves = { of: key, found: new Map(), bound: [] });
  try {
    for (const strategy of Object.keys(STRATEGIES)) {
      const { points, bound } = await frontier({ ...network_of, strategy });
      if (curves !== mine) return;
      mine.found.set(strategy, { strategy, points });
      mine.bound = bound;
      showFrontier();
      if (strategy === "batched-tree") retune();
    }
    document.documentElement.dataset.frontier = "complete";
  } catch (error) {
    if (curves === mine) showError(error);
  }
}

// Once it is known how long batches may wait, a cluster that has them runs with that.
function retune() {
  if (!panels.some((panel) => panel.strategy === "batched-tree")) return;
  const best = `${deadline} ${batchTimeout(chosenSettings())}`;
  if (retuned === best) return;
  retuned = best;
  run();
}

// --- What is shown ---

function showRun() {
  document.querySelector("main").classList.remove("refused");
  const end = Math.min(...films().map((film) => film.end));
  at("time").max = end;
  const kept = at("value").value;
  at("value").replaceChildren(element("option", { value: "" }, "each in turn"),
    ...films()[0].values.map((value) => element("option", { value: value.text }, `value ${value.text}`)));
  at("value").value = films()[0].byText.has(kept) ? kept : "";
  showVerdict();
  showFigures();
  moveTo(Math.min(now, end));
  document.documentElement.dataset.ready = "true";
}

function headline(left, right) {
  const silent = [left, right].filter(({ msgs_per_op: cost }) => !(cost > 0));
  if (silent.length > 0) return `${silent.map(({ name }) => name).join(" and ")} sent nothing`;
  const times = left.msgs_per_op / right.msgs_per_op;
  if (times > 0.95 && times < 1.05) return "The same number of messages";
  const factor = Math.max(times, 1 / times);
  const shown = factor >= 10 ? Math.round(factor) : factor.toFixed(1);
  return `${shown} times ${times > 1 ? "fewer" : "more"} messages`;
}

const valuesOf = (number) => `${count(number)} ${number === 1 ? "value" : "values"}`;

// What is wrong with a cluster; nothing if all is well. The deadline is the page's, and the rest is the simulator's verdict.
function failureOf({ name, outcome, lost, propagation_worst_ms: worst }) {
  const verdicts = { failed: lost > 0 ? `loses ${valuesOf(lost)}` : "breaks an invariant", unknown: "has an inconclusive run", "ended early": "ended early" };
  const what = [verdicts[outcome], worst > deadline ? "is too late" : ""].filter(Boolean);
  return what.length > 0 ? [`${name} ${what.join(" and ")}`] : [];
}

function showVerdict() {
  const { nodes } = chosenSettings();
  at("setting").textContent = `Each value has to be on all ${nodes} nodes by then.`;
  const [left, right] = panels.map((panel) => ({ name: STRATEGIES[panel.kind].name, ...panel.film.figures }));
  if (left.broadcasts === 0) {
    at("verdict").replaceChildren(element("strong", {}, "No values"), "No client broadcast a value. Raise the rate or the duration of the load.");
    return;
  }
  const failures = [left, right].flatMap(failureOf);
  const died = Math.max(left.died, right.died);
  const end = failures.length > 0 ? `But ${failures.join(", and ")}.` : died > 0 ? "Both pass." : "Nothing is lost, nothing is late.";
  const excused = died > 0 ? ` A crash destroyed the only copy of up to ${valuesOf(died)}, which counts against neither.` : "";
  at("verdict").replaceChildren(element("strong", {}, headline(left, right)),
    `${right.name} against ${left.name}: same values, same network, same deadline. ${end}${excused}`);
}

// The faults stay in the address, and return with a scene that has room for them.
function showOmissions({ omitted_faults: omitted, nodes, load_us: load }) {
  const more = omitted.length > 3 ? `, and ${omitted.length - 3} more` : "";
  const reason = load < Math.floor(chosenSettings().seconds * 1000) * 1000 ? `The page has shortened the load to ${load / 1e6} s, to limit the number of messages.` : "";
  const lines = omitted.slice(0, 3).map((line) => withoutPeers(line, nodes.length));
  const faults = omitted.length === 0 ? "" : `This run has ${nodes.length} nodes and ${load / 1e6} s of load, so it leaves out: ${lines.join("; ")}${more}.`;
  at("omitted").textContent = `${faults} ${reason}`.trim();
}

function showFigures() {
  const rows = [
    ["Messages/op", (figures) => ratio(figures.msgs_per_op)],
    ["Propagation latency, median", (figures) => milliseconds(figures.propagation_median_ms)],
    ["Propagation latency, worst", (figures) => milliseconds(figures.propagation_worst_ms)],
    ["Stable latency, median", (figures) => milliseconds(figures.stable_median_ms)],
    ["Stable latency, worst", (figures) => milliseconds(figures.stable_worst_ms)],
    ["Values lost", (figures) => count(figures.lost)],
    ["Values lost with their only holder", (figures) => count(figures.died)],
    ["All invariants held", ({ violations }) => (violations.length === 0 ? "yes" : "no")],
    ["Verdict", ({ outcome, why }) => (why ? `${outcome}: ${why}` : outcome)],
    ["Trace hash", (figures) => figures.trace_hash],
  ];
  at("figures").replaceChildren(
    element("tr", {}, element("th"), ...panels.map((panel) => element("th", {}, STRATEGIES[panel.kind].name))),
    ...rows.map(([name, of]) => element("tr", {}, element("th", {}, name), ...films().map((film) => element("td", {}, of(film.figures))))));
}

function showFrontier() {
  const here = panels.filter((panel) => panel.film).map((panel) => ({ strategy: panel.kind,
    latency_ms: panel.film.figures.propagation_worst_ms, msgs_per_op: panel.film.figures.msgs_per_op }));
  frontierScale = drawFrontier(at("frontier"), { curves: [...curves.found.values()], bound: curves.bound, deadline_ms: deadline, here, names: strategyNames });
}

// The value to follow: the chosen one, or one after the other, each for as long as it takes.
function followed() {
  if (at("value").value !== "") return at("value").value;
  const worst = Math.max(deadline, ...films().map((film) => Math.min(film.figures.propagation_worst_ms ?? 0, 3 * deadline)));
  const turn = (worst + 250) * 1000;
  const { values } = films()[0];
  const first = countUpTo(films()[0].broadcastAt, Math.floor(now / turn) * turn);
  return values[Math.min(first, values.length - 1)]?.text;
}

function moveTo(time) {
  if (!isReady()) return;
  const end = Number(at("time").max);
  now = Math.max(0, Math.min(time, end));
  at("time").value = now;
  at("clock").textContent = `${(now / 1e6).toFixed(3)} s`;
  const look = { time: now, text: followed(), deadline: deadline * 1000, chosen };
  for (const panel of panels) panel.draw(look);
  drawTraffic(at("traffic"), panels.map((panel) => ({ film: panel.film, colour: getComputedStyle(panel.section).getPropertyValue("--own").trim() })), now, end);
  showPossible(at("chosen"), films()[0], now, chosen, intervene, letGo);
}

// Nobody is chosen any more. The keyboard goes from the buttons back to the nodes.
function letGo() {
  const wasAtButtons = at("chosen").contains(document.activeElement);
  chosen = [];
  moveTo(now);
  if (wasAtButtons) panels[1].canvas.focus({ preventScroll: true });
}

// --- Time ---

function play(on) {
  playing = on;
  at("play").textContent = on ? "Pause" : "Play";
  if (!on) return;
  if (isReady() && now >= Number(at("time").max)) moveTo(0);
  let before = performance.now();
  const step = (time) => {
    if (!playing) return;
    moveTo(now + Math.min(time - before, 100) * 1000 * Number(at("speed").value));
    before = time;
    if (isReady() && now >= Number(at("time").max)) {
      if (!looping) return play(false);
      moveTo(0);
    }
    requestAnimationFrame(step);
  };
  requestAnimationFrame(step);
}

function takeOver() {
  looping = false;
  play(false);
}

function stepTo(direction) {
  if (!isReady()) return;
  takeOver();
  const next = films().map((film) => nextEvent(film, now, direction));
  moveTo(direction > 0 ? Math.min(...next) : Math.max(...next));
}

// --- Hands ---

function intervene(fault) {
  const { load_us: load } = films()[0];
  if (now >= load) return showError(`A fault cannot start after the load ends at ${load / 1e6} s. Rewind to an earlier time.`);
  // A later time would put the fault after the moment that is shown.
  ownFaults = [...ownFaults, `${Math.floor(now)}us ${fault}`];
  run();
}

// The text replaces the random faults too, because the page has shown them as a part of it.
function replaceFaults(schedules) {
  at("faults").value = "none";
  ownFaults = schedules;
  run();
}

// The text lacks the faults that this scene has left out, so those are kept.
function applySchedule() {
  const { omitted_faults: omitted = [], nodes = [] } = films()[1] ?? {};
  replaceFaults([at("schedule").value.replace(/ +/g, " "), ...omitted].map((text) => withoutPeers(text, nodes.length)));
}

const inRange = (time) => Math.min(DEADLINE.most, Math.max(DEADLINE.least, time));
const sliderOf = (time) => Math.log(time / DEADLINE.least) / Math.log(DEADLINE.most / DEADLINE.least);
function showDeadline() {
  at("deadline").value = sliderOf(deadline);
  at("deadline_text").textContent = at("deadline").ariaValueText = duration(deadline);
}
let waiting = 0;
function setDeadline(time) {
  deadline = inRange(Number(time.toPrecision(2)));
  showDeadline();
  showFrontier();
  clearTimeout(waiting);
  waiting = setTimeout(run, 60);
}

at("deadline").addEventListener("input", () => setDeadline(DEADLINE.least * (DEADLINE.most / DEADLINE.least) ** Number(at("deadline").value)));
// The slider's own step is so small that the rounding to two digits would undo it.
at("deadline").addEventListener("keydown", (event) => {
  const direction = { ArrowRight: 1, ArrowUp: 1, ArrowLeft: -1, ArrowDown: -1 }[event.key];
  if (direction === undefined) return;
  event.preventDefault();
  setDeadline(deadline + direction * 10 ** (Math.floor(Math.log10(deadline + direction / 2)) - 1));
});
at("frontier").addEventListener("click", (event) => {
  const strategy = event.target.closest("g")?.dataset.strategy;
  if (strategy && strategy !== panels[1].strategy) {
    panels[0].strategy = strategy;
    hands.onStrategy();
  }
});
const drag = (event) => {
  if (event.buttons === 0 || event.target.closest("g") || !frontierScale) return;
  setDeadline(frontierScale.value(event.clientX - at("frontier").getBoundingClientRect().left));
};
at("frontier").addEventListener("pointerdown", drag);
at("frontier").addEventListener("pointermove", drag);
at("time").addEventListener("input", () => { takeOver(); moveTo(Number(at("time").value)); });
at("play").addEventListener("click", () => { looping = false; play(!playing); });
at("back").addEventListener("click", () => stepTo(-1));
at("forth").addEventListener("click", () => stepTo(1));
at("apply").addEventListener("click", applySchedule);
at("clear").addEventListener("click", () => replaceFaults([]));
at("value").addEventListener("change", () => {
  const value = films()[0]?.byText.get(at("value").value);
  takeOver();
  moveTo(value ? value.at : now);
});
document.addEventListener("keydown", (event) => {
  if (event.key === "Escape" && chosen.length > 0) return letGo();
  if (["INPUT", "SELECT", "TEXTAREA", "BUTTON", "SUMMARY"].includes(event.target.tagName)) return;
  const act = { " ": () => at("play").click(), ArrowLeft: () => stepTo(-1), ArrowRight: () => stepTo(1) }[event.key];
  if (!act) return;
  event.preventDefault();
  act();
});
const redraw = () => { moveTo(now); showFrontier(); };
addEventListener("resize", redraw);
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", redraw);

at("pages").append(...pages.map(([title, address]) =>
  element("a", { href: withToken(address), ariaCurrent: address === location.pathname ? "page" : null }, title)));
makeForm(at("options"), (name) => {
  if (name === "nodes") letGo();
  run();
});

// What the address says, also when somebody follows another link to this page while it is open.
function followAddress() {
  const address = readAddress(USUAL);
  deadline = inRange(Number(address.deadline) || Number(USUAL.deadline));
  ownFaults = address.schedule;
  accepted = { ownFaults, random: at("faults").value };
  chosen = [];
  retuned = "";
  ["left", "right"].forEach((side, i) => {
    panels[i].strategy = Object.hasOwn(STRATEGIES, address[side]) ? address[side] : USUAL[side];
  });
  showDeadline();
  return run();
}
addEventListener("hashchange", followAddress);
followAddress().then(() => {
  play(isReady() && !matchMedia("(prefers-reduced-motion: reduce)").matches);
});
