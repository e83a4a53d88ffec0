#include "bruit/journal/key_rows.h"

#include <algorithm>
#include <string>
#include <utility>

#include "bruit/core/keys/counts.h"
#include "bruit/journal/row_encodings.h"

namespace bruit::journal::schema {
namespace {

// A row of a touch has this added to its space.
constexpr std::uint64_t touch_mark = core::keys::spaces;

// What is stored of a Row or a PackedRow.
struct KeyFields {
  core::keys::WriteId id;
  std::uint64_t stamp;
  std::uint32_t space;
  std::string_view key, value;
  core::keys::WriteId target;
  core::Time deadline;
  core::Duration wall_deadline;
};

KeyFields fields_of(const core::keys::Row& row) {
  return {row.id,    row.stamp,  row.space,    row.key,
          row.value, row.target, row.deadline, row.wall_deadline};
}

KeyFields fields_of(const core::keys::PackedRow& row) {
  return {row.id(),    row.stamp,    row.space(),    row.key(),
          row.value(), row.target(), row.deadline(), row.wall_deadline()};
}

// A touch has its target after its empty value. The deadlines are in nanoseconds, of running time
// and of the wall clock. Each is left out if the row has none, as rows of format 3 have no second.
void write_key(Encoder& out, const KeyFields& row, core::Time epoch) {
  const bool is_touch = row.target != core::keys::WriteId{};
  out.number(row.id.origin).number(row.id.number).number(row.stamp);
  out.number(row.space + (is_touch ? touch_mark : 0)).text(row.key).text(row.value);
  if (is_touch) out.number(row.target.origin).number(row.target.number);
  if (row.deadline == core::Time::max()) return;
  out.signed_number((row.deadline - epoch).count());
  if (row.wall_deadline != core::Duration::zero()) out.signed_number(row.wall_deadline.count());
}

// Outside this range, the difference between a deadline and the time could overflow.
core::Duration read_clock(Decoder& in) {
  return std::clamp(core::Duration(in.signed_number()), {}, core::keys::wall_max);
}

// It overwrites `record`, whose strings keep their memory.
void read_key(std::string_view bytes, core::Duration running_time, core::keys::Record& record) {
  using core::keys::ttl_max;
  Decoder in(bytes);
  record.id = {in.number(), in.number()};
  record.stamp = in.number();
  record.ttl = record.wall_deadline = {};
  record.target = {};
  const std::uint64_t space = in.number();
  if (space >= 2 * touch_mark || record.stamp == 0) throw Damage("it holds an invalid key");
  record.space = static_cast<std::uint32_t>(space % touch_mark);
  record.key = in.text();
  record.value = in.text();
  if (space >= touch_mark) record.target = {in.number(), in.number()};
  if (in.at_end()) return;
  const core::Duration deadline(in.signed_number());
  record.ttl =
      deadline > running_time ? std::min(deadline - running_time, ttl_max) : core::Duration(1);
  if (in.at_end()) return;
  record.wall_deadline =
      std::clamp(core::Duration(in.signed_number()), {}, core::keys::wall_max + ttl_max);
}

// The id of a count's row is its origin. The row has the count at the hash zero, and then the hash
// and the count of each further step.
core::keys::Steps read_key_count(std::uint64_t origin, std::string_view bytes,
                                 core::keys::Stored& stored) {
  Decoder in(bytes);
  stored.counts.push_back({origin, in.number()});
  core::keys::Steps steps(stored.counts.back().count);
  for (std::uint64_t previous = 0; !in.at_end();) {
    const core::keys::Step step{origin, in.number(), in.number()};
    if (step.from <= std::exchange(previous, step.from)) throw Damage("it holds an invalid count");
    steps.append(step.from, step.count);
    stored.steps.push_back(step);
  }
  return steps;
}

void put_key_counts(Rows& rows, const core::keys::Transaction& transaction) {
  Encoder out;
  for (const auto& [origin, count] : transaction.counts) {
    out.clear();
    out.number(count);
    for (const core::keys::Step& step :
         std::ranges::equal_range(transaction.steps, origin, {}, &core::keys::Step::origin)) {
      out.number(step.from).number(step.count);
    }
    rows.put(Table::key_counts, origin, out.bytes());
  }
}

}  // namespace

core::keys::Stored load_keys(Rows& rows, KeyLog& log,
                             std::shared_ptr<core::keys::PackedRows> packed) {
  core::keys::Stored stored{.is_complete = true, .packed = std::move(packed)};
  if (const auto part = rows.find(Table::parts, part::keys)) {
    Decoder in(*part);
    stored.running_time = read_clock(in);
    stored.is_complete = in.number() != 0;
    if (!in.at_end()) stored.synced_wall = read_clock(in);
  }
  if (!rows.has_key_tables()) return stored;
  core::keys::CountMap counts;
  rows.scan(Table::key_counts, [&](std::uint64_t origin, std::string_view bytes) {
    counts[origin] = read_key_count(origin, bytes, stored);
  });
  // The table orders its ids as signed numbers.
  std::ranges::stable_sort(stored.steps, {}, &core::keys::Step::origin);
  const std::size_t count = log.load(rows);
  stored.packed ? stored.packed->rows.reserve(count) : stored.rows.reserve(count);
  core::keys::Record record;
  log.scan(rows, [&](std::uint64_t serial, std::string_view bytes) {
    read_key(bytes, stored.running_time, record);
    if (!includes(counts, record.id, core::keys::Name::of(record.space, record.key).hash)) {
      throw Damage("it holds a key without its count");
    }
    if (!stored.packed) return stored.rows.push_back({serial, record});
    if (!can_pack(record)) throw Damage("it holds an invalid key");
    stored.packed->rows.push_back(pack(record, serial, {}));
  });
  return stored;
}

void put_keys(Rows& rows, KeyLog::Writer& log, const core::keys::Transaction& transaction) {
  Encoder out;
  out.signed_number(transaction.running_time.count()).number(transaction.is_complete ? 1 : 0);
  out.signed_number(transaction.synced_wall.count());
  rows.put(Table::parts, part::keys, out.bytes());
  if (!transaction.counts.empty() && !rows.has_key_tables()) rows.create_key_tables();
  const auto add = [&](std::uint64_t serial, const KeyFields& row) {
    out.clear();
    write_key(out, row, transaction.epoch);
    log.add(serial, out.bytes());
  };
  for (const auto& row : transaction.added) add(row->serial, fields_of(*row));
  for (const auto& row : rows_in(transaction.packed)) add(row->serial(), fields_of(*row));
  for (const std::uint64_t serial : transaction.dropped) log.drop(serial);
  put_key_counts(rows, transaction);
}

}  // namespace bruit::journal::schema
