#include "bruit/checkers/txn/lists/version_order.h"

#include <algorithm>

#include "bruit/checkers/txn/original_order.h"

namespace bruit::workbench::txn {

void VersionOrder::find(const ListRecords& records, std::uint32_t key) {
  find_longest(records, key);
  versions.clear();
  first_repetition = longest.size();
  slots.clear();
  for (std::size_t i = 0; i < longest.size(); ++i) {
    std::uint32_t& slot = slots.at(longest[i]);
    if (slot != ElementIndex::none) {
      first_repetition = std::min(first_repetition, i);
      continue;
    }
    versions.push_back(longest[i]);
    slot = static_cast<std::uint32_t>(versions.size());
  }
  if (longest.empty()) take_only_append(records, key);
}

void VersionOrder::find_longest(const ListRecords& records, std::uint32_t key) {
  longest = {};
  diverges = false;
  const auto reads = records.reads(key);
  for (const ListRead& read : reads) {
    if (!read.is_possible()) continue;
    const List list = records.list_of(read.mop);
    if (list.size() > longest.size()) longest = list;
  }
  for (const ListRead& read : reads) {
    if (read.is_possible() && !begins_with(longest, records.list_of(read.mop))) diverges = true;
  }
  if (diverges) longest = records.list_of(sorted_reads(records, key, Readers::possible).back());
}

// A single append needs no read: its place is known.
void VersionOrder::take_only_append(const ListRecords& records, std::uint32_t key) {
  const ListAppend* only = nullptr;
  for (const ListAppend& append : records.appends(key)) {
    if (!append.is_possible()) continue;
    if (only != nullptr) return;
    only = &append;
  }
  if (only == nullptr) return;
  versions.push_back(only->element);
  slots.at(only->element) = 1;
}

std::vector<std::uint32_t> sorted_reads(const ListRecords& records, std::uint32_t key,
                                        Readers readers) {
  std::vector<std::uint32_t> mops;
  for (const ListRead& read : records.reads(key)) {
    if (readers == Readers::possible && !read.is_possible()) continue;
    if (!records.list_of(read.mop).empty()) mops.push_back(read.mop);
  }
  const auto less = [&](std::uint32_t a, std::uint32_t b) {
    const List left = records.list_of(a);
    const List right = records.list_of(b);
    return std::lexicographical_compare(left.begin(), left.end(), right.begin(), right.end());
  };
  std::stable_sort(mops.begin(), mops.end(), less);
  mops.erase(std::unique(mops.begin(), mops.end(),
                         [&](std::uint32_t a, std::uint32_t b) { return !less(a, b); }),
             mops.end());
  std::sort(mops.begin(), mops.end());  // by first appearance
  std::vector<std::uint32_t> hashes;
  hashes.reserve(mops.size());
  for (const std::uint32_t mop : mops) {
    hashes.push_back(java_hash(records.history().atoms(), records.list_of(mop)));
  }
  std::vector<std::uint32_t> sorted;
  sorted.reserve(mops.size());
  for (const std::size_t place : bifurcan_order(hashes)) sorted.push_back(mops[place]);
  std::stable_sort(sorted.begin(), sorted.end(), [&](std::uint32_t a, std::uint32_t b) {
    return records.list_of(a).size() < records.list_of(b).size();
  });
  return sorted;
}

std::vector<Atom> distinct(List list) {
  std::vector<Atom> result;
  ElementIndex seen;
  for (const Atom atom : list) {
    std::uint32_t& place = seen.at(atom);
    if (place != ElementIndex::none) continue;
    place = 0;
    result.push_back(atom);
  }
  return result;
}

}  // namespace bruit::workbench::txn
