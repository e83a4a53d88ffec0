#include "bruit/checkers/txn/txn_words.h"

#include <algorithm>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "bruit/basics/phrases.h"
#include "bruit/basics/sort_by.h"
#include "bruit/checkers/txn/anomaly_words.h"
#include "bruit/checkers/txn/list_append.h"

namespace bruit::workbench::txn {
namespace {

using Kind = MicroOp::Kind;

std::string short_list(std::span<const Atom> list, const AtomTable& atoms) {
  constexpr std::size_t shown_max = 12;
  constexpr std::size_t shown_first = 4;
  constexpr std::size_t shown_last = 4;
  std::string text = "[";
  for (std::size_t i = 0; i < list.size(); ++i) {
    if (i > 0) text += ' ';
    if (list.size() > shown_max && i == shown_first) {
      text += "… ";
      i = list.size() - shown_last;
    }
    atoms.append_text(text, list[i]);
  }
  return text + "]";
}

std::string short_mop(const MicroOp& mop, const TxnHistory& history) {
  const bool lists = history.values() == Values::lists;
  if (mop.kind == Kind::read && lists && mop.value != MicroOp::nil_list) {
    return fmt::format("[:r {} {}]", history.atoms().text(mop.key),
                       short_list(history.list(mop.value), history.atoms()));
  }
  std::string text;
  history.append_text(text, mop);
  return text;
}

// "40 ms", "1.52 s".
std::string span_of_time(std::int64_t nanoseconds) {
  const double milliseconds = static_cast<double>(nanoseconds) / 1e6;
  if (milliseconds < 1) return fmt::format("{:.3f} ms", milliseconds);
  if (milliseconds < 10) return fmt::format("{:.1f} ms", milliseconds);
  if (milliseconds < 1000) return fmt::format("{:.0f} ms", milliseconds);
  return fmt::format("{:.2f} s", milliseconds / 1000);
}

// "acknowledged 40 ms before", if the first had ended when the second began.
std::string acknowledged_before(OpPlace first, OpPlace second, const TxnHistory& history) {
  const auto ops = history.ops();
  const OpPlace begun = ops[second].partner;
  if (ops[first].type != OpType::ok || begun == no_op || first > begun) return {};
  const std::int64_t gap = ops[begun].time_ns - ops[first].time_ns;
  if (gap <= 0) return "acknowledged before";
  return fmt::format("acknowledged {} before", span_of_time(gap));
}

// What a node must do to prevent the cycle.
std::string_view remedy_for(const Cycle& cycle) {
  const auto has = [&](Relation relation) {
    return std::any_of(cycle.steps.begin(), cycle.steps.end(),
                       [relation](const Step& step) { return step.relation == relation; });
  };
  if (has(Relation::realtime) || has(Relation::process)) {
    return "Make each transaction observe those that completed before it began.";
  }
  if (has(Relation::rw)) return "Serialize conflicting transactions, or abort one of them.";
  return "Apply the writes of each transaction atomically, in the same order on all keys.";
}

// "acknowledged 40 ms before T1 began".
std::string ended_before(OpPlace first, OpPlace second, std::string_view second_name,
                         const TxnHistory& history) {
  const std::string text = acknowledged_before(first, second, history);
  return text.empty() ? text : fmt::format("{} {} began", text, second_name);
}

std::string state_read(OpPlace op, std::uint32_t position, const TxnHistory& history) {
  const MicroOp& mop = history.mops(op)[position];
  if (history.values() == Values::registers) return history.atoms().text(mop.atom());
  if (mop.value == MicroOp::nil_list) return "nil";
  return short_list(history.list(mop.value), history.atoms());
}

// Whether a read of a list has an element.
bool reads(OpPlace op, std::uint32_t position, Atom element, const TxnHistory& history) {
  const MicroOp& mop = history.mops(op)[position];
  if (mop.value == MicroOp::nil_list) return false;
  const auto list = history.list(mop.value);
  return std::find(list.begin(), list.end(), element) != list.end();
}

class Writer {
 public:
  Writer(const TxnResult& result, const TxnHistory& history, FirstExample& first)
      : result_(result), findings_(result.findings), history_(history), first_(first) {}

  Paragraphs run() {
    if (result_.failure) {
      line("The history cannot be checked: {}.", result_.failure->words);
      return text_;
    }
    std::vector<Anomaly> kinds;
    result_.told.for_each([&](Anomaly kind) { kinds.push_back(kind); });
    if (kinds.empty()) return {};
    say_what_was_lost();
    if (!result_.ruled_out.weakest.empty()) {
      say_what_is_broken(result_.ruled_out.weakest);
    }
    // What the named models forbid comes first. Of that, what needs no cycle to be understood, and
    // then the shortest cycles. A few explain enough: most kinds come of the same cause.
    constexpr std::size_t explained_max = 3;
    const AnomalySet forbidden = prohibited_by(result_.ruled_out.weakest);
    sort_by(kinds,
            [&](Anomaly kind) { return std::pair(!forbidden.contains(kind), difficulty(kind)); });
    std::vector<std::string> others;
    for (std::size_t i = 0; i < kinds.size(); ++i) {
      const Anomaly kind = kinds[i];
      const std::size_t count = findings_.count(kind);
      if (i >= explained_max) {
        others.push_back(fmt::format("{} ({})", to_string(kind), count));
        continue;
      }
      text_.end_paragraph();
      line("{}", found_in_words(meaning(kind), to_string(kind), count));
      first_.begin(to_string(kind));
      example(kind);
    }
    if (!others.empty()) {
      text_.end_paragraph();
      line("Also found: {}.", fmt::join(others, ", "));
    }
    return text_;
  }

 private:
  // Needs no model to be understood, and so comes first.
  void say_what_was_lost() {
    const std::vector<LostAppend> lost = lost_appends(history_);
    if (lost.empty()) return;
    const LostAppend& first = lost.front();
    cite(first.writer);
    cite(first.reader);
    line("{} lost: acknowledged, but never read.",
         count_of(lost.size(), "append was", "appends were"));
    line(
        "  {} was appended to key {} at index {} and {} a read of that key began, which returned "
        "{}.",
        atom(first.element), atom(first.key), history_.ops()[first.writer].index,
        acknowledged_before(first.writer, first.reader, history_),
        list(history_.mops()[first.read].value));
    text_.end_paragraph();
  }

  void say_what_is_broken(const ModelSet& weakest) {
    const auto names = weakest.names();
    const bool one = names.size() == 1;
    line("The consistency {} {} {} violated, and with {} all stronger ones.{}",
         one ? "model" : "models", fmt::join(names, ", "), one ? "is" : "are", one ? "it" : "them",
         one ? promise(*parse_model(names.front())) : "");
  }

  // How many transactions must be looked at together.
  std::size_t difficulty(Anomaly kind) const {
    for (const Cycle& cycle : findings_.cycles) {
      if (cycle.kind == kind) return cycle.ops.size();
    }
    constexpr std::size_t no_example = 1'000'000;
    const bool is_example = kind != Anomaly::cycle_search_timeout &&
                            kind != Anomaly::empty_transaction_graph && !is_cycle_existence(kind);
    return is_example ? 0 : no_example;
  }

  template <typename... Arguments>
  void line(fmt::format_string<Arguments...> format, Arguments&&... arguments) {
    text_.add(fmt::format(format, std::forward<Arguments>(arguments)...));
  }

  std::string atom(Atom value) const { return history_.atoms().text(value); }
  std::string mop(std::uint32_t place) const { return short_mop(history_.mops()[place], history_); }

  void cite(OpPlace place, std::string_view name = {}) {
    first_.cite(history_.ops()[place].index, name);
  }

  // The first transaction that read `key` as the list with this number.
  void cite_reader(Atom key, std::uint32_t list) {
    for (OpPlace place = 0; place < history_.ops().size(); ++place) {
      if (history_.ops()[place].type != OpType::ok) continue;
      for (const MicroOp& mop : history_.mops(place)) {
        if (mop.kind == Kind::read && mop.key == key && mop.value == list) return cite(place);
      }
    }
  }

  void txn(std::string_view name, OpPlace place) {
    cite(place, name);
    const TxnOp& op = history_.ops()[place];
    text_.add_introduction(fmt::format("  {} = index {}, process {}, {}: {}", name, op.index,
                                       op.process, to_string(op.type),
                                       short_text(place, history_)));
  }

  std::string list(std::uint32_t value) const {
    if (history_.values() == Values::registers) return atom(Atom::from_bits(value));
    if (value == MicroOp::nil_list) return "nil";
    return short_list(history_.list(value), history_.atoms());
  }

  void example(Anomaly kind) {
    switch (kind) {
      case Anomaly::G1a:
      case Anomaly::G1b:
        return dirty_read(kind == Anomaly::G1a ? findings_.aborted_reads.front()
                                               : findings_.intermediate_reads.front(),
                          kind == Anomaly::G1a);
      case Anomaly::internal:
        return internal(findings_.internal.front());
      case Anomaly::future_read: {
        const FutureRead& read = findings_.future_reads.front();
        txn("T1", read.op);
        line("  T1's {} returned {}, which T1 wrote only later.", mop(read.mop),
             atom(read.element));
        return;
      }
      case Anomaly::dirty_update: {
        const DirtyUpdate& update = findings_.dirty_updates.front();
        txn("T1", update.failed);
        txn("T2", update.committed);
        line("  In key {} T2's {} comes after T1's {}, but T1 failed and T2 did not.",
             atom(update.key), atom(update.values.back()), atom(update.values.front()));
        return;
      }
      case Anomaly::duplicate_elements: {
        const DuplicateElements& duplicate = findings_.duplicates.front();
        txn("T1", duplicate.op);
        line("  T1 read {}, which contains an element more than once.", mop(duplicate.mop));
        return;
      }
      case Anomaly::incompatible_order: {
        const IncompatibleOrder& order = findings_.incompatible_orders.front();
        cite_reader(order.key, order.shorter);
        cite_reader(order.key, order.longer);
        const auto shorter = history_.list(order.shorter);
        const auto [here, there] =
            std::mismatch(shorter.begin(), shorter.end(), history_.list(order.longer).begin());
        line("  Key {} was read as {} and as {}: {} appears where the other has {}.",
             atom(order.key), list(order.shorter), list(order.longer), atom(*here), atom(*there));
        return;
      }
      case Anomaly::lost_update: {
        const LostUpdate& lost = findings_.lost_updates.front();
        for (std::size_t i = 0; i < std::min<std::size_t>(lost.txns.size(), 3); ++i) {
          txn(fmt::format("T{}", i + 1), lost.txns[i]);
        }
        line(
            "  {} transactions read key {} as {} and then wrote to it. In a serial order, the "
            "later one would have read the earlier one's write.",
            lost.txns.size(), atom(lost.key), list(lost.value));
        return;
      }
      case Anomaly::cyclic_versions: {
        const CyclicVersions& versions = findings_.cyclic_versions.front();
        if (!versions.witnesses.empty()) return stale_read(versions);
        line("  Key {}: the reads and writes order the values {} in a cycle.", atom(versions.key),
             short_list(versions.values, history_.atoms()));
        return;
      }
      case Anomaly::cycle_search_timeout: {
        const SearchLimit& limit = findings_.limits.front();
        line("  The search stopped at {}, among {} transactions that depend on each other.",
             to_string(limit.kind), limit.component_size);
        return;
      }
      case Anomaly::empty_transaction_graph:
        return;
      default:
        break;
    }
    for (const Cycle& found : findings_.cycles) {
      if (found.kind == kind) return cycle(found);
    }
    for (const CycleExistence& existence : findings_.existences) {
      if (existence.kind != kind) continue;
      std::vector<std::uint32_t> indices;
      for (const OpPlace op : existence.ops) indices.push_back(history_.ops()[op].index);
      constexpr std::size_t shown_max = 20;
      const bool all = indices.size() <= shown_max;
      if (!all) indices.resize(shown_max);
      for (const std::uint32_t index : indices) first_.cite(index);
      line("  It involves the transaction{} at index {}{}.", indices.size() == 1 ? "" : "s",
           fmt::join(indices, ", "), all ? "" : ", …");
      return;
    }
  }

  void stale_read(const CyclicVersions& versions) {
    const auto index = [&](std::size_t i) { return history_.ops()[versions.witnesses[i]].index; };
    const std::string older = atom(versions.values[0]);
    const std::string newer = atom(versions.values[1]);
    if (versions.witnesses[0] != no_op) {
      line(
          "  In key {}, {} precedes {}: a transaction with {} (index {}) completed before one with "
          "{} "
          "(index {}) began.",
          atom(versions.key), older, newer, older, index(0), newer, index(1));
    }
    txn("T1", versions.witnesses[2]);
    txn("T2", versions.witnesses[3]);
    line(
        "  T2 is stale: it observed {} in key {}, although it began after T1 had completed with "
        "{}.",
        older, atom(versions.key), newer);
  }

  void dirty_read(const DirtyRead& read, bool aborted) {
    txn("T1", read.op);
    txn("T2", read.writer);
    const std::string key = atom(history_.mops()[read.mop].key);
    if (aborted) {
      line("  T1 read {} in key {}, which T2 wrote. T2 failed, so its writes must not be visible.",
           atom(read.element), key);
    } else {
      line("  T1 read key {} with T2's value {}, but T2 overwrote that value before it committed.",
           key, atom(read.element));
    }
  }

  void internal(const InternalRead& read) {
    txn("T1", read.op);
    std::string expected = short_list(read.expected, history_.atoms());
    if (history_.values() == Values::registers) expected = atom(read.expected.front());
    if (!read.known) expected.insert(1, "… ");
    line("  T1's {} should have returned {}, given T1's earlier operations.", mop(read.mop),
         expected);
  }

  void cycle(const Cycle& cycle) {
    const std::size_t size = cycle.ops.size();
    const auto name = [size](std::size_t i) { return fmt::format("T{}", i % size + 1); };
    for (std::size_t i = 0; i < size; ++i) txn(name(i), cycle.ops[i]);
    for (std::size_t i = 0; i < size; ++i) {
      line("  {} comes before {}: {}.", name(i), name(i + 1),
           reason(cycle.steps[i], cycle.ops[i], cycle.ops[(i + 1) % size], name(i), name(i + 1),
                  history_));
    }
    line("  So T1 would have to come before itself. {}", remedy_for(cycle));
  }

  const TxnResult& result_;
  const Findings& findings_;
  const TxnHistory& history_;
  FirstExample& first_;
  Paragraphs text_;
};

}  // namespace

std::string short_text(OpPlace op, const TxnHistory& history) {
  std::string text = "[";
  for (const MicroOp& mop : history.mops(op)) {
    if (text.size() > 1) text += ' ';
    text += short_mop(mop, history);
  }
  return text + "]";
}

std::string reason(const Step& step, OpPlace first, OpPlace second, std::string_view first_name,
                   std::string_view second_name, const TxnHistory& history) {
  const auto text = [&](Atom atom) { return history.atoms().text(atom); };
  const bool lists = history.values() == Values::lists;
  if (step.is_ordered_by_time) {
    return fmt::format("{} {} {} in key {}, and {} wrote {}, which is newer in real time",
                       first_name, step.relation == Relation::rw ? "read" : "wrote",
                       text(step.value), text(step.key), second_name, text(step.new_value));
  }
  switch (step.relation) {
    case Relation::ww:
      if (step.is_unplaced) {
        return fmt::format(
            "{} appended {} to key {}; the longest read lacks that element, so it must follow {}'s "
            "{}, the last element of that read",
            second_name, text(step.new_value), text(step.key), first_name, text(step.value));
      }
      if (lists) {
        return fmt::format("{} appended {} to key {} right after {}'s {}", second_name,
                           text(step.new_value), text(step.key), first_name, text(step.value));
      }
      return fmt::format("{} wrote {} over {}'s {} in key {}", second_name, text(step.new_value),
                         first_name, text(step.value), text(step.key));
    case Relation::wr:
      return fmt::format("{} read {} in key {}, which {} {}", second_name, text(step.value),
                         text(step.key), first_name, lists ? "appended" : "wrote");
    case Relation::rw: {
      const std::string state = state_read(first, step.first_mop, history);
      const std::string read =
          fmt::format("{} read key {} as {}", first_name, text(step.key), state);
      if (lists && reads(first, step.first_mop, step.new_value, history)) {
        return fmt::format(
            "{}, which ends with {}; {}'s {} {}", read,
            step.value.is_nil() ? "nothing" : text(step.value), second_name, text(step.new_value),
            step.is_unplaced
                ? "must come later, because the longest read has the same end and lacks it"
                : "is the next element in the longest read");
      }
      if (!lists && step.new_value == step.value) {
        return fmt::format("{}, and {} wrote the same value after reading it", read, second_name);
      }
      const std::string ended = ended_before(second, first, first_name, history);
      const std::string_view verb = lists ? "appended" : "written";
      if (!ended.empty()) {
        return fmt::format("{}, without {}, though {} had {} it and was {}", read,
                           text(step.new_value), second_name, verb, ended);
      }
      return fmt::format("{}, before {} {} {}", read, second_name, lists ? "appended" : "wrote",
                         text(step.new_value));
    }
    case Relation::process:
      return fmt::format("process {} ran {} first", history.ops()[first].process, first_name);
    case Relation::realtime:
      return fmt::format("{} was {}", first_name,
                         ended_before(first, second, second_name, history));
  }
  return {};
}

Paragraphs paragraphs_of(const TxnResult& result, const TxnHistory& history,
                         FirstExample& example) {
  return Writer(result, history, example).run();
}

std::string in_words(const TxnResult& result, const TxnHistory& history) {
  FirstExample ignored;
  return paragraphs_of(result, history, ignored).text();
}

}  // namespace bruit::workbench::txn
