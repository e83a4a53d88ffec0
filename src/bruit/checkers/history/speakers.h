// Speakers: who answered a client, for people: "n2" where the cluster is known, "process 7" where
// there is only a history.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "bruit/basics/phrases.h"
#include "bruit/checkers/history/cluster.h"
#include "bruit/checkers/history/history.h"

namespace bruit::workbench {

// An entry of a history that an explanation names.
struct Citation {
  std::uint64_t index = 0;  // Op::index
  std::string label{};      // what the explanation calls it, such as "T1"; may be empty
};

class Speakers {
 public:
  Speakers() = default;
  Speakers(const Cluster& cluster, std::vector<std::string> nodes)
      : cluster_(cluster), nodes_(std::move(nodes)) {}

  // From now on, each entry that when() or place() names is appended to `cited`, unless it is null.
  void record_citations(std::vector<Citation>* cited) { cited_ = cited; }
  // For an entry that a sentence names in another way.
  void cite(const Op& op) const {
    if (cited_ != nullptr) cited_->push_back({.index = op.index});
  }
  // For a failure whose cause is known, which the usual advice would contradict.
  void omit_advice() { gives_advice_ = false; }
  bool gives_advice() const { return gives_advice_; }

  // Or else processes. One whose operation had no outcome goes on as another.
  bool are_nodes() const { return cluster_.has_value(); }
  // Of a client's process, not the nemesis: the same number, the same speaker.
  std::int64_t number_of(Process process) const {
    return cluster_ ? std::int64_t{cluster_->node_of(process)} : process.id;
  }
  std::string name(std::int64_t number) const {
    return cluster_ ? nodes_[static_cast<std::size_t>(number)] : fmt::format("process {}", number);
  }
  std::string name(Process process) const { return name(number_of(process)); }
  // "at 1.203 s". A recorded history may have no times, so there the index identifies the entry.
  std::string when(const Op& op) const {
    cite(op);
    if (are_nodes()) return at_time(op.time);
    return op.time == Duration() ? fmt::format("at index {}", op.index)
                                 : fmt::format("{} (index {})", at_time(op.time), op.index);
  }
  // " (index 7)" in a recorded history; nothing where the node is known.
  std::string place(const Op& op) const {
    cite(op);
    return are_nodes() ? std::string() : fmt::format(" (index {})", op.index);
  }

 private:
  std::optional<Cluster> cluster_;
  std::vector<std::string> nodes_;
  std::vector<Citation>* cited_ = nullptr;
  bool gives_advice_ = true;
};

}  // namespace bruit::workbench
