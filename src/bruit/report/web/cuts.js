// The links that are cut or stalled (cut_links.h): a hatched bar on the lane of each node that receives
// nothing from some others. Nodes that miss the same senders have the same colour, unless there
// are more such groups than colours.
'use strict';

bruit.cuts = (() => {
  const { data, view, theme, format } = bruit;
  const { element } = bruit.dom;
  const namesMax = 6;
  const hatchStep = 7;

  const periods = [...data.cuts.map((cut) => ({ ...cut, kind: 'cut' })), ...data.stalls.map((stall) => ({ ...stall, kind: 'stall' }))];

  // A stall of all links, and the partitions of Jepsen, have no bars and keep their shade.
  const stallTimes = new Set(data.stalls.map(({ from }) => from));
  const hasBars = ({ kind, from }) => (kind === 'stall' ? stallTimes.has(from)
    : (kind === 'cut' || kind === 'partition') && from <= data.cuts.at(-1)?.from);
  const shaded = bruit.stretchesOf(data.faults.filter((fault) => !hasBars(fault)));

  const names = (nodes, count) => nodes.slice(0, count).map(data.nodeName).join(',')
    + (nodes.length > count ? ` and ${nodes.length - count} more` : '');

  // "n0 ↔ n1,n2" for links that are cut in both directions, and "n1 → n0" for the others.
  const linksOf = ({ period, group, node }, count) => {
    const unreached = new Set(period.groups.filter(({ senders }) => senders.includes(node)).flatMap(({ receivers }) => receivers));
    const both = group.senders.filter((sender) => unreached.has(sender));
    const oneWay = group.senders.filter((sender) => !unreached.has(sender));
    return [
      ...(both.length > 0 ? [`${data.nodeName(node)} ↔ ${names(both, count)}`] : []),
      ...(oneWay.length > 0 ? [`${names(oneWay, count)} → ${data.nodeName(node)}`] : []),
    ].join('; ');
  };

  let bars = [];

  const hatch = (context, { left, right, middle, half }) => {
    context.globalAlpha = 0.12;
    context.fillRect(left, middle - half, right - left, 2 * half);
    context.globalAlpha = 0.45;
    context.beginPath();
    for (let x = left; x + hatchStep <= right && half >= 3; x += hatchStep) {
      context.moveTo(x, middle + half);
      context.lineTo(x + hatchStep, middle - half);
    }
    context.rect(left, middle - half, right - left, 2 * half);
    context.stroke();
    context.globalAlpha = 1;
  };

  // `y` gives the height of a lane, and `pitch` is the distance between two lanes.
  const draw = (line, y, pitch) => {
    const shades = [theme.bad, theme.series[2], theme.series[1], theme.series[7]];
    const half = Math.min(5, pitch * 0.35);
    bars = periods.flatMap((period) => {
      const [from, to] = [view.axis.first(period.from), view.axis.first(period.to ?? Infinity)];
      if (from > view.to || to < view.from) return [];
      const left = line.x(Math.max(from, view.from));
      const right = Math.max(left + 1, line.x(Math.min(to, view.to)));
      return period.groups.flatMap((group, i) => group.receivers.map((node) => (
        { period, group, node, left, right, middle: y(node), half, shade: shades[period.groups.length > shades.length ? 0 : i] })));
    });
    line.context.lineWidth = 1;
    for (const bar of bars) {
      line.context.fillStyle = line.context.strokeStyle = bar.shade;
      hatch(line.context, bar);
    }
  };

  // `label` writes a text if there is room for it.
  const labelBars = (line, label) => {
    const narrowest = 50;
    for (const bar of bars.filter(({ left, right }) => right - left >= narrowest)) {
      const text = `${bar.period.kind} ${linksOf(bar, namesMax)}`;
      const width = line.context.measureText(text).width;
      const places = [bar.left + width / 2 + 6, (bar.left + bar.right) / 2, bar.right - width / 2 - 6];
      places.some((x) => label(text, x, bar.middle - 13, bar.shade));
    }
  };

  const pick = ({ x, y }) => bars.find((bar) => x >= bar.left && x <= bar.right && Math.abs(y - bar.middle) <= bar.half) ?? null;

  const describe = (bar) => [
    element('div', {}, element('b', {}, bar.period.kind), ` ${linksOf(bar, 10 * namesMax)}`),
    element('div', { class: 'muted' }, `from ${format.moment(bar.period.from)} until ${bar.period.to === undefined ? 'the end' : format.moment(bar.period.to)}`),
  ];

  return { shaded, draw, labelBars, pick, describe, any: () => bars.length > 0, inView: () => bars.map((bar) => linksOf(bar, namesMax)) };
})();
