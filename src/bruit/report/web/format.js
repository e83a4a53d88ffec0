// Numbers and times as people read them, and elements of the page.
'use strict';

bruit.format = (() => {
  const count = (number) => number.toLocaleString('en', { maximumFractionDigits: 0 });
  const trimmed = (number, decimals) => String(Number(number.toFixed(decimals)));

  // A duration in microseconds.
  const duration = (us) => {
    const size = Math.abs(us);
    if (size < 1000) return us === 0 ? '0 ms' : `${trimmed(us / 1000, 3)} ms`;
    if (size < 100e3) return `${trimmed(us / 1000, 1)} ms`;
    if (size < 10e6) return `${count(us / 1000)} ms`;
    return `${trimmed(us / 1e6, 2)} s`;
  };
  // A moment, in seconds. It is rounded down to a millisecond, as in the sentences of a verdict.
  const moment = (us) => `${(Math.floor(us / 1000) / 1000).toFixed(3)} s`;
  const ratio = (number) => (number === null || number === undefined ? '–' : number.toFixed(2));
  // 1, 2 or 5 times a power of ten: the step that divides `span` into at most `parts` parts.
  const roundStep = (span, parts) => {
    const rough = span / parts;
    const power = 10 ** Math.floor(Math.log10(rough));
    return [1, 2, 5, 10].map((n) => n * power).find((step) => step >= rough);
  };
  return { count, trimmed, duration, moment, ratio, roundStep };
})();

bruit.dom = (() => {
  // element('td', { class: 'number' }, 'text', child, ...): text is never taken for markup.
  const element = (name, attributes = {}, ...children) => {
    const made = document.createElement(name);
    for (const [key, value] of Object.entries(attributes)) {
      if (key.startsWith('on')) made.addEventListener(key.slice(2), value);
      else if (value !== null && value !== undefined) made.setAttribute(key, value);
    }
    made.append(...children.filter((child) => child !== null && child !== undefined));
    return made;
  };
  const svg = (name, attributes, ...children) => {
    const made = document.createElementNS('http://www.w3.org/2000/svg', name);
    for (const [key, value] of Object.entries(attributes)) made.setAttribute(key, value);
    made.append(...children);
    return made;
  };
  const byId = (id) => document.getElementById(id);

  // Buttons of which one is pressed, at first the first. `choose` receives its number.
  const chooser = (texts, choose) => {
    const buttons = texts.map((text, i) => element('button', {
      type: 'button', 'aria-pressed': String(i === 0),
      onclick: () => {
        buttons.forEach((button, other) => button.setAttribute('aria-pressed', String(other === i)));
        choose(i);
      },
    }, text));
    return buttons;
  };

  // `redraw` may change the height of the box, so it runs after the observer has returned.
  const onWidthChange = (box, redraw) => {
    let width = box.clientWidth;
    new ResizeObserver(() => {
      if (box.clientWidth !== width) requestAnimationFrame(redraw);
      width = box.clientWidth;
    }).observe(box);
  };

  const watched = new ResizeObserver((entries) => entries.forEach(({ target: box }) => {
    const scrolls = box.scrollWidth > box.clientWidth || box.scrollHeight > box.clientHeight;
    if (scrolls) box.tabIndex = 0;
    else box.removeAttribute('tabindex');
  }));
  // A box that may be too small for what is in it: while it scrolls, the keyboard can reach it.
  const reachable = (box) => {
    watched.observe(box);
    return box;
  };
  const scroller = (...children) => reachable(element('div', { class: 'scroll' }, ...children));

  // Columns: [title, 'number' | 'text' | '']; rows: arrays of cells, or { cells, class }.
  const table = (columns, rows) => {
    const head = element('tr', {}, ...columns.map(([title, kind]) => element('th', { class: kind === 'number' ? 'number' : null, scope: 'col' }, title)));
    const body = rows.map((row) => {
      const cells = Array.isArray(row) ? row : row.cells;
      return element('tr', { class: row.class }, ...cells.map((cell, i) => element('td', { class: columns[i][1] || null }, cell)));
    });
    return element('table', {}, element('thead', {}, head), element('tbody', {}, ...body));
  };
  return { element, svg, byId, chooser, onWidthChange, reachable, scroller, table };
})();

bruit.quantile = (sorted, point) => sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * point))];
