// Puts the page together, and ties the controls to the view.
'use strict';

(() => {
  const { data, view, format, spaceTime } = bruit;
  const { element, byId } = bruit.dom;

  const typeChips = () => {
    const shown = spaceTime.order.filter((type) => type.between_nodes > 0).slice(0, 24);
    byId('type-filter').append(...shown.map((type) => {
      const dot = element('i');
      const paint = () => { dot.style.color = spaceTime.colour(type.index); };
      paint();
      bruit.theme.onChange(paint);
      return element('button', {
        type: 'button', 'aria-pressed': 'true', 'data-type': type.name, title: type.name,
        onclick: (event) => {
          const on = event.currentTarget.getAttribute('aria-pressed') !== 'true';
          event.currentTarget.setAttribute('aria-pressed', String(on));
          if (on) view.hiddenTypes.delete(type.index);
          else view.hiddenTypes.add(type.index);
          view.changed();
        },
      }, dot, `${type.name} ${format.count(type.between_nodes)}`);
    }));
  };

  const valueChooser = () => {
    byId('value-list').append(...data.values.slice(0, 3000).map((value) => element('option', { value: value.text })));
    byId('value-input').addEventListener('change', (event) => {
      const text = event.target.value.trim();
      const value = text === '' ? null : data.valueByText.get(text);
      event.target.setCustomValidity(value === undefined ? `no client broadcast ${text}` : '');
      event.target.reportValidity();
      if (value !== undefined) bruit.chooseValue(value);
    });
    const notable = data.values.filter((value) => value.outcome === 1 || (value.outcome === 0 && value.stableLatency > 0))
      .sort((a, b) => b.outcome - a.outcome || b.stableLatency - a.stableLatency).slice(0, 8);
    if (notable.length > 0) {
      byId('slowest').append('Slowest values: ', ...notable.map((value) => element('button', {
        type: 'button', 'data-value': value.text, onclick: () => bruit.chooseValue(view.value === value ? null : value),
      }, `${value.text}: ${value.outcome === 1 ? value.fate : format.duration(value.stableLatency)}`)));
    }
  };

  // The cause of a failure may lie before the interval in view, so each suspect has a button.
  const suspectChips = () => {
    const { suspects, label } = bruit.deliveries;
    if (!data.failure || suspects.length === 0) return;
    const show = ({ index, message }) => {
      const [from, to] = [view.axis.sent[message], view.axis.delivered[index]];
      const room = Math.max(0.25 * (to - from), view.axis.least);
      view.show(from - room, to + room);
      bruit.chooseMessage(message);
    };
    byId('suspects').append('Before the failure: ', ...suspects.toSorted((a, b) => a.at - b.at).map((delivery) => {
      const text = `${data.nodeName(data.messages.to[delivery.message])}: ${label(delivery)}`;
      return element('button', { type: 'button', title: text, onclick: () => show(delivery) }, text);
    }));
  };

  const echoSwitch = () => {
    const count = data.log.echo.filter(Boolean).length;
    if (data.isApplication) byId('echo-name').textContent = 'access logs';
    byId('echo-count').textContent = format.count(count);
    byId('show-echoes').closest('label').hidden = count === 0;
    byId('show-echoes').addEventListener('change', (event) => {
      view.showsEchoes = event.target.checked;
      view.changed();
    });
  };

  const controls = () => {
    byId('node-filter').append(...data.nodes.map((name, node) => element('option', { value: node }, name)));
    byId('node-filter').addEventListener('change', (event) => {
      view.node = event.target.value === '' ? null : Number(event.target.value);
      view.changed();
    });
    // Of a run without messages between nodes the diagram would be empty.
    view.withClients = data.messages.count > 0 && !spaceTime.order.some((type) => type.between_nodes > 0);
    byId('show-clients').checked = view.withClients;
    byId('show-clients').closest('label').hidden = data.isApplication;
    for (const id of ['value-input', 'only-journey']) byId(id).closest('label').hidden = data.values.length === 0;
    byId('show-clients').addEventListener('change', (event) => {
      view.withClients = event.target.checked;
      view.changed();
    });
    byId('only-journey').addEventListener('change', (event) => {
      view.onlyJourney = event.target.checked;
      view.changed();
    });
    byId('hide-heartbeats').closest('label').hidden = !data.messages.heartbeat.includes(1);
    if (data.isApplication) {
      byId('heartbeat-name').textContent = 'handshakes';
      byId('hide-heartbeats').closest('label').title = 'The packets with which a client logs in to a database, and out';
    }
    byId('hide-heartbeats').addEventListener('change', (event) => {
      view.hidesHeartbeats = event.target.checked;
      view.useAxis(view.axis.name);
    });
    byId('events-box').hidden = !data.failure && data.log.count === 0;
    byId('list-messages').addEventListener('change', view.changed);
    byId('zoom-in').addEventListener('click', () => view.zoom(0.5));
    byId('zoom-out').addEventListener('click', () => view.zoom(2));
    byId('zoom-all').addEventListener('click', view.showAll);
    const from = byId('time-from');
    const to = byId('time-to');
    const showTyped = () => {
      const times = [Number(from.value) * 1e6, Number(to.value) * 1e6];
      if (times[0] < times[1]) view.showTimes(...times);
    };
    from.addEventListener('change', showTyped);
    to.addEventListener('change', showTyped);
    view.onDraw(() => {
      if (document.activeElement !== from) from.value = format.trimmed(view.axis.time(view.from) / 1e6, 3);
      if (document.activeElement !== to) to.value = format.trimmed(view.axis.time(view.to) / 1e6, 3);
    });
    bruit.theme.onChange(view.changed);
    addEventListener('beforeprint', view.drawNow);
  };

  // Without latency, a time axis draws all messages of one operation as a single vertical line.
  const axisChooser = () => {
    byId('axis').addEventListener('change', (event) => view.useAxis(event.target.value));
    if (data.isApplication ? data.messages.count === 0 : data.options?.latency_ms !== 0) return;
    byId('axis').value = 'events';
    view.useAxis('events');
    // The first messages of the load, as many as a reader can follow.
    const { sent, ended, first, firstSentAfter } = view.axis;
    const shown = [];
    for (let i = firstSentAfter(first(0)); i < sent.length && shown.length < 40; ++i) {
      if (spaceTime.passes(i)) shown.push(i);
    }
    if (shown.length > 0) view.show(sent[shown[0]] - 4, ended[shown.at(-1)] + 2);
  };

  // The messages that carried a lost value explain a failed broadcast.
  const showLostValue = () => {
    const lost = data.endedEarly ? [] : data.values.filter((value) => value.outcome === 1);
    if (lost.length === 0 || data.results?.valid === true) return;
    byId('violation-section').after(byId('spacetime-section'));
    bruit.chooseValue(lost.find((value) => !value.died) ?? lost[0]);
  };

  // The first screen has the failing test, and what the fault has met. The reasons have the rest.
  const showGist = () => {
    const failed = bruit.failure.named.find((mark) => !mark.isExcused && mark.message);
    const fault = data.first_fault?.split('\n')[0].replace(/\. [^."]*:$/, '.');
    const rows = [['Test', failed?.message], ['Fault', fault]].filter(([, text]) => text);
    byId('gist').append(...rows.flatMap(([name, text]) => [element('dt', {}, name), element('dd', {}, text)]));
    byId('gist').hidden = rows.length === 0;
  };

  // The title names the failure of an application, so its diagram comes before the controls and the
  // long reasons.
  const showSteps = () => {
    showGist();
    byId('spacetime-status').after(document.querySelector('#spacetime-section .toolbar'), byId('type-filter'), byId('steps'),
      byId('spacetime-hint'), byId('reasons'));
    byId('zoom-failure').textContent = data.faults.length > 0 ? 'Fault' : 'Failure';
    byId('steps').append(...bruit.failure.named.toSorted((a, b) => a.to - b.to).map((mark) => element('button', {
      type: 'button', class: mark.isExcused ? '' : 'bad', title: mark.text, onclick: () => bruit.failure.show(mark),
    }, `${format.moment(mark.to)}: ${mark.text}`)));
  };

  // The diagram comes directly below the violation, and shows the interval that led to it.
  const showFailure = () => {
    const { failure, messages } = data;
    if (!failure) return;
    byId('why-section').after(byId('spacetime-section'));
    byId('zoom-failure').hidden = false;
    byId('zoom-failure').addEventListener('click', () => bruit.failure.show(failure));
    byId('list-messages').checked = true;
    if (view.value === null) {
      byId('show-clients').checked = view.withClients = !data.isApplication;
      byId('hide-heartbeats').checked = view.hidesHeartbeats = messages.heartbeat.includes(1);
      // On an axis of time, the messages of one exchange would merge into a line.
      const count = messages.sent.filter((sent, i) => sent >= failure.from && sent <= failure.to && spaceTime.passes(i)).length;
      if (count <= 300 && messages.count > 0) byId('axis').value = 'events';
      view.useAxis(byId('axis').value);
    }
    bruit.failure.show(failure);
    if (data.isApplication) showSteps();
  };

  // A diagram of more messages than this is a solid block, so it opens on one second in its middle.
  const showOneSecond = () => {
    const legibleMax = 1500;
    const shown = data.messages.sent.filter((_, i) => spaceTime.passes(i));
    if (data.failure || view.value !== null || view.axis.name !== 'time' || shown.length <= legibleMax) return;
    const from = Math.floor(shown[shown.length >> 1] / 1e6) * 1e6;
    view.showTimes(from, from + 1e6);
  };

  bruit.summary();
  bruit.registers();
  bruit.banks();
  bruit.why();
  if (data.isApplication) byId('time-section').hidden = true;
  else bruit.charts();
  bruit.sockets();
  if (data.messages.count > 0 || (data.isApplication && data.log.count > 0)) {
    typeChips();
    valueChooser();
    suspectChips();
    echoSwitch();
    controls();
    axisChooser();
    if (data.operations.count > 0 && !data.isApplication) bruit.operationsTimeline();
    else byId('operations').remove();
    spaceTime.start();
    showLostValue();
    showFailure();
    showOneSecond();
    view.drawNow();
  } else {
    byId('spacetime-section').hidden = true;
  }
  document.documentElement.dataset.ready = 'true';
})();
