// Converts a History to a TxnHistory, with the result that writing and reading it would have.
#include <fmt/format.h>

#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "bruit/basics/excerpt.h"
#include "bruit/checkers/history/edn_items.h"
#include "bruit/checkers/history/txn_history_reader.h"

namespace bruit::workbench {
namespace {

class TxnConverter {
 public:
  explicit TxnConverter(txn::Values values) : result_(values) {}

  txn::TxnHistory convert(const History& history) && {
    std::unordered_map<std::int64_t, txn::OpPlace> open;  // by process
    for (const Op& op : history.ops) {
      if (op.process.is_nemesis()) continue;
      op_ = &op;
      const std::size_t first_mop = result_.mops().size();
      if (const auto* const value = std::get_if<Edn>(&op.value)) {
        add_transaction(*value);
      } else {
        add_transaction(value_edn(op, history.elements));
      }
      const auto place = static_cast<txn::OpPlace>(result_.ops().size());
      result_.add_op(op.type, static_cast<std::int32_t>(op.process.id), op.time.count(),
                     static_cast<std::uint32_t>(op.index), first_mop, op.f, other_fields(op));
      if (op.type == OpType::invoke) {
        open[op.process.id] = place;
      } else if (const auto invocation = open.extract(op.process.id)) {
        result_.pair(invocation.mapped(), place);
      }
    }
    result_.end_open_ops();
    return std::move(result_);
  }

 private:
  static std::string other_fields(const Op& op) {
    std::string text = op.final ? ", :final? true" : "";
    if (const auto* const more = op.more.get_if<EdnMap>()) {
      for (const EdnEntry& entry : more->entries)
        text += fmt::format(", {} {}", to_string(entry.key), to_string(entry.value));
    }
    if (!op.error.is_nil()) text += ", :error " + to_string(op.error);
    return text;
  }

  [[noreturn]] void reject(std::string_view expected, const Edn& found) const {
    throw std::invalid_argument(fmt::format("operation {}: expected {}, found {}", op_->index,
                                            expected, excerpt(to_string(found))));
  }

  const std::vector<Edn>& items(const Edn& value, std::string_view expected) const {
    const auto* const found = items_of(value);
    if (found == nullptr) reject(expected, value);
    return *found;
  }

  txn::Atom atom_of(const Edn& value) {
    if (value.is_nil()) return txn::Atom::nil();
    const auto* const number = value.get_if<std::int64_t>();
    if (number != nullptr && *number >= 0 && *number <= txn::Atom::integer_max)
      return txn::Atom::integer(static_cast<std::uint32_t>(*number));
    return result_.atoms().intern(canonical_text(value));
  }

  void add_transaction(const Edn& value) {
    if (value.is_nil()) return;
    for (const Edn& mop : items(value, "a transaction: a vector of micro-operations")) add_mop(mop);
  }

  void add_mop(const Edn& mop) {
    constexpr std::string_view form = "a micro-operation such as [:r 5 nil]";
    const std::vector<Edn>& parts = items(mop, form);
    if (parts.empty()) reject(form, mop);
    const auto is_named = [&](std::string_view name) {
      return parts[0].is_keyword(name) || parts[0] == Edn(name);
    };
    const bool has_lists = result_.values() == txn::Values::lists;
    const bool is_read = is_named("r");
    if (!is_read && !is_named(has_lists ? "append" : "w")) {
      result_.add_other(canonical_text(mop));
      return;
    }
    if (parts.size() > 3 || parts.size() < (is_read ? 2 : 3)) reject(form, mop);
    const txn::Atom key = atom_of(parts[1]);
    const Edn nil;
    const Edn& value = parts.size() == 3 ? parts[2] : nil;
    if (!is_read) {
      result_.add_write(key, atom_of(value));
    } else if (!has_lists) {
      result_.add_read(key, atom_of(value));
    } else if (value.is_nil()) {
      result_.add_nil_read(key);
    } else {
      for (const Edn& element : items(value, "the result of a list read: nil or a vector"))
        result_.add_element(atom_of(element));
      result_.add_list_read(key);
    }
  }

  txn::TxnHistory result_;
  const Op* op_ = nullptr;  // the one being converted
};

}  // namespace

txn::TxnHistory to_txn_history(const History& history, txn::Values values) {
  return TxnConverter(values).convert(history);
}

}  // namespace bruit::workbench
