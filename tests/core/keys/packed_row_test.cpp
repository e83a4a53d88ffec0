// The compact forms of a row and of the deadlines, against plain ones.
#include <gtest/gtest.h>

#include <random>
#include <set>
#include <string>
#include <vector>

#include "bruit/core/keys/deadlines.h"
#include "bruit/core/keys/table.h"

namespace bruit::core::keys::packed_row_test {
namespace {

using namespace std::chrono_literals;

constexpr Time now{1h};

auto fields_of(const Record& record) {
  return std::tuple(record.id, record.space, record.key, record.value, record.stamp, record.ttl,
                    record.wall_deadline, record.target);
}

// Members of release 0.5 compare the tags of a Row.
void expect_like_a_row(const Record& record) {
  const RowRef plain = make_row(record, 9, now);
  const PackedRef packed = pack(record, 9, now);
  EXPECT_EQ(fields_of(record_of(*packed, now)), fields_of(record));
  EXPECT_EQ(std::tuple(packed->tag(), packed->hash(), packed->deadline(), packed->bytes(),
                       packed->serial()),
            std::tuple(plain->tag, plain->hash, plain->deadline, plain->bytes(), plain->serial));
}

TEST(PackedRow, HasTheFieldsAndTheTagOfARow) {
  for (const std::size_t key_size : {std::size_t{0}, std::size_t{3}, key_size_max}) {
    for (const auto& [ttl, wall] : {std::pair(0s, 0s), std::pair(5s, 0s), std::pair(5s, 77s)}) {
      Record record{{1, 2}, spaces - 1, std::string(key_size, 'k'), "", 3, ttl, wall};
      for (const std::size_t value_size : {128, 129, 1 << 20, 0}) {
        record.value = std::string(value_size, '\0');
        expect_like_a_row(record);
      }
      record.target = {4, 5};
      expect_like_a_row(record);
    }
  }
}

TEST(PackedRow, KeepsNumbersThatExceedItsBitFields) {
  constexpr std::uint64_t limit = std::uint64_t{1} << 40;
  for (const std::uint64_t number : {limit - 1, limit, ~std::uint64_t{0}}) {
    for (const std::uint64_t serial : {limit - 1, limit, ~std::uint64_t{0}}) {
      for (const std::size_t value_size : {0, 16'383, 16'384}) {
        const Record record{{1, number}, 2, "key", std::string(value_size, 'v'), 3, 5s, 77s};
        expect_like_a_row(record);
        EXPECT_EQ(pack(record, serial, now)->serial(), serial);
      }
    }
  }
}

TEST(KeyTable, IsWholeAtEveryStageOfItsDoubling) {
  Table table;
  std::uint64_t digest = 0;
  for (std::uint64_t serial = 1; serial <= 1100; ++serial) {
    const PackedRef row = pack({{1, serial}, 0, std::to_string(serial), "v", 1}, serial, now);
    digest += row->tag();
    table.insert(row);
    table.check_invariants();
    const std::uint64_t middle = mix(serial);
    ASSERT_EQ(table.digest_of({0, middle}) + table.digest_of({middle + 1, hash_max}), digest);
    ASSERT_NE(table.find(Name::of(0, std::to_string(serial / 2 + 1)), now), nullptr);
  }
}

TEST(Deadlines, AgreeWithASet) {
  std::mt19937_64 random(1);  // NOLINT(cert-msc51-cpp,cert-msc32-c): the test must repeat
  std::vector<PackedRef> rows;
  std::vector<Time> times;
  for (std::uint64_t serial = 0; serial < 2000; ++serial) {
    rows.push_back(pack({{1, serial}, 0, "k", "v", 1}, serial, now));
    times.emplace_back(Duration(serial < 500 ? serial : random() % 700));
  }
  Deadlines deadlines;
  std::set<std::pair<Time, std::size_t>> expected;
  const auto entry_at = [&](auto found) {
    return found == expected.end() ? Deadlines::Entry{}
                                   : Deadlines::Entry{found->first, &*rows[found->second]};
  };
  for (std::size_t step = 0; step < 40'000; ++step) {
    const std::size_t serial = step < 500 ? step : random() % rows.size();
    const bool is_emptying = step / 10'000 % 2 == 1;
    if (expected.erase({times[serial], serial}) > 0) {
      deadlines.erase(times[serial], *rows[serial]);
    } else if (!is_emptying) {
      expected.emplace(times[serial], serial);
      deadlines.insert(times[serial], *rows[serial]);
    }
    const Time time(Duration(random() % 720) - Duration(10));
    const auto after = expected.upper_bound({time, rows.size()});
    ASSERT_EQ(deadlines.first(), entry_at(expected.begin()));
    ASSERT_EQ(deadlines.first_after(time), entry_at(after));
    ASSERT_EQ(deadlines.last_until(time),
              entry_at(after == expected.begin() ? expected.end() : std::prev(after)));
  }
}

}  // namespace
}  // namespace bruit::core::keys::packed_row_test
