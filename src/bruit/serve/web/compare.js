// Two runs side by side: their figures, and every other result that differs.
import { addTokenToHeader, element, fetchJson, readableTime, runAddress, runTitle, scroller, shortTime, showError, verdict, withToken } from "./common.js";

addTokenToHeader();

const place = document.getElementById("comparison");

// What people look at first.
const HEADLINE = [["Strategy", "strategy"], ["Operations", "operations"], ["Messages/op between nodes", "msgs_per_op"],
  ["Stable latency, median (ms)", "median_ms"], ["Stable latency, worst (ms)", "worst_ms"], ["Lost values", "lost"], ["Seed", "seed"]];

// {"net": {"all": {"count": 3}}} as [["net / all / count", 3]]. Lists are told by their length.
function flatten(value, path = []) {
  if (Array.isArray(value)) return [[path.join(" / "), value.length]];
  if (value !== null && typeof value === "object") {
    return Object.entries(value).flatMap(([key, inner]) => flatten(inner, [...path, key]));
  }
  return [[path.join(" / "), value]];
}

const text = (value) => value === undefined || value === null ? "" : typeof value === "number" ? value.toLocaleString("en", { maximumFractionDigits: 3 }) : String(value);

function difference(a, b) {
  if (typeof a !== "number" || typeof b !== "number" || a === b) return "";
  const sign = b > a ? "+" : "−";
  const absolute = Math.abs(b - a).toLocaleString("en", { maximumFractionDigits: 3 });
  const percent = Math.round(Math.abs((b - a) / a * 100));
  return a === 0 || percent === 0 ? sign + absolute : `${sign}${absolute} (${sign}${percent}\u00a0%)`;
}

try {
  const names = ["a", "b"].map((key) => new URLSearchParams(location.search).get(key) ?? "");
  if (names.includes("")) throw new Error("Choose two runs in the list of runs.");
  const runs = await Promise.all(names.map((name) => fetchJson(withToken(`/api/run/${name.split("/").map(encodeURIComponent).join("/")}`))));
  const [left, right] = runs.map((run) => new Map(flatten(run.results ?? {})));
  // A seed is no quantity; and the same word of approval twice says nothing.
  for (const run of runs) run.seed = run.seed?.toString();
  const says = (key) => !["valid", "seed", "trace-hash"].includes(key) && !(key.endsWith(" / valid") && left.get(key) === true && right.get(key) === true);
  const all = [...new Set([...left.keys(), ...right.keys()])].filter(says);
  const keys = all.filter((key) => left.get(key) !== right.get(key));
  const number = (value) => element("td", { className: "number" }, value);
  const row = (name, a, b) => (text(a) + text(b) === "" ? null
    : element("tr", {}, element("th", {}, name), number(text(a)), number(text(b)), number(difference(a, b))));
  place.replaceChildren(scroller(element("table", { className: "comparison" },
    element("thead", {}, element("tr", {}, element("th", {}, ""),
      ...runs.map((run) => element("th", { className: "number" },
        element("a", { href: runAddress(run), title: readableTime(run.time) }, runTitle(run)),
        element("div", { className: "faint" }, [run.seed && `seed ${run.seed}`, shortTime(run.time)].filter(Boolean).join(", ")))),
      element("th", { className: "number" }, "Difference"))),
    element("tbody", {},
      element("tr", {}, element("th", {}, "Verdict"), ...runs.map((run) => number(verdict(run))), number("")),
      ...HEADLINE.map(([name, key]) => row(name, runs[0][key], runs[1][key])),
      element("tr", {}, element("td", { colSpan: 4 }, element("h2", {}, "Other differences"))),
      ...keys.map((key) => row(key, left.get(key), right.get(key)))))),
    element("p", { className: "faint" }, `${all.length - keys.length} other results are equal.`));
} catch (error) {
  showError(place, error);
}
