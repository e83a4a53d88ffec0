// Draws a cluster at one moment of a film: nodes on a circle, messages on their way, and who has the
// value that is followed.
import { brokenAt, countUpTo, holders, timeToAll } from "./film.js";

const TURN = 2 * Math.PI;
const FRESH = 120_000; // microseconds for which a node that has just got the value is marked
const TAILS_MAX = 900; // of more messages only the heads are drawn

// The colours of the page's style sheet, for canvases.
export function colours(names) {
  const style = getComputedStyle(document.documentElement);
  return Object.fromEntries(names.map((name) => [name, style.getPropertyValue(`--${name}`).trim()]));
}

// A canvas in the pixels of the screen; drawing is in CSS pixels.
export function begin(canvas) {
  const scale = devicePixelRatio || 1;
  const { clientWidth: width, clientHeight: height } = canvas;
  if (canvas.width !== Math.round(width * scale) || canvas.height !== Math.round(height * scale)) {
    canvas.width = Math.round(width * scale);
    canvas.height = Math.round(height * scale);
  }
  const context = canvas.getContext("2d");
  context.setTransform(scale, 0, 0, scale, 0, 0);
  context.clearRect(0, 0, width, height);
  return { context, width, height };
}

// Where nodes stand on a canvas of this size.
export function placeNodes(count, width, height) {
  const hasNames = Math.min(width, height) >= 260 && count <= 50;
  const ring = Math.min(width, height) / 2 - (hasNames ? 34 : 14);
  const size = Math.max(3, Math.min(hasNames ? 11 : 8, (ring * TURN) / count / 3.2));
  const at = Array.from({ length: count }, (_, i) => {
    const angle = (TURN * i) / count - TURN / 4;
    return [width / 2 + ring * Math.cos(angle), height / 2 + ring * Math.sin(angle)];
  });
  return { at, ring, size, hasNames };
}

// The node nearest to a point, or -1 if none is near.
export function nodeAt(places, x, y) {
  const distances = places.at.map(([nodeX, nodeY]) => Math.hypot(nodeX - x, nodeY - y));
  const nearest = distances.indexOf(Math.min(...distances));
  return distances[nearest] <= Math.max(22, places.size * 2) ? nearest : -1;
}

// How long the value has been on its way, in the middle.
function drawClock(context, places, look, colour) {
  const { film, time, value, deadline } = look;
  if (!value || value.at > time) return;
  const holding = holders(film, value, time).size;
  const isDone = holding === film.nodes.length;
  const waited = isDone ? timeToAll(film, value) : time - value.at;
  const isLate = waited > deadline;
  const [x, y] = [context.canvas.clientWidth / 2, context.canvas.clientHeight / 2];
  context.textAlign = "center";
  context.textBaseline = "alphabetic";
  context.fillStyle = isLate ? colour.bad : isDone ? look.colour : colour.faint;
  // Readable before any number of messages.
  context.strokeStyle = colour.paper;
  context.lineWidth = 5;
  context.lineJoin = "round";
  const write = (text, down) => {
    context.strokeText(text, x, y + places.ring * down);
    context.fillText(text, x, y + places.ring * down);
  };
  context.font = `600 ${Math.round(places.ring * 0.24)}px system-ui, sans-serif`;
  write(`${Math.round(waited / 1000).toLocaleString("en")} ms`, 0.05);
  context.font = `${Math.max(10, Math.round(places.ring * 0.1))}px system-ui, sans-serif`;
  const words = isDone ? (isLate ? "everywhere, too late" : "everywhere, in time") : `on ${holding} of ${film.nodes.length} nodes`;
  write(words, 0.22);
}

function drawLinks(context, places, links, stroke, dash) {
  if (links.length === 0) return;
  // Many are a backdrop, single ones stand out.
  context.globalAlpha = links.length > 40 ? Math.min(0.14, 2.4 / Math.sqrt(links.length)) : 0.8;
  context.strokeStyle = stroke;
  context.lineWidth = 1;
  context.setLineDash(dash);
  context.beginPath();
  for (const [from, to] of links) {
    context.moveTo(...places.at[from]);
    context.lineTo(...places.at[to]);
  }
  context.stroke();
  context.setLineDash([]);
  context.globalAlpha = 1;
}

function drawMessages(context, places, { film, time, colour: own }, colour) {
  const { sent, ended, from, to, values, lost } = film.messages;
  const last = countUpTo(sent, time);
  const kinds = { lost: [], full: [], empty: [] };
  for (let i = countUpTo(sent, time - film.longestFlight - 1); i < last; ++i) {
    if (ended[i] < time) continue;
    (lost[i] ? kinds.lost : values[i] > 0 ? kinds.full : kinds.empty).push(i);
  }
  const hasTails = kinds.full.length + kinds.empty.length <= TAILS_MAX;
  const point = (i, part) => {
    const [x0, y0] = places.at[from[i]];
    const [x1, y1] = places.at[to[i]];
    return [x0 + (x1 - x0) * part, y0 + (y1 - y0) * part];
  };
  for (const [kind, fill] of [["empty", colour.faint], ["full", own], ["lost", colour.bad]]) {
    const parts = kinds[kind].map((i) => (ended[i] > sent[i] ? (time - sent[i]) / (ended[i] - sent[i]) : 1));
    if (hasTails) {
      context.strokeStyle = fill;
      context.globalAlpha = 0.3;
      context.lineWidth = 1.5;
      context.beginPath();
      kinds[kind].forEach((i, k) => {
        context.moveTo(...point(i, Math.max(0, parts[k] - 0.22)));
        context.lineTo(...point(i, parts[k]));
      });
      context.stroke();
      context.globalAlpha = 1;
    }
    context.fillStyle = fill;
    context.beginPath();
    kinds[kind].forEach((i, k) => {
      const [x, y] = point(i, parts[k]);
      const radius = kind === "empty" ? 1.2 : Math.min(6, 1.6 + Math.sqrt(values[i]) / 2);
      context.moveTo(x + radius, y);
      context.arc(x, y, radius, 0, TURN);
    });
    context.fill();
  }
}

function drawNodes(context, places, look, colour) {
  const { film, time, value, deadline, chosen } = look;
  const { dead, frozen } = brokenAt(film, time);
  const gotAt = holders(film, value, time);
  const isLate = value && time > value.at + deadline;
  film.nodes.forEach((name, node) => {
    const [x, y] = places.at[node];
    const since = time - (gotAt.get(node) ?? Infinity);
    const isDead = dead.includes(node);
    context.globalAlpha = isDead ? 0.4 : 1;
    if (since >= 0 && since < FRESH) {
      context.fillStyle = look.colour;
      context.globalAlpha = 0.3 * (1 - since / FRESH);
      context.beginPath();
      context.arc(x, y, places.size * (1.3 + since / FRESH), 0, TURN);
      context.fill();
      context.globalAlpha = 1;
    }
    context.fillStyle = since >= 0 ? look.colour : colour.paper;
    context.strokeStyle = isDead ? colour.bad : frozen.includes(node) ? colour.unsure : since >= 0 ? look.colour : isLate ? colour.bad : colour.faint;
    context.lineWidth = isDead || frozen.includes(node) ? 2.5 : 1.25;
    context.beginPath();
    context.arc(x, y, places.size, 0, TURN);
    context.fill();
    context.stroke();
    context.globalAlpha = 1;
    const ring = chosen.includes(node) ? colour.ink : value?.node === node && value.at <= time ? look.colour : null;
    if (ring) {
      context.strokeStyle = ring;
      context.lineWidth = 2;
      context.beginPath();
      context.arc(x, y, places.size + 4, 0, TURN);
      context.stroke();
    }
    if (isDead) {
      const arm = places.size * 0.6;
      context.strokeStyle = colour.bad;
      context.beginPath();
      for (const slope of [1, -1]) {
        context.moveTo(x - arm, y - arm * slope);
        context.lineTo(x + arm, y + arm * slope);
      }
      context.stroke();
    }
    if (places.hasNames) {
      const out = (places.ring + places.size + 13) / places.ring;
      const [middleX, middleY] = [context.canvas.clientWidth / 2, context.canvas.clientHeight / 2];
      context.fillStyle = chosen.includes(node) ? colour.ink : colour.faint;
      context.font = "11px system-ui, sans-serif";
      context.textAlign = "center";
      context.textBaseline = "middle";
      context.fillText(name, middleX + (x - middleX) * out, middleY + (y - middleY) * out);
    }
  });
}

// `look`: {film, time, value: the one that is followed or undefined, deadline: microseconds,
// chosen: nodes, colour: of this cluster}. Returns where the nodes are, for nodeAt().
export function drawCluster(canvas, look) {
  const { context, width, height } = begin(canvas);
  const colour = colours(["paper", "ink", "faint", "bad", "unsure"]);
  const places = placeNodes(look.film.nodes.length, width, height);
  const { cut, stalled } = brokenAt(look.film, look.time);
  drawLinks(context, places, cut, colour.bad, [4, 4]);
  drawLinks(context, places, stalled, colour.unsure, [1, 4]);
  drawMessages(context, places, look, colour);
  drawClock(context, places, look, colour);
  drawNodes(context, places, look, colour);
  return places;
}
