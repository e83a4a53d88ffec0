// Colours: read from the style sheet, and read again when the system changes between light and
// dark, or the page is printed.
'use strict';

bruit.theme = (() => {
  const listeners = [];
  const read = () => {
    const style = getComputedStyle(document.documentElement);
    const colour = (name) => style.getPropertyValue(`--${name}`).trim();
    return {
      page: colour('page'), panel: colour('panel'), ink: colour('ink'), muted: colour('muted'),
      line: colour('line'), grid: colour('grid'), good: colour('good'), bad: colour('bad'),
      unknown: colour('unknown'), accent: colour('accent'), journey: colour('journey'),
      series: [1, 2, 3, 4, 5, 6, 7, 8].map((n) => colour(`series-${n}`)),
      band: { partition: colour('band-partition'), node: colour('band-node'), network: colour('band-network') },
    };
  };
  const theme = { ...read(), onChange: (listener) => listeners.push(listener) };
  const refresh = () => {
    Object.assign(theme, read());
    for (const listener of listeners) listener();
  };
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', refresh);
  // Paper is light.
  const print = (printing) => () => {
    document.documentElement.classList.toggle('printing', printing);
    refresh();
  };
  addEventListener('beforeprint', print(true));
  addEventListener('afterprint', print(false));
  return theme;
})();

// When something of a kind was broken: {group, from, to}. Faults of a kind that overlap are one stretch;
// shaded one over the other they would hide what was measured.
bruit.stretchesOf = (faults) => {
  const found = new Map();
  for (const { group, from, to = bruit.data.end } of faults) {  // in the order of their beginnings
    if (!found.has(group)) found.set(group, []);
    const stretches = found.get(group);
    const last = stretches.at(-1);
    if (last !== undefined && from <= last.to) last.to = Math.max(last.to, to);
    else stretches.push({ group, from, to });
  }
  return [...found.values()].flat();
};
bruit.faultStretches = bruit.stretchesOf(bruit.data.faults);
bruit.faultGroupNames = { partition: 'partition, cut or stalled links', node: 'node killed or paused, clock or disk fault', network: 'loss, duplication, reordering, latency' };
// A Jepsen test names its own faults.
if (bruit.data.faults.some(({ kind }) => /^start(?!-partition$)/.test(kind))) bruit.faultGroupNames.network = 'a fault of the nemesis';
