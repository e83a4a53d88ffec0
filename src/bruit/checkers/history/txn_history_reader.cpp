#include "bruit/checkers/history/txn_history_reader.h"

#include <new>
#include <stdexcept>
#include <vector>

#include <fmt/format.h>

#include "bruit/checkers/history/compressed_input.h"
#include "bruit/checkers/history/edn.h"
#include "bruit/checkers/history/reading/op_reader.h"

namespace bruit::workbench {
namespace {

using txn::Atom;
using txn::OpPlace;
using txn::TxnHistory;
using txn::Values;

class TxnReader final : public OpReader {
 public:
  TxnReader(std::istream& in, std::string_view file, Values values, const Renaming& renamed)
      : OpReader(in, file, Form::sparse, txn_history_entries_max, renamed), history_(values) {}

  TxnHistory run(ReadSummary* read_summary) {
    read_all();
    if (read_summary != nullptr) *read_summary = summary();
    history_.end_open_ops();
    return std::move(history_);
  }

 private:
  void begin_op() override {
    history_.drop_mops(mops_before_);
    rest_.clear();
  }

  // Nemeses are passed over.
  void take_value(const Fields& fields) override {
    if (fields.process->is_nemesis()) {
      text_.take_form();
    } else {
      take_transaction();
    }
  }

  void take_other(std::string_view key, const Fields& fields) override {
    if (fields.process == Process::nemesis()) {
      text_.take_form();
      return;
    }
    rest_ += ", ";
    rest_ += key;
    rest_ += ' ';
    append_edn(rest_, text_.take_printed_value());
  }

  // ---- Transactions.

  void take_transaction() {
    if (text_.take_nil()) return;
    const char close = text_.take_opening();
    if (close == '\0') text_.expected("a transaction: a vector of micro-operations");
    while (true) {
      text_.skip_space();
      if (text_.peek() == close) break;
      take_mop();
    }
    text_.skip();
  }

  void take_mop() {
    const char* const begin = text_.position();
    const char close = text_.take_opening();
    if (close == '\0') text_.expected("a micro-operation such as [:r 5 nil]");
    text_.skip_space();
    const std::string_view name = take_name(begin + 1);
    const bool is_read = name == "r";
    const bool is_write = name == (history_.values() == Values::lists ? "append" : "w");
    if (!is_read && !is_write) {
      text_.go_to(begin);
      history_.add_other(canonical_text(text_.take_value()));
      return;
    }
    text_.skip_space();
    const Atom key = take_atom();
    text_.skip_space();
    if (!is_read) {
      history_.add_write(key, take_atom());
    } else if (history_.values() == Values::registers) {
      history_.add_read(key, text_.peek() == close ? Atom::nil() : take_atom());
    } else if (text_.peek() == close) {
      history_.add_nil_read(key);
    } else {
      take_list_read(key);
    }
    text_.skip_space();
    if (text_.peek() != close) text_.expected("the end of a micro-operation of three parts");
    text_.skip();
  }

  // :r, or "r" as a node has it. `begin`: behind the bracket.
  std::string_view take_name(const char* begin) {
    if (text_.peek() == '"') {
      const std::string_view quoted = text_.take_string();
      return quoted.substr(quoted.starts_with(':') ? 1 : 0);
    }
    const std::string_view name = text_.take_token();
    if (!name.starts_with(':')) {
      text_.expected("the name of a micro-operation, such as :r", begin);
    }
    return name.substr(1);
  }

  void take_list_read(Atom key) {
    if (text_.take_nil()) {
      history_.add_nil_read(key);
      return;
    }
    const char close = text_.take_opening();
    if (close == '\0') text_.expected("the result of a list read: nil or a vector");
    while (true) {
      text_.skip_space();
      if (text_.peek() == close) break;
      history_.add_element(take_atom());
    }
    text_.skip();
    history_.add_list_read(key);
  }

  Atom take_atom() {
    if (const auto integer = text_.take_small_integer(Atom::integer_max)) {
      return Atom::integer(*integer);
    }
    if (text_.take_nil()) return Atom::nil();
    return history_.atoms().intern(canonical_text(text_.take_value()));
  }

  // ---- Into the history.

  // The checkers take the writes of a transaction that did not succeed from its completion.
  void repeat_writes(OpPlace invocation) {
    const auto view = history_.mops(invocation);
    for (const txn::MicroOp& mop : std::vector(view.begin(), view.end())) {
      if (mop.kind == txn::MicroOp::Kind::write) history_.add_write(mop.key, mop.atom());
    }
  }

  void add_op(const Entry& entry) override {
    if (entry.process.is_nemesis()) return;
    const auto place = static_cast<OpPlace>(history_.ops().size());
    const bool has_no_steps = history_.mops().size() == mops_before_;
    if (entry.invocation && entry.type != OpType::ok && has_no_steps) repeat_writes(*entry.invocation);
    history_.add_op(entry.type, static_cast<std::int32_t>(entry.process.id), entry.time,
                    static_cast<std::uint32_t>(entry.index), mops_before_,
                    entry.f.empty() ? "txn" : entry.f, rest_);
    mops_before_ = history_.mops().size();
    if (entry.invocation) history_.pair(*entry.invocation, place);
  }

  TxnHistory history_;
  std::size_t mops_before_ = 0;  // those of operations that were added
  std::string rest_;             // what else the operation has
};

}  // namespace

txn::TxnHistory read_txn_history(std::istream& in, std::string_view file, Values values,
                                 ReadSummary* summary, const Renaming& renamed) {
  try {
    return TxnReader(in, file, values, renamed).run(summary);
  } catch (const std::bad_alloc&) {
    throw HistoryError(file, 0,
                       fmt::format("the history does not fit in memory (the limit is {} entries); "
                                   "use a shorter test",
                                   txn_history_entries_max));
  } catch (const InputError& error) {
    throw HistoryError(file, 0, error.what());
  } catch (const std::length_error& error) {
    throw HistoryError(file, 0, error.what());
  }
}

txn::TxnHistory read_txn_history_file(const std::string& path, Values values, ReadSummary* summary,
                                      const Renaming& renamed) {
  try {
    const auto in = open_input(path);
    return read_txn_history(*in, path, values, summary, renamed);
  } catch (const InputError& error) {
    throw HistoryError(path, 0, error.what());
  }
}

}  // namespace bruit::workbench
