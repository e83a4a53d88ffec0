// What the verdict names (failure.h): its operations and moments, marked in the space-time diagram.
'use strict';

bruit.failure = (() => {
  const { data, view, theme, format } = bruit;
  const { failure } = data;
  // A step is excused if it has passed, or if it is a load that may fail under faults.
  const textOf = ({ label, text, message, isExcused, hasPassed }) => {
    if (isExcused) return hasPassed ? text : `${text}, which faults may cause`;
    return [label ? `${label} = ${text}` : text, message].filter(Boolean).join(': ');
  };
  const named = [
    ...(failure?.operations ?? []).map((operation) => ({ ...operation, text: textOf(operation) })),
    ...(failure?.moments ?? []).map(({ at, node, text }) => ({ node, text, from: at, to: at, isMoment: true })),
  ];

  const span = ({ from, to, isMoment }) => {
    const end = view.axis.last(to) + (view.axis.name === 'events' && isMoment ? 0.5 : 0);
    return [isMoment ? end : Math.min(view.axis.first(from), end), end];
  };

  let inView = [];

  // Each fault of an application is a bar on the lanes of the hosts that it names.
  const drawFaults = (line, y, label) => {
    for (const { from, to, text } of data.faults) {
      const [left, right] = [view.axis.first(from), view.axis.last(to ?? data.end)];
      if (left > view.to || Math.max(left, right) < view.from) continue;
      const x = Math.max(line.gutter, line.x(left));
      const words = text.split(/[\s,]+/);
      data.nodes.forEach((name, node) => {
        if (!words.includes(name)) return;
        line.context.fillStyle = theme.bad;
        line.context.globalAlpha = 0.35;
        line.context.fillRect(x, y(node) - 4, Math.max(0, line.x(right) - x), 8);
        line.context.globalAlpha = 1;
        line.context.fillRect(x - 1.5, y(node) - 9, 3, 18);
        label(text.slice(0, 60), x, y(node) - 17, theme.bad);
      });
    }
  };

  const shortened = (text) => (text.length > 60 ? `${text.slice(0, 59)}…` : text);

  // The check of an application fails long after the packets that are in view.
  const pointToLaterFailures = (line, y, label) => {
    const { context } = line;
    for (const each of named.filter((mark) => !mark.isExcused && span(mark)[0] > view.to)) {
      const lane = y(each.node);
      context.fillStyle = theme.bad;
      context.beginPath();
      context.moveTo(line.width - 26, lane - 8);
      context.lineTo(line.width - 12, lane);
      context.lineTo(line.width - 26, lane + 8);
      context.fill();
      [-17, -30].some((offset) => label(`at ${format.moment(each.to)}, ${shortened(each.text)}`, line.width, lane + offset, theme.bad));
    }
  };

  // `y` gives the height of a lane, and `label` writes a text if there is room for it.
  const draw = (line, y, label) => {
    const { context } = line;
    if (data.isApplication) {
      drawFaults(line, y, label);
      pointToLaterFailures(line, y, label);
    }
    inView = named.filter((each) => span(each)[1] >= view.from && span(each)[0] <= view.to);
    context.lineWidth = 2;
    for (const each of inView) {
      const [left, right] = span(each).map(line.x);
      const lane = y(each.node);
      const box = [left - 3, lane - 6, right - left + 6, 12];
      const colour = each.isExcused ? theme.muted : theme.bad;
      context.globalAlpha = each.isMoment ? 1 : 0.25;
      context.fillStyle = context.strokeStyle = colour;
      context.fillRect(...box);
      context.globalAlpha = 1;
      context.strokeRect(...box);
      [-15, -28, 16].some((offset) => label(shortened(each.text), (left + right) / 2, lane + offset, colour));
    }
  };

  // The marks and the faults, for the list of events.
  const events = () => [
    ...named.map((each) => ({ position: span(each)[1], at: each.to, kind: each.isExcused ? 'step' : 'named', who: each.node < 0 ? '' : data.nodeName(each.node), text: each.text })),
    ...data.faults.map(({ from, text }) => ({ position: view.axis.first(from), at: from, kind: 'fault', who: 'fault', text })),
  ];

  // `part` is the interval of the failure, or one of its marks.
  const show = (part) => {
    const [from, to] = span(part);
    const room = Math.max(0.03 * (to - from), view.axis.name === 'time' ? 200 : 1);
    view.show(from - room, to + room);
  };

  return { draw, events, show, named, inView: () => inView };
})();
