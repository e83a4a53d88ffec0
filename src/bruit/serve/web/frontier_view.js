// Draws the frontier: what each strategy costs on this network against how late it is, and the
// bound that no protocol can beat. Both axes are logarithmic.
import { count, duration } from "./common.js";

const SVG = "http://www.w3.org/2000/svg";
const MARGIN = { left: 40, right: 10, top: 20, bottom: 34 };

function shape(name, properties, ...children) {
  const made = document.createElementNS(SVG, name);
  for (const [key, value] of Object.entries(properties)) made.setAttribute(key, value);
  made.append(...children);
  return made;
}

// Powers of ten, with 2 and 5 between them if asked for.
function ticks(least, most, steps) {
  const found = [];
  for (let power = Math.floor(Math.log10(least)); power <= Math.log10(most); ++power) {
    for (const step of steps) if (step * 10 ** power >= least && step * 10 ** power <= most) found.push(step * 10 ** power);
  }
  return found;
}

// What is drawn of `curves` ([{strategy, points: [{latency_ms, msgs_per_op}]}]), the `bound` and the
// runs that are shown.
function scales(svg, curves, bound, here) {
  const width = svg.clientWidth;
  const height = svg.clientHeight;
  const points = [...curves.flatMap((curve) => curve.points), ...bound, ...here];
  const times = points.map((point) => point.latency_ms).filter((time) => time > 0);
  const costs = points.map((point) => point.msgs_per_op).filter((cost) => cost > 0);
  if (times.length === 0 || costs.length === 0) return null; // one node, or no latency at all
  const axis = (least, most, from, to) => {
    const scale = (to - from) / Math.log(most / least);
    return { least, most, at: (value) => from + Math.log(Math.min(Math.max(value, least), most) / least) * scale,
             value: (place) => least * Math.exp((place - from) / scale) };
  };
  return {
    width, height,
    x: axis(Math.min(...times) / 1.35, Math.max(...times) * 1.1, MARGIN.left, width - MARGIN.right),
    y: axis(Math.min(...costs) / 1.6, Math.max(...costs) * 1.8, height - MARGIN.bottom, MARGIN.top),
  };
}

function axes({ width, height, x, y }) {
  const parts = [];
  for (const cost of ticks(y.least, y.most, [1])) {
    parts.push(shape("line", { class: "grid", x1: MARGIN.left, x2: width - MARGIN.right, y1: y.at(cost), y2: y.at(cost) }),
      shape("text", { class: "tick", x: MARGIN.left - 6, y: y.at(cost) + 4, "text-anchor": "end" }, count(cost)));
  }
  let free = 0; // right of the last label
  for (const time of ticks(x.least, x.most, [1, 2, 5])) {
    if (x.at(time) < free || x.at(time) > width - 16) continue;
    free = x.at(time) + 44;
    parts.push(shape("text", { class: "tick", x: x.at(time), y: height - MARGIN.bottom + 15, "text-anchor": "middle" }, duration(time)));
  }
  parts.push(shape("text", { class: "axis", x: width - MARGIN.right, y: height - 4, "text-anchor": "end" }, "propagation latency →"),
    shape("text", { class: "axis", x: 0, y: 11 }, "↑ messages/op"));
  return parts;
}

const path = (points, x, y) => points.map((point, i) => `${i ? "L" : "M"}${x.at(point.latency_ms).toFixed(1)},${y.at(point.msgs_per_op).toFixed(1)}`).join("");

const overlaps = (a, b) => a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;

// Moves each label up or down by the shortest distance that keeps it in the plot and clear of the others.
function separateLabels(svg, floor) {
  const movable = [...svg.querySelectorAll("text.name, text.note, text.deadline")];
  const taken = [...svg.querySelectorAll("text")].filter((text) => !movable.includes(text)).map((text) => text.getBBox());
  const shifts = Array.from({ length: 120 }, (_, i) => (i % 2 ? -3 : 3) * Math.ceil(i / 2));
  for (const label of movable) {
    const { x, y, width, height } = label.getBBox();
    const moved = (shift) => ({ x, y: y + shift, width, height });
    const isFree = (box) => box.y >= 0 && box.y + height <= floor && !taken.some((other) => overlaps(box, other));
    const shift = shifts.find((each) => isFree(moved(each))) ?? 0;
    label.setAttribute("y", Number(label.getAttribute("y")) + shift);
    taken.push(moved(shift));
  }
}

// `here`: [{strategy, latency_ms, msgs_per_op}], the runs that are shown. `names`: of strategies.
// Returns the horizontal scale: value(x) is the latency at a place.
export function drawFrontier(svg, { curves, bound, deadline_ms, here, names }) {
  if (curves.length === 0 || svg.clientWidth === 0) return null;
  const scale = scales(svg, curves, bound, here);
  svg.replaceChildren();
  if (scale === null) return null;
  const { width, height, x, y } = scale;
  const floor = height - MARGIN.bottom;
  svg.setAttribute("viewBox", `0 0 ${width} ${height}`);
  const parts = [];
  if (bound.length > 0) {
    const below = `M${MARGIN.left},${MARGIN.top}L${x.at(bound[0].latency_ms)},${MARGIN.top}${path(bound, x, y).replace("M", "L")}L${x.at(bound.at(-1).latency_ms)},${floor}L${MARGIN.left},${floor}Z`;
    parts.push(shape("path", { class: "impossible", d: below }));
  }
  parts.push(...axes(scale));
  const line = x.at(deadline_ms);
  if (deadline_ms < x.most) parts.push(shape("rect", { class: "late", x: line, y: MARGIN.top, width: Math.max(0, width - MARGIN.right - line), height: floor - MARGIN.top }));
  if (bound.length > 0) {
    // "Hardly": it is one of means, and a short run may have fewer values.
    parts.push(shape("path", { class: "bound", d: path(bound, x, y) }),
      shape("text", { class: "note", x: MARGIN.left + 8, y: floor - 8 }, "below the lower bound"));
  }
  for (const { strategy, points } of curves) {
    const group = shape("g", { "data-strategy": strategy });
    group.style.setProperty("--own", `var(--${strategy})`);
    if (points.length > 1) group.append(shape("path", { class: "curve", d: path(points, x, y) }));
    for (const point of points) {
      group.append(shape("circle", { class: "point", cx: x.at(point.latency_ms), cy: y.at(point.msgs_per_op), r: 3.2 },
        shape("title", {}, `${names[strategy]}: ${point.msgs_per_op.toFixed(2)} messages/op, ${duration(point.latency_ms)}`)));
    }
    if (points.length === 0) continue; // no value got everywhere
    const first = points[0];
    const isRight = x.at(first.latency_ms) > width - 110;
    group.append(shape("text", { class: "name", x: x.at(first.latency_ms) + (isRight ? -11 : 11), y: y.at(first.msgs_per_op) - 7, "text-anchor": isRight ? "end" : "start" }, names[strategy]));
    parts.push(group);
  }
  parts.push(shape("line", { class: "deadline", x1: line, x2: line, y1: MARGIN.top, y2: floor }),
    shape("text", { class: "deadline", x: line + (line > width - 90 ? -6 : 6), y: floor - 8, "text-anchor": line > width - 90 ? "end" : "start" }, "too late →"));
  for (const run of here) {
    if (!(run.msgs_per_op > 0 && run.latency_ms >= 0)) continue;
    const ring = shape("circle", { class: "here", cx: x.at(run.latency_ms), cy: y.at(run.msgs_per_op), r: 7 });
    ring.style.setProperty("--own", `var(--${run.strategy})`);
    parts.push(ring);
  }
  svg.replaceChildren(...parts);
  separateLabels(svg, floor);
  return x;
}
