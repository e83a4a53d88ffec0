// What is chosen: a value, whose journey is told in words beside the diagram, and a message.
'use strict';

(() => {
  const { data, view, format } = bruit;
  const { messages, operations } = data;
  const { element, byId, scroller, table } = bruit.dom;

  const readText = (i) => (i >= 0 && i < operations.count ? `process ${operations.process[i]}, ${data.nodeCount > 0 ? `at ${data.nodes[data.nodeOf(operations.process[i])]}, ` : ''}${format.moment(operations.invoked[i])}` : null);

  const words = (value) => {
    const sentences = [];
    const b = value.broadcast;
    if (b >= 0 && b < operations.count) {
      sentences.push(`Broadcast by process ${operations.process[b]} at ${format.moment(operations.invoked[b])}, ${value.acknowledged === null ? 'never acknowledged' : `acknowledged at ${format.moment(value.acknowledged)}`}.`);
    }
    const everywhere = value.arrivals.length === data.nodeCount;
    if (value.arrivals.length > 0) {
      const last = value.arrivals[value.arrivals.length - 1];
      const since = value.acknowledged === null ? '' : `, ${format.duration(Math.max(0, last.at - value.acknowledged))} after that`;
      const some = `${value.arrivals.length} of ${data.nodeCount} nodes.`;
      sentences.push(everywhere ? `Reached all ${data.nodeCount} nodes at ${format.moment(last.at)}${since}.` : data.arrivals_are_partial ? `Reached at least ${some}` : `Reached ${some}`);
    }
    const absent = readText(value.lastAbsent);
    if (value.outcome === 0) {
      sentences.push(absent === null || value.stableLatency === 0 ? 'Stable latency 0: no read missed it once it was known.' : `Stable latency ${format.duration(value.stableLatency)}, set by the last read without it: ${absent}.`);
    } else if (value.outcome === 1 && value.fate !== 'lost') {
      sentences.push('Not yet on all nodes when the run ended early.');
    } else if (value.outcome === 1) {
      sentences.push(
          value.died ? 'Lost: it disappeared in a crash of the only node that held it.' :
                       `Lost: it was acknowledged or read, but the final reads do not return it${
                           absent === null ? '' : ` (${absent})`}.`);
    } else {
      sentences.push('Never read.');
    }
    return sentences.join(' ');
  };

  const how = (arrival) => {
    if (arrival.message < 0) return '–';  // the page holds only the first messages
    const from = messages.from[arrival.message];
    const type = data.types[messages.type[arrival.message]].name;
    const text = arrival.source === 2 ? `${type}, first seen in a read` : `${type} from ${data.nodeName(from)}, sent ${format.moment(messages.sent[arrival.message])}`;
    return element('button', { type: 'button', onclick: () => bruit.chooseMessage(arrival.message) }, text);
  };

  const showJourney = (value) => {
    const rows = value.arrivals.map((arrival) => [data.nodes[arrival.node], format.moment(arrival.at), value.acknowledged === null ? '–' : `${arrival.at >= value.acknowledged ? '+' : ''}${format.duration(arrival.at - value.acknowledged)}`, how(arrival)]);
    const has = new Set(value.arrivals.map((arrival) => arrival.node));
    const absent = data.arrivals_are_partial ? 'unknown' : data.endedEarly ? 'not yet' : 'never';
    data.nodes.slice(0, data.nodeCount).forEach((name, node) => {
      if (!has.has(node)) rows.push({ class: 'absent', cells: [name, absent, '', ''] });
    });
    byId('journey').replaceChildren(element(
        'div', {class: 'panel'}, element('h3', {}, `Propagation of ${value.text}`),
        element('p', {}, words(value)),
        data.arrivals_are_inferred ?
            element(
                'p', {class: 'muted'},
                'Arrival times are inferred from the messages that each node received and from the values that its reads returned.') :
            null,
        scroller(table(
            [
              ['node', ''], ['received', 'number'], ['after the acknowledgement', 'number'],
              ['by', '']
            ],
            rows))));
  };

  bruit.chooseValue = (value, scroll = false) => {
    view.value = value;
    byId('value-input').value = value === null ? '' : value.text;
    for (const chip of document.querySelectorAll('#slowest button')) chip.classList.toggle('chosen', value !== null && chip.dataset.value === value.text);
    if (value === null) {
      byId('journey').replaceChildren();
      view.changed();
      return;
    }
    showJourney(value);
    const positions = value.arrivals.map(bruit.spaceTime.arrivalPosition);
    const addInvocation = (i) => {
      if (i >= 0 && i < operations.count) positions.push(view.axis.first(operations.invoked[i]));
    };
    addInvocation(value.broadcast);
    if (value.stableLatency > 0) addInvocation(value.lastAbsent);
    if (positions.length > 0) {
      const from = Math.min(...positions);
      const to = Math.max(...positions);
      const room = Math.max(0.12 * (to - from), view.axis.name === 'time' ? 1000 : 2);
      view.show(from - room, to + room);
    }
    view.changed();
    if (scroll) byId('spacetime-section').scrollIntoView();
  };

  bruit.chooseMessage = (index) => {
    view.message = index;
    view.changed();
    if (index === null) {
      byId('message').replaceChildren();
      return;
    }
    const carried = data.values.filter((value) => value.carriers.includes(index)).slice(0, 40);
    const buttons = carried.map((value) => element('button', { type: 'button', onclick: () => bruit.chooseValue(value) }, value.text));
    byId('message').replaceChildren(element('div', { class: 'panel' },
      element('h3', {}, 'Message'),
      ...bruit.spaceTime.describe(index),
      buttons.length > 0 ? element('p', { class: 'chips', style: 'margin: 10px 0 0' }, 'Values: ', ...buttons) : null));
  };
})();
