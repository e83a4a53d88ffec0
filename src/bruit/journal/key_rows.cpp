#include "bruit/journal/key_rows.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "bruit/journal/row_encodings.h"

namespace bruit::journal::schema {
namespace {

// The deadline is in nanoseconds of running time, and is left out if the row does not expire.
void write_key(Encoder& out, const core::keys::Row& row, core::Time epoch) {
  out.number(row.id.origin).number(row.id.number).number(row.stamp).number(row.space);
  out.text(row.key).text(row.value);
  if (row.expires()) out.signed_number((row.deadline - epoch).count());
}

core::keys::Record read_key(std::string_view bytes, core::Duration running_time) {
  Decoder in(bytes);
  core::keys::Record record{.id = {in.number(), in.number()}, .stamp = in.number()};
  const std::uint64_t space = in.number();
  if (space >= core::keys::spaces || record.stamp == 0) throw Damage("it holds an invalid key");
  record.space = static_cast<std::uint32_t>(space);
  record.key = in.text();
  record.value = in.text();
  if (!in.at_end()) {
    const core::Duration deadline(in.signed_number());
    record.ttl = deadline > running_time ? std::min(deadline - running_time, core::keys::ttl_max)
                                         : core::Duration(1);
  }
  return record;
}

// The id of a count's row is its origin.
std::string encode_key_count(const core::keys::Count& count) {
  return Encoder().number(count.count).bytes();
}

core::keys::Count decode_key_count(std::uint64_t origin, std::string_view bytes) {
  return {origin, Decoder(bytes).number()};
}

}  // namespace

core::keys::Stored load_keys(Rows& rows, KeyLog& log) {
  core::keys::Stored stored{.is_complete = true};
  if (const auto part = rows.find(Table::parts, part::keys)) {
    Decoder in(*part);
    stored.running_time = core::Duration(in.signed_number());
    stored.is_complete = in.number() != 0;
  }
  if (!rows.has_key_tables()) return stored;
  std::map<std::uint64_t, std::uint64_t> counts;
  rows.scan(Table::key_counts, [&](std::uint64_t origin, std::string_view bytes) {
    counts[origin] = stored.counts.emplace_back(decode_key_count(origin, bytes)).count;
  });
  stored.rows.reserve(log.load(rows));
  log.scan(rows, [&](std::uint64_t serial, std::string_view bytes) {
    stored.rows.push_back({serial, read_key(bytes, stored.running_time)});
    const core::keys::WriteId& id = stored.rows.back().record.id;
    if (id.number >= counts[id.origin]) throw Damage("it holds a key without its count");
  });
  return stored;
}

void put_keys(Rows& rows, KeyLog::Writer& log, const core::keys::Transaction& transaction) {
  Encoder out;
  out.signed_number(transaction.running_time.count()).number(transaction.is_complete ? 1 : 0);
  rows.put(Table::parts, part::keys, out.bytes());
  if (!transaction.counts.empty() && !rows.has_key_tables()) rows.create_key_tables();
  for (const core::keys::RowRef& row : transaction.added) {
    out.clear();
    write_key(out, *row, transaction.epoch);
    log.add(row->serial, out.bytes());
  }
  for (const std::uint64_t serial : transaction.dropped) log.drop(serial);
  for (const core::keys::Count& count : transaction.counts) {
    rows.put(Table::key_counts, count.origin, encode_key_count(count));
  }
}

}  // namespace bruit::journal::schema
