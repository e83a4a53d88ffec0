// A film: all that happened in a simulated run, so that any moment of it can be looked up.
//
// Times are microseconds since the load began, as the simulation tells them (live_run.h).

// How many of the ascending numbers are at most `limit`.
export function countUpTo(numbers, limit) {
  let low = 0;
  let high = numbers.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (numbers[middle] <= limit) low = middle + 1;
    else high = middle;
  }
  return low;
}

export function makeFilm(answer) {
  const { messages, visible, values, nodes } = answer;
  const film = { ...answer };
  film.longestFlight = messages.sent.reduce((longest, sent, i) => Math.max(longest, messages.ended[i] - sent), 0);
  for (const value of values) value.arrivals = []; // [time, node], in order of time; again after a restart
  visible.at.forEach((time, i) => values[visible.value[i]]?.arrivals.push([time, visible.node[i]]));
  film.crashesOf = nodes.map(() => []);
  answer.crashes.at.forEach((time, i) => film.crashesOf[answer.crashes.node[i]].push(time));
  film.byText = new Map(values.map((value) => [value.text, value]));
  film.broadcastAt = values.map((value) => value.at).sort((a, b) => a - b);
  film.faultsAt = answer.faults.map((fault) => fault.at);
  // After the load there is a long silence before the last reads, which nobody wants to watch.
  const lastNews = Math.max(visible.at.at(-1) ?? 0, film.faultsAt.at(-1) ?? 0, film.load_us);
  film.end = Math.min(film.film_us, lastNews + 500_000);
  return film;
}

const HEALTHY = { text: "", cut: [], stalled: [], dead: [], frozen: [] };
// What is broken at a moment, and the fault that came last.
export const brokenAt = (film, time) => film.faults[countUpTo(film.faultsAt, time) - 1] ?? HEALTHY;

// How long a value took until each node had had it once; undefined if one never had it.
export function timeToAll(film, value) {
  const reached = new Set();
  const last = value.arrivals.find(([, node]) => reached.add(node).size === film.nodes.length);
  return last && last[0] - value.at;
}

// The nodes that have a value at a moment, each with the time at which it got it. A crash takes it away.
export function holders(film, value, time) {
  const gotAt = new Map();
  for (const [at, node] of value?.arrivals ?? []) {
    if (at > time) break;
    const crashes = film.crashesOf[node];
    if (at > (crashes[countUpTo(crashes, time) - 1] ?? -1)) gotAt.set(node, at);
  }
  return gotAt;
}

// The event before or after a moment: something sent, arrived, shown or broken.
export function nextEvent(film, time, direction) {
  film.events ??= Float64Array.from(new Set([0, ...film.messages.sent, ...film.messages.ended.filter((at) => at >= 0),
    ...film.visible.at, ...film.faultsAt])).sort();
  const place = countUpTo(film.events, time);
  if (direction > 0) return film.events[place] ?? film.end;
  return (film.events[place - 1] === time ? film.events[place - 2] : film.events[place - 1]) ?? 0;
}
