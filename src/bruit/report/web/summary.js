// The verdict, the figures with their limits, and every number as text.
'use strict';

bruit.summary = (() => {
  const { data, format } = bruit;
  const { element, byId, reachable, scroller, table } = bruit.dom;
  const results = data.results ?? {};
  const at = (...path) => path.reduce((value, key) => value?.[key], results);

  const [passed, failed, unknown] = data.isApplication ? ['Passed', 'Failed', 'Inconclusive'] : ['Valid', 'Invalid', 'Unknown'];
  const verdicts = { true: [passed, 'good'], false: [failed, 'bad'], unknown: [unknown, 'unknown'] };
  // What a trace alone tells: which invariants were broken, but not what the checkers found.
  const violations = at('invariants', 'violations') ?? data.violations.map((violation) => violation.text);
  const verdictOfTrace = () => {
    if (data.passed === undefined) return ['No results', 'unknown'];
    if (data.passed) return ['Passed', 'good'];
    return violations.length ? ['Failed', 'bad'] : ['Inconclusive', 'unknown'];
  };

  // The title of an application that has not passed is its first reason. Returns what that displaces.
  const title = () => {
    const count = data.nodeCount;
    const what = data.challenge ? `Challenge ${data.challenge}` : (data.workload || (data.has_trace ? 'broadcast' : 'history'));
    const cluster = count > 0 ? `${what}: ${count} ${results.application ? 'host' : 'node'}${count === 1 ? '' : 's'}` : what;
    const failure = data.isApplication && results.valid !== true && at('verdict', 'why', 0)?.split('\n')[0];
    byId('title').textContent = failure || cluster;
    if (failure) document.title = `${failure} · bruit`;
    return failure && cluster;
  };

  const header = () => {
    const o = data.options ?? {};
    const program = (results.program ?? '').split(' ')[0].split('/').at(-1);
    const parts = [title(), results.name, program].filter(Boolean);
    if (!data.has_trace && parts.length === 0) parts.push(data.folder.split('/').slice(-3).join('/'));
    if (o.rate !== undefined && !results.application) parts.push(`${o.rate} operations/s for ${format.trimmed(o.time_limit_ms / 1000, 3)} s`);
    if (o.latency_ms !== undefined) parts.push(o.latency_ms > 0 ? `latency ${format.duration(o.latency_ms * 1000)} (${o.latency_distribution})` : 'no latency');
    if (o.concurrency !== undefined && !results.application) parts.push(`${o.concurrency} clients`);
    if (results.strategy !== undefined) parts.push(`strategy ${results.strategy}, simulated`);
    const seed = results.seed ?? o.seed;
    if (seed !== undefined) parts.push(`seed ${seed}`);
    byId('subtitle').textContent = parts.join(' · ');
    byId('footer').textContent = data.storedResults && data.has_trace ?
        `results.edn, history.edn, trace.jsonl.gz and the node logs are in ${data.folder}.` :
        `Generated from ${data.folder}.`;

    const missed = limits().some((limit) => limit.missed);
    const [text, kind] = verdicts[String(results.valid)] ?? verdictOfTrace();
    const verdict = byId('verdict');
    verdict.textContent = missed && kind === 'good' ? 'Valid, limits missed' : text;
    verdict.classList.add(missed && kind === 'good' ? 'bad' : kind);
    if (data.check.disagreement) {
      const [stored] = verdicts[String(data.storedResults.valid)] ?? verdicts.unknown;
      verdict.textContent = `${text}, but stored as ${stored.toLowerCase()}`;
      if (kind === 'good') verdict.classList.replace('good', 'unknown');
    }
  };

  const command = (purpose, text) => (text ? element('p', { class: 'notice plain replay' }, purpose, element('code', {}, text.trim())) : '');

  // The lines after the first are a traceback or other output, whose columns must line up.
  const reasonItem = (text) => {
    const end = text.indexOf('\n') + 1;
    return end === 0 ? element('li', {}, text) : element('li', {}, text.slice(0, end), element('code', {}, text.slice(end)));
  };

  // Why, in the words that the terminal had (verdict.h in the workbench).
  const reasons = () => {
    const given = (kind) => at('verdict', kind) ?? [];
    const findings = given('findings');
    const kinds = [...new Set(findings.filter(({ severity }) => severity === 'violation').map(({ kind }) => kind))];
    // Before version 2, a verdict had no findings, and an early end was its only reason.
    const early = findings.length > 0 ? findings.find((finding) => finding['ended-test'])?.text[0] : at('early-end', 'reason');
    const others = findings.length === 0 && early ? [] : given('why').filter((text) => text !== early);
    // What a disk has lost often explains a violation, so it is listed with the reasons.
    const losses = kinds.length > 0 ? findings.filter(({ kind }) => kind === 'disk-event').map(({ text }) => text[0]) : [];
    const why = [
      ...others, ...(early ? [`The run ended early: ${early}`] : []), ...losses, ...given('missed'),
      ...(data.results ? [] : violations.slice(0, 3))
    ];
    const remarks = [
      ...given('warnings').map((text) => `Warning: ${text}`),
      ...given('notes').filter((text) => !losses.includes(text)).map((text) => `Note: ${text}`),
    ];
    const isBad = byId('verdict').classList.contains('bad');
    const { words, notes, disagreement } = data.check;
    const list = (kind, texts) => (texts.length === 0 ? '' : element('ul', { class: `notice reasons ${kind}` }, ...texts.map(reasonItem)));
    const stored = data.check.results ? why.map((text) => `Stored with the run: ${text}`) : why;
    byId('reasons').append(
      words ? reachable(element('p', { class: `notice words ${isBad ? 'bad' : ''}` }, words.trimEnd())) : '',
      disagreement ? element('p', { class: 'notice' }, disagreement) : '',
      list(isBad ? 'bad' : '', stored),
      kinds.length > 0 && !data.check.results ? element('p', { id: 'kinds', class: 'notice plain' }, `Kind${kinds.length > 1 ? 's' : ''} of violation: ${kinds.join(', ')}`) : '',
      command('After a change, this command searches for the bug again:', data.replay_finding),
      command('This command runs only this test:', data.replay));
    byId('notices').append(list('', [...remarks, ...notes.map((text) => `Note: ${text}`)]));
  };

  const notices = () => {
    const list = [];
    if (data.has_trace && !data.complete) list.push('The trace of this run ends early: its last line is missing.');
    if (data.left_out > 0) {
      list.push(`The trace reached its limit after ${data.knownSeconds} s: ${format.count(data.left_out)} later events `
        + 'are not in it, and charts of messages end there.');
    }
    if (data.results_error && !data.check.results) list.push(`The stored results are ignored: ${data.results_error}`);
    if (!data.has_trace && data.storedResults) list.push('This run has no trace, so its messages cannot be shown.');
    if (data.message_count > data.messages.count) {
      const until = data.messages.count > 0 ? format.moment(data.messages.sent[data.messages.count - 1]) : '0 s';
      const counted = data.left_out > 0 ? at('net', 'all', 'msg-count') : undefined;
      const rest = data.left_out > 0 ? '' : '; counts and rates cover all of them';
      const all = format.count(counted ?? data.message_count);
      const part = data.messages.id[0] > 0 ? `${format.count(data.messages.count)} of ${all} messages, from ${format.moment(data.messages.sent[0])}` :
        `the first ${format.count(data.messages.count)} of ${all} messages,`;
      list.push(`The diagram shows ${part} until ${until}${rest}.`);
    }
    if (data.operation_count > data.operations.count) {
      list.push(`The charts show the first ${format.count(data.operations.count)} of ${format.count(data.operation_count)} operations.`);
    }
    byId('notices').append(...list.map((text) => element('p', { class: 'notice plain' }, text)));
  };

  // What a challenge limits: a figure must be below.
  const limits = () => {
    const given = data.limits ?? {};
    const stable = (data.workload === 'set' ? undefined : at('workload', 'stable-latencies')) ?? {};
    const list = [
      ['Messages/op between nodes', at('net', 'servers', 'msgs-per-op'), given.messages_per_operation, ''],
      ['Messages/op, all', at('net', 'all', 'msgs-per-op'), given.messages_per_operation, ''],
      ['Stable latency, median', stable['0.5'], given.median_stable_ms, 'ms'],
      ['Stable latency, maximum', stable['1'], given.worst_stable_ms, 'ms'],
    ];
    // Messages do not count what goes through sockets.
    return list.slice(results.sockets ? 2 : 0).map(([label, value, limit, unit]) => ({
      label, value, limit, unit,
      missed: limit !== undefined && !(value < limit),
    }));
  };

  const figure = (label, value, unit, note, kind) => element('div', { class: 'figure' },
    element('div', { class: 'label' }, label),
    element('div', { class: 'value' }, value, unit ? element('small', {}, unit) : null),
    element('div', { class: `limit ${kind ?? ''}` }, note ?? '\u00a0'));

  const lostTitle = data.endedEarly ? 'Values not yet on all nodes' : 'Lost values';
  // Of a run that ended early also those that nobody had read yet.
  const lostValues = () => ['lost', ...(data.endedEarly ? ['never-read'] : [])]
    .map((kind) => at('workload', kind)).filter(Array.isArray).flat();
  const lostFigure = () => {
    const all = at('workload', 'attempt-count') ?? 0;
    const stable = at('workload', 'stable-count') ?? 0;
    const lost = data.endedEarly ? all - stable : at('workload', 'lost-count');
    const share = `${format.count(stable)} of ${format.count(all)} stable`;
    const note = all === 0 ? 'none was broadcast' : share;
    const kind = all === 0 || (lost > 0 && data.endedEarly) ? '' : lost > 0 ? 'bad' : 'good';
    return figure(lostTitle, format.count(lost), '', note, kind);
  };

  const figures = () => {
    const cards = [];
    for (const { label, value, limit, unit, missed } of limits()) {
      if (typeof value !== 'number') continue;
      const text = unit === 'ms' ? format.count(value) : value.toFixed(2);
      const note = limit === undefined ? undefined : `${missed ? '✗ must be' : '✓'} below ${format.count(limit)}${unit ? ` ${unit}` : ''}`;
      cards.push(figure(label, text, unit, note, limit === undefined ? '' : missed ? 'bad' : 'good'));
    }
    if (at('workload', 'lost-count') !== undefined && at('workload', 'stable-count') !== undefined) cards.push(lostFigure());
    const stats = at('stats') ?? {};
    // The only operations of an application are its steps, which may pass although a service has crashed.
    if (stats.count !== undefined && !results.application) {
      const others = [['fail-count', 'failed'], ['info-count', 'unknown']].filter(([key]) => stats[key] > 0);
      cards.push(figure('Operations', format.count(stats.count), '', others.map(([key, name]) => `${format.count(stats[key])} ${name}`).join(', ') || (stats.count > 0 ? 'all ok' : undefined), others.length > 0 ? 'unknown' : 'good'));
    }
    const broken = at('invariants', 'count');
    if (broken !== undefined) {
      cards.push(figure(
          'Violated invariants', format.count(broken), '', broken === 0 ? 'none' : 'see below',
          broken === 0 ? 'good' : 'bad'));
    }
    byId('figures').append(...cards);
    byId('figures-section').hidden = cards.length === 0;
  };

  const box = (title, content, wide) => reachable(element('div', { class: wide ? 'table-box wide' : 'table-box' }, element('h3', {}, title), content));
  const points = [['0.5', 0.5], ['0.95', 0.95], ['0.99', 0.99], ['maximum', 1]];

  const operationsTable = () => {
    const { operations } = data;
    if (operations.count === 0 || !data.hasTimes || results.application) return null;
    const rows = operations.kinds.map((kind, f) => {
      const took = [];
      const outcomes = [0, 0, 0, 0];
      for (let i = 0; i < operations.count; ++i) {
        if (operations.f[i] !== f) continue;
        ++outcomes[operations.outcome[i]];
        if (operations.outcome[i] === 0) took.push(operations.took[i]);
      }
      took.sort((a, b) => a - b);
      const latencies = points.map(([, point]) => (took.length ? format.duration(bruit.quantile(took, point)) : '–'));
      return [kind, ...outcomes.slice(0, 3).map(format.count), ...latencies];
    });
    return box('Operations, and the latency of successful ones', table([['', ''], ['ok', 'number'], ['fail', 'number'], ['info', 'number'], ...points.map(([name]) => [name, 'number'])], rows));
  };

  const spreadTable = () => {
    if (data.values.length === 0 || !data.hasTimes) return null;
    const stable = bruit.spread.stable();
    const propagation = bruit.spread.propagation();
    const row = (name, sorted) => [name, format.count(sorted.length), ...points.map(([, point]) => (sorted.length ? format.duration(bruit.quantile(sorted, point)) : '–'))];
    const rows = [row('stable latency (seen by reads)', stable)];
    if (propagation.length) rows.push(row(data.arrivals_are_inferred ? 'propagation latency (inferred)' : 'propagation latency', propagation));
    return box(
        'Propagation latency',
        table([['', ''], ['values', 'number'], ...points.map(([name]) => [name, 'number'])], rows));
  };

  const messagesTable = () => {
    if (!data.has_trace) return null;
    const rows = data.types.filter((type) => type.between_nodes + type.with_clients > 0)
      .sort((a, b) => b.between_nodes - a.between_nodes || b.with_clients - a.with_clients)
      .slice(0, 30)
      .map((type) => [type.name, format.count(type.between_nodes), format.count(type.with_clients)]);
    const traced = ['between_nodes', 'with_clients']
      .map((key) => data.types.reduce((sum, type) => sum + type[key], 0));
    let all = traced;
    if (data.left_out > 0) {
      // The results have counted also what came after the end of the trace.
      all = ['servers', 'clients'].map((ends, i) => at('net', ends, 'msg-count') ?? traced[i]);
      const later = all.map((count, i) => format.count(count - traced[i]));
      rows.push(['after the end of the trace', ...later]);
    }
    rows.push([element('b', {}, 'all'), ...all.map(format.count)]);
    return box('Messages sent, by type', table([['', 'text'], ['between nodes', 'number'], ['with clients', 'number']], rows));
  };

  // With final reads and operations that failed, as the verdict sees them.
  const countsTable = () => {
    const stats = at('stats', 'by-f');
    if (Object.keys(stats ?? {}).length === 0) return null;
    const rows = Object.entries(stats).map(([f, by]) => [f, format.count(by.count), format.count(by['ok-count']), `${format.trimmed(100 * by['ok-count'] / Math.max(1, by.count), 2)} %`]);
    return box('Success rate of operations', table([['', ''], ['count', 'number'], ['ok', 'number'], ['share', 'number']], rows));
  };

  const slowTable = () => {
    const slow = data.values.filter((value) => value.outcome === 1 || (value.outcome === 0 && value.stableLatency > 0))
      .sort((a, b) => b.outcome - a.outcome || b.stableLatency - a.stableLatency).slice(0, 12);
    if (!slow.length) return null;
    const button = (value) => element('button', { type: 'button', onclick: () => bruit.chooseValue(value, true) }, value.text);
    const rows = slow.map((value) => {
      const read = value.lastAbsent;
      const operations = data.operations;
      const by = read >= 0 && read < operations.count ? `process ${operations.process[read]} at ${format.moment(operations.invoked[read])}` : '–';
      return [button(value), value.outcome === 1 ? value.fate : format.duration(value.stableLatency), by];
    });
    return box('Slowest values', table([['value', ''], ['stable latency', 'number'], ['last read without it', '']], rows));
  };

  const faultsTable = () => {
    if (!data.faults.length) return null;
    const rows = data.faults.slice(0, 200).map((fault) => [format.moment(fault.from), fault.to === undefined ? 'end' : format.moment(fault.to), fault.text]);
    const more = data.fault_count - rows.length;
    return box(`Faults${more > 0 ? ` (the first 200 of ${format.count(data.fault_count)})` : ''}`,
      scroller(table([['from', 'number'], ['until', 'number'], ['fault', 'text']], rows)), true);
  };

  const violationsTable = () => {
    if (!violations.length) return null;
    const all = at('invariants', 'count') ?? violations.length;
    const title = all > violations.length ?
        `Violated invariants (the first ${violations.length} of ${format.count(all)})` :
        'Violated invariants';
    return box(title, scroller(element('ul', { class: 'reasons' }, ...violations.map((text) => element('li', {}, text)))), true);
  };

  const lostTable = () => {
    const lost = lostValues();
    if (!lost.length) return null;
    return box(`${lostTitle} (${format.count(lost.length)})`, element('p', {}, lost.slice(0, 500).map((value) => JSON.stringify(value)).join(', ')), true);
  };

  const map = (title, value) => value && element('div', { class: 'table-box wide' }, element('details', {}, element('summary', {}, title), reachable(element('pre', {}, JSON.stringify(value, null, 2)))));
  const maps = () => (data.check.results
    ? [map('All results of the check', data.check.results), map('All stored results', data.storedResults)]
    : [map('All results', data.storedResults)]);

  return () => {
    header();
    reasons();
    notices();
    figures();
    byId('tables').append(...[lostTable(), violationsTable(), operationsTable(), spreadTable(), messagesTable(), countsTable(), slowTable(), faultsTable(), ...maps()].filter(Boolean));
  };
})();
