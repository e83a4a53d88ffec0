// The horizontal axis of the space-time diagram. A position on it is a time in microseconds, or the
// rank of an event: each sending and each end of a message then takes the same room.
'use strict';

// The number of leading items of an ascending list for which `isBefore` holds.
bruit.countBefore = (list, isBefore) => {
  let low = 0;
  let high = list.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isBefore(list[middle])) low = middle + 1;
    else high = middle;
  }
  return low;
};

bruit.axes = (() => {
  const { data, format, countBefore, deliveries } = bruit;
  const { messages } = data;

  const roundPositions = (from, to, step) => {
    const positions = [];
    for (let at = Math.ceil(from / step) * step; at <= to; at += step) positions.push(at);
    return positions;
  };

  // `sent` and `ended` are positions by message, and `delivered` by irregular delivery. `first` and
  // `last` give the range of positions that a time has, and `time` is their inverse. No zoom goes below
  // `least`.
  const complete = (axis) => ({
    ...axis,
    longest: axis.sent.reduce((most, sent, i) => Math.max(most, axis.ended[i] - sent), 0),
    firstSentAfter: (position) => countBefore(axis.sent, (sent) => sent < position),
  });

  const byTime = () => complete({
    name: 'time',
    start: data.start,
    end: data.end,
    least: 50,
    sent: messages.sent,
    ended: messages.sent.map((sent, i) => sent + messages.took[i]),
    delivered: deliveries.all.map(({ at }) => at),
    first: (time) => time,
    last: (time) => time,
    time: (position) => position,
    ticks: (from, to, count) => {
      const step = format.roundStep(to - from, count);
      const decimals = Math.max(0, Math.min(6, -Math.floor(Math.log10(step / 1e6) + 1e-9)));
      return roundPositions(from, to, step).map((at) => ({ at, text: `${(at / 1e6).toFixed(decimals)} s` }));
    },
  });

  // Hidden heartbeats take no room.
  const byEvents = (hidesHeartbeats) => {
    // Copies and deliveries after a pause are further ends, which are numbered after the messages.
    const further = deliveries.all.filter(({ isCopy, metPause }) => isCopy || metPause);
    const furtherEnd = (i) => further[i - messages.count];
    const lastSentBefore = ({ at, lastSent }) => Math.max(lastSent, countBefore(messages.sent, (sent) => sent < at) - 1);
    const endTime = (i) => (i < messages.count ? messages.sent[i] + messages.took[i] : furtherEnd(i).at);
    const lastSentBeforeEnd = (i) => (i < messages.count ? i + messages.sentMeanwhile[i] : lastSentBefore(furtherEnd(i)));
    const ends = Array.from({ length: messages.count + further.length }, (_, i) => i)
      .sort((a, b) => lastSentBeforeEnd(a) - lastSentBeforeEnd(b) || endTime(a) - endTime(b) || a - b);
    const sent = new Float64Array(messages.count);
    const ended = new Float64Array(ends.length);
    const times = [];
    const rank = (i, time) => {
      if (!hidesHeartbeats || !messages.heartbeat[i < messages.count ? i : furtherEnd(i).message]) times.push(Math.max(time, times.at(-1) ?? time));
      return times.length - 1;
    };
    for (let i = 0, next = 0; i < messages.count; ++i) {
      sent[i] = rank(i, messages.sent[i]);
      for (; next < ends.length && lastSentBeforeEnd(ends[next]) === i; ++next) ended[ends[next]] = rank(ends[next], endTime(ends[next]));
    }
    const delivered = deliveries.all.map(({ message }) => ended[message]);
    further.forEach(({ index }, i) => { delivered[index] = ended[messages.count + i]; });
    const time = (position) => times[Math.max(0, Math.min(times.length - 1, Math.round(position)))];
    return complete({
      name: 'events',
      start: -1,
      end: times.length,
      least: 6,
      sent,
      ended,
      delivered,
      first: (at) => countBefore(times, (other) => other < at) - 0.25,
      last: (at) => countBefore(times, (other) => other <= at) - 0.75,
      time,
      ticks: (from, to, count) => roundPositions(from, to, Math.max(1, format.roundStep(to - from, count)))
        .map((at) => ({ at, text: format.moment(time(at)) }))
        .map((tick, i, ticks) => (tick.text === ticks[i - 1]?.text ? { ...tick, text: '' } : tick)),
    });
  };

  const made = {};
  return (name, hidesHeartbeats = false) => (made[`${name} ${hidesHeartbeats}`] ??= name === 'events' ? byEvents(hidesHeartbeats) : byTime());
})();
