// The figure of a bank or a counter: the total of each read over time, with the wrong reads marked.
'use strict';

bruit.banks = (() => {
  const { data, format } = bruit;
  const { element, byId, chooser, svg, table } = bruit.dom;
  const { shorten, textWidth } = bruit.registerLayout;
  const height = 280;
  const top = 22;
  const bottom = height - 40;

  const momentOf = (read) => (data.hasTimes ? read.time / 1e6 : read.index);
  const when = (read) => (data.hasTimes ? `${format.moment(read.time)} (index ${read.index})` : `index ${read.index}`);
  const boundsOf = (read) => (read.lower === read.upper ? read.lower : `${read.lower} to ${read.upper}`);

  // Round values from `low` to `high`, at most about `count` of them.
  const roundValues = (low, high, count, stepMin) => {
    const step = Math.max(stepMin, format.roundStep(high - low, count));
    const first = Math.ceil(low / step);
    const length = Math.min(count + 1, Math.max(0, Math.floor(high / step) - first + 1));
    return Array.from({ length }, (_, i) => (first + i) * step);
  };

  // The range of `values`, widened by `share` of it on each side, and by `room` if it is empty.
  const rangeOf = (values, share, room) => {
    const low = Math.min(...values);
    const high = Math.max(...values);
    const padding = (high - low) * share || room;
    return [low - padding, high + padding];
  };

  const drawRead = (read, x, y) => svg('g', { class: read.is_wrong ? 'read wrong' : 'read', 'data-index': read.index },
    svg('title', {}, `${read.client} read a total of ${read.total} at ${when(read)}${read.lower ? `; bounds: ${boundsOf(read)}` : ''}`),
    read.is_wrong ? svg('path', { d: `M ${x - 3.5} ${y - 3.5} l 7 7 m 0 -7 l -7 7` }) : svg('circle', { cx: x, cy: y, r: 2.5 }));

  // The vertical axis counts from the expected total, so that large totals keep their precision.
  // With `isRelative` it counts from each read's lower bound, which shows a small error in a large counter.
  const drawPlot = (bank, width, isRelative) => {
    const excessOf = (read, field = 'total') => Number(BigInt(read[field]) - BigInt(isRelative ? read.lower : bank.expected));
    const fields = bank.is_counter ? ['total', 'lower', 'upper'] : ['total'];
    const [low, high] = rangeOf([0, ...bank.reads.flatMap((read) => fields.map((field) => excessOf(read, field)))], 0.12, 2);
    const [from, to] = rangeOf(bank.reads.map(momentOf), 0.02, 1);
    const levels = roundValues(low, high, 6, 1).map((excess) => ({ excess, text: String(BigInt(bank.expected) + BigInt(excess)) }));
    const left = Math.max(20, ...levels.map(({ text }) => textWidth(text))) + 14;
    const x = (moment) => left + ((moment - from) / (to - from)) * (width - left - 16);
    const y = (excess) => bottom - ((excess - low) / (high - low)) * (bottom - top);
    const moments = roundValues(from, to, Math.max(2, Math.floor(width / 130)), data.hasTimes ? 1e-6 : 1);
    const reads = [...bank.reads].sort((a, b) => a.is_wrong - b.is_wrong);  // the wrong ones on top
    // The bounds are known only at reads. Each holds until halfway to the next read.
    const edge = (field) => bank.reads.flatMap((read, i) => [bank.reads[i - 1], bank.reads[i + 1]].map((other, side) => {
      const moment = other ? (momentOf(read) + momentOf(other)) / 2 : [from, to][side];
      return `${x(moment)},${y(excessOf(read, field))}`;
    }));
    return svg('svg', { class: 'totals', width, height, viewBox: `0 0 ${width} ${height}`, role: 'img', 'aria-label': 'The total of each read over time' },
      svg('text', { class: 'tick', x: 0, y: 8 }, isRelative ? 'read minus lower bound' : 'total'),
      ...levels.flatMap(({ excess, text }) => [
        svg('line', { class: 'grid', x1: left, x2: width, y1: y(excess), y2: y(excess) }),
        svg('text', { class: 'tick end', x: left - 8, y: y(excess) }, text)]),
      ...moments.flatMap((moment) => [
        svg('line', { class: 'grid', x1: x(moment), x2: x(moment), y1: top, y2: bottom }),
        svg('text', { class: 'tick middle', x: x(moment), y: bottom + 12 }, format.trimmed(moment, 6))]),
      svg('text', { class: 'tick middle', x: (left + width) / 2, y: height - 9 }, data.hasTimes ? 'seconds' : 'index in the history'),
      bank.is_counter ? svg('polygon', { class: 'bounds', points: [...edge('upper'), ...edge('lower').reverse()].join(' ') })
        : svg('line', { class: 'expected', x1: left, x2: width, y1: y(0), y2: y(0) }),
      ...reads.map((read) => drawRead(read, x(momentOf(read)), y(excessOf(read)))));
  };

  const drawWrongReads = (bank) => {
    const rows = bank.reads.filter((read) => read.value !== undefined).map((read) => {
      if (bank.is_counter) return [when(read), read.client, read.total, boundsOf(read)];
      const excess = BigInt(read.total) - BigInt(bank.expected);
      const difference = excess === 0n ? 'a balance or an account is wrong' : `${excess > 0n ? '+' : ''}${excess}`;
      return [when(read), read.client, `${read.total} (${difference})`, element('code', {}, read.value)];
    });
    const title = bank.wrong_count > rows.length ? 'first wrong reads' : 'wrong reads';
    return rows.length === 0 ? null : table([[title, 'text'], ['by', 'text'], ['total', 'text'], [bank.is_counter ? 'bounds' : 'balances', 'text']], rows);
  };

  const show = (bank, figure) => {
    const all = format.count(bank.read_count);
    const summary = bank.wrong_count === 0 ? `Every read has the total ${bank.expected}`
      : element('span', { class: 'bad' }, `${format.count(bank.wrong_count)} of ${all} reads ${bank.wrong_count === 1 ? 'is' : 'are'} wrong`);
    const plot = element('div');
    const key = (kind, text) => element('span', {}, element('i', { class: kind }), text);
    let isRelative = false;
    const draw = () => plot.replaceChildren(drawPlot(bank, plot.clientWidth, isRelative));
    const chooseScale = (i) => {
      isRelative = i === 1;
      draw();
    };
    const parts = [
      element('figcaption', {}, bank.key === undefined ? null : `Key ${shorten(bank.key, 60)}: `, summary),
      bank.is_counter ? element('p', { class: 'choices' }, ...chooser(['absolute', 'relative to the lower bound'], chooseScale)) : null,
      plot,
      element('p', { class: 'legend' },
        bank.is_counter ? key('bounds', 'from the acknowledged to the attempted additions') : key('expected', `expected total, ${bank.expected}`),
        key('read', bank.is_counter ? 'allowed read' : 'correct read'),
        bank.wrong_count > 0 ? key('wrong', 'wrong read') : null,
        bank.reads.length < bank.read_count ? `${format.count(bank.reads.length)} of ${all} reads are drawn, with the extremes of each interval.` : null),
      drawWrongReads(bank),
    ];
    figure.replaceChildren(...parts.filter((part) => part !== null));
    draw();
    return draw;
  };

  return () => {
    if (data.banks.length === 0) return;
    byId('violation-section').hidden = false;
    byId('violation-title').textContent = data.banks[0].is_counter ? 'Bounds over time' : 'Total over time';
    const figure = element('figure', { class: 'violation', id: 'bank' });
    let draw;
    const choose = (i) => { draw = show(data.banks[i], figure); };
    if (data.bank_count > 1) {
      const more = data.bank_count - data.banks.length;
      const names = data.banks.map(({ key, wrong_count: wrong }) => `${shorten(key ?? 'nil')}${wrong > 0 ? ' ✗' : ''}`);
      byId('violation').append(element('p', { class: 'choices keys' }, 'Keys:', ...chooser(names, choose),
        more > 0 ? `and ${format.count(more)} more` : null));
    }
    byId('violation').append(figure);
    choose(0);
    bruit.dom.onWidthChange(figure, () => draw());
  };
})();
