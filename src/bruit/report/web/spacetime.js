// The space-time diagram: a line for each node, a stroke for each message from where and when it
// was sent to where and when it arrived. With more messages in view than one can tell apart, how
// many each node sends and receives is drawn instead.
'use strict';

bruit.spaceTime = (() => {
  const { data, view, theme, format, deliveries } = bruit;
  const { messages } = data;
  const { element, byId } = bruit.dom;
  const strokesMost = 6000;
  const arrowsMax = 150;
  const marksMax = 150;  // more irregular deliveries than these would hide the other messages
  const broadMarksMax = 8;
  const clientsRow = -1;
  const lost = 2;

  const top = 30;
  const nodeCount = Math.max(1, data.nodes.length);  // with the services: each has a line
  const pitch = Math.max(2, Math.min(data.failure || data.log.count > 0 ? 76 : 30, 640 / nodeCount));
  const height = Math.round(top + 20 + nodeCount * pitch + 16);
  const clientsY = top;
  const y = (node) => (node === clientsRow ? clientsY : top + 20 + (node + 0.5) * pitch);

  // Types that go between nodes, the most frequent first: each has a colour.
  const types = data.types.map((type, index) => ({ ...type, index }));
  const order = [...types].sort((a, b) => b.between_nodes - a.between_nodes || b.with_clients - a.with_clients);
  const place = new Map(order.map((type, i) => [type.index, i]));
  const colour = (type) => theme.series[Math.min(place.get(type), theme.series.length - 1)];

  const raceColour = (i) => (messages.role[i] % 2 === 1 ? theme.ink : theme.journey);

  const passes = (i) => {
    const from = messages.from[i];
    const to = messages.to[i];
    if (!view.withClients && (from < 0 || to < 0)) return false;
    if (view.node !== null && from !== view.node && to !== view.node) return false;
    if (view.hidesHeartbeats && messages.heartbeat[i]) return false;
    return !view.hiddenTypes.has(messages.type[i]);
  };

  // What was drawn last, for hovering and for tests.
  const stats = { inView: 0, mode: 'strokes', highlighted: 0, marked: 0, labels: [], milliseconds: 0 };
  let drawn = [];  // messages that are there as strokes

  const collect = () => {
    const found = [];
    const { axis } = view;
    const end = axis.firstSentAfter(view.to);
    for (let i = axis.firstSentAfter(view.from - axis.longest); i < end; ++i) {
      if (axis.ended[i] >= view.from && passes(i)) found.push(i);
    }
    return found;
  };

  // With a value chosen, only its messages are marked.
  const collectIrregular = () => (view.value?.carriers.flatMap(deliveries.of) ?? deliveries.all)
    .filter(({ index, message }) => view.axis.sent[message] <= view.to && view.axis.delivered[index] >= view.from && passes(message));

  // What fits before a line. Long names differ at their ends: "node-east-1".
  const nameMax = data.isApplication ? 13 : 8;
  const nameAtLine = (name) => (name.length <= nameMax ? name : `${name.slice(0, nameMax - 6)}…${name.slice(-5)}`);

  const drawGrid = (line) => {
    const { context } = line;
    line.clipped(() => {
      line.bands(top - 8, height - 12, bruit.cuts.shaded);
      context.strokeStyle = theme.grid;
      context.lineWidth = 1;
      context.beginPath();
      for (const { at } of line.ticks()) {
        const x = Math.round(line.x(at)) + 0.5;
        context.moveTo(x, top - 8);
        context.lineTo(x, height - 12);
      }
      context.stroke();
      context.strokeStyle = theme.line;
      context.beginPath();
      for (let node = 0; node < nodeCount && pitch >= 4; ++node) {
        context.moveTo(line.gutter, Math.round(y(node)) + 0.5);
        context.lineTo(line.width, Math.round(y(node)) + 0.5);
      }
      if (view.withClients) {
        context.moveTo(line.gutter, clientsY + 0.5);
        context.lineTo(line.width, clientsY + 0.5);
      }
      context.stroke();
    });
    context.fillStyle = theme.muted;
    context.textBaseline = 'middle';
    context.textAlign = 'center';
    for (const { at, text } of line.ticks()) {
      const x = line.x(at);
      if (x >= line.gutter && x < line.width - 24) context.fillText(text, x, 10);
    }
    context.textAlign = 'left';
    const every = Math.max(1, Math.ceil(13 / pitch));
    for (let node = 0; node < nodeCount; node += every) {
      context.fillStyle = view.node === node ? theme.accent : theme.muted;
      context.fillText(nameAtLine(data.nodes[node] ?? ''), 12, y(node));
    }
    if (view.withClients || view.value !== null) context.fillText('clients', 12, clientsY);
  };

  const addArrowhead = (shape, line, i) => {
    const tip = { x: line.x(view.axis.ended[i]), y: y(messages.to[i]) };
    const angle = Math.atan2(tip.y - y(messages.from[i]), tip.x - line.x(view.axis.sent[i]));
    for (const side of [-0.4, 0.4]) {
      shape.moveTo(tip.x, tip.y);
      shape.lineTo(tip.x - 7 * Math.cos(angle + side), tip.y - 7 * Math.sin(angle + side));
    }
  };

  const strokes = (line, list, colourOf, alpha, width) => {
    const { context } = line;
    const shapes = new Map();
    for (const i of list) {
      const key = messages.fate[i] === lost ? 'lost' : colourOf(i);
      if (!shapes.has(key)) shapes.set(key, new Path2D());
      const shape = shapes.get(key);
      shape.moveTo(line.x(view.axis.sent[i]), y(messages.from[i]));
      shape.lineTo(line.x(view.axis.ended[i]), y(messages.to[i]));
      if (list.length <= arrowsMax && messages.fate[i] === 1) addArrowhead(shape, line, i);
    }
    context.globalAlpha = alpha;
    context.lineWidth = width;
    for (const [key, shape] of shapes) {
      context.setLineDash(key === 'lost' ? [4, 3] : []);
      context.strokeStyle = key === 'lost' ? theme.bad : key;
      context.stroke(shape);
    }
    context.setLineDash([]);
    // Where a message was lost.
    context.strokeStyle = theme.bad;
    context.lineWidth = 1.5;
    context.beginPath();
    for (const i of list) {
      if (messages.fate[i] !== lost) continue;
      const x = line.x(view.axis.ended[i]);
      const at = y(messages.to[i]);
      context.moveTo(x - 3, at - 3);
      context.lineTo(x + 3, at + 3);
      context.moveTo(x - 3, at + 3);
      context.lineTo(x + 3, at - 3);
    }
    context.stroke();
    context.globalAlpha = 1;
  };

  const isSuspect = (delivery) => Boolean(data.failure) && deliveries.suspects.includes(delivery);

  // A ring at each arrival. The suspects also get a broad stroke, and so do all others while they are
  // few. The stroke of a copy is dotted.
  const markDeliveries = (line, list) => {
    const { context } = line;
    context.strokeStyle = theme.unknown;
    for (const delivery of list) {
      const { index, message, isCopy } = delivery;
      const [x, lane] = [line.x(view.axis.delivered[index]), y(messages.to[message])];
      const isBroad = list.length <= broadMarksMax || isSuspect(delivery);
      context.lineWidth = isBroad ? 2.25 : 1;
      if (isBroad || isCopy) {
        context.setLineDash(isCopy ? [2, 3] : []);
        context.beginPath();
        context.moveTo(line.x(view.axis.sent[message]), y(messages.from[message]));
        context.lineTo(x, lane);
        context.stroke();
        context.setLineDash([]);
      }
      context.beginPath();
      context.arc(x, lane, Math.min(isBroad ? 6 : 3.5, pitch / 2), 0, 2 * Math.PI);
      context.stroke();
    }
  };

  // The suspects are labelled first, and the others only while there are few.
  const labelDeliveries = (line, list, label) => {
    const suspects = list.filter(isSuspect);
    const others = list.length > broadMarksMax ? [] : list.filter((each) => !isSuspect(each));
    for (const delivery of [...suspects, ...others]) {
      const at = view.axis.delivered[delivery.index];
      const lane = y(messages.to[delivery.message]);
      if (at <= view.to) [-15, -28, 25].some((offset) => label(deliveries.label(delivery), line.x(at), lane + offset, theme.unknown));
    }
  };

  // Above each node's line what it sends, below what it receives, in columns of two pixels.
  const density = (line, list) => {
    const columnWidth = 2;
    const columns = Math.ceil((line.width - line.gutter) / columnWidth) + 1;
    const sent = new Uint32Array(nodeCount * columns);
    const received = new Uint32Array(nodeCount * columns);
    let most = 1;
    const add = (bins, node, at) => {
      const column = Math.floor((line.x(at) - line.gutter) / columnWidth);
      if (node < 0 || column < 0 || column >= columns) return;
      most = Math.max(most, ++bins[node * columns + column]);
    };
    for (const i of list) {
      add(sent, messages.from[i], view.axis.sent[i]);
      if (messages.fate[i] === 1) add(received, messages.to[i], view.axis.ended[i]);
    }
    const { context } = line;
    const room = Math.max(1, pitch * 0.46);
    const bars = (bins, direction, shade) => {
      const shape = new Path2D();
      for (let node = 0; node < nodeCount; ++node) {
        for (let column = 0; column < columns; ++column) {
          const count = bins[node * columns + column];
          if (count === 0) continue;
          const size = Math.max(1, (room * Math.log1p(count)) / Math.log1p(most));
          shape.rect(line.gutter + column * columnWidth, direction < 0 ? y(node) - size : y(node), columnWidth, size);
        }
      }
      context.fillStyle = shade;
      context.globalAlpha = view.value === null ? 0.85 : 0.25;
      context.fill(shape);
      context.globalAlpha = 1;
    };
    bars(sent, -1, theme.series[0]);
    bars(received, 1, theme.series[1]);
  };

  // Many events may have the time of an arrival, so its message gives the position where possible.
  const arrivalPosition = ({ at, message, source }) => {
    if (view.axis.name === 'time' || message < 0) return view.axis.last(at);
    return source === 2 ? view.axis.sent[message] : view.axis.ended[message];
  };

  const drawJourney = (line, value) => {
    const { context } = line;
    const carriers = value.carriers.filter((i) => passes(i) || (view.hiddenTypes.size === 0 && view.node === null));
    const bringing = new Set(value.arrivals.map((arrival) => arrival.message));
    strokes(line, carriers.filter((i) => !bringing.has(i)), () => theme.journey, 0.35, 1);
    strokes(line, carriers.filter((i) => bringing.has(i)), () => theme.journey, 1, 2);
    stats.highlighted = carriers.length;

    // From when on a node has it.
    const arrivals = value.arrivals.map((arrival) => ({ node: arrival.node, at: arrivalPosition(arrival) }));
    context.strokeStyle = theme.journey;
    context.lineWidth = Math.min(3, Math.max(1, pitch / 4));
    context.globalAlpha = 0.45;
    context.beginPath();
    for (const { at, node } of arrivals) {
      context.moveTo(Math.max(line.gutter, line.x(at)), y(node));
      context.lineTo(line.width, y(node));
    }
    context.stroke();
    context.globalAlpha = 1;
    context.fillStyle = theme.journey;
    context.beginPath();
    for (const { at, node } of arrivals) {
      const x = line.x(at);
      context.moveTo(x + 4, y(node));
      context.arc(x, y(node), Math.min(4, Math.max(1.5, pitch / 3)), 0, 2 * Math.PI);
    }
    context.fill();

    // When it was acknowledged, and the read that set its stable latency.
    const mark = (at, text) => {
      const x = Math.round(line.x(at)) + 0.5;
      if (x < line.gutter || x > line.width) return;
      context.setLineDash([3, 3]);
      context.lineWidth = 1;
      context.strokeStyle = theme.journey;
      context.beginPath();
      context.moveTo(x, top - 4);
      context.lineTo(x, height - 12);
      context.stroke();
      context.setLineDash([]);
      const width = context.measureText(text).width;
      const left = x + 4 + width > line.width ? x - 4 - width : x + 4;
      context.fillStyle = theme.panel;
      context.fillRect(left - 2, top - 10, width + 4, 14);
      context.fillStyle = theme.journey;
      context.fillText(text, left, top - 3);
    };
    context.textAlign = 'left';
    if (value.acknowledged !== null) mark(view.axis.last(value.acknowledged), 'acknowledged');
    if (value.lastAbsent >= 0 && value.lastAbsent < data.operations.count && value.stableLatency > 0) {
      const read = value.lastAbsent;
      const invoked = view.axis.first(data.operations.invoked[read]);
      mark(invoked, 'last read without it');
      const node = data.nodeOf(data.operations.process[read]);
      const x = line.x(invoked);
      context.strokeStyle = theme.journey;
      context.fillStyle = theme.panel;
      context.lineWidth = 2;
      context.beginPath();
      context.moveTo(x, y(node) - 6);
      context.lineTo(x + 6, y(node));
      context.lineTo(x, y(node) + 6);
      context.lineTo(x - 6, y(node));
      context.closePath();
      context.fill();
      context.stroke();
    }
  };

  // Returns a function that writes a text around a point, unless it would cover an earlier one. The
  // texts are painted last, by `finish`, so that no stroke crosses them.
  const labeller = (line) => {
    const { context } = line;
    const placed = [];
    const free = [];
    const keepFree = (left, right, top, bottom) => free.push({ left, right, top, bottom });
    const label = (text, middle, at, shade) => {
      const width = context.measureText(text).width + 4;
      const left = Math.max(line.gutter, Math.min(middle - width / 2, line.width - 12 - width));
      const covers = (other) => left < other.left + other.width && other.left < left + width && Math.abs(other.at - at) < 13;
      const enters = (area) => left < area.right && area.left < left + width && at > area.top && at < area.bottom;
      if (placed.some(covers) || free.some(enters)) return false;
      placed.push({ text, left, width, at, shade });
      return true;
    };
    const finish = () => {
      context.textAlign = 'left';
      for (const { text, left, width, at, shade } of placed) {
        context.fillStyle = theme.panel;
        context.globalAlpha = 0.85;
        context.fillRect(left, at - 6.5, width, 13);
        context.globalAlpha = 1;
        context.fillStyle = shade;
        context.fillText(text, left + 2, at);
      }
      stats.labels = placed.map(({ text }) => text);
    };
    return { label, keepFree, finish };
  };

  const labelArrows = (line, list, label) => {
    if (list.length > arrowsMax || pitch < 20 || view.value !== null) return;
    for (const i of list.toReversed()) {
      const { name } = data.types[messages.type[i]];
      const [from, to] = [y(messages.from[i]), y(messages.to[i])];
      // Between two lanes, where the marks of the lanes leave room.
      const offsets = from === to ? [] : [0.5, 0.33, 0.67].map((share) => Math.min(1, share * pitch / Math.abs(to - from)));
      offsets.some((along) => {
        const at = view.axis.sent[i] + along * (view.axis.ended[i] - view.axis.sent[i]);
        return at >= view.from && at <= view.to
          && label(name.slice(0, 24), line.x(at), from + along * (to - from), messages.fate[i] === lost ? theme.bad : colour(messages.type[i]));
      });
    }
  };

  // The two requests of a race and their replies are what its diagram is about.
  const drawRace = (line, list) => {
    for (const i of list.filter((each) => messages.role[each] > 0)) {
      strokes(line, [i], () => raceColour(i), 1, messages.isReply[i] ? 2 : 3.5);
    }
  };

  // No label may cover the two requests. Theirs stand to the right of both, each in a row of its own.
  const labelRace = (line, list, { label, keepFree }) => {
    const requests = list.filter((i) => messages.role[i] > 0 && !messages.isReply[i]);
    const right = Math.max(...requests.map((i) => line.x(view.axis.ended[i]))) + 6;
    const top = (i) => Math.min(y(messages.from[i]), y(messages.to[i]));
    for (const i of requests) {
      const text = `${messages.roleName(i)}: ${messages.body(i).replace(/ \[.*/, '').slice(0, 40)}`;
      label(text, right + 2 + line.context.measureText(text).width / 2, top(i) + 30 - 14 * (messages.role[i] % 2), raceColour(i));
    }
    for (const i of requests) {
      keepFree(line.x(view.axis.sent[i]), line.x(view.axis.ended[i]), top(i) + 6, Math.max(y(messages.from[i]), y(messages.to[i])));
    }
    for (const i of list.filter((each) => messages.role[each] > 0 && messages.isReply[each])) {
      const text = `${data.types[messages.type[i]].name.slice(0, 20)} ${messages.roleName(i)}`;
      [44, 58, 30].some((offset) => label(text, line.x(view.axis.sent[i]), top(i) + offset, raceColour(i)));
    }
  };

  const irregularStatus = (count) => {
    if (count === 0) return '';
    const remark = stats.marked === count ? 'Their strokes end in an amber ring' : 'Zoom in to see them marked';
    return ` Late, reordered or repeated arrivals: ${format.count(count)}. ${remark}.`;
  };

  const status = (list, irregular) => {
    const parts = [`${format.moment(view.axis.time(view.from))} to ${format.moment(view.axis.time(view.to))}${view.axis.name === 'events' ? ', by order of events' : ''}: ${format.count(list.length)} message${list.length === 1 ? '' : 's'} in view`];
    if (stats.mode === 'density') parts.push(`too many to show individually, so bars show the messages that a node sends (above its line) and receives (below); zoom in to see single messages (${format.count(strokesMost)} at most)`);
    byId('spacetime-status').textContent = parts.join(': ').concat('.', irregularStatus(irregular.length),
      bruit.cuts.any() ? ' A hatched node receives nothing over its cut or stalled links.' : '');
  };

  const draw = (line) => {
    const begun = performance.now();
    stats.highlighted = 0;
    const list = collect();
    stats.inView = list.length;
    stats.mode = list.length > strokesMost ? 'density' : 'strokes';
    drawn = stats.mode === 'strokes' ? list : [];
    const irregular = collectIrregular();
    const marked = irregular.length <= marksMax && stats.mode === 'strokes' ? irregular : irregular.filter(isSuspect);
    stats.marked = marked.length;
    drawGrid(line);
    line.clipped(() => {
      bruit.cuts.draw(line, y, pitch);
      if (!(view.onlyJourney && view.value !== null)) {
        if (stats.mode === 'density') density(line, list);
        else strokes(line, list, (i) => colour(messages.type[i]), view.value === null ? (list.length > 1500 ? 0.5 : 0.8) : 0.16, 1);
      }
      drawRace(line, drawn);
      markDeliveries(line, marked);
      if (view.value !== null) drawJourney(line, view.value);
      if (view.message !== null) strokes(line, [view.message], () => theme.ink, 1, 2.5);
      const { label, keepFree, finish } = labeller(line);
      labelRace(line, drawn, { label, keepFree });
      bruit.failure.draw(line, y, label);
      if (pitch >= 20) {
        labelDeliveries(line, marked, label);
        bruit.cuts.labelBars(line, label);
      }
      bruit.log.draw(line, y, pitch < 20 ? () => false : label);
      labelArrows(line, drawn.filter((i) => !messages.role[i]), label);
      finish();
    });
    if (!byId('events-box').hidden) bruit.log.list(bruit.failure.events(), list, irregular);
    status(list, irregular);
    stats.milliseconds = performance.now() - begun;
  };

  const pick = (line, point) => {
    const candidates = view.value !== null ? [...view.value.carriers, ...(view.onlyJourney ? [] : drawn)] : drawn;
    let best = null;
    let nearest = 64;
    for (const i of candidates) {
      const x1 = line.x(view.axis.sent[i]);
      const x2 = line.x(view.axis.ended[i]);
      if (point.x < x1 - 8 || point.x > x2 + 8) continue;
      const y1 = y(messages.from[i]);
      const y2 = y(messages.to[i]);
      const length = (x2 - x1) ** 2 + (y2 - y1) ** 2;
      const along = length === 0 ? 0 : Math.max(0, Math.min(1, ((point.x - x1) * (x2 - x1) + (point.y - y1) * (y2 - y1)) / length));
      const away = (x1 + along * (x2 - x1) - point.x) ** 2 + (y1 + along * (y2 - y1) - point.y) ** 2;
      if (away < nearest) {
        nearest = away;
        best = i;
      }
    }
    return best;
  };

  const describe = (i) => {
    const type = data.types[messages.type[i]].name;
    const fate = [
      'still in flight at the end',
      `received ${format.moment(messages.sent[i] + messages.took[i])}, after ${
          format.duration(messages.took[i])}`,
      `lost at ${format.moment(messages.sent[i] + messages.took[i])}`
    ][messages.fate[i]];
    return [
      element('div', {}, element('b', {}, type), ` ${data.nodeName(messages.from[i])} → ${data.nodeName(messages.to[i])}, ${messages.remark(i) || `message ${messages.id[i]}`}`),
      element('div', { class: 'muted' }, `sent ${format.moment(messages.sent[i])}, ${fate}`),
      ...deliveries.of(i).map((each) => element('div', { class: 'unknown' }, `${deliveries.mark(each)}: arrives at ${format.moment(each.at)}${deliveries.cause(each)}`)),
      element('div', { class: 'body' }, messages.body(i) || 'The body is omitted from this page; it is in the trace.'),
    ];
  };

  const start = () => {
    byId('spacetime').setAttribute('data-height', String(height));
    const line = bruit.timeline({
      canvas: byId('spacetime'),
      height,
      draw,
      pick: (_, point) => {
        const logLine = bruit.log.pick(line, y, point);
        if (logLine !== null) return { logLine };
        const cut = bruit.cuts.pick(point);
        return pick(line, point) ?? (cut && { cut });
      },
      describe: (found) => {
        if (typeof found === 'number') return describe(found);
        return found.cut ? bruit.cuts.describe(found.cut) : bruit.log.describe(found.logLine);
      },
      choose: (found) => typeof found === 'number' && bruit.chooseMessage(found),
    });
    bruit.spaceTime.position = (i, along = 0.5) => ({
      x: line.x(view.axis.sent[i] + along * (view.axis.ended[i] - view.axis.sent[i])),
      y: y(messages.from[i]) + along * (y(messages.to[i]) - y(messages.from[i])),
    });
  };
  return { start, stats, describe, order, colour, passes, arrivalPosition, nameAtLine, drawn: () => drawn };
})();
