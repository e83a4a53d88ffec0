#include "bruit/checkers/counter/counter_reasons.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "bruit/basics/phrases.h"
#include "bruit/checkers/counter/counter.h"
#include "bruit/checkers/history/history_io.h"

namespace bruit::workbench {
namespace {

std::string text_of(const IntegerSet& acceptable) {
  std::vector<std::string> ranges;
  for (const auto& [lower, upper] : acceptable.intervals()) {
    ranges.push_back(lower == upper ? std::to_string(lower)
                                    : fmt::format("{} to {}", lower, upper));
  }
  return enumerate(ranges, 5, "or");
}

// What was added or read; 0 if nothing was.
std::int64_t number_in(const Op& op, const History& history) {
  const Edn value = value_edn(op, history.elements);
  const auto* number = value.get_if<std::int64_t>();
  return number == nullptr ? 0 : *number;
}

// What clients had their nodes add, as far as it was acknowledged.
struct Additions {
  std::map<std::int64_t, std::int64_t> by_node;
  std::int64_t positive = 0;
  bool has_negative = false;
};

Additions additions_in(const History& history, const Speakers& speakers) {
  Additions found;
  for (const Op& op : history.ops) {
    if (op.f != "add" || op.type != OpType::ok || op.process.is_nemesis()) continue;
    const std::int64_t delta = number_in(op, history);
    found.by_node[speakers.number_of(op.process)] += delta;
    found.positive += std::max<std::int64_t>(delta, 0);
    found.has_negative = found.has_negative || delta < 0;
  }
  return found;
}

// A single node knows all that is added: each of its reads must fit, not only the last. So the
// first that does not tells where an addition was forgotten or counted twice.
class FirstWrongRead {
 public:
  explicit FirstWrongRead(const History& history) : history_(history) {}

  std::optional<std::string> find(const Speakers& speakers) {
    for (const Op& op : history_.ops) {
      if (op.process.is_nemesis()) continue;
      if (op.f == "add") {
        on_add(op);
      } else if (op.type == OpType::invoke) {
        reads_[op.process.id] = Range{.low = sum_ + open_low_, .high = sum_ + open_high_};
      } else if (const Range fits = std::exchange(reads_[op.process.id], Range());
                 op.type == OpType::ok) {
        const std::int64_t read = number_in(op, history_);
        if (read < fits.low || read > fits.high) return told(op, fits, speakers);
        added_since_.clear();
      }
    }
    return std::nullopt;
  }

 private:
  struct Range {
    std::int64_t low = 0;
    std::int64_t high = 0;
  };

  void on_add(const Op& op) {
    const std::int64_t delta = number_in(op, history_);
    const std::int64_t low = std::min<std::int64_t>(delta, 0);
    const std::int64_t high = std::max<std::int64_t>(delta, 0);
    if (op.type == OpType::invoke) {
      // What is under way may be in a read or not.
      open_low_ += low;
      open_high_ += high;
      for (auto& [process, read] : reads_) {
        read.low += low;
        read.high += high;
      }
    } else if (op.type != OpType::info) {
      open_low_ -= low;
      open_high_ -= high;
      if (op.type != OpType::ok) return;
      sum_ += delta;
      added_since_.push_back(&op);
    }
  }

  std::string told(const Op& read, const Range& fits, const Speakers& speakers) const {
    std::string text =
        fmt::format("First wrong read: {} read {} {}, when the sum of the additions was {}",
                    speakers.name(read.process), number_in(read, history_), speakers.when(read),
                    fits.low == fits.high ? std::to_string(fits.low)
                                          : fmt::format("{} to {}", fits.low, fits.high));
    constexpr std::size_t few = 3;
    if (added_since_.empty() || added_since_.size() > few) return text + ".";
    std::vector<std::string> added;
    for (const Op* op : added_since_) {
      added.push_back(fmt::format("{} {}", number_in(*op, history_), speakers.when(*op)));
    }
    return fmt::format("{}. Since its last correct read, it had acknowledged {}.", text,
                       enumerate(added));
  }

  const History& history_;
  std::int64_t sum_ = 0;  // of what was acknowledged
  std::int64_t open_low_ = 0;
  std::int64_t open_high_ = 0;
  std::map<std::int64_t, Range> reads_;  // by process, those under way
  std::vector<const Op*> added_since_;   // since the last read that fits
};

std::size_t count_speakers(const History& history, const Speakers& speakers) {
  std::set<std::int64_t> found;
  for (const Op& op : history.ops) {
    if (!op.process.is_nemesis()) found.insert(speakers.number_of(op.process));
  }
  return found.size();
}

}  // namespace

std::vector<std::string> counter_reasons(const History& history, const Speakers& speakers) {
  const CounterResult result = check_counter(history);
  if (result.errors.empty()) return {};
  const Additions additions = additions_in(history, speakers);
  std::vector<std::string> reads;  // the wrong ones, each once
  // What all last reads have in common: a node that is right tells what it is not.
  std::set<std::int64_t> values;
  std::set<std::int64_t> readers;
  bool all_their_own = additions.by_node.size() > 1;
  bool all_without_minus = additions.has_negative && additions.positive > 0;
  for (std::size_t place = 0; place < history.ops.size(); ++place) {
    const Op& op = history.ops[place];
    if (op.f != "read" || op.type != OpType::ok || !op.final) continue;
    const std::int64_t value = number_in(op, history);
    const std::int64_t speaker = speakers.number_of(op.process);
    values.insert(value);
    readers.insert(speaker);
    const auto own = additions.by_node.find(speaker);
    all_without_minus = all_without_minus && value == additions.positive;
    all_their_own = all_their_own && value == (own == additions.by_node.end() ? 0 : own->second);
    if (!std::binary_search(result.errors.begin(), result.errors.end(), place)) continue;
    std::string read =
        fmt::format("{} read {}{}", speakers.name(speaker), value, speakers.place(op));
    if (std::find(reads.begin(), reads.end(), read) == reads.end()) {
      reads.push_back(std::move(read));
    }
  }
  const std::size_t wrong = result.errors.size();
  const std::string which = result.final_reads.size() == 1
                                ? "The final read is"
                                : fmt::format("{} of {} final reads {}", wrong,
                                              result.final_reads.size(), wrong == 1 ? "is" : "are");
  std::vector<std::string> sentences{
      fmt::format("{} wrong: the sum of all additions is {}, but {}.", which,
                  text_of(result.acceptable), enumerate(reads))};
  if (result.unknown > 0) {
    sentences.push_back(fmt::format("The outcome of {} is unknown, so several sums are acceptable.",
                                    count_of(result.unknown, "addition")));
  }
  const std::size_t speaker_count = count_speakers(history, speakers);
  if (all_without_minus) {
    sentences.emplace_back(
        "That is the sum of the positive additions, so the nodes ignore negative ones.");
  } else if (all_their_own) {
    sentences.emplace_back(
        "Each node returned only its own clients' additions. Replicate the additions and include "
        "them in reads.");
  } else if (speaker_count == 1) {
    if (auto first = FirstWrongRead(history).find(speakers)) {
      sentences.push_back(*std::move(first));
    }
    sentences.emplace_back("Check that the node applies each acknowledged addition exactly once.");
  } else if (values.size() > 1) {
    sentences.emplace_back(
        "The nodes disagree about the sum. Check that every addition reaches every node exactly "
        "once.");
  } else if (readers.size() == speaker_count) {  // who did not answer may know better
    sentences.emplace_back(
        "All final reads agree, so additions were lost or counted twice before they were "
        "replicated.");
  }
  return sentences;
}

}  // namespace bruit::workbench
