#include "bruit/core/roster/seeds.h"

#include <algorithm>
#include <ranges>
#include <utility>

namespace bruit::core::roster {

Seeds::Seeds(std::span<const std::string> seeds, const std::string& own_address)
    : own_address_(own_address) {
  for (const std::string& seed : seeds) {
    seeds_[seed] = {seed};
    targets_[seed].is_self = seed == own_address;
  }
}

bool Seeds::resolved(std::string_view seed, std::span<const std::string> addresses) {
  const auto found = seeds_.find(seed);
  if (found == seeds_.end()) return false;
  std::set<std::string> next(addresses.begin(), addresses.end());
  if (next.size() <= 1) next = {found->first};
  if (next == found->second) return false;
  found->second = std::move(next);
  Targets former = std::exchange(targets_, {});
  for (const auto& [name, targets] : seeds_) {
    for (const std::string& address : targets) {
      targets_.insert(former.extract(address));
      targets_.try_emplace(address, Target{.is_self = address == own_address_});
    }
  }
  return true;
}

void Seeds::reached(std::string_view address, NodeId peer, const Roster& roster) {
  const auto found = targets_.find(address);
  if (found == targets_.end()) return;
  Target& target = found->second;
  std::erase_if(target.members, [&](NodeId member) { return !roster.is_present(member); });
  target.members.insert(peer);
  target.is_self = false;
}

void Seeds::reached_self(std::string_view address) {
  if (const auto found = targets_.find(address); found != targets_.end()) {
    found->second.is_self = true;
  }
}

bool Seeds::are_all_self() const {
  return std::ranges::all_of(targets_, [](const auto& target) { return target.second.is_self; });
}

// A member that has dialled first is not dialled, so the addresses of the roster count too.
bool Seeds::leads_to(const Targets::value_type& target, const Record& record) {
  return !record.is_gone() &&
         (record.address == target.first || target.second.members.contains(record.member));
}

bool Seeds::is_silent(const Targets::value_type& target, std::span<const Record> records) {
  const auto answers = [&](const Record& record) { return leads_to(target, record); };
  return !target.second.is_self && std::ranges::none_of(records, answers);
}

Seeds::Findings Seeds::findings(std::span<const Record> records, NodeId self) const {
  Findings findings;
  for (const Record& record : records) {
    const auto is_its_seed = [&](const auto& target) { return leads_to(target, record); };
    if (record.member != self && std::ranges::any_of(targets_, is_its_seed)) {
      findings.members.push_back(record.member);
    }
  }
  for (const auto& target : targets_) {
    if (is_silent(target, records)) findings.silent.push_back(target.first);
  }
  findings.lead_only_to_self =
      !targets_.empty() && findings.members.empty() && findings.silent.empty();
  return findings;
}

// A seed that has led to this node is still dialled, since a name can get other addresses.
std::set<std::string, std::less<>> Seeds::to_dial(std::span<const Record> records) const {
  std::set<std::string, std::less<>> addresses(std::from_range, std::views::keys(seeds_));
  addresses.erase(own_address_);
  for (const auto& target : targets_) {
    if (is_silent(target, records)) addresses.insert(target.first);
  }
  return addresses;
}

}  // namespace bruit::core::roster
