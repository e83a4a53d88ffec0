// What is wrong with transactions and logs: in words, a cycle as a graph of its transactions
// (cycle.js), and of a log what each of the operations concerned saw of it, offset by offset.
'use strict';

bruit.why = (() => {
  const { data, drawCycle } = bruit;
  const { element, byId, scroller } = bruit.dom;
  const workload = data.results?.workload ?? {};
  const shownMax = 3;

  // ---- Cycles.

  // The shortest cycle of each kind, the shortest ones first.
  const cycles = () => {
    const found = [];
    const collect = (kind, entries) => {
      const list = (Array.isArray(entries) ? entries : []).filter((entry) => entry?.cycle && entry?.steps);
      list.sort((a, b) => a.steps.length - b.steps.length);
      if (list.length) found.push({ kind, ...list[0] });
    };
    for (const [kind, entries] of Object.entries(workload.anomalies ?? {})) collect(kind, entries);
    for (const kind of workload['error-types'] ?? []) collect(kind, workload[kind]?.errs);
    return found.sort((a, b) => a.steps.length - b.steps.length).slice(0, shownMax);
  };

  // ---- Logs.

  // [offset, value] of what an operation sent to a key or polled from it.
  const pairsOf = (op, key) => (op.value ?? []).flatMap(([f, a, b]) => {
    if (f === 'send') return String(a) === String(key) && Array.isArray(b) ? [b] : [];
    return f === 'poll' ? a?.[key] ?? [] : [];
  });

  const drawLog = (kind, error) => {
    const ops = (error.ops ?? [error.op, error.writer, error['max-read'], error.reader]).filter((op) => op);
    const columns = ops.map((op) => new Map(pairsOf(op, error.key).map(([offset, value]) => [offset, value])));
    const culprits = new Set([...(error.skipped ?? []), ...(error.skipped ? [] : error.values?.slice(1) ?? []), error.value]
      .filter((value) => value !== undefined).map((value) => JSON.stringify(value)));
    const isCulprit = (value) => value !== undefined && culprits.has(JSON.stringify(value));
    let offsets = [...new Set(columns.flatMap((column) => [...column.keys()]))].sort((a, b) => a - b || (a > b) - (a < b));  // large ones are texts
    // What was skipped stands before the first thing that comes after it: within one operation, before
    // the second of the two values; from one to the next, before all that the second saw.
    const last = [...(columns.at(-1) ?? [])];
    const after = error.values ? last.find(([, value]) => JSON.stringify(value) === JSON.stringify(error.values[1])) : last[0];
    const first = error.skipped ? after?.[0] : offsets.find((offset) => columns.some((column) => isCulprit(column.get(offset))));
    const middle = Math.max(0, offsets.indexOf(first));
    offsets = offsets.slice(Math.max(0, middle - 6), middle + 7);
    const cell = (value) => element('td', isCulprit(value) ? { class: 'culprit' } : {}, value === undefined ? '' : JSON.stringify(value));
    const rows = offsets.flatMap((offset) => {
      const row = element('tr', {}, element('th', { scope: 'row' }, String(offset)), ...columns.map((column) => cell(column.get(offset))));
      if (!error.skipped || offset !== first) return [row];
      const missing = error.skipped.slice(0, 8).map((value) => element('tr', {}, element('th', { scope: 'row' }, '…'),
        ...columns.map((_, i) => element('td', i === columns.length - 1 ? { class: 'culprit' } : {}, i === columns.length - 1 ? `${JSON.stringify(value)} is missing` : ''))));
      return [...missing, row];
    });
    const head = element('tr', {}, element('th', { scope: 'col' }, 'offset'), ...ops.map((op) => element('th', { scope: 'col' },
      `${op.f} at index ${op.index}, process ${op.process}`)));
    return element('figure', { class: 'why-figure' },
      element('figcaption', {}, `${kind}: the log of key ${JSON.stringify(error.key)}, as these operations saw it`),
      scroller(element('table', { class: 'why-log' }, element('thead', {}, head), element('tbody', {}, ...rows))));
  };

  const logs = () => (workload['error-types'] ?? []).flatMap((kind) => {
    const error = workload[kind]?.errs?.find?.((entry) => entry?.key !== undefined && (entry.ops || entry.op || entry.writer));
    return error ? [drawLog(kind, error)] : [];
  }).slice(0, shownMax);

  return () => {
    const pictures = [...cycles().map(drawCycle), ...logs()];
    const words = data.check.results ? '' : data.why;  // a check has its words at the top of the page
    if (!words && pictures.length === 0) return;
    byId('why-section').hidden = false;
    byId('why').append(...pictures);
    if (words) byId('why').append(element('pre', { class: 'why-words' }, words));
  };
})();
