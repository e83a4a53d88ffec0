// The table, the counts and the journal's share of the keys.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <set>
#include <string>

#include "bruit/core/keys/view.h"

namespace bruit::core::keys::table_test {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::Key;

constexpr Time start{1h};

PackedRef row(std::uint64_t serial, const std::string& key, std::uint64_t stamp = 1,
              Duration ttl = {}, std::uint32_t space = 0) {
  return pack({{serial, 0}, space, key, "v" + std::to_string(serial), stamp, ttl}, serial, start);
}

TEST(KeyTable, AReadTakesTheHighestStampAndThenTheHighestIdThatHasNotExpired) {
  Table table;
  for (const PackedRef& each :
       {row(1, "k", 9, 1s), row(3, "k", 5, 2s), row(2, "k", 5), row(4, "k", 4)}) {
    table.insert(each);
  }
  const Name name = Name::of(0, "k");
  EXPECT_EQ(table.find(name, start + 1s - 1ns)->value(), "v1");
  EXPECT_EQ(table.find(name, start + 1s)->value(), "v3");
  EXPECT_EQ(table.find(name, start + 2s)->value(), "v2");
  EXPECT_EQ(table.find(Name::of(1, "k"), start), nullptr);
  EXPECT_EQ(table.keys(0), 1U);
  table.advance(start + 2s, [](const PackedRef&) {});
  EXPECT_EQ(table.lives().first_expired()->value(), "v1");
  table.erase(*table.lives().first_expired());
  EXPECT_EQ(table.lives().first_expired()->value(), "v3");
  EXPECT_EQ(table.keys(0), 1U);
}

TEST(KeyTable, KeysWithOneHashStaySeparateAndAreScannedTogether) {
  Table table;
  // The second word of a key undoes what the first has done to the state of roll().
  const auto key_of = [](std::uint64_t word) {
    const auto absorb = [](std::uint64_t state, std::uint64_t each) {
      state = (state ^ each) * 0x9e3779b97f4a7c15;
      return state ^ state >> 32;
    };
    const std::array words{word, absorb(absorb(mix(0) | 2, 16), word)};
    return std::string(reinterpret_cast<const char*>(words.data()), sizeof(words));
  };
  for (std::uint64_t i = 1; i <= 40; ++i) table.insert(row(i, key_of(i)));
  ASSERT_EQ(Name::of(0, key_of(1)).hash, Name::of(0, key_of(2)).hash);
  EXPECT_EQ(table.find(Name::of(0, key_of(17)), start)->value(), "v17");
  std::size_t seen = 0;
  EXPECT_EQ(View(table, nullptr, start).scan(0, 0, 1, [&](const PackedRow&) { ++seen; }), 0U);
  EXPECT_EQ(seen, 40U);
}

TEST(KeyTable, DigestsAndSizesDoNotDependOnTheHistory) {
  Table grown, direct;
  std::vector<PackedRef> passing;
  for (std::uint64_t i = 1; i <= 3000; ++i) {
    const PackedRef each = row(i, std::to_string(i));
    grown.insert(each);
    if (i % 100 == 0) {
      direct.insert(each);
    } else {
      passing.push_back(each);
    }
  }
  for (const PackedRef& each : passing) grown.erase(*each);
  for (const unsigned bits : {0U, 3U, 7U, 13U}) {
    std::uint64_t sum = 0;
    for (std::uint64_t range = 0; range >> bits == 0; ++range) {
      const std::uint64_t digest = grown.digest_of(hashes_of(range, bits));
      EXPECT_EQ(digest, direct.digest_of(hashes_of(range, bits)));
      sum += digest;
    }
    EXPECT_EQ(sum, grown.digest());
  }
  grown.check_invariants();
  EXPECT_EQ(grown.bytes(), direct.bytes());
  EXPECT_EQ(grown.rows(), 30U);
  EXPECT_EQ(grown.keys(0), 30U);
}

TEST(KeyTable, ASpanIncludesBothOfItsEnds) {
  Table table;
  std::map<std::uint64_t, std::uint64_t> tags;  // by hash
  for (std::uint64_t i = 1; i <= 400; ++i) {
    const PackedRef each = row(i, std::to_string(i / 2));
    table.insert(each);
    tags[each->hash()] += each->tag();
  }
  const auto first = std::next(tags.begin(), 30), last = std::next(tags.begin(), 170);
  const std::map<std::uint64_t, std::uint64_t> expected(first, std::next(last));
  std::map<std::uint64_t, std::uint64_t> visited;
  std::uint64_t digest = 0;
  table.for_each_hash({first->first, last->first}, [&](std::span<const Table::Slot> slots) {
    EXPECT_FALSE(visited.contains(slots[0].row->hash()));
    for (const Table::Slot& slot : slots) visited[slot.row->hash()] += slot.row->tag();
    digest += visited[slots[0].row->hash()];
    return true;
  });
  EXPECT_EQ(visited, expected);
  EXPECT_EQ(table.digest_of({first->first, last->first}), digest);
  EXPECT_EQ(table.digest_of({first->first + 1, last->first - 1}),
            digest - first->second - last->second);
}

TEST(KeyTable, ATagDependsOnAllThatMembersShare) {
  const Record record{{1, 2}, 3, "key", "value", 4, 5s};
  std::vector<Record> variants(7, record);
  ++variants[0].id.origin;
  ++variants[1].id.number;
  ++variants[2].space;
  variants[3].key += 'x';
  variants[4].value += 'x';
  ++variants[5].stamp;
  std::set<std::uint64_t> tags;
  for (const Record& variant : variants) tags.insert(pack(variant, 1, start)->tag());
  EXPECT_EQ(tags.size(), 7U);
  const PackedRef copy = pack(record_of(*pack(record, 1, start), start + 9s), 2, start);
  EXPECT_EQ(copy->tag(), pack(record, 1, start)->tag());
  EXPECT_EQ(copy->deadline(), start + 1ns);
}

TEST(KeyView, AScanVisitsEachLastingKeyOnceWhileTheTableGrows) {
  Table table;
  std::uint64_t serial = 0;
  for (int i = 0; i < 300; ++i) table.insert(row(++serial, "old" + std::to_string(i % 200)));
  table.insert(row(++serial, "other space", 1, {}, 1));
  table.insert(row(++serial, "expired", 1, 1s));
  std::map<std::string, int> visits;
  std::uint64_t cursor = 0;
  int calls = 0;
  do {
    cursor = View(table, nullptr, start + 1s).scan(0, cursor, 10, [&](const PackedRow& found) {
      ++visits[std::string(found.key())];
    });
    ASSERT_LT(cursor, std::uint64_t{1} << 53);
    for (int i = 0; i < 8; ++i, ++serial) table.insert(row(serial + 1, std::to_string(serial)));
    ++calls;
  } while (cursor != 0);
  EXPECT_GT(calls, 30);
  EXPECT_EQ(std::ranges::count_if(visits, [](auto& v) { return v.first.starts_with("o"); }), 200);
  EXPECT_FALSE(visits.contains("expired"));
  for (const auto& [key, count] : visits) EXPECT_EQ(count, 1) << key;
}

TEST(KeyView, AScanSpendsNoEffortOnOtherSpaces) {
  Table table;
  std::vector<PackedRef> few;
  for (std::uint64_t i = 1; i <= 3000; ++i) {
    const PackedRef each = row(i, std::to_string(i), 1, {}, i % 500 == 0 ? 15 : 0);
    table.insert(each);
    if (each->space() == 15) few.push_back(each);
  }
  for (; !few.empty(); few.pop_back()) {
    std::set<const PackedRow*> seen;
    const auto note = [&](const PackedRow& found) { seen.insert(&found); };
    EXPECT_EQ(View(table, nullptr, start).scan(15, 0, few.size(), note), 0U);
    EXPECT_EQ(seen.size(), few.size());
    EXPECT_TRUE(seen.contains(&*few.back()));
    table.erase(*few.back());
    table.check_invariants();
  }
}

TEST(KeyView, TheStagedViewShowsWhatTheCommitsWill) {
  State state(false, 8, 1);
  Writer writer(state, 1);
  for (int i = 0; i < 50; ++i) writer.stage({0, std::to_string(i), "old"}, 1h, start);
  while (writer.staged() > 0) writer.commit();
  for (int i = 30; i < 80; ++i) writer.stage({0, std::to_string(i), "new"}, 1h, start);
  for (int i = 0; i < 80; i += 3) writer.stage({0, std::to_string(i)}, 1h, start);
  writer.stage({1, "1", "other space"}, 1h, start);
  const auto contents = [&](const Writer* staged) {
    const View view(state.table(), staged, start);
    std::multimap<std::string, std::string> all;
    std::uint64_t cursor = 0;
    do {
      cursor = view.scan(0, cursor, 3,
                         [&](const PackedRow& each) { all.emplace(each.key(), each.value()); });
    } while (cursor != 0);
    EXPECT_EQ(view.size(0), all.size());
    return all;
  };
  const auto promised = contents(&writer);
  const std::int64_t bytes = writer.bytes();
  EXPECT_EQ(contents(nullptr).size(), 50U);
  while (writer.staged() > 0) writer.commit();
  EXPECT_EQ(contents(nullptr), promised);
  EXPECT_EQ(promised.size(), 53U);
  EXPECT_EQ(std::int64_t(state.table().bytes()), bytes);
  EXPECT_EQ(writer.bytes(), bytes);
  EXPECT_EQ(writer.staged_bytes(), 0U);
  EXPECT_EQ(writer.changes().latest(Name::of(0, "31")), nullptr);
}

TEST(StagedChanges, FindTheLatestWriteAndTheTouchAfterIt) {
  StagedChanges changes;
  const auto latest_of = [&](const Name& name) {
    std::pair<const PackedRow*, const PackedRow*> found;
    for (std::size_t i = 0; i < changes.size(); ++i) {
      const PackedRow& each = *changes[i].change.row;
      if (each.name() != name) continue;
      found = each.is_touch() ? std::pair(found.first, &each) : decltype(found)(&each, nullptr);
    }
    return found;
  };
  for (std::uint64_t step = 1; step <= 3000; ++step) {
    Record record{{1, step}, 0, std::to_string(mix(step) % 60), "", 1};
    if (mix(step + 5000) % 2 == 0) record.target = {1, 0};
    const PackedRef each = pack(record, step, start);
    changes.push({{each}, each->hash()});
    while (changes.size() > step % 500) changes.pop();
    if (step % 701 == 0) changes.clear();
    const std::string key = std::to_string(step % 60);
    const Name name = Name::of(0, key);
    ASSERT_EQ(std::pair(changes.latest(name), changes.latest_touch(name)), latest_of(name));
    changes.for_each_latest(
        [&](const PackedRow& latest) { EXPECT_EQ(changes.latest(latest.name()), &latest); });
  }
}

TEST(KeyCounts, ListWhatHasRisenOnlyIfTheyKnowAllOfIt) {
  Counts counts(2, 1);
  const std::uint64_t empty = counts.revision();
  counts.raise(1, Steps(5));
  const std::uint64_t first = counts.revision();
  EXPECT_FALSE(counts.raise(1, Steps(5)));
  EXPECT_FALSE(counts.raise(9, Steps(0)));
  EXPECT_FALSE(counts.advance({9, 1}));
  EXPECT_TRUE(counts.advance({2, 0}));
  counts.raise(2, Steps(4), {7, hash_max});
  EXPECT_THAT(list_counts(counts.risen_since(empty)),
              ElementsAre(Step{1, 0, 5}, Step{2, 0, 1}, Step{2, 7, 4}));
  counts.raise(3, Steps(1));
  EXPECT_THAT(counts.risen_since(first), ElementsAre(Key(2), Key(3)));
  EXPECT_THAT(counts.risen_since(empty), IsEmpty());
  EXPECT_FALSE(counts.has_issued(counts.revision() + 1));
  counts.restart_revisions(2);
  EXPECT_FALSE(counts.has_issued(first));
  EXPECT_EQ(counts.all().size(), 3U);
}

TEST(KeyCounts, TheDigestTellsWhereAStepIs) {
  std::set<std::uint64_t> digests;
  for (const Span span :
       {Span{}, Span{0, 9}, Span{0, 10}, Span{10, hash_max}, Span{11, hash_max}}) {
    Counts counts(2, 1);
    counts.raise(1, Steps(3), span);
    digests.insert(counts.digest());
    counts.raise(1, Steps(3));
    digests.insert(counts.digest());
  }
  EXPECT_EQ(digests.size(), 5U);
}

TEST(UnstoredKeys, ARetryHoldsOnlyWhatStillMatters) {
  Unstored unstored;
  const PackedRef kept = row(2, "a"), passing = row(3, "b"), later = row(4, "c"),
                  brief = row(5, "d");
  unstored.add(kept);
  unstored.add(passing);
  unstored.drop(1);
  unstored.raise(7);
  Transaction failed, retried;
  unstored.begin(failed);
  EXPECT_TRUE(unstored.empty());
  EXPECT_EQ(unstored.bytes(), 0U);
  unstored.drop(passing->serial());
  unstored.add(later);
  unstored.add(brief);
  unstored.drop(brief->serial());
  unstored.raise(8);
  unstored.retry();
  EXPECT_EQ(unstored.bytes(), message_bytes(*kept) + message_bytes(*later) + 8);
  EXPECT_THAT(unstored.begin(retried), ElementsAre(7, 8));
  ASSERT_EQ(rows_in(retried.packed).size(), 2U);
  EXPECT_EQ(
      std::string(rows_in(retried.packed)[0]->key()).append(rows_in(retried.packed)[1]->key()),
      "ac");
  EXPECT_THAT(retried.dropped, ElementsAre(1));
}

}  // namespace
}  // namespace bruit::core::keys::table_test
