// The figure of a cycle: each transaction with its steps, and an edge between the two steps of each dependency.
'use strict';

bruit.drawCycle = (() => {
  const { element, svg, scroller } = bruit.dom;
  const { textWidth } = bruit.registerLayout;
  const rowHeight = 84;
  const boxHeight = 26;
  const top = 38;
  const margin = 26;  // between the rows and the edge that leads back to the first
  const names = { realtime: 'real time', process: 'process' };

  const textOf = (value) => {
    if (value === null || value === undefined) return 'nil';
    if (Array.isArray(value)) return `[${value.map(textOf).join(' ')}]`;
    if (typeof value !== 'object') return String(value);
    return `{${Object.entries(value).map(([key, each]) => `${key} ${textOf(each)}`).join(', ')}}`;
  };
  const stepText = (mop) => (Array.isArray(mop) ? mop.map(textOf).join(' ') : textOf(mop));
  // The end of a list that was read matters most.
  const shorten = (text) => {
    const characters = [...text];
    return characters.length <= 30 ? text : `${characters.slice(0, 12).join('')}…${characters.slice(-17).join('')}`;
  };
  const same = (a, b) => JSON.stringify(a) === JSON.stringify(b);

  // The steps of a log have no positions in the results.
  const touches = (mop, { key, value }) => (mop[0] === 'send' ? same(mop[1], key) && same(mop[2]?.[1] ?? mop[2], value)
    : mop[0] === 'poll' && (mop[1]?.[key] ?? []).some((message) => same(message[1], value)));

  // The positions of the two steps. Real time and the order of a process lead from the last step to the first.
  const endsOf = (dependency, from, to) => {
    if (dependency.type in names) return [from.length - 1, 0];
    return [[from, 'a-mop-index'], [to, 'b-mop-index']].map(([mops, field]) => (dependency[field] in mops ? dependency[field]
      : Math.max(0, mops.findIndex((mop) => touches(mop, dependency)))));
  };

  // Of a long transaction, only the steps with an edge have boxes of their own.
  const placeBoxes = (mops, marked, left) => {
    const boxes = [];
    mops.forEach((mop, position) => {
      if (mops.length <= 6 || marked.includes(position)) boxes.push({ position, text: stepText(mop) });
      else if (boxes.length === 0 || boxes.at(-1).position !== null) boxes.push({ position: null, text: '…' });
    });
    let x = left;
    for (const box of boxes) {
      Object.assign(box, { x, width: Math.ceil(textWidth(shorten(box.text))) + 18, isMarked: marked.includes(box.position) });
      x += box.width + 6;
    }
    return boxes;
  };

  const drawRow = ({ op, boxes, y }, row) => svg('g', { class: 'why-txn' },
    svg('text', { x: 0, y: y + 4, class: 'why-name' }, `T${row + 1}`),
    svg('text', { x: 0, y: y + 19, class: 'why-place' }, `index ${op.index}`),
    svg('text', { x: 0, y: y + 33, class: 'why-place' }, `process ${op.process}`),
    ...boxes.map((box) => svg('g', { class: `why-mop${box.isMarked ? ' marked' : ''}` },
      svg('title', {}, box.text),
      svg('rect', { x: box.x, y, width: box.width, height: boxHeight, rx: 4 }),
      svg('text', { x: box.x + box.width / 2, y: y + boxHeight / 2 }, shorten(box.text)))));

  // An edge leaves the bottom of a box and enters the top of another. The last one goes around the rows, at `right`.
  const drawEdge = (type, [x1, y1], [x2, y2], right) => {
    const middle = (y1 + y2) / 2;
    const isBack = y2 < y1;
    const path = isBack ? `M ${x1} ${y1} v ${margin} H ${right} V ${y2 - margin} H ${x2} V ${y2}`
      : `M ${x1} ${y1} C ${x1} ${middle + 10}, ${x2} ${middle - 20}, ${x2} ${y2 - 8} V ${y2}`;
    return svg('g', { class: `why-edge ${type in names ? 'order' : 'data'}` },
      svg('path', { class: 'line', d: path }),
      svg('path', { class: 'head', d: `M ${x2} ${y2} l -4.5 -8 h 9 z` }),
      svg('text', { x: isBack ? right : (x1 + x2) / 2, y: isBack ? middle : middle - 4 }, names[type] ?? String(type)));
  };

  const because = (dependency, from, to) => {
    const key = `key ${textOf(dependency.key)}`;
    const [value, next] = [dependency.value, dependency["value'"]].map(textOf);
    if (dependency.type === 'ww') return `ww: ${to} wrote ${next} after ${from}'s ${value} in ${key}`;
    if (dependency.type === 'wr') return `wr: ${to} read ${from}'s ${value} in ${key}`;
    if (dependency.type === 'rw') return `rw: ${from} did not see ${to}'s ${next} in ${key}`;
    return dependency.type === 'realtime' ? `real time: ${from} ended before ${to} began` : `process: ${from} ran before ${to}`;
  };

  return ({ kind, cycle, steps: dependencies }) => {
    const ops = cycle.slice(0, -1);
    const after = (i) => (i + 1) % ops.length;
    const mops = ops.map((op) => (op.value?.length ? op.value : [[op.f]]));
    const ends = dependencies.map((dependency, i) => endsOf(dependency, mops[i], mops[after(i)]));
    const left = Math.ceil(Math.max(...ops.flatMap((op) => [textWidth(`process ${op.process}`), textWidth(`index ${op.index}`)]))) + 8;
    const rows = ops.map((op, i) => ({ op, y: top + i * rowHeight, boxes: placeBoxes(mops[i], [ends[i][0], ends.at(i - 1)[1]], left) }));
    const right = Math.max(...rows.map(({ boxes }) => boxes.at(-1).x + boxes.at(-1).width)) + margin + 10;
    const point = (row, position, offset) => {
      const box = rows[row].boxes.find((each) => each.position === position);
      return [box.x + box.width / 2, rows[row].y + offset];
    };
    const [width, height] = [right + 36, rows.at(-1).y + boxHeight + margin + 6];
    const label = `${kind}: ${ops.map((_, i) => `T${i + 1}`).join(' before ')} before T1`;
    return element('figure', { class: 'why-figure' },
      element('figcaption', {}, label),
      scroller(svg('svg', { viewBox: `0 0 ${width} ${height}`, width, height, role: 'img', 'aria-label': label },
        ...rows.map(drawRow),
        ...dependencies.map(({ type }, i) => drawEdge(type, point(i, ends[i][0], boxHeight), point(after(i), ends[i][1], 0), right)))),
      element('ol', { class: 'why-steps' }, ...dependencies.map((dependency, i) => element('li', { class: 'why-step' },
        because(dependency, `T${i + 1}`, `T${after(i) + 1}`)))));
  };
})();
