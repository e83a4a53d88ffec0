#include "bruit/workbench/warnings/conduct.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <tuple>

#include "bruit/basics/figures.h"
#include "bruit/basics/phrases.h"
#include "bruit/checkers/history/client_error.h"
#include "bruit/checkers/set/mistaken_kind.h"
#include "bruit/checkers/set/set_full.h"
#include "bruit/workbench/warnings/refused_reads.h"

namespace bruit::workbench {
namespace {

// What one node has shown in reads so far.
struct Shown {
  struct Entry {
    ElementId element = 0;
    std::size_t since = 0;  // position of the completion of the first read that listed it
  };
  std::vector<Entry> entries;     // by `since`
  std::vector<bool> has_element;  // whether it is among them
  // The last read, if it listed just these, each once, and none that nobody had broadcast. A read
  // that shares its array (element_list.h) goes on where it ended.
  ElementList last;

  bool has(ElementId element) const { return element < has_element.size() && has_element[element]; }
  void add(ElementId element, std::size_t since) {
    if (element >= has_element.size()) has_element.resize(element + 1);
    has_element[element] = true;
    entries.push_back({element, since});
  }
};

class ReadCheck {
  struct Element {
    std::uint32_t listed_by = 0;  // number of the last read that listed it
    std::int32_t attempts = 0;    // to add it, in the whole history, that have not failed
    bool broadcast = false;       // its addition has begun, and does not fail
    bool has_failed = false;      // an attempt has
  };

 public:
  ReadCheck(const History& history, const Cluster& cluster, Findings& findings)
      : history_(history),
        cluster_(cluster),
        findings_(findings),
        elements_(history.elements.size()),
        shown_(cluster.nodes) {
    for (const Op& op : history.ops) {
      const auto* element = std::get_if<ElementId>(&op.value);
      if (element == nullptr || !is_addition(op)) continue;
      if (op.type == OpType::invoke) ++elements_[*element].attempts;
      if (op.type != OpType::fail) continue;
      --elements_[*element].attempts;
      elements_[*element].has_failed = true;
    }
  }

  void on_kill(std::uint32_t node) { shown_[node] = {}; }
  void on_addition(ElementId element) {
    elements_[element].broadcast = elements_[element].attempts > 0;
  }

  // `begun` and `ended` are positions in the history.
  void on_read(std::size_t begun, std::size_t ended, const ElementList& list) {
    const std::uint32_t node = cluster_.node_of(history_.ops[ended].process);
    Shown& shown = shown_[node];
    const bool goes_on = !shown.last.empty() && shown.last.size() == shown.entries.size() &&
                         shown.last.begin() == list.begin() && shown.last.size() <= list.size();
    const bool clean =
        goes_on ? go_on(node, shown, ended, list) : look_at_all(node, shown, begun, ended, list);
    shown.last = clean && list.size() == shown.entries.size() ? list : ElementList{};
  }

 private:
  // Both: whether the list has no value twice and none that nobody had broadcast.
  bool go_on(std::uint32_t node, Shown& shown, std::size_t ended, const ElementList& list) {
    std::optional<ElementId> twice;
    std::optional<ElementId> phantom;
    for (std::size_t place = shown.last.size(); place < list.size(); ++place) {
      const ElementId element = list[place];
      if (shown.has(element)) {
        if (!twice) twice = element;
        continue;
      }
      if (!elements_[element].broadcast && !phantom) phantom = element;
      shown.add(element, ended);
    }
    if (twice) add(Conduct::duplicate, node, *twice, ended);
    if (phantom) add(Conduct::phantom, node, *phantom, ended);
    return !twice && !phantom;
  }

  bool look_at_all(std::uint32_t node, Shown& shown, std::size_t begun, std::size_t ended,
                   const ElementList& list) {
    ++read_;
    std::optional<ElementId> twice;
    std::optional<ElementId> phantom;
    for (const ElementId element : list) {
      Element& known = elements_[element];
      if (known.listed_by == read_) {
        if (!twice) twice = element;
        continue;
      }
      known.listed_by = read_;
      if (!known.broadcast && !phantom) phantom = element;
    }
    if (twice) add(Conduct::duplicate, node, *twice, ended);
    if (phantom) add(Conduct::phantom, node, *phantom, ended);
    forget_missing(node, shown, begun, ended);
    for (const ElementId element : list) {
      if (!shown.has(element)) shown.add(element, ended);
    }
    return !twice && !phantom;
  }

  void add(Conduct conduct, std::uint32_t node, ElementId element, std::size_t read) {
    findings_.add(conduct, node, [&] {
      const Op& op = history_.ops[read];
      std::string kind =
          conduct == Conduct::phantom ? mistaken_kind(history_.elements, element) : std::string();
      if (conduct == Conduct::phantom && elements_[element].has_failed) {
        kind = "A node had replied to its addition with an error that rules out any effect";
      }
      return fmt::format("{}, in a read of process {} {}{}{}", history_.elements.text(element),
                         op.process.id, at_time(op.time), kind.empty() ? "" : ". ", kind);
    });
  }

  // What a read that ended before this one began had listed must be there. What is not counts once,
  // until it is listed again.
  void forget_missing(std::uint32_t node, Shown& shown, std::size_t begun, std::size_t ended) {
    const auto is_missing = [&](const Shown::Entry& entry) {
      return entry.since < begun && elements_[entry.element].listed_by != read_;
    };
    const auto first = std::find_if(shown.entries.begin(), shown.entries.end(), is_missing);
    if (first == shown.entries.end()) return;
    for (auto entry = first; entry != shown.entries.end(); ++entry) {
      if (!is_missing(*entry)) continue;
      shown.has_element[entry->element] = false;
      findings_.add(Conduct::vanished, node, [&] {
        return fmt::format("{}, returned {} and missing {}", history_.elements.text(entry->element),
                           at_time(history_.ops[entry->since].time),
                           at_time(history_.ops[ended].time));
      });
    }
    shown.entries.erase(std::remove_if(first, shown.entries.end(), is_missing),
                        shown.entries.end());
  }

  const History& history_;
  Cluster cluster_;
  Findings& findings_;
  std::vector<Element> elements_;
  std::uint32_t read_ = 0;    // the number of the latest read; they count from 1
  std::vector<Shown> shown_;  // by node
};

// Errors that say that the node did not know what to do, and not that it could not.
bool says_that_it_cannot(const Edn& error) {
  constexpr std::array names{"not-supported", "malformed-request", "crash", "unknown"};
  if (const auto cause = indeterminate_cause(error)) {
    return std::ranges::any_of(names, [&](const char* name) { return cause->starts_with(name); });
  }
  const auto* parts = error.get_if<EdnVector>();
  return parts != nullptr && !parts->items.empty() &&
         std::any_of(names.begin(), names.end(),
                     [&](const char* name) { return parts->items.front().is_keyword(name); });
}

// Whether the example of a finding is the first of several cases, or describes all of a node's.
enum class Example : std::uint8_t { is_first, is_whole };

// What stands before and after the count.
struct Wording {
  std::string_view name;
  std::string_view before;
  std::string_view after;
  Example example = Example::is_first;
};

constexpr std::array<Wording, 38> wordings{{
    {"duplicate", "returned a value more than once in", "read(s)"},
    {"phantom", "returned a value that was never broadcast in", "read(s)"},
    {"vanished", "no longer returned", "value(s) that earlier reads had returned"},
    {"last-read-lacks", "omitted", "value(s) in the final read that other nodes returned"},
    {"reads-refused", "completed none of", "read(s), so its values were not checked"},
    {"malformed-answer", "sent", "response(s) in violation of the protocol"},
    {"stray-answer", "sent clients", "message(s) without a matching request"},
    {"untyped-message", "sent", "message(s) whose body has no type"},
    {"loose-json", "printed", "line(s) of invalid JSON"},
    {"odd-id", "sent", "message(s) whose msg_id or in_reply_to is not a 64-bit integer"},
    {"borrowed-name", "sent", "message(s) with another node's name as src"},
    {"untidy-init-ok", "sent", "init_ok(s) with unexpected fields"},
    {"field-left-out", "sent services", "request(s) without a required field"},
    {"no-interpreter-line", "ran", "a script without a first line such as #!/usr/bin/env python3",
     Example::is_whole},
    {"fell-silent", "kept running, but left the last", "request(s) without a reply",
     Example::is_whole},
    {"acknowledgement-held-back", "delayed", "acknowledgement(s)", Example::is_whole},
    {"read-held-back", "delayed", "read(s)", Example::is_whole},
    {"empty-read", "returned no value in", "read(s) of a key that had one"},
    {"other-transaction", "replied to", "transaction(s) with different operations than requested"},
    {"invented-value", "returned", "value(s) that no client had written"},
    {"offset-forgotten", "forgot", "committed offset(s)"},
    {"offset-invented", "returned", "committed offset(s) that no client had committed"},
    {"poll-below", "returned", "message(s) below the requested offset"},
    {"unread-tail", "did not return the end of", "log(s) within ten seconds of final polls"},
    {"impossible-sum", "returned a sum that no additions until then allow in", "read(s)"},
    {"mostly-refused", "failed", "operation(s) without a fault, so few results could be checked",
     Example::is_whole},
    {"final-read-refused", "failed", "final read(s), so the final state was not checked",
     Example::is_whole},
    {"own-write-ignored", "ignored an earlier write on the same node in", "read(s)"},
    {"not-replicated", "showed no replication in", "read(s) of keys that another node had written"},
    {"commits-not-shared", "never listed an offset that was committed on another node, and missed",
     "such offset(s)"},
    {"shared-state", "returned data that no message could have brought in", "sampled read(s)"},
    {"late-answer", "sent", "response(s) after the client had timed out"},
    {"no-answer", "left", "request(s) without a reply"},
    {"no-answer-while-down", "had been stopped, killed or paused by an injected fault while",
     "request(s) waited", Example::is_whole},
    {"message-storm", "sent", "message(s) to other nodes", Example::is_whole},
    {"error-answer", "replied to", "request(s) with an error"},
    {"process-left-behind", "left", "process(es) behind"},
    {"early-message", "sent", "message(s) to peers too soon after `init`"},
}};

const Wording& wording(Conduct conduct) { return wordings[static_cast<std::size_t>(conduct)]; }

// "3 reads", "1 read" of "read(s)", "process(es)". A text without "(s)" gets no count.
std::string counted(std::uint64_t count, std::string_view noun) {
  const std::size_t open = noun.find('(');
  if (open == std::string_view::npos) return std::string(noun);
  std::string text = fmt::format("{} ", count);
  const std::size_t close = noun.find(')');
  text.append(noun.substr(0, open));
  if (count != 1) text.append(noun.substr(open + 1, close - open - 1));
  return text.append(noun.substr(close + 1));
}

// Which of two nodes is behind the verdict may not see: it looks at the read that was asked last.
void compare(const std::map<std::uint32_t, const ElementList*>& last_reads,
             const ElementTable& elements, Findings& findings) {
  std::vector<bool> listed(elements.size());
  for (const auto& [node, list] : last_reads) {
    for (const ElementId element : *list) listed[element] = true;
  }
  for (const auto& [node, list] : last_reads) {
    std::vector<bool> lacking = listed;
    for (const ElementId element : *list) lacking[element] = false;
    const auto first = std::find(lacking.begin(), lacking.end(), true);
    if (first == lacking.end()) continue;
    findings.add(
        {.conduct = Conduct::last_read_lacks,
         .node = node,
         .count = static_cast<std::uint64_t>(std::count(first, lacking.end(), true)),
         .example = std::string(elements.text(static_cast<ElementId>(first - lacking.begin())))});
  }
}

std::string_view name_of(std::uint32_t node, std::span<const std::string> nodes) {
  return node == unknown_node ? std::string_view("a node") : nodes[node];
}

// "n1", "n0 and n2", "n0, n1 and 3 more", "all 5 nodes".
std::string names_of(std::span<const std::uint32_t> some, std::span<const std::string> nodes) {
  constexpr std::size_t named_max = 3;
  if (some.size() > 1 && some.size() == nodes.size()) {
    return some.size() == 2 ? "both nodes" : fmt::format("all {} nodes", some.size());
  }
  std::string text(name_of(some[0], nodes));
  const std::size_t named = some.size() > named_max + 1 ? named_max : some.size();
  for (std::size_t i = 1; i < named; ++i) {
    text += fmt::format("{} {}", i + 1 == some.size() ? " and" : ",", name_of(some[i], nodes));
  }
  return named == some.size() ? text : fmt::format("{} and {} more", text, some.size() - named);
}

}  // namespace

std::string_view to_string(Conduct conduct) { return wording(conduct).name; }

bool is_breach(Conduct conduct) { return conduct < Conduct::late_answer; }

bool proves_wrong_data(Conduct conduct) {
  constexpr std::array proofs{Conduct::phantom,           Conduct::empty_read,
                              Conduct::other_transaction, Conduct::invented_value,
                              Conduct::offset_invented,   Conduct::impossible_sum};
  return std::ranges::count(proofs, conduct) > 0;
}

std::vector<std::string> breach_names() {
  std::vector<std::string> names;
  for (std::size_t i = 0; is_breach(static_cast<Conduct>(i)); ++i) {
    names.emplace_back(wordings[i].name);
  }
  return names;
}

Finding& Findings::of(Conduct conduct, std::uint32_t node) {
  const auto found = std::find_if(findings_.begin(), findings_.end(), [&](const Finding& finding) {
    return finding.conduct == conduct && finding.node == node;
  });
  if (found != findings_.end()) return *found;
  return findings_.emplace_back(
      Finding{.conduct = conduct, .node = node, .count = 0, .example = {}});
}

void Findings::add(Finding finding) {
  Finding& known = of(finding.conduct, finding.node);
  if (known.count == 0) known.example = std::move(finding.example);
  known.count += finding.count;
}

std::vector<Finding> Findings::sorted() const {
  std::vector<Finding> sorted = findings_;
  std::sort(sorted.begin(), sorted.end(), [](const Finding& a, const Finding& b) {
    return std::tuple(a.conduct, a.node) < std::tuple(b.conduct, b.node);
  });
  return sorted;
}

std::string describe(const Finding& finding, std::span<const std::string> nodes) {
  return describe(KindOfFinding{finding.conduct, {finding.node}, finding.count, finding.example},
                  nodes);
}

std::vector<KindOfFinding> merge_nodes(std::span<const Finding> findings) {
  std::vector<KindOfFinding> kinds;
  for (const Finding& finding : findings) {
    if (kinds.empty() || kinds.back().conduct != finding.conduct || finding.node == unknown_node) {
      kinds.push_back({finding.conduct, {}, 0, finding.example});
    }
    KindOfFinding& kind = kinds.back();
    kind.nodes.push_back(finding.node);
    // The same values are missing at several nodes: their sum would be more than there are.
    kind.count = kind.conduct == Conduct::last_read_lacks ? std::max(kind.count, finding.count)
                                                          : kind.count + finding.count;
  }
  return kinds;
}

std::string describe(const KindOfFinding& kind, std::span<const std::string> nodes) {
  const Wording& words = wording(kind.conduct);
  std::string counts = counted(kind.count, words.after);
  const bool is_first = words.example == Example::is_first;
  if (is_first) counts += "; the first";
  if (kind.nodes.size() > 1 && kind.conduct != Conduct::no_answer_while_down) {
    if (kind.conduct == Conduct::last_read_lacks) counts.insert(0, "up to ");
    const std::string_view owner = name_of(kind.nodes[0], nodes);  // of the example
    counts += is_first ? fmt::format(" ({})", owner) : fmt::format("; {}", owner);
  }
  return fmt::format("{} {} {}: {}", names_of(kind.nodes, nodes), words.before, counts,
                     kind.example);
}

Findings check_conduct(const History& history, const Cluster& cluster,
                       std::span<const Outage> outages) {
  Findings findings;
  ReadCheck reads(history, cluster, findings);
  std::map<std::uint32_t, const ElementList*> last_reads;  // by node
  std::vector<std::size_t> begun(cluster.concurrency);     // by worker, the open operation
  std::size_t next_outage = 0;
  for (std::size_t position = 0; position < history.ops.size(); ++position) {
    const Op& op = history.ops[position];
    for (; next_outage < outages.size() && outages[next_outage].from <= op.time; ++next_outage) {
      if (outages[next_outage].killed) reads.on_kill(outages[next_outage].node);
    }
    if (op.process.is_nemesis()) continue;
    std::size_t& open = begun[cluster.worker_of(op.process)];
    if (op.type == OpType::invoke) {
      open = position;
      const auto* element = std::get_if<ElementId>(&op.value);
      if (element != nullptr && is_addition(op)) reads.on_addition(*element);
      continue;
    }
    const auto* list = std::get_if<ElementList>(&op.value);
    if (op.type == OpType::ok && op.f == "read" && list != nullptr) {
      reads.on_read(open, position, *list);
      if (op.final) last_reads.emplace(cluster.node_of(op.process), list);
    } else if (is_timeout(op.error)) {
      const std::uint32_t node = cluster.node_of(op.process);
      const Duration asked_at = history.ops[open].time;
      const bool was_down = std::any_of(outages.begin(), outages.end(), [&](const Outage& outage) {
        return outage.overlaps(node, asked_at, op.time);
      });
      findings.add(was_down ? Conduct::no_answer_while_down : Conduct::no_answer, node, [&] {
        return was_down
                   ? fmt::format("each cost its client {:.0f} s, which does not indicate a bug",
                                 seconds_of(op.time - asked_at))
                   : fmt::format("`{}` {}; {:.0f} s later the client timed out", op.f,
                                 at_time(asked_at), seconds_of(op.time - asked_at));
      });
    } else if (says_that_it_cannot(op.error)) {
      findings.add(Conduct::error_answer, cluster.node_of(op.process),
                   [&] { return fmt::format("`{}`: {}", op.f, describe_client_error(op.error)); });
    }
  }
  compare(last_reads, history.elements, findings);
  find_refused_reads(history, cluster, findings);
  return findings;
}

Edn to_edn(std::span<const Finding> findings, std::span<const std::string> nodes, bool strict) {
  std::vector<Edn> list;
  list.reserve(findings.size());
  for (const Finding& finding : findings) {
    list.push_back(Edn::map({{"kind", Edn::keyword(std::string(to_string(finding.conduct)))},
                             {"node", name_of(finding.node, nodes)},
                             {"count", finding.count},
                             {"breach?", is_breach(finding.conduct)},
                             {"what", describe(finding, nodes)}}));
  }
  EdnMap map;
  map.set("count", findings.size());
  map.set("list", Edn::list(std::move(list)));
  if (strict) {
    map.set("valid?", std::none_of(findings.begin(), findings.end(), [](const Finding& finding) {
              return is_breach(finding.conduct);
            }));
  }
  return map;
}

}  // namespace bruit::workbench
