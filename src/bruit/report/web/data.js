// The data of the page, taken out of its columns (report_data.h writes them). Times are in
// microseconds since the load began.
'use strict';
const bruit = {};

bruit.data = (() => {
  const raw = JSON.parse(document.getElementById('data').textContent);
  const nobody = -1;

  // Steps back to numbers.
  const summed = (steps) => {
    const numbers = new Float64Array(steps.length);
    let number = 0;
    for (let i = 0; i < steps.length; ++i) numbers[i] = number += steps[i];
    return numbers;
  };

  const m = raw.messages;
  const messages = {
    count: m.sent.length,
    sent: summed(m.sent),
    took: Float64Array.from(m.took),
    sentMeanwhile: m.sent_meanwhile,  // messages between this one and its end
    id: summed(m.id),
    from: Int32Array.from(m.from),  // -1: a client
    to: Int32Array.from(m.to),
    type: Int32Array.from(m.type),
    fate: Uint8Array.from(m.fate),  // 0 under way, 1 received, 2 lost
    heartbeat: Uint8Array.from(m.heartbeat),
    // These three are empty unless the messages are packets.
    connection: raw.packets.connection,  // 0: none
    role: raw.packets.role,              // PacketDetail::Role: odd for the earlier request of a race
    isReply: raw.packets.reply,
  };

  // Bodies stay one text until one of them is looked at.
  const bodies = document.getElementById('bodies').textContent;
  let lineStarts = null;
  messages.body = (index) => {
    if (lineStarts === null) {
      lineStarts = [0];
      for (let at = bodies.indexOf('\n'); at >= 0; at = bodies.indexOf('\n', at + 1)) lineStarts.push(at + 1);
    }
    return bodies.slice(lineStarts[index], lineStarts[index + 1] - 1);
  };

  // Of a request of a race, or of its reply. It is empty for any other message.
  messages.roleName = (index) => {
    const name = ['', 'the original', 'the copy', 'the first', 'the second'][messages.role[index] ?? 0];
    return name && messages.isReply[index] ? `to ${name}` : name;
  };
  messages.remark = (index) => [messages.connection[index] && `#${messages.connection[index]}`, messages.roleName(index)]
    .filter(Boolean).join(', ');

  const o = raw.operations;
  const operations = {
    count: o.f.length,
    kinds: o.kinds,
    f: o.f,
    process: o.process,
    invoked: summed(o.invoked),
    took: o.took,        // -1: the run ended before
    outcome: o.outcome,  // 0 ok, 1 fail, 2 info, 3 the run ended before
    element: o.element,  // -1: none
    listed: o.listed,    // values that a read returned; -1: none
    final: new Set(o.final),
    error: new Map(o.error_of.map((operation, i) => [operation, o.errors[i]])),
  };

  const v = raw.values;
  const arrivalAt = summed(v.arrival_at);
  const values = [];
  let nextArrival = 0;
  let nextCarrier = 0;
  for (let i = 0; i < v.element.length; ++i) {
    const arrivals = [];
    for (let k = 0; k < v.arrivals[i]; ++k, ++nextArrival) {
      arrivals.push({
        at: arrivalAt[nextArrival],
        node: v.arrival_node[nextArrival],
        message: v.arrival_message[nextArrival],  // -1: not known
        source: v.arrival_source[nextArrival],    // 0 shown, 1 message, 2 read
      });
    }
    const carriers = [];
    for (let k = 0, message = 0; k < v.carriers[i]; ++k) carriers.push(message += v.carrier[nextCarrier++]);
    values.push({
      element: v.element[i],
      text: v.text[i],
      outcome: v.outcome[i],  // 0 stable, 1 lost (`fate` says it in words), 2 never read
      died: v.died[i] === 1,      // with the only node that had it
      stableLatency: v.stable_latency_ms[i] * 1000,
      broadcast: v.broadcast[i],  // operations; -1: none
      acknowledged: v.acknowledged[i] < 0 ? null : v.acknowledged[i],
      known: v.known[i],
      lastPresent: v.last_present[i],
      lastAbsent: v.last_absent[i],
      arrivals,
      carriers,
    });
  }

  // Of the cluster; after them stand the services that they asked.
  const nodeCount = raw.nodes.length - raw.services;

  // A process that does not know what became of its operation goes on under another number, with the
  // same worker; a worker talks to one node.
  const workers = Math.max(1, raw.options?.concurrency ?? o.process.reduce((most, process) => Math.max(most, process + 1), 1));

  // How long the run was, in what is shown of it.
  let end = 0;
  for (let i = 0; i < operations.count; ++i) end = Math.max(end, operations.invoked[i] + Math.max(0, operations.took[i]));
  for (const fault of raw.faults) end = Math.max(end, fault.from, fault.to ?? 0);
  const loadEnd = end;
  if (messages.count > 0) end = Math.max(end, messages.sent[messages.count - 1]);

  const log = { ...raw.log, count: raw.log.text.length, at: summed(raw.log.at), next: summed(raw.log.next) };
  if (raw.workload === 'application') end = Math.max(end, log.at.at(-1) ?? 0);
  end = raw.irregular.at.reduce((latest, at) => Math.max(latest, at), Math.max(end, raw.failure?.to ?? 0));

  // For how many whole seconds all messages are known: a trace that reached its limit has no more.
  const seconds = Math.max(raw.between_nodes_by_second.length, raw.with_clients_by_second.length, 1);
  const knownSeconds = raw.left_out > 0 ? seconds - 1 : Infinity;

  // What a run that ended early had not got everywhere may have been under way.
  const endedEarly = Boolean(raw.results?.['early-end']);
  for (const value of values) {
    value.fate = endedEarly && !value.died ? 'not yet on all nodes' : 'lost';
  }

  // The results of a check replace those of the run. Of another tool's results only Maelstrom's counts
  // of messages have a known form.
  const isForeign = !raw.has_trace && !raw.results?.verdict;
  const kept = isForeign ? { net: raw.results?.net, valid: raw.results?.valid } : raw.results;
  const results = raw.results || raw.check.results ? { ...kept, ...raw.check.results } : null;

  return {
    ...raw,
    results,
    storedResults: raw.results,
    hasTimes: raw.has_trace || raw.has_times,
    knownSeconds,
    endedEarly,
    isApplication: raw.workload === 'application',  // Its messages are packets.
    messages,
    operations,
    log,
    values,
    valueByText: new Map(values.map((value) => [value.text, value])),
    start: Math.min(0, messages.sent[0] ?? 0, log.at[0] ?? 0),
    end: Math.max(end, loadEnd, 1),
    nodeCount,
    workers,
    nodeOf: (process) => (process % workers) % Math.max(1, nodeCount),
    nodeName: (node) => (node === nobody ? 'client' : raw.nodes[node]),
  };
})();
