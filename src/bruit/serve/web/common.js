// What all pages share: making elements without ever reading text as markup, and numbers.
export function element(name, properties = {}, ...children) {
  const made = document.createElement(name);
  for (const [key, value] of Object.entries(properties)) {
    if (key in made) made[key] = value;
    else made.setAttribute(key, value);
  }
  made.append(...children.filter((child) => child !== null && child !== undefined));
  return made;
}

const scrolling = new ResizeObserver((entries) => entries.forEach(({ target: box }) => {
  if (box.scrollWidth > box.clientWidth) box.tabIndex = 0;
  else box.removeAttribute("tabindex");
}));
// A box that may be wider than the screen: while it scrolls, the keyboard can reach it.
export function scroller(box) {
  scrolling.observe(box);
  return box;
}

// The token travels in the query of each page and request, because a cookie would reach every port of the host.
export function withToken(path, query = {}) {
  const token = new URLSearchParams(location.search).get("token");
  const all = new URLSearchParams(token ? { ...query, token } : query);
  return all.size > 0 ? `${path}?${all}` : path;
}

export function addTokenToHeader() {
  for (const link of document.querySelectorAll("header a")) link.href = withToken(link.pathname);
}

export async function fetchJson(path, options) {
  const response = await fetch(path, options).catch(() => { throw new Error("The server is not responding. Start it with `bruit serve`."); });
  if (response.ok) return response.json();
  const { error } = await response.json().catch(() => ({})); // not everything that refuses speaks JSON
  throw new Error(error ?? `${response.status} ${response.statusText}`);
}

export function showError(place, error) {
  place.replaceChildren(element("p", { className: "error", role: "alert" }, String(error.message ?? error)));
}

// The verdict of a run in its own words, with its colour: "INVALID, 2 warnings".
export function verdict(run) {
  if (run.valid === undefined) return element("span", { className: "faint" }, "no results");
  const name = run.valid === true || run.valid === "valid" ? "valid" : run.valid === false || run.valid === "invalid" ? "invalid" : "unknown";
  return element("span", { className: name === "valid" && (run.warnings?.length > 0 || run.missed?.length > 0) ? "valid warned" : name }, run.verdict ?? name);
}

// Why, as a list: reasons, limits, warnings, notes. Nothing if there is none.
export function reasons(run) {
  const lines = [...(run.why ?? []), ...(run.missed ?? []), ...(run.warnings ?? []).map((text) => `Warning: ${text}`)];
  return lines.length === 0 ? null : element("ul", { className: "reasons" }, ...lines.map((text) => element("li", {}, text)));
}

// The commands that repeat a finding of `bruit hunt`, with `bruit replay` first. A click selects all of one.
export function replayCommands(run) {
  return [run.replay_finding, run.replay].filter(Boolean).map((text) => element("code", { className: "replay", title: text }, text));
}

export function ratio(value) {
  return typeof value === "number" ? value.toFixed(2) : "–";
}

export function milliseconds(value) {
  return typeof value === "number" ? `${Math.round(value).toLocaleString("en")} ms` : "–";
}

export function count(value) {
  return typeof value === "number" ? value.toLocaleString("en") : "–";
}

// "20261121T044930.123Z" as people write it.
export function readableTime(time) {
  const match = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d(?:\.\d+)?)(?:Z|([+-]\d{4}))$/.exec(time);
  return match ? `${match[1]}-${match[2]}-${match[3]} ${match[4]}:${match[5]}:${match[6]} UTC${match[7] ?? ""}` : time;
}

// The same to the second, where there are many.
export const shortTime = (time) => readableTime(time).replace(/\.\d+ UTC$|\.\d+(?= UTC)/, "");

// What a run has tested. Nearly every application's file has the same name, so its directory stands for it.
export function program(run) {
  const file = (run.project ? run.program ?? "" : (run.program ?? "").split(" ")[0]).split("/").at(-1);
  if (!run.project) return run.strategy ?? file;
  return file === "bruit.toml" ? run.project : `${run.project}/${file}`;
}

// "broadcast 3d"
export const workloadOf = (run) => [run.workload, run.hunted, run.challenge].filter(Boolean).join(" ");
// What the list calls a run, in one line: "broadcast 3d, node.py", after the name that it was given.
export const runTitle = (run) => [run.name, workloadOf(run), program(run)].filter(Boolean).join(", ");

export const runName = (run) => `${run.workload}/${run.time}`;
// Its page. A folder may be called anything.
export const runAddress = (run) => withToken(`/run/${encodeURIComponent(run.workload)}/${encodeURIComponent(run.time)}`);

// Milliseconds as people say them: "250 ms", "1.5 s".
export function duration(time) {
  return time < 1000 ? `${Number(time.toPrecision(3))} ms` : `${Number((time / 1000).toPrecision(3))} s`;
}
