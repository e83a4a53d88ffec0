// The figure of a register, a mutex or another object that is not linearizable: its words, its controls and its picture.
'use strict';

bruit.registers = (() => {
  const { data, format, registerDrawing: drawing } = bruit;
  const { element, byId, chooser, reachable, scroller, table } = bruit.dom;
  const { place, shorten } = bruit.registerLayout;
  const subject = data.workload === 'mutex' ? 'mutex' : 'register';
  const code = (text) => element('code', {}, text);
  const plural = (count, noun) => `${format.count(count)} ${noun}${count === 1 ? '' : 's'}`;

  const legendTexts = {
    culprit: 'fits no order',
    ordered: 'takes effect at its number',
    indeterminate: 'unknown outcome: may take effect later, or never',
    other: 'takes effect outside the picture',
    failed: 'failed: has no effect',
    ignored: 'fits any state',
  };

  const drawLegend = (picture, bars, hasOrder) => {
    const kinds = new Set(bars.map(drawing.kindOf));
    if (!hasOrder) kinds.delete('other');
    if (!bars.some(({ operation }) => operation.outcome === 'fail' && !operation.writes_expected)) kinds.delete('failed');
    const items = Object.entries(legendTexts).filter(([kind]) => kinds.has(kind));
    if (bars.some(({ operation, isCulprit }) => operation.writes_expected && !isCulprit)) {
      items.push(['source', `writes ${shorten(picture.expected)}`]);
    }
    return items.map(([kind, text]) => element('span', {}, element('i', { class: kind }), text));
  };

  // Where the state that the culprit needs could have come from.
  const describeSource = (picture) => {
    if (picture.is_of_model) return 'No order of the other operations gives that.';
    const culprit = picture.operations[picture.culprit];
    if (picture.possible.includes(picture.expected)) {
      return 'That state occurs while it is open, but each time another successful operation needs it unchanged.';
    }
    const sources = picture.operations.filter((operation) => operation.writes_expected && operation !== culprit
      && operation.invoked.position < culprit.completed.position);
    const name = (source) => `${shorten(source.label, 60)} by ${source.client}, invoked at ${drawing.entryText(source.invoked)}`;
    const latest = sources.findLast((operation) => operation.is_checked);
    const failed = sources.find((operation) => !operation.is_checked);
    const sentences = [
      latest && `The latest operation that writes that state is ${name(latest)}.`,
      failed && `A failed operation would have written that state: ${name(failed)}.`,
    ].filter(Boolean);
    if (sentences.length > 0) return sentences.join(' ');
    if (picture.expects_initial) return 'That is the initial state, and no operation restores it in time.';
    return picture.is_expected_written_later ? 'That state is first written by an operation that began later.'
      : 'No successful or indeterminate operation writes that state.';
  };

  const describeOrder = (picture, order, { unused }) => {
    if (order === undefined) return 'The search for a valid order reached its limit, so no order is drawn.';
    const count = order.steps_before + order.steps.length - 1;
    if (count === 0) return 'No operation has to take effect before this one.';
    const part = order.steps_before > 0 ? `, of which the last ${format.count(order.steps.length - 1)} are numbered` : '';
    const hidden = picture.indeterminate_omitted + unused;
    const omitted = hidden === 0 ? ''
      : ` Not drawn: ${plural(hidden, 'earlier operation')} with an unknown outcome. The check has considered each.`;
    return `The longest valid order has ${plural(count, 'operation')}${part}.${omitted}`;
  };

  const drawStates = (picture, choose) => {
    const ordered = picture.orders.map(({ found }) => shorten(found));
    const others = picture.possible.filter((state) => !picture.orders.some(({ found }) => found === state)).slice(0, 12)
      .map((state) => element('span', { class: 'possible' }, shorten(state)));
    const more = picture.possible_count - ordered.length - others.length;
    return element('p', { class: 'choices possible-states' }, picture.is_of_model ? 'Possible states include:' : 'Possible states while it was open:',
      ...chooser(ordered, choose), ...others, more > 0 ? `and ${format.count(more)} more` : null,
      ordered.length > 1 ? element('span', { class: 'muted' }, 'Choose one to see an order that leads to it.') : null);
  };

  const drawTable = ({ bars, steps }) => {
    const rest = bars.filter((bar) => !bar.step);
    const row = (bar) => [bar.isCulprit ? '✗' : String(bar.step?.rank ?? ''), drawing.describe(bar.operation), bar.step?.state ?? ''];
    return scroller(table([['step', 'number'], ['operation', 'text'], ['state afterwards', 'text']],
      [...steps.map(({ bar }) => row(bar)), ...rest.map(row)]));
  };

  const checkbox = (name, text, checked, change) => element('label', {},
    element('input', { type: 'checkbox', name, checked: checked ? '' : null, onchange: (event) => change(event.target.checked) }), ` ${text}`);

  const show = (picture, figure) => {
    const culprit = picture.operations[picture.culprit];
    const optional = picture.operations.filter((operation) => !operation.is_checked && !operation.writes_expected).length;
    const settings = { order: picture.orders[0], withFailed: optional <= 4, toScale: false };
    const names = element('div');
    const lanes = reachable(element('div', { class: 'lanes' }));
    const legend = element('p', { class: 'legend' });
    const caption = element('p', { class: 'muted order-words' });
    const listing = element('div');
    const frame = element('div', { class: 'register' }, names, lanes);

    const draw = () => {
      const { order } = settings;
      const namesWidth = drawing.laneNamesWidth(picture);
      const layout = place(picture, order, { ...settings, available: frame.clientWidth - namesWidth });
      const isContradicted = order !== undefined && (picture.is_of_model || order.found !== picture.expected);
      const objection = isContradicted ? `needs ${shorten(picture.expected, 14)}, finds ${shorten(order.found, 14)}` : `another operation needs this ${shorten(picture.expected, 14)}`;
      names.replaceChildren(drawing.drawLaneNames(layout, namesWidth));
      lanes.replaceChildren(drawing.drawOperations(layout, objection, `${drawing.describe(culprit)}; it fits no valid order`));
      lanes.firstChild.setAttribute('viewBox', `0 0 ${layout.width} ${layout.bottom}`);
      lanes.scrollLeft = Math.min(layout.culprit.right + 90, (layout.culprit.step?.x ?? Infinity) + lanes.clientWidth / 2) - lanes.clientWidth;
      legend.replaceChildren(...drawLegend(picture, layout.bars, order !== undefined));
      caption.textContent = describeOrder(picture, order, layout) + (lanes.scrollLeft > 0 ? ' The picture continues to the left.' : '');
      listing.replaceChildren(drawTable(layout));
    };
    const change = (key) => (value) => {
      settings[key] = value;
      draw();
    };

    figure.replaceChildren(
      element('figcaption', {}, picture.key === undefined ? null : `Key ${shorten(picture.key, 60)}: `,
        element('span', { class: 'bad' }, shorten(culprit.label, 60)), ` by ${culprit.client} fits no valid order`),
      element('p', {}, `It needs the ${picture.is_of_model ? 'object' : subject} to ${subject === 'mutex' ? 'be' : 'hold'} `, code(picture.expected), '. ', describeSource(picture)),
      drawStates(picture, (i) => change('order')(picture.orders[i])),
      frame, legend, caption,
      element('div', { class: 'toolbar' },
        data.hasTimes ? checkbox('to-scale', 'time to scale', false, change('toScale')) : null,
        optional > 0 ? checkbox('with-failed', `with ${plural(optional, 'operation')} without effect`, settings.withFailed, change('withFailed')) : null),
      element('details', {}, element('summary', {}, 'The operations as a table'), listing));
    draw();
    return draw;
  };

  return () => {
    if (data.registers.length === 0) return;
    byId('violation-section').hidden = false;
    const figure = element('figure', { class: 'violation', id: 'register' });
    let draw;
    const choose = (i) => { draw = show(data.registers[i], figure); };
    if (data.failed_register_count > 1) {
      const more = data.failed_register_count - data.registers.length;
      byId('violation').append(element('p', { class: 'choices keys' }, 'Keys that are not linearizable:',
        ...chooser(data.registers.map(({ key }) => shorten(key ?? 'nil')), choose), more > 0 ? `and ${format.count(more)} more` : null));
    }
    byId('violation').append(figure);
    choose(0);
    bruit.dom.onWidthChange(figure, () => draw());
  };
})();
