// Naive checkers of Jepsen's workloads, for one object. Each follows the definition of its property
// by brute force, and shares no code or data structure with the workbench.
#pragma once

#include <algorithm>
#include <cstddef>
#include <numeric>
#include <string>
#include <vector>

namespace bruit::workbench::naive_jepsen {

enum class Verdict : unsigned char { valid, unknown, invalid };

struct Operation {
  std::string f;
  int key = 0;
  int process = 0;
  int argument = 0;
  std::vector<int> result{};  // of a read, a dequeue or a drain
  std::string outcome{};      // "ok", "fail" or "info"; empty without a completion
  int begin = 0;              // moments, all different
  int end = 0;

  bool is(const char* name, const char* how) const { return f == name && outcome == how; }
  bool returned(int value) const { return std::ranges::count(result, value) > 0; }
};
using Operations = std::vector<Operation>;

// Histories use the values from 0 to this one.
inline constexpr int value_max = 12;

template <typename Predicate>
bool exists(const Operations& operations, Predicate predicate) {
  return std::ranges::any_of(operations, predicate);
}

inline Verdict check_set(const Operations& all) {
  for (const Operation& read : all) {
    if (!read.is("read", "ok") || exists(all, [&](const Operation& other) {
          return other.is("read", "ok") && other.end > read.end;
        }))
      continue;
    for (int value = 0; value <= value_max; ++value) {
      const bool tried = exists(
          all, [&](const Operation& add) { return add.f == "add" && add.argument == value; });
      const bool added = exists(
          all, [&](const Operation& add) { return add.is("add", "ok") && add.argument == value; });
      if (read.returned(value) ? !tried : added) return Verdict::invalid;
    }
    return Verdict::valid;
  }
  return Verdict::unknown;
}

// No value is added twice. Only the reads that end after an addition begins bear on its value.
inline Verdict check_set_full(const Operations& all) {
  bool has_stable_value = false;
  for (const Operation& add : all) {
    if (add.f != "add") continue;
    const auto bears = [&](const Operation& read) {
      return read.is("read", "ok") && read.end > add.begin;
    };
    for (const Operation& last : all) {
      if (!bears(last) || exists(all, [&](const Operation& read) {
            return bears(read) && read.begin > last.begin;
          }))
        continue;
      const bool was_known =
          (add.outcome == "ok" && add.end < last.begin) || exists(all, [&](const Operation& read) {
            return bears(read) && read.returned(add.argument) && read.end < last.begin;
          });
      if (last.returned(add.argument)) {
        has_stable_value = true;
      } else if (was_known) {
        return Verdict::invalid;
      }
    }
  }
  return has_stable_value ? Verdict::valid : Verdict::unknown;
}

inline Verdict check_counter(const Operations& all) {
  for (const Operation& read : all) {
    if (!read.is("read", "ok")) continue;
    int lowest = 0;
    int highest = 0;
    for (const Operation& add : all) {
      if (add.f != "add" || add.outcome == "fail" || add.begin > read.end) continue;
      const bool is_certain = add.outcome == "ok" && add.end < read.begin;
      lowest += is_certain ? add.argument : std::min(add.argument, 0);
      highest += is_certain ? add.argument : std::max(add.argument, 0);
    }
    if (read.result[0] < lowest || read.result[0] > highest) return Verdict::invalid;
  }
  return Verdict::valid;
}

// All totals equal that of the first read exactly if any two are equal.
inline Verdict check_bank(const Operations& all) {
  const auto total = [](const Operation& read) {
    return std::accumulate(read.result.begin(), read.result.end(), 0);
  };
  const bool is_wrong = exists(all, [&](const Operation& read) {
    return read.is("read", "ok") &&
           (std::ranges::min(read.result) < 0 || exists(all, [&](const Operation& other) {
              return other.is("read", "ok") && total(other) != total(read);
            }));
  });
  return is_wrong ? Verdict::invalid : Verdict::valid;
}

// Tries every order that respects real time.
inline bool has_mutex_order(const Operations& rest, bool is_held) {  // NOLINT(misc-no-recursion)
  if (!exists(rest, [](const Operation& each) { return each.outcome == "ok"; })) return true;
  for (std::size_t i = 0; i < rest.size(); ++i) {
    const Operation& next = rest[i];
    if (next.outcome == "fail" || (next.f == "release") != is_held) continue;
    if (exists(rest, [&](const Operation& other) {
          return other.outcome == "ok" && other.end < next.begin;
        }))
      continue;
    Operations others = rest;
    others.erase(others.begin() + static_cast<std::ptrdiff_t>(i));
    if (has_mutex_order(others, !is_held)) return true;
  }
  return false;
}

inline Verdict check_mutex(const Operations& all) {
  return has_mutex_order(all, false) ? Verdict::valid : Verdict::invalid;
}

inline Verdict check_queue(const Operations& all) {
  bool is_missing = false;
  for (int value = 0; value <= value_max; ++value) {
    std::ptrdiff_t in = 0;
    std::ptrdiff_t out = 0;
    for (const Operation& each : all) {
      if (each.is("enqueue", "ok") && each.argument == value) ++in;
      if (each.outcome == "ok") out += std::ranges::count(each.result, value);
    }
    if (out > 0 && !exists(all, [&](const Operation& each) {
          return each.f == "enqueue" && each.argument == value;
        }))
      return Verdict::invalid;
    is_missing = is_missing || out < in;
  }
  if (!is_missing) return Verdict::valid;
  return exists(
             all,
             [](const Operation& each) { return each.is("drain", "info") || each.is("drain", ""); })
             ? Verdict::unknown
             : Verdict::invalid;
}

}  // namespace bruit::workbench::naive_jepsen
