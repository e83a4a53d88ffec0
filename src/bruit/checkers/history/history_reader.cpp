// Histories whose values are elements and lists of them, or anything else, from EDN.
#include <limits>
#include <new>
#include <string>
#include <unordered_map>
#include <vector>

#include <fmt/format.h>

#include "bruit/basics/excerpt.h"
#include "bruit/checkers/history/compressed_input.h"
#include "bruit/checkers/history/edn_items.h"
#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/history/reading/op_reader.h"

namespace bruit::workbench {
namespace {

class HistoryReader final : public OpReader {
 public:
  HistoryReader(std::istream& in, std::string_view file, const ReadRules& rules)
      : OpReader(in, file, Form::whole, history_entries_max, rules.renamed),
        reads_elements_(rules.reads_elements) {}

  History run(ReadSummary* read_summary) {
    read_all();
    if (read_summary != nullptr) *read_summary = summary();
    return std::move(history_);
  }

 private:
  void begin_op() override {
    op_ = {};
    key_ = {};
  }

  void take_value(const Fields& fields) override {
    if (text_.take_nil()) {
      // Nothing can be broadcast as well.
      if (is_addition(fields)) op_.value = history_.elements.intern("nil");
    } else if (is_addition(fields)) {
      op_.value = take_element();
    } else if (fields.process->is_nemesis()) {
      op_.value = text_.take_printed_value();
    } else if (fields.f != "read" || !reads_elements_) {
      op_.value = text_.take_value();
    } else if (const char close = text_.take_opening(); close != '\0') {
      take_list(close);
    } else {
      take_other_read();
    }
  }

  void take_other(std::string_view key, const Fields& fields) override {
    const char* const begin = text_.position();
    if (key == ":error") {
      op_.error = text_.take_printed_value();
    } else if (key == ":final?") {
      const Edn value = text_.take_value();
      if (!value.is_nil() && value.get_if<bool>() == nullptr) {
        text_.expected(":final? to be true or false", begin);
      }
      op_.final = value == Edn(true);
    } else if (key == ":key") {
      key_ = text_.take_value();
    } else if (fields.f.empty() || prints_all_of(fields.f)) {
      if (op_.more.is_nil()) op_.more = EdnMap{};
      op_.more.get_if<EdnMap>()->set(key.substr(1), text_.take_printed_value());
    } else {
      text_.take_form();
    }
  }

  void take_error_text(std::string_view text) override {
    try {
      op_.error = parse_edn(text);
    } catch (const EdnError&) {
      op_.error = excerpt(text);
    }
  }

  void add_op(const Entry& entry) override {
    op_.index = static_cast<std::uint64_t>(entry.index);
    op_.time = Duration(entry.time);
    op_.type = entry.type;
    op_.process = entry.process;
    op_.f = entry.f;
    if (!prints_all_of(op_.f)) op_.more = {};
    if (!key_.is_nil()) {
      if (op_.more.is_nil()) op_.more = EdnMap{};
      op_.more.get_if<EdnMap>()->set("key", std::move(key_));
    }
    if (entry.type == OpType::invoke) invocations_[op_.process.id] = history_.ops.size();
    if (!entry.has_value && entry.invocation) {
      op_.value = history_.ops[invocations_[op_.process.id]].value;
    }
    if (auto* const value = std::get_if<Edn>(&op_.value)) restore_keywords(op_.f, *value);
    if (auto* const list = std::get_if<ElementList>(&op_.value)) {
      ElementList& last = last_reads_[op_.process.id];
      last = *list = ElementList::continuing(last, *list);
    }
    history_.ops.push_back(std::move(op_));
  }

  // JSON has strings where the checkers expect keywords: the names of micro-operations, and the
  // keys of an echo reply.
  static void restore_keywords(std::string_view f, Edn& value) {
    const auto restore = [](Edn& name) {
      if (const auto* text = name.get_if<std::string>()) name = Edn::keyword(*text);
    };
    if (auto* const reply = value.get_if<EdnMap>(); reply != nullptr && f == "echo") {
      for (EdnEntry& entry : reply->entries) {
        if (entry.key == Edn("echo") && reply->find("echo") == nullptr) restore(entry.key);
      }
    }
    auto* const mops = value.get_if<EdnVector>();
    if (mops == nullptr || (f != "send" && f != "poll" && f != "txn")) return;
    for (Edn& mop : mops->items) {
      auto* const parts = mop.get_if<EdnVector>();
      if (parts == nullptr || parts->items.empty()) continue;
      Edn& name = parts->items.front();
      if (name == Edn("send") || name == Edn("poll")) restore(name);
    }
  }

  static bool is_addition(const Fields& fields) {
    return !fields.process->is_nemesis() && (fields.f == "broadcast" || fields.f == "add");
  }

  // Whether results show operations of this kind with everything that Jepsen has of them.
  static bool prints_all_of(std::string_view f) {
    return f == "poll" || f == "send" || f == "assign" || f == "crash";
  }

  // ---- Elements.

  // Most are small integers, and have the same text here and in the table.
  ElementId take_element() {
    constexpr std::uint32_t small_max = (1U << 20U) - 1;
    const char* const begin = text_.position();
    if (const auto integer = text_.take_small_integer(small_max)) {
      if (*integer >= small_ones_.size()) small_ones_.resize(*integer + 1, unknown);
      ElementId& element = small_ones_[*integer];
      if (element == unknown) {
        element =
            history_.elements.intern({begin, static_cast<std::size_t>(text_.position() - begin)});
      }
      return element;
    }
    return intern(text_.take_value());
  }

  ElementId intern(const Edn& value) {
    return history_.elements.intern(canonical_text(without_lists(value)));
  }

  void take_list(char close) {
    ElementList list;
    while (true) {
      text_.skip_space();
      if (text_.peek() == close) break;
      list.push_back(take_element());
    }
    text_.skip();
    op_.value = std::move(list);
  }

  // A set, or something that is no list at all.
  void take_other_read() {
    Edn value = text_.take_value();
    const auto* const set = value.get_if<EdnSet>();
    if (set == nullptr) {
      op_.value = std::move(value);
      return;
    }
    ElementList list;
    for (const Edn& item : set->items) list.push_back(intern(item));
    op_.value = std::move(list);
  }

  static constexpr ElementId unknown = std::numeric_limits<ElementId>::max();

  bool reads_elements_;
  History history_;
  Op op_;
  Edn key_;                                                    // of op_
  std::unordered_map<std::int64_t, std::size_t> invocations_;  // latest position, by process
  std::vector<ElementId> small_ones_;  // elements that are small integers, by these
  std::unordered_map<std::int64_t, ElementList> last_reads_;  // by process
};

}  // namespace

History read_history_edn(std::istream& in, std::string_view file, ReadSummary* summary,
                         const ReadRules& rules) {
  try {
    return HistoryReader(in, file, rules).run(summary);
  } catch (const std::bad_alloc&) {
    throw HistoryError(file, 0,
                       fmt::format("the history does not fit in memory (the limit is {} entries); "
                                   "use a shorter test",
                                   history_entries_max));
  } catch (const InputError& error) {
    throw HistoryError(file, 0, error.what());
  }
}

History read_history_file(const std::string& path, ReadSummary* summary, const ReadRules& rules) {
  try {
    return read_history_edn(*open_input(path), path, summary, rules);
  } catch (const InputError& error) {
    throw HistoryError(path, 0, error.what());
  }
}

}  // namespace bruit::workbench
