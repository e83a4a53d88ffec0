#include "bruit/checkers/objects/bank.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <map>
#include <ranges>
#include <stdexcept>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"
#include "bruit/checkers/counter/counter_bounds.h"
#include "bruit/checkers/history/edn_items.h"
#include "bruit/checkers/history/history_io.h"
#include "bruit/checkers/history/shape/calls.h"
#include "bruit/checkers/value_lists.h"

namespace bruit::workbench::jepsen {
namespace {

using Accounts = std::unordered_set<std::string>;

// JSON writes the account 3 as "3" where it is the key of a map, and :from as "from".
std::string plain_name(const Edn& name) {
  if (const auto* text = name.get_if<std::string>()) return *text;
  if (const auto* keyword = name.get_if<EdnKeyword>()) return keyword->name;
  return canonical_text(name);
}

std::vector<EdnEntry> balances_of(const Op& read, const History& history) {
  Edn value = value_edn(read, history.elements);
  if (auto* map = value.get_if<EdnMap>()) return std::move(map->entries);
  std::vector<EdnEntry> balances;
  if (value.is_nil()) return balances;
  const auto* items = items_of(value);
  if (items == nullptr) {
    throw std::invalid_argument(
        fmt::format("operation {}: expected the read of a bank to return a map from accounts to "
                    "balances, found {}",
                    read.index, excerpt(to_string(value))));
  }
  for (const Edn& balance : *items) balances.push_back({balances.size(), balance});
  return balances;
}

Accounts accounts_of(const History& history, const Op& first_read) {
  Accounts accounts;
  for (const EdnEntry& entry : balances_of(first_read, history))
    accounts.insert(plain_name(entry.key));
  for (const Op& op : history.ops) {
    const auto* transfer = op.edn().get_if<EdnMap>();
    if (transfer == nullptr || op.f != "transfer" || op.type != OpType::invoke) continue;
    for (const auto& [field, value] : transfer->entries) {
      const std::string name = plain_name(field);
      if (name == "from" || name == "to") accounts.insert(plain_name(value));
    }
  }
  return accounts;
}

// The read that gives the accounts and the total: the first that has any account, or else the
// first.
const Op* reference_read(const History& history) {
  const Op* first = nullptr;
  for (const Op& op : history.ops) {
    if (!is_client_success(op, "read")) continue;
    if (!balances_of(op, history).empty()) return &op;
    if (first == nullptr) first = &op;
  }
  return first;
}

// One successful read.
struct Audit {
  const Op* op = nullptr;
  std::int64_t total = 0;
  bool has_money = false;         // some balance is not 0
  std::vector<Edn> unexpected{};  // accounts
  EdnMap nils{};
  EdnMap negative{};
};

Audit audit(const Op& read, const History& history, const Accounts& accounts) {
  Audit found{.op = &read};
  for (const auto& [account, balance] : balances_of(read, history)) {
    // An account that no transfer has touched may be absent from the first read.
    if (!accounts.contains(plain_name(account)) && balance != Edn(0))
      found.unexpected.push_back(account);
    if (balance.is_nil()) {
      found.nils.entries.push_back({account, balance});
      continue;
    }
    const auto amount = whole_number_of(balance);
    if (!amount || __builtin_add_overflow(found.total, *amount, &found.total)) {
      throw std::invalid_argument(
          fmt::format("operation {}: expected balances that are integers and whose total fits in "
                      "64 bits, found {}",
                      read.index, excerpt(to_string(balance))));
    }
    found.has_money = found.has_money || *amount != 0;
    if (*amount < 0) found.negative.entries.push_back({account, *amount});
  }
  return found;
}

// A read has at most one error, the first in this order.
enum class BankError : std::uint8_t { unexpected_key, nil_balance, wrong_total, negative_value };

std::optional<BankError> error_of(const Audit& read, std::int64_t expected,
                                  const BankRules& rules) {
  if (!read.unexpected.empty()) return BankError::unexpected_key;
  if (!read.nils.entries.empty()) return BankError::nil_balance;
  if (read.total != expected) return BankError::wrong_total;
  if (!rules.allows_negative_balances && !read.negative.entries.empty())
    return BankError::negative_value;
  return std::nullopt;
}

// The reads with one kind of error.
class BankErrors {
 public:
  BankErrors(BankError kind, std::int64_t expected) : kind_(kind), expected_(expected) {}

  void add(Audit read) { reads_.push_back(std::move(read)); }
  std::string_view name() const {
    constexpr std::array<std::string_view, 4> names = {"unexpected-key", "nil-balance",
                                                       "wrong-total", "negative-value"};
    return names.at(static_cast<std::size_t>(kind_));
  }

  Edn first(const History& history) const { return entry(reads_.front(), history); }

  Edn summary(const History& history) const {
    const auto worst =
        std::ranges::max_element(reads_, {}, [this](const Audit& read) { return badness(read); });
    EdnMap map;
    map.set("count", reads_.size());
    map.set("first", first(history));
    map.set("worst", entry(*worst, history));
    map.set("last", entry(reads_.back(), history));
    if (kind_ == BankError::wrong_total) {
      map.set("lowest", entry(*std::ranges::min_element(reads_, {}, &Audit::total), history));
      map.set("highest", entry(*std::ranges::max_element(reads_, {}, &Audit::total), history));
    }
    return map;
  }

  std::string sentence(std::size_t read_count) const {
    const Audit& read = reads_.front();
    const std::string some = fmt::format("{} of {}", reads_.size(), count_of(read_count, "read"));
    const std::string example =
        fmt::format("{} {}", reads_.size() == 1 ? "The read of" : "The first of them, by",
                    who(*read.op)) +
        (reads_.size() == 1 ? "" : ",");
    switch (kind_) {
      case BankError::unexpected_key:
        return fmt::format(
            "{} returned an account that neither the first read nor a transfer names. {} has the "
            "account {}.",
            some, example, enumerate_values(read.unexpected));
      case BankError::nil_balance:
        return fmt::format("{} returned a balance of nil. {} has {}.", some, example,
                           to_string(Edn(read.nils)));
      case BankError::wrong_total:
        return fmt::format("{} had a total other than {}{}. {} has a total of {}.", some, expected_,
                           range(), example, read.total);
      case BankError::negative_value:
        break;
    }
    return fmt::format(
        "{} returned a negative balance. {} has {}. Pass --negative-balances if the bank allows "
        "overdrafts.",
        some, example, to_string(Edn(read.negative)));
  }

 private:
  std::string range() const {
    const auto [lowest, highest] = std::ranges::minmax_element(reads_, {}, &Audit::total);
    if (lowest->total == highest->total) return {};
    return fmt::format(", from {} to {}", lowest->total, highest->total);
  }

  double badness(const Audit& read) const {
    if (kind_ == BankError::wrong_total)
      return std::abs(static_cast<double>(read.total) - static_cast<double>(expected_));
    if (kind_ != BankError::negative_value) {
      return static_cast<double>(kind_ == BankError::nil_balance ? read.nils.entries.size()
                                                                 : read.unexpected.size());
    }
    double debt = 0;
    for (const EdnEntry& each : read.negative.entries)
      debt -= static_cast<double>(*each.value.get_if<std::int64_t>());
    return debt;
  }

  Edn entry(const Audit& read, const History& history) const {
    EdnMap map;
    map.set("type", Edn::keyword(name()));
    if (kind_ == BankError::unexpected_key) map.set("unexpected", Edn::list(read.unexpected));
    if (kind_ == BankError::nil_balance) map.set("nils", read.nils);
    if (kind_ == BankError::wrong_total) map.set("total", read.total);
    if (kind_ == BankError::negative_value) {
      std::vector<Edn> amounts(std::from_range,
                               std::views::transform(read.negative.entries, &EdnEntry::value));
      map.set("negative", Edn::list(std::move(amounts)));
    }
    map.set("op", to_edn(*read.op, history.elements));
    return map;
  }

  BankError kind_;
  std::int64_t expected_;
  std::vector<Audit> reads_;  // not empty once the caller has added the first
};

// The first read may itself be the wrong one.
std::string describe_assumed_total(const ReadTotals& totals) {
  std::map<std::int64_t, std::size_t> counts;
  for (const ReadTotals::Read& read : totals.reads) ++counts[read.total];
  const auto most =
      std::ranges::max_element(counts, {}, [](const auto& each) { return each.second; });
  const std::string source =
      fmt::format("The expected total of {} is that of the first read.", totals.expected);
  if (most->second == counts[totals.expected]) return source + " --total-amount sets another one.";
  return fmt::format(
      "{} The most frequent total is {}; pass --total-amount={} if that is the right one.", source,
      most->first, most->first);
}

}  // namespace

CheckResult check_bank(const History& history, const BankRules& rules) {
  CheckResult result;
  ReadTotals& totals = result.pictures.totals.emplace_back();
  totals.expected = rules.total.value_or(0);
  Accounts accounts;
  if (const Op* const reference = reference_read(history)) {
    accounts = accounts_of(history, *reference);
    totals.expected = rules.total.value_or(audit(*reference, history, accounts).total);
  }
  bool has_money = false;
  std::map<BankError, BankErrors> errors;
  Edn first_error;
  for (std::size_t i = 0; i < history.ops.size(); ++i) {
    const Op& op = history.ops[i];
    if (op.type != OpType::ok || op.f != "read" || op.process.is_nemesis()) continue;
    Audit read = audit(op, history, accounts);
    has_money = has_money || read.has_money;
    const auto error = error_of(read, totals.expected, rules);
    totals.reads.push_back({.completed = i, .total = read.total, .is_wrong = error.has_value()});
    if (!error) continue;
    result.note_proof(op.index);
    BankErrors& alike = errors.try_emplace(*error, *error, totals.expected).first->second;
    alike.add(std::move(read));
    if (first_error.is_nil()) first_error = alike.first(history);
  }
  EdnMap by_kind;
  for (const auto& [kind, alike] : errors) {
    by_kind.set(alike.name(), alike.summary(history));
    result.reasons.push_back(alike.sentence(totals.reads.size()));
  }
  result.validity = valid_if(errors.empty());
  const bool is_total_assumed = !rules.total && !totals.reads.empty();
  if (is_total_assumed && !has_money && errors.empty()) {
    result.validity = Validity::unknown;
    result.reasons.emplace_back(
        "The verdict is unknown: no read shows any money, so the bank may have lost all of it. "
        "Give its total with --total-amount.");
  } else if (is_total_assumed) {
    result.notes.push_back(describe_assumed_total(totals));
  }
  result.map = Edn::map(
      {{"valid?", to_edn(result.validity)},
       {"total-amount", rules.total || !totals.reads.empty() ? Edn(totals.expected) : Edn()},
       {"read-count", totals.reads.size()},
       {"error-count", std::ranges::count_if(totals.reads, &ReadTotals::Read::is_wrong)},
       {"first-error", first_error},
       {"errors", by_kind}});
  return result;
}

}  // namespace bruit::workbench::jepsen
