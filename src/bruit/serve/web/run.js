// One run: its verdict, its figures, its files.
import { addTokenToHeader, count, element, fetchJson, milliseconds, ratio, readableTime, reasons, replayCommands, runTitle, scroller, showError, verdict, withToken } from "./common.js";

addTokenToHeader();

const place = document.getElementById("run");
const [, , workload, time] = location.pathname.split("/").map(decodeURIComponent);

function showTitle(name) {
  document.getElementById("title").textContent = `${name}, ${readableTime(time)}`;
  document.title = `${name} · bruit`;
}
showTitle(workload);

function size(bytes) {
  return bytes < 10_000 ? `${count(bytes)} bytes` : bytes < 10_000_000 ? `${count(Math.round(bytes / 1000))} kB` : `${count(Math.round(bytes / 1e6))} MB`;
}

// A run of Jepsen or Maelstrom has stored no reasons, so the server checks its history.
function checkHistory(hasReport, reportKey) {
  const name = [workload, time].map(encodeURIComponent).join("/");
  const box = element("div", { id: "check" }, element("p", { className: "faint" }, "Checking the history …"));
  fetchJson(withToken(`/api/check/${name}`)).then((check) => box.replaceChildren(...[
    element("p", {}, `The verdict of bruit's check is ${check.verdict}.`),
    hasReport ? null : element("p", {}, element("a", { href: `/report/${name}?key=${reportKey}`, className: "button" }, "Open the report"), element("span", { className: "faint" }, " with pictures and charts")),
    reasons({ why: [...check.words.split("\n").filter(Boolean), ...check.notes.map((text) => `Note: ${text}`)] }),
  ].filter(Boolean)), (error) => box.replaceChildren(element("p", { className: "faint" }, `bruit did not check the history: ${error.message}`)));
  return box;
}

try {
  const run = await fetchJson(withToken(`/api/run/${encodeURIComponent(workload)}/${encodeURIComponent(time)}`));
  showTitle(runTitle(run));
  // A file may have scripts, which can read its URL. So that has the key of the file instead of the token.
  const link = ({ name, key }) => `/store/${[workload, time, ...name.split("/")].map(encodeURIComponent).join("/")}?key=${key}`;
  // What a run does not have, such as the latency of a counter, has no line.
  const line = (name, value, show = String) => ((value ?? null) === null ? null : element("tr", {}, element("th", {}, name), element("td", {}, show(value))));
  const report = run.files.find((file) => file.name.split("/").at(-1) === "report.html");
  place.replaceChildren(...[
    element("p", { className: "outcome" }, verdict(run)),
    // Before the reasons, which can fill several screens.
    report ? element("p", {}, element("a", { href: link(report), className: "button" }, "Open the report"), element("span", { className: "faint" }, " with charts and every message")) : null,
    reasons(run),
    ...replayCommands(run),
    run.results && !run.verdict && run.files.some((file) => /^history\.(edn|jsonl?|txt)(\.gz)?$/.test(file.name)) ? checkHistory(Boolean(report), run.report_key) : null,
    scroller(element("table", { className: "figures" }, element("tbody", {},
      line("Name", run.name),
      line("Program", run.program),
      line("Strategy", run.strategy),
      line("Cluster", run.nodes, (nodes) => `${count(nodes)} ${nodes === 1 ? "node" : "nodes"}${run.rate === null ? "" : `, ${count(run.rate)} operations/s`}, seed ${run.seed ?? "–"}`),
      line("Operations", run.operations, count),
      line("Messages/op between nodes", run.msgs_per_op, ratio),
      line("Stable latency, median", run.median_ms, milliseconds),
      line("Stable latency, worst", run.worst_ms, milliseconds),
      line("Lost values", run.lost, count)))),
    element("h2", {}, "Files"),
    scroller(element("table", {}, element("tbody", {}, ...run.files.map((file) => element("tr", {},
      element("td", {}, element("a", { href: link(file) }, file.name)),
      element("td", { className: "number faint" }, size(file.size))))))),
    run.results
      ? element("details", { className: "results" }, element("summary", {}, "All results"), element("pre", { tabIndex: 0 }, JSON.stringify(run.results, null, 2)))
      : element("p", { className: "faint" }, "There are no results. The run is still in progress or was killed."),
  ].filter(Boolean));
} catch (error) {
  showError(place, error);
}
