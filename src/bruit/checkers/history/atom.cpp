#include "bruit/checkers/history/atom.h"

#include <stdexcept>

#include <fmt/format.h>

#include "bruit/text/read_number.h"

namespace bruit::workbench::txn {

Atom AtomTable::intern(std::string_view edn) {
  if (edn == "nil") return Atom::nil();
  const auto integer = read_number<std::uint32_t>(edn);
  if (integer && *integer <= Atom::integer_max) return Atom::integer(*integer);
  const auto found = places_.find(edn);
  if (found != places_.end()) return Atom(first_in_table + found->second);
  const auto place = static_cast<std::uint32_t>(texts_.size());
  if (place >= Atom::nil_bits - first_in_table) {
    throw std::length_error(
        "the history exceeds the limit of 2147483647 distinct values other than small integers");
  }
  texts_.emplace_back(edn);
  places_.emplace(texts_.back(), place);
  return Atom(first_in_table + place);
}

void AtomTable::append_text(std::string& out, Atom atom) const {
  if (atom.is_nil()) {
    out += "nil";
  } else if (atom.is_integer()) {
    out += fmt::format("{}", atom.as_integer());
  } else {
    out += table_text(atom);
  }
}

std::string AtomTable::text(Atom atom) const {
  std::string out;
  append_text(out, atom);
  return out;
}

}  // namespace bruit::workbench::txn
