// Places the operations of a register's picture (register_picture.h) on lanes and on an axis.
'use strict';

bruit.registerLayout = (() => {
  const margin = 14;
  const stepRoom = 22;
  const laneTop = 62;

  const context = document.createElement('canvas').getContext('2d');
  const textWidth = (text) => {
    context.font = `600 12.5px ${getComputedStyle(document.body).fontFamily}`;
    return context.measureText(text).width;
  };
  const shorten = (text, length = 26) => {
    const characters = [...text];
    if (characters.length <= length) return text;
    // The values of a model may grow, and then differ at their ends.
    const tail = bruit.data.registers[0]?.is_of_model ? length - 1 - Math.floor(length / 3) : 0;
    return `${characters.slice(0, length - 1 - tail).join('')}…${characters.slice(characters.length - tail).join('')}`;
  };

  const makeBar = (operation, number, picture) => {
    const isCulprit = number === picture.culprit;
    const suffix = { ok: '', fail: ' failed', info: ' ?' }[operation.outcome];
    const label = shorten(operation.label) + suffix;
    const last = (operation.completed ?? operation.invoked).position;
    return {
      operation, number, isCulprit, label,
      labelRoom: textWidth(label) + 16,
      isEarlier: last < picture.from,
      beginsInside: operation.invoked.position >= picture.from,
      endsInside: operation.completed !== undefined && last >= picture.from && last <= picture.to,
    };
  };

  const placeLanes = (bars) => {
    const clients = new Map(bars.map(({ operation }) => [operation.client, operation.process]));
    const pitch = clients.size > 14 ? 27 : 36;
    const culprit = bars.find((bar) => bar.isCulprit).operation.client;
    const lanes = new Map();
    let top = laneTop;
    for (const [name] of [...clients].sort((a, b) => a[1] - b[1])) {
      lanes.set(name, { name, y: top + pitch / 2, isCulprit: name === culprit });
      top += pitch + (name === culprit ? 16 : 0);  // for the words under the culprit
    }
    for (const bar of bars) bar.y = lanes.get(bar.operation.client).y;
    return { lanes: [...lanes.values()], bottom: top + 4 };
  };

  // Operations that ended before the window have a column of their own. Returns its right edge.
  const placeEarlier = (bars) => {
    const ends = new Map();
    for (const bar of bars.filter(({ isEarlier }) => isEarlier)) {
      bar.left = ends.get(bar.y) ?? margin;
      bar.right = bar.left + bar.labelRoom;
      ends.set(bar.y, bar.right + margin);
    }
    return Math.max(0, ...ends.values());
  };

  // Invocations, completions and the steps of the order, from left to right.
  const listEvents = (bars, steps) => {
    const events = [...steps];
    for (const bar of bars) {
      const { invoked, completed } = bar.operation;
      if (bar.beginsInside) events.push({ kind: 'begin', bar, entry: invoked, at: invoked.position });
      if (bar.endsInside) events.push({ kind: 'end', bar, entry: completed, at: completed.position });
    }
    return events.sort((a, b) => a.at - b.at);
  };

  // Keeps the order of events, and gives each label and each state the room that it needs.
  const stretch = (events, initial, start, available) => {
    const labelEnds = new Map();
    let x = start + margin;
    let stateEnd = start + textWidth(shorten(initial, 14)) + 20;
    for (const event of events) {
      const { bar, kind } = event;
      const labelEnd = bar.isEarlier ? start : (labelEnds.get(bar) ?? start + bar.labelRoom);
      if (kind === 'begin') labelEnds.set(bar, x + bar.labelRoom);
      if (kind === 'end') x = Math.max(x, labelEnd, bar.isCulprit ? stateEnd : 0);
      if (kind === 'step') x = Math.max(x + 5, labelEnd + 6, event.changes ? stateEnd : 0);
      if (event.changes) stateEnd = x + textWidth(shorten(event.state, 14)) + 16;
      event.x = x;
      x += kind === 'step' ? stepRoom - 5 : 7;
    }
    const open = [...labelEnds.values()].map((end) => end + margin);
    const needed = Math.max(x + margin, stateEnd, ...open);
    const factor = Math.max(1, (available - start) / (needed - start));
    for (const event of events) event.x = start + (event.x - start) * factor;
    return Math.max(needed, available);
  };

  const placeToScale = (events, start, available) => {
    const entries = events.filter(({ entry }) => entry);
    const first = entries[0].entry.time;
    const span = Math.max(...entries.map(({ entry }) => entry.time)) - first || 1;
    const width = Math.max(available, start + 300);
    let x = start + margin;
    let steps = [];
    let previous = start;
    for (const event of events) {
      if (!event.entry) {
        steps.push(event);
        continue;
      }
      const share = (event.entry.time - first) / span;
      event.x = x = Math.max(x, start + margin + share * (width - start - 3 * margin));
      steps.forEach((step, i) => { step.x = previous + ((x - previous) * (i + 1)) / (steps.length + 1); });
      steps = [];
      previous = x;
    }
    return width;
  };

  const listSteps = (order, bars) => {
    let state = order?.initial;
    let count = 0;
    return (order?.steps ?? []).map((step) => {
      const bar = bars.find(({ number }) => number === step.operation);
      const changes = step.state !== state;
      state = step.state;
      bar.step = { kind: 'step', bar, at: step.after + 0.5, state, changes, rank: bar.isCulprit ? null : ++count };
      return bar.step;
    });
  };

  const listStates = (order, steps, start, width) => {
    if (order === undefined) return [];
    const states = [{ text: order.initial, left: start }];
    for (const step of steps) {
      if (step.changes) states.push({ text: step.state, left: step.x });
      if (step.bar.isCulprit) states.at(-1).isFound = true;
    }
    return states.map((state, i) => ({ ...state, right: states[i + 1]?.left ?? width }));
  };

  // `order` may be undefined. The result is at least `available` pixels wide.
  const place = (picture, order, { withFailed, toScale, available }) => {
    const ordered = new Set(order?.steps.map((step) => step.operation));
    const all = picture.operations.map((operation, number) => makeBar(operation, number, picture));
    // An earlier operation with an unknown outcome may serve only the order of another state.
    const isUnused = ({ operation, number, isEarlier }) => isEarlier && !ordered.has(number) && !operation.writes_expected;
    const bars = all.filter((bar) => !isUnused(bar) && (withFailed || bar.operation.is_checked || bar.operation.writes_expected));
    const { lanes, bottom } = placeLanes(bars);
    const start = placeEarlier(bars);
    const steps = listSteps(order, bars);
    const events = listEvents(bars, steps);
    const width = toScale ? placeToScale(events, start, available) : stretch(events, order?.initial ?? '', start, available);
    for (const { kind, bar, x } of events) {
      if (kind === 'begin') bar.left = x;
      if (kind === 'end') bar.right = x;
    }
    for (const bar of bars) {
      bar.left ??= start;
      bar.right = Math.max(bar.right ?? width, bar.left + 3);
    }
    const culprit = bars.find((bar) => bar.isCulprit);
    const entries = events.filter(({ entry }) => entry);
    // The order says nothing about the state after the culprit.
    const states = listStates(order, steps, start, culprit.right);
    return { bars, culprit, lanes, steps, states, entries, start, width, bottom, unused: all.filter(isUnused).length };
  };

  return { place, shorten, textWidth };
})();
