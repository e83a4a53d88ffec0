#include "bruit/checkers/txn/registers/realtime_versions.h"

#include <algorithm>
#include <cstddef>
#include <unordered_map>

namespace bruit::workbench::txn {

RealtimeVersions::RealtimeVersions(const RegisterRecords& records, std::uint32_t key)
    : key_(records.keys().key(key)), versions_{{.value = Atom::nil(), .first_end = 0}} {
  std::unordered_map<std::uint32_t, std::size_t> places{{Atom::nil().bits(), 0}};
  for (const External& external : records.externals(key)) {
    if (!external.is_ok) continue;
    const auto [place, is_new] = places.try_emplace(external.value.bits(), versions_.size());
    if (is_new) versions_.push_back({.value = external.value, .first_end = external.op});
    Version& version = versions_[place->second];
    version.has_ok_writer = version.has_ok_writer || !external.is_read;
    const OpPlace begin = records.history().ops()[external.op].partner;
    if (begin == no_op || begin < version.last_begin) continue;
    version.last_begin = begin;
    version.last_op = external.op;
  }
}

std::optional<CyclicVersions> RealtimeVersions::find_contradiction() const {
  // latest[i]: of the versions up to i, the one that was still in use last.
  std::vector<std::size_t> latest{0};
  for (std::size_t i = 1; i < versions_.size(); ++i) {
    const Version& newer = versions_[i];
    const auto end =
        std::partition_point(versions_.begin(), versions_.begin() + static_cast<std::ptrdiff_t>(i),
                             [&](const Version& each) {
                               return each.value.is_nil() || each.first_end < newer.last_begin;
                             });
    const Version& older = versions_[latest[static_cast<std::size_t>(end - versions_.begin()) - 1]];
    if (older.last_begin > newer.first_end) {
      return CyclicVersions{.key = key_,
                            .values = {older.value, newer.value},
                            .witnesses = {older.value.is_nil() ? no_op : older.first_end,
                                          newer.last_op, newer.first_end, older.last_op}};
    }
    latest.push_back(newer.last_begin > versions_[latest.back()].last_begin ? i : latest.back());
  }
  return std::nullopt;
}

std::vector<std::pair<Atom, Atom>> RealtimeVersions::successions() const {
  std::vector<Version> written;
  for (const Version& version : versions_) {
    if (version.has_ok_writer && !version.value.is_nil()) written.push_back(version);
  }
  std::ranges::stable_sort(
      written, [](const Version& a, const Version& b) { return a.last_begin < b.last_begin; });
  std::vector<std::pair<Atom, Atom>> pairs;
  for (const Version& older : versions_) {
    if (older.value.is_nil()) continue;
    auto newer = std::ranges::partition_point(
        written, [&](const Version& each) { return each.last_begin <= older.first_end; });
    // A version that begins after `horizon` already follows one of the successors found.
    for (OpPlace horizon = no_op; newer != written.end() && newer->last_begin <= horizon; ++newer) {
      if (newer->value == older.value) continue;
      pairs.emplace_back(older.value, newer->value);
      horizon = std::min(horizon, newer->first_end);
    }
  }
  return pairs;
}

bool RealtimeVersions::precedes(Atom before, Atom after) const {
  const auto find = [this](Atom value) {
    return std::ranges::find_if(versions_,
                                [value](const Version& each) { return each.value == value; });
  };
  const auto older = find(before);
  const auto newer = find(after);
  return older != newer && older != versions_.end() && newer != versions_.end() &&
         older->first_end < newer->last_begin;
}

}  // namespace bruit::workbench::txn
