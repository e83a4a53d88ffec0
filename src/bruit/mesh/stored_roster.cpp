#include "bruit/mesh/stored_roster.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "bruit/core/retention.h"
#include "bruit/mesh/bytes.h"

namespace bruit::mesh::detail {
namespace {

// Formats 1 and 2 lack the last field, so their members count as having a journal until they renew
// their records. Format 1 also lacks the state `dismissed`, so its removals count as automatic.
constexpr std::uint64_t roster_format = 3;

}  // namespace

std::string encode_roster(std::span<const core::roster::Record> records) {
  std::string bytes;
  put_number(bytes, roster_format, 1);
  for (const core::roster::Record& record : records) {
    put_number(bytes, record.member.bits(), 8);
    put_number(bytes, record.version, 8);
    put_number(bytes, static_cast<std::uint64_t>(record.state), 1);
    put_number(bytes, record.run, 8);
    put_number(bytes, record.joined, 8);
    put_text(bytes, record.name);
    put_text(bytes, record.address);
    put_number(bytes, static_cast<std::uint64_t>(record.age.count()), 8);
    put_number(bytes, record.is_in_memory ? 1 : 0, 1);
  }
  return bytes;
}

std::optional<std::vector<core::roster::Record>> decode_roster(std::string_view bytes,
                                                               core::Duration age) {
  constexpr core::Duration longest = core::Retention::longest;
  std::vector<core::roster::Record> records;
  ByteReader reader(bytes);
  const std::uint64_t format = bytes.empty() ? roster_format : reader.number(1);
  if (format < 1 || format > roster_format) return std::nullopt;
  while (!reader.is_at_end()) {
    core::roster::Record record{.member = core::NodeId::from_bits(reader.number(8)),
                                .version = reader.number(8),
                                .state = static_cast<core::roster::State>(reader.number(1)),
                                .run = reader.number(8),
                                .joined = reader.number(8),
                                .name = std::string(reader.text()),
                                .address = std::string(reader.text()),
                                .age = core::Duration(static_cast<std::int64_t>(reader.number(8)))};
    const std::uint64_t in_memory = format >= 3 ? reader.number(1) : 0;
    record.is_in_memory = in_memory == 1;
    if (reader.is_cut_short() || in_memory > 1 || validate(record)) return std::nullopt;
    record.age = std::min(record.age + std::clamp(age, core::Duration::zero(), longest), longest);
    records.push_back(std::move(record));
  }
  return records;
}

}  // namespace bruit::mesh::detail
