// The stretch of the axis that the timelines show, and what is chosen. Whoever changes it calls
// changed(); all drawings then follow, at most once a frame.
'use strict';

bruit.view = (() => {
  const extent = ({ start, end }) => ({ from: start - 0.01 * (end - start), to: end + 0.01 * (end - start) });
  let whole = extent(bruit.axes('time'));
  const drawings = [];
  let asked = false;

  const view = {
    ...whole,              // positions on the axis
    axis: bruit.axes('time'),
    node: null,            // only messages of this one
    hiddenTypes: new Set(),
    withClients: false,
    hidesHeartbeats: false,
    showsEchoes: false,    // log lines that only echo a message
    value: null,           // whose journey is shown
    onlyJourney: false,
    message: null,         // kept in the panel
  };

  view.onDraw = (draw) => drawings.push(draw);
  view.drawNow = () => {
    asked = false;
    for (const draw of drawings) draw();
  };
  view.changed = () => {
    if (asked) return;
    asked = true;
    requestAnimationFrame(() => {
      if (asked) view.drawNow();
    });
  };
  view.show = (from, to) => {
    const width = Math.min(Math.max(to - from, view.axis.least), whole.to - whole.from);
    let start = from + (to - from - width) / 2;
    start = Math.min(Math.max(start, whole.from), whole.to - width);
    view.from = start;
    view.to = start + width;
    view.changed();
  };
  // Around `at`, which stays where it is.
  view.zoom = (factor, at = (view.from + view.to) / 2) => view.show(at - (at - view.from) * factor, at + (view.to - at) * factor);
  view.pan = (by) => view.show(view.from + by, view.to + by);
  view.showAll = () => view.show(whole.from, whole.to);
  view.showTimes = (from, to) => view.show(view.axis.first(from), view.axis.last(to));
  // Shows the same stretch of time on the axis 'time' or 'events'.
  view.useAxis = (name) => {
    const times = [view.axis.time(view.from), view.axis.time(view.to)];
    view.axis = bruit.axes(name, view.hidesHeartbeats);
    whole = extent(view.axis);
    view.showTimes(...times);
  };
  return view;
})();
