// The messages that arrived late, out of order or twice (irregular_deliveries.h).
'use strict';

bruit.deliveries = (() => {
  const { data, format } = bruit;
  const { messages, irregular } = data;

  const all = irregular.message.map((message, index) => ({
    index,
    message,
    at: irregular.at[index],
    lastSent: irregular.last_sent[index],
    overtakenBy: irregular.overtaken_by[index],  // -1: none
    isCopy: irregular.copy[index] === 1,
    isLate: irregular.late[index] === 1,
    metPause: irregular.met_pause[index] === 1,
  }));
  const byMessage = new Map();
  for (const delivery of all) {
    if (!byMessage.has(delivery.message)) byMessage.set(delivery.message, []);
    byMessage.get(delivery.message).push(delivery);
  }
  const of = (message) => byMessage.get(message) ?? [];

  const mark = ({ isCopy, isLate, overtakenBy }) => {
    if (isCopy) return 'duplicated';
    if (!isLate) return 'out of order';
    return overtakenBy < 0 ? 'late' : 'late, out of order';
  };
  const typeOf = (message) => data.types[messages.type[message]].name;
  const label = (delivery) => `${typeOf(delivery.message).slice(0, 24)} ${mark(delivery)}, arrives at ${format.moment(delivery.at)}`;
  const cause = ({ overtakenBy, metPause }) => [
    overtakenBy < 0 ? '' : `, overtaken by the ${typeOf(overtakenBy)} of ${format.moment(messages.sent[overtakenBy])}`,
    metPause ? ', waited for the end of the pause' : '',
  ].join('');

  return { all, of, mark, label, cause, suspects: irregular.suspects.map((index) => all[index]) };
})();
