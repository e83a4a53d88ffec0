#include "bruit/core/member/census.h"

#include <utility>

namespace bruit::core {

void Census::set_tally(std::string name, std::uint32_t count) {
  if (count == 0) {
    tallies_.erase(name);
  } else {
    tallies_[std::move(name)] = count;
  }
}

std::uint32_t Census::tally_of(const std::string& name) const {
  const auto found = tallies_.find(name);
  return found == tallies_.end() ? 0 : found->second;
}

std::uint64_t Census::begin(std::span<const std::string> names, std::span<const NodeId> peers,
                            Time deadline, Outbox& outbox, std::vector<Result>& results) {
  const std::uint64_t number = ++last_number_;
  const auto census = open_.try_emplace(open_.end(), number);
  Open& open = census->second;
  open.deadline = deadline;
  for (const std::string& name : names) {
    open.question.push_back({name});
    open.sums.push_back(tally_of(name));
  }
  if (!names.empty()) open.awaited.insert(peers.begin(), peers.end());
  for (const NodeId peer : open.awaited) {
    outbox.send(peer, roster::Update{.question = number, .tallies = open.question});
  }
  if (open.awaited.empty()) end(census, results);
  return number;
}

void Census::receive(NodeId from, const roster::Update& update, Outbox& outbox,
                     std::vector<Result>& results) {
  if (update.question != 0) {
    roster::Update reply{.answer = update.question};
    for (const roster::Tally& asked : update.tallies) {
      reply.tallies.push_back({.count = tally_of(asked.name)});
    }
    outbox.send(from, std::move(reply));
    return;
  }
  const auto census = open_.find(update.answer);
  if (census == open_.end()) return;
  Open& open = census->second;
  if (update.tallies.size() != open.sums.size() || open.awaited.erase(from) == 0) return;
  for (std::size_t i = 0; i < open.sums.size(); ++i) open.sums[i] += update.tallies[i].count;
  if (open.awaited.empty()) end(census, results);
}

void Census::repeat(NodeId peer, Outbox& outbox) const {
  for (const auto& [number, open] : open_) {
    if (!open.awaited.contains(peer)) continue;
    outbox.send(peer, roster::Update{.question = number, .tallies = open.question});
  }
}

void Census::end_due(Time now, std::vector<Result>& results) {
  while (!open_.empty() && next_deadline() <= now) end(open_.begin(), results);
}

void Census::end(OpenByNumber::iterator census, std::vector<Result>& results) {
  Open& open = census->second;
  results.push_back({census->first, std::move(open.sums), open.awaited.empty()});
  open_.erase(census);
}

}  // namespace bruit::core
