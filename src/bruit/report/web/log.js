// The lines that nodes wrote to stderr: a mark on the node's lane for each, and a list of the events
// in view, which follows the diagram.
'use strict';

bruit.log = (() => {
  const { data, view, theme, format, countBefore, deliveries } = bruit;
  const { log, messages } = data;
  const { element, byId, scroller } = bruit.dom;
  const rowsMax = 400;
  const listedMessagesMax = 300;

  // Many events may have a line's time, so on the axis of events it stands before the next message.
  // A fault takes no room on that axis, and a line must not precede the fault that has caused it.
  const positionsOn = (axis) => (axis.name === 'time' ? log.at : log.at.map((at, i) => {
    const next = countBefore(messages.id, (id) => id < log.next[i]);
    const latest = Math.min(axis.last(at) + 0.25, (axis.sent[next] ?? Infinity) - 0.5);
    const fault = data.faults[countBefore(data.faults, ({ from }) => from <= at) - 1];
    return Math.max(axis.first(at) - 0.25, latest, fault ? axis.first(fault.from) + 0.125 : -Infinity);
  }));
  const positionsByAxis = new Map();
  const positions = () => {
    if (!positionsByAxis.has(view.axis)) positionsByAxis.set(view.axis, positionsOn(view.axis));
    return positionsByAxis.get(view.axis);
  };

  const linesInView = () => {
    const found = [];
    const at = positions();
    for (let i = countBefore(at, (position) => position < view.from); i < log.count && at[i] <= view.to; ++i) {
      if (view.node === null || log.node[i] === view.node || log.omitted[i] > 0) found.push(i);
    }
    return found;
  };

  const isShown = (i) => log.node[i] >= 0 && (view.showsEchoes || !log.echo[i]);

  let drawn = [];

  // `y` gives the height of a lane, and `label` writes a text if there is room for it.
  const draw = (line, y, label) => {
    const { context } = line;
    const at = positions();
    drawn = linesInView().filter(isShown);
    context.fillStyle = theme.ink;
    for (const i of drawn) context.fillRect(line.x(at[i]) - 2.5, y(log.node[i]) - 2.5, 5, 5);
    if (drawn.length > rowsMax) return;
    // The last lines get their labels first, but in an application those that follow the fault.
    const isAfterFault = (i) => data.isApplication && log.at[i] >= data.faults[0]?.from;
    for (const i of [...drawn.filter(isAfterFault), ...drawn.filter((each) => !isAfterFault(each)).reverse()]) {
      const text = log.text[i].length > 60 ? `${log.text[i].slice(0, 59)}…` : log.text[i];
      label(text, line.x(at[i]), y(log.node[i]) + 12, theme.ink);
    }
  };

  const pick = (line, y, point) => drawn.findLast((i) => Math.abs(line.x(positions()[i]) - point.x) <= 4
    && Math.abs(y(log.node[i]) - point.y) <= 4) ?? null;

  const sourceOf = (i) => `${data.nodeName(log.node[i])} ${log.server[i] && !data.results?.application ? 'server' : 'log'}`;
  const describe = (i) => [
    element('div', {}, element('b', {}, sourceOf(i)), ` at ${format.moment(log.at[i])}`),
    element('div', { class: 'body' }, log.text[i]),
  ];

  const eventsOfLine = (i) => {
    const place = { position: positions()[i], at: log.at[i] };
    const gap = { ...place, kind: 'gap', who: '', text: `${format.count(log.omitted[i])} lines are omitted here; see node-logs/` };
    return [
      ...(log.omitted[i] > 0 ? [gap] : []),
      ...(isShown(i) ? [{ ...place, kind: 'line', who: sourceOf(i), text: log.text[i] }] : []),
    ];
  };

  const fateOf = (i) => {
    if (messages.fate[i] !== 1) return messages.fate[i] === 2 ? ', lost' : ', never arrives';
    const arrival = format.moment(messages.sent[i] + messages.took[i]);
    const marks = deliveries.of(i).map((each) => `, ${deliveries.mark(each)}: arrives ${each.isCopy ? 'again ' : ''}at ${format.moment(each.at)}`);
    const isMarked = deliveries.of(i).some(({ isCopy }) => !isCopy);
    return (isMarked || arrival === format.moment(messages.sent[i]) ? '' : `, arrives at ${arrival}`) + marks.join('');
  };

  const eventOfMessage = (i) => ({
    position: view.axis.sent[i],
    at: messages.sent[i],
    kind: 'message',
    who: `${data.nodeName(messages.from[i])} → ${data.nodeName(messages.to[i])}${messages.remark(i) && `, ${messages.remark(i)}`}${fateOf(i)}`,
    text: messages.body(i) || data.types[messages.type[i]].name,
  });

  const eventOfDelivery = (delivery) => {
    const { index, at, message } = delivery;
    const route = `${data.nodeName(messages.to[message])} ← ${data.nodeName(messages.from[message])}`;
    return {
      position: view.axis.delivered[index] - 0.01,  // before the line that the receiver logs
      at,
      kind: 'delivery',
      who: `${route}, ${deliveries.mark(delivery)}`,
      text: `${eventOfMessage(message).text}\nsent at ${format.moment(messages.sent[message])}${deliveries.cause(delivery)}`,
    };
  };

  // Of too many events the list has the last ones before the end of the failure, or of the view.
  const trimmed = (events) => {
    const lastNamed = events.findLastIndex((event) => event.kind === 'named');
    const end = lastNamed < 0 ? events.length : Math.max(rowsMax, lastNamed + 1);
    return events.filter((event, i) => event.kind === 'named' || (i >= end - rowsMax && i < end));
  };

  // `named` are events of the failure, `shown` the messages that the diagram has as strokes, and
  // `irregular` the deliveries that it marks.
  const list = (named, shown, irregular) => {
    const withMessages = byId('list-messages').checked && shown.length <= listedMessagesMax;
    const events = [
      ...(withMessages ? shown.map(eventOfMessage) : []),
      ...(withMessages ? irregular.filter(({ index }) => view.axis.delivered[index] <= view.to).map(eventOfDelivery) : []),
      ...linesInView().flatMap(eventsOfLine),
      ...named.filter(({ position }) => position >= view.from && position <= view.to),
    ].sort((a, b) => a.at - b.at || a.position - b.position);
    const rows = trimmed(events).map(({ kind, at, who, text }) => element('tr', { class: kind },
      element('td', {}, format.moment(at)), element('td', {}, who), element('td', {}, text)));
    const notes = [];
    const hidden = view.showsEchoes ? 0 : linesInView().filter((i) => log.echo[i]).length;
    if (hidden > 0) notes.push(hidden === 1 ? '1 log line that only echoes a message is hidden.' : `${format.count(hidden)} log lines that only echo a message are hidden.`);
    else if (events.length === 0) notes.push('No node wrote a line in this interval.');
    if (rows.length < events.length) notes.push(`These are ${format.count(rows.length)} of ${format.count(events.length)} events. Zoom in to see the others.`);
    if (byId('list-messages').checked && !withMessages) notes.push('Too many messages are in view to list them.');
    byId('events').replaceChildren(
      rows.length === 0 ? '' : scroller(element('table', {}, element('tbody', {}, ...rows))),
      notes.length === 0 ? '' : element('p', { class: 'muted' }, notes.join(' ')));
  };

  return { draw, pick, describe, list, drawn: () => drawn, position: (i) => positions()[i] };
})();
