#include "bruit/simulator/members/key_workload.h"

#include <chrono>
#include <set>

#include "bruit/core/check.h"
#include "bruit/text/read_number.h"

namespace bruit::workbench {
namespace {

constexpr std::uint64_t key_workload_stream = 51;
constexpr std::uint64_t key_waits_stream = 63;

}  // namespace

KeyWorkload::KeyWorkload(std::uint64_t seed)
    : random_(seed, key_workload_stream), waits_(seed, key_waits_stream) {}

std::vector<core::keys::Write> KeyWorkload::draw() {
  std::set<std::uint32_t> chosen;
  do {
    chosen.insert(static_cast<std::uint32_t>(random_.below(1 + random_.below(keys))));
  } while (random_.chance(0.4));
  std::vector<core::keys::Write> writes;
  for (const std::uint32_t key : chosen) {
    core::keys::Write write{space_of(key), name_of(key)};
    // Of twelve, two are deletes, six are writes and four are touches.
    const std::uint64_t kind = random_.below(12);
    write.is_touch = kind >= 8;
    if (kind >= 2 && !write.is_touch) write.value = std::to_string(next_number_ + writes.size());
    if (kind == 2 || kind == 3 || kind == 8 || kind == 9) {
      write.ttl = std::chrono::milliseconds(100 + random_.below(2900));
    }
    if (kind == 4 || kind == 10) write.ttl = std::chrono::hours(24);
    writes.push_back(std::move(write));
  }
  return writes;
}

std::optional<core::Copies::Wanted> KeyWorkload::draw_wait(core::Time now) {
  if (!waits_.chance(0.2)) return std::nullopt;
  return core::Copies::Wanted{.members = static_cast<std::size_t>(waits_.below(3)),
                              .is_durable = waits_.chance(0.5),
                              .deadline = now + std::chrono::seconds(2),
                              .is_local = waits_.chance(0.5)};
}

std::uint32_t KeyWorkload::number_in(std::string_view text) {
  return read_number<std::uint32_t>(text).value();
}

}  // namespace bruit::workbench
