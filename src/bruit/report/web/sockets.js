// The connections of a run with sockets, and the logs of its servers (traffic_log.h, server_data.h).
'use strict';

bruit.sockets = (() => {
  const { data, format } = bruit;
  const { element, svg, byId, reachable, scroller, table } = bruit.dom;
  const routesMax = 200;
  const rowHeight = 24;

  const readRoutes = () => {
    try {
      const { slot, routes } = JSON.parse(data.connections);
      // The routes between nodes come first.
      routes.sort((a, b) => (a.from === a.to) - (b.from === b.to));
      return { slot, routes };
    } catch {
      return null;
    }
  };

  const nameOf = (route) => `${route.from} → ${route.to}${route.port === 0 ? ', UDP' : `:${route.port}`}`;

  // A line for each connection, and above it the bytes of each slot on a logarithmic scale.
  const drawRoute = (route, slot, span, busiest) => {
    const x = (time) => `${(100 * (Math.min(time, span.to) - span.from) / (span.to - span.from)).toFixed(3)}%`;
    const width = (from, to) => x(span.from + Math.min(to, span.to) - from);
    const bands = data.faults.map((fault) => svg('rect', {
      x: x(fault.from), width: width(fault.from, fault.to ?? span.to), height: rowHeight,
      fill: `var(--band-${fault.group})`,
    }, svg('title', {}, fault.text)));
    const bars = route.traffic.map(([at, bytes]) => {
      const height = 1 + 15 * Math.log1p(bytes) / Math.log1p(busiest);
      return svg('rect', { class: 'traffic', x: x(at), width: width(at, at + slot), y: 17 - height, height },
        svg('title', {}, `${format.count(bytes)} bytes at ${format.moment(at)}`));
    });
    const lines = route.connections.flatMap(({ opened, ended, ending, bytes }) => {
      const until = ended === undefined ? 'still open' : `${ending} at ${format.moment(ended)}`;
      const title = () => svg('title', {}, `opened at ${format.moment(opened)}, ${until}; ${format.count(bytes)} bytes`);
      const line = svg('line', { class: 'connection', x1: x(opened), x2: x(ended ?? span.to), y1: 20, y2: 20 }, title());
      if (ended === undefined) return [line];
      return [line, svg('circle', { class: ending === 'closed' ? 'closed' : 'broken', cx: x(ended), cy: 20, r: 2.5 }, title())];
    });
    return svg('svg', { class: 'route', height: rowHeight, role: 'img', 'aria-label': `Traffic of ${nameOf(route)} over time` },
      ...bands, ...bars, ...lines);
  };

  const connections = () => {
    const { slot, routes } = readRoutes() ?? { routes: [] };
    if (routes.length === 0) return;
    const shown = routes.slice(0, routesMax);
    const span = { from: data.start, to: data.end };
    let busiest = 1;
    for (const [at, bytes] of shown.flatMap((route) => route.traffic)) {
      span.from = Math.min(span.from, at);
      busiest = Math.max(busiest, bytes);
    }
    const rows = shown.map((route) => [
      nameOf(route), drawRoute(route, slot, span, busiest),
      ...[route.accepted, route.refused, route.sent, route.received, route.lost].map(format.count),
    ]);
    const counts = ['accepted', 'refused', 'bytes sent', 'bytes received', 'packets lost'].map((title) => [title, 'number']);
    const more = routes.length > shown.length ? ` Only ${shown.length} of ${format.count(routes.length)} routes are shown.` : '';
    byId('connections').append(
      element('p', { class: 'muted' }, 'Bars are traffic, and lines are open connections. A red dot marks a reset or a power cut. ' +
        `The packets are listed in packets.log.${more}`),
      element('div', { class: 'table-box' }, scroller(table(
        [['route', 'route-name'], [`from ${format.moment(span.from)} to ${format.moment(span.to)}`, 'route-time'], ...counts], rows))));
    byId('connections-section').hidden = false;
  };

  const logs = () => {
    if (!data.server_logs) return;
    byId('logs').append(...data.server_logs.map(({ node, text }) => element('div', { class: 'table-box' },
      element('details', {}, element('summary', {}, node), reachable(element('pre', {}, text || 'The server wrote nothing.'))))));
    byId('logs-section').hidden = false;
  };

  return () => {
    connections();
    logs();
  };
})();
