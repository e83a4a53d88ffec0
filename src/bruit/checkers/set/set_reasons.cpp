#include "bruit/checkers/set/set_reasons.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <unordered_map>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"
#include "bruit/basics/sort_by.h"
#include "bruit/checkers/set/mistaken_kind.h"

namespace bruit::workbench {
namespace {

// Which losses no message could have prevented.
std::string deaths(std::size_t died, std::size_t lost) {
  const std::string who = lost == 1      ? "It"
                          : died == lost ? "All of them"
                                         : fmt::format("{} of them", died);
  return fmt::format("{} disappeared in a crash of the only node that held {}.", who,
                     died == 1 ? "it" : "them");
}

// What the last reads of nodes show. Without a cluster: of processes.
class Scene {
 public:
  struct LastRead {
    std::size_t begun = 0;  // position of its invocation
    ElementList list;
    std::size_t lacks = 0;  // of what it should list
  };

  Scene(const History& history, const Speakers& speakers, const SetFullResult& result)
      : given_to_(history.elements.size(), nobody) {
    std::vector<bool> expected(history.elements.size());
    std::size_t last_addition = 0;
    std::unordered_map<std::int64_t, std::size_t> begun;  // by process
    for (std::size_t position = 0; position < history.ops.size(); ++position) {
      const Op& op = history.ops[position];
      if (op.process.is_nemesis()) continue;
      const std::int64_t speaker = speakers.number_of(op.process);
      speakers_.insert(speaker);
      const auto* element = std::get_if<ElementId>(&op.value);
      if (is_addition(op) && element != nullptr) {
        last_addition = position;
        given_to_[*element] = speaker;
        if (op.type == OpType::ok) expected[*element] = true;
      } else if (op.f == "read" && op.type == OpType::invoke) {
        begun[op.process.id] = position;
      } else if (op.f == "read" && op.type == OpType::ok) {
        on_read(speaker, begun[op.process.id], op);
      }
    }
    for (const ElementId element : result.lost) expected[element] = true;
    // A read that began earlier need not list everything: its process was retired, or its node
    // answers no more.
    std::erase_if(reads_, [&](const auto& entry) { return entry.second.begun < last_addition; });
    for (auto& [speaker, read] : reads_) read.lacks = count_missing(read.list, expected);
  }

  // Those that began when nothing was added any more, by who answered them.
  const std::map<std::int64_t, LastRead>& last_reads() const { return reads_; }
  std::size_t speaker_count() const { return speakers_.size(); }
  std::size_t value_count() const {
    return given_to_.size() -
           static_cast<std::size_t>(std::count(given_to_.begin(), given_to_.end(), nobody));
  }
  // Some read listed what another node had been given.
  bool was_passed_on() const { return was_passed_on_; }

 private:
  static constexpr std::int64_t nobody = -1;

  void on_read(std::int64_t speaker, std::size_t begun, const Op& op) {
    const auto* list = std::get_if<ElementList>(&op.value);
    reads_[speaker] = {.begun = begun, .list = list == nullptr ? ElementList{} : *list};
    if (list == nullptr || was_passed_on_) return;
    was_passed_on_ = std::any_of(list->begin(), list->end(), [&](ElementId element) {
      return given_to_[element] != nobody && given_to_[element] != speaker;
    });
  }

  static std::size_t count_missing(const ElementList& list, std::vector<bool> expected) {
    for (const ElementId element : list) expected[element] = false;
    return static_cast<std::size_t>(std::count(expected.begin(), expected.end(), true));
  }

  std::vector<std::int64_t> given_to_;  // by element: whose client added it
  std::map<std::int64_t, LastRead> reads_;
  std::set<std::int64_t> speakers_;
  bool was_passed_on_ = false;
};

// One that did not die, if there is one: that is what the nodes could have helped.
ElementId example_of(const SetFullResult& result) {
  const auto [found, ignored] =
      std::mismatch(result.lost.begin(), result.lost.end(), result.died.begin(), result.died.end());
  return found == result.lost.end() ? result.lost.front() : *found;
}

// "Value 3: n1 acknowledged it at 0.523 s; the last to be asked, n0 at 14.100 s, did not list it."
// A read that lacks a lost value and was asked for after all that list it is the last of all.
std::string story_of(const ElementOutcome& lost, const History& history, const Speakers& speakers) {
  const Op& known = history.ops[*lost.known];
  const Op& missed = history.ops[*lost.last_absent];
  // when() also cites its operation, and compilers evaluate arguments in different orders.
  const std::string missed_at = speakers.when(missed);
  return fmt::format("Value {}: {} {} it {}, but the last read, by {} {}, did not return it.",
                     history.elements.text(lost.element), speakers.name(known.process),
                     is_addition(known) ? "acknowledged" : "returned", speakers.when(known),
                     speakers.name(missed.process), missed_at);
}

// The usual mistakes, as far as the last reads show them.
std::optional<std::string> guess(const Scene& scene, const SetFullResult& result,
                                 const History& history, const Speakers& speakers) {
  for (const ElementId element : result.lost) {
    if (const auto twin = listed_as(history.elements, element)) {
      return fmt::format("The reads return {} instead. {}", history.elements.text(*twin),
                         mistaken_kind(history.elements, *twin));
    }
  }
  const auto& reads = scene.last_reads();
  if (reads.empty()) return std::nullopt;
  if (std::all_of(reads.begin(), reads.end(),
                  [](const auto& entry) { return entry.second.list.empty(); })) {
    return "The final reads are empty.";
  }
  for (const auto& [speaker, read] : reads) {
    for (const ElementId element : read.list) {
      if (!is_list(history.elements, element)) continue;
      return fmt::format("The replies to reads contain a nested list: [{}].",
                         excerpt(history.elements.text(element)));
    }
  }
  // One lost message explains a single value, although the node has forwarded it.
  if (reads.size() > 1 && scene.value_count() > 1 && !scene.was_passed_on()) {
    return "Each node returns only the values of its own clients. Forward each value to the other "
           "nodes, and retransmit it until they acknowledge it.";
  }
  std::vector<std::pair<std::size_t, std::int64_t>> lacking;  // how much, and who
  for (const auto& [speaker, read] : reads) {
    if (read.lacks > 0) lacking.emplace_back(read.lacks, speaker);
  }
  if (lacking.empty()) return std::nullopt;
  if (scene.speaker_count() == 1) {
    return fmt::format("The final read of {} is missing {}, so the node does not keep its values.",
                       speakers.name(lacking[0].second), count_of(lacking[0].first, "value"));
  }
  sort_by(
      lacking, [](const auto& entry) { return entry.first; }, std::greater());
  std::vector<std::string> names;
  for (const auto& [lacks, speaker] : lacking) {
    names.push_back(fmt::format("{} ({})", speakers.name(speaker), lacks));
  }
  const std::string who = enumerate(names);
  if (lacking.size() == reads.size())
    return fmt::format("All final reads are missing values: {}.", who);
  return fmt::format(
      "Values are missing from the final {} of {}; the other final reads are complete.",
      lacking.size() == 1 ? "read" : "reads", who);
}

}  // namespace

Sentences set_reasons(const SetFullResult& result, const History& history,
                      const Speakers& speakers) {
  if (result.validity == Validity::valid) return {};
  if (result.validity == Validity::unknown) {
    if (result.attempt_count == 0)
      return {"No value was added.", "Use a longer test or more operations."};
    const auto acknowledges_a_value = [](const Op& op) {
      return op.type == OpType::ok && std::holds_alternative<ElementId>(op.value);
    };
    if (std::ranges::none_of(history.ops, acknowledges_a_value))
      return {"No value was acknowledged, so none could be lost."};
    return {"No read confirmed any value. Check that reads succeed."};
  }
  std::vector<std::string> lost;
  for (const ElementId element : result.lost) lost.push_back(history.elements.text(element));
  Sentences sentences{fmt::format("{} of {} {} lost: {}.", lost.size(),
                                  count_of(result.attempt_count, "value"),
                                  lost.size() == 1 ? "was" : "were", enumerate(lost))};
  if (!result.died.empty()) sentences.push_back(deaths(result.died.size(), lost.size()));
  const auto outcomes = element_outcomes(history);
  const auto first = std::find_if(
      outcomes.begin(), outcomes.end(),
      [example = example_of(result)](const auto& each) { return each.element == example; });
  if (first != outcomes.end() && first->known && first->last_absent) {
    sentences.push_back(story_of(*first, history, speakers));
  }
  if (auto cause = guess(Scene(history, speakers, result), result, history, speakers)) {
    sentences.push_back(*std::move(cause));
  }
  return sentences;
}

}  // namespace bruit::workbench
