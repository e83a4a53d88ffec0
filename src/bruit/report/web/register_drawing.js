// Draws a register's layout (register_layout.js) as SVG. Colours come from the style sheet.
'use strict';

bruit.registerDrawing = (() => {
  const { data } = bruit;
  const { svg } = bruit.dom;
  const { shorten, textWidth } = bruit.registerLayout;
  const stateTop = 28;
  const stateHeight = 24;
  const barHeight = 22;

  const entryText = ({ index, time }) => (data.hasTimes ? `${(time / 1e6).toFixed(6)} s (index ${index})` : `index ${index}`);

  const describe = (operation) => {
    const ending = { ok: 'succeeded', fail: 'failed', info: 'ended with an unknown outcome' }[operation.outcome];
    const end = operation.completed ? `${ending} at ${entryText(operation.completed)}` : 'never completed';
    const error = operation.error === undefined ? '' : `: ${operation.error}`;
    return `${operation.client}: ${operation.label}, invoked at ${entryText(operation.invoked)}, ${end}${error}`;
  };

  const drawTicks = ({ entries, width, bottom }) => {
    const times = entries.map(({ entry }) => entry.time);
    const span = Math.max(...times) - Math.min(...times);
    const decimals = Math.min(6, Math.max(3, 8 - Math.floor(Math.log10(Math.max(1, span) * 2))));
    const parts = [];
    let free = 0;
    let previous;
    for (const { entry, x } of entries) {
      const text = data.hasTimes ? `${(entry.time / 1e6).toFixed(decimals)} s` : String(entry.index);
      if (x < free || text === previous || x + textWidth(text) > width) continue;
      parts.push(
        svg('line', { class: 'grid', x1: x, x2: x, y1: 8, y2: bottom }),
        svg('text', { class: 'tick', x: x + 4, y: 14 }, text));
      free = x + Math.max(70, textWidth(text) + 30);
      previous = text;
    }
    return parts;
  };

  const drawState = ({ text, left, right, isFound }) => {
    const label = shorten(text, 14);
    const fits = textWidth(label) + 8 <= right - left;
    return svg('g', { class: `state${isFound ? ' found' : ''}` },
      svg('title', {}, text),
      svg('rect', { x: left + 1, y: stateTop, width: Math.max(1, right - left - 2), height: stateHeight, rx: 4 }),
      fits ? svg('text', { x: (left + right) / 2, y: stateTop + stateHeight / 2 }, label) : '');
  };

  const kindOf = ({ operation, isCulprit, step }) => {
    if (isCulprit) return 'culprit';
    if (!operation.is_checked) return operation.outcome === 'fail' ? 'failed' : 'ignored';
    if (operation.outcome === 'info') return 'indeterminate';
    return step ? 'ordered' : 'other';
  };

  // An indeterminate operation may take effect at any later time, so a line continues its bar.
  const drawTail = (bar, width) => (kindOf(bar) === 'indeterminate'
    ? [svg('line', { class: 'tail', x1: bar.right, x2: width, y1: bar.y, y2: bar.y })] : []);

  const drawBar = (bar) => {
    const { operation, left, right, y } = bar;
    const classes = `operation ${kindOf(bar)}${operation.writes_expected && !bar.isCulprit ? ' source' : ''}`;
    const room = bar.step && bar.step.x < right ? bar.step.x - left : right - left;
    return svg('g', { class: classes, 'data-index': (operation.completed ?? operation.invoked).index },
      svg('title', {}, describe(operation)),
      svg('rect', { x: left, y: y - barHeight / 2, width: right - left, height: barHeight, rx: 4 }),
      bar.labelRoom - 4 <= room ? svg('text', { x: left + 8, y }, bar.label) : '');
  };

  const drawStem = ({ bar, x }) => svg('line', {
    class: `stem${bar.isCulprit ? ' culprit' : ''}`, x1: x, x2: x, y1: stateTop + stateHeight, y2: bar.y,
  });

  const drawStep = ({ bar, x, rank }) => svg('g', { class: `step${bar.isCulprit ? ' culprit' : ''}` },
    svg('circle', { cx: x, cy: bar.y, r: 9 }),
    bar.isCulprit ? svg('path', { d: `M ${x - 4} ${bar.y - 4} l 8 8 m 0 -8 l -8 8` }) : svg('text', { x, y: bar.y }, String(rank)));

  const drawObjection = ({ culprit, width }, text) => {
    const half = textWidth(text) / 2 + 6;
    const x = Math.max(half, Math.min(width - half, culprit.step?.x ?? culprit.right));
    return svg('text', { class: 'objection', x, y: culprit.y + barHeight / 2 + 11 }, text);
  };

  const drawEarlier = ({ start, bottom }) => (start === 0 ? [] : [
    svg('rect', { class: 'earlier', x: 0, y: 0, width: start, height: bottom }),
    svg('text', { class: 'tick', x: 14, y: 14 }, 'earlier'),
  ]);

  // `objection` is written under the culprit, and `about` is the picture's accessible name.
  const drawOperations = (layout, objection, about) => {
    const { bars, culprit, lanes, steps, states, width, bottom } = layout;
    const path = steps.filter(({ bar }) => !bar.isCulprit).map(({ bar, x }) => `${x},${bar.y}`);
    return svg('svg', { class: 'operations', width, height: bottom, role: 'img', 'aria-label': about },
      ...drawEarlier(layout),
      svg('rect', { class: 'interval', x: culprit.left, y: stateTop - 4, width: culprit.right - culprit.left, height: bottom - stateTop + 4 }),
      ...drawTicks(layout),
      ...lanes.map(({ y }) => svg('line', { class: 'grid', x1: 0, x2: width, y1: y, y2: y })),
      ...bars.flatMap((bar) => drawTail(bar, width)),
      ...steps.filter(({ changes, bar }) => changes || bar.isCulprit).map(drawStem),
      svg('polyline', { class: 'order', points: path.join(' ') }),
      ...states.map(drawState),
      ...bars.map(drawBar),
      ...steps.map(drawStep),
      drawObjection(layout, objection));
  };

  const laneNamesWidth = (picture) => Math.ceil(
    Math.max(60, ...picture.operations.map(({ client }) => textWidth(shorten(client, 20)))) + 12);

  const drawLaneNames = ({ lanes, states, bottom }, width) => svg('svg', { class: 'lane-names', width, height: bottom },
    svg('text', { class: 'tick', x: 0, y: 14 }, data.hasTimes ? 'time' : 'index'),
    states.length > 0 ? svg('text', { class: 'heading', x: 0, y: stateTop + stateHeight / 2 }, 'state') : '',
    ...lanes.map(({ name, y, isCulprit }) => svg('text', { class: `lane${isCulprit ? ' culprit' : ''}`, x: 0, y },
      shorten(name, 20), svg('title', {}, name))));

  return { describe, entryText, kindOf, drawOperations, drawLaneNames, laneNamesWidth };
})();
