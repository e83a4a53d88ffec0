#include "bruit/checkers/kafka/realtime_lag.h"

#include <algorithm>
#include <span>
#include <unordered_map>
#include <utility>
#include <vector>

#include "bruit/checkers/txn/original_order.h"

namespace bruit::workbench::kafka {
namespace {

struct Known {
  std::int64_t offset;   // it existed, and so did all below it,
  std::int64_t time_ns;  // since then at the latest
};

// The highest offsets of an operation, by key.
template <typename Each>
void for_each_highest(const MessageHistory& history, OpId op, Each each) {
  const auto all = history.polled(op);
  for (std::size_t begin = 0; begin < all.size();) {
    std::int64_t highest = -1;
    std::size_t end = begin;
    for (; end < all.size() && all[end].key == all[begin].key; ++end) {
      highest = std::max(highest, all[end].offset);
    }
    each(all[begin].key, highest);
    begin = end;
  }
  for (const Record& sent : history.sent(op)) {
    if (sent.offset != no_offset) each(sent.key, std::max<std::int64_t>(sent.offset, 0));
  }
}

// Which offsets of which keys a process has polled, keys in the order of a Clojure map.
struct Positions {
  std::vector<std::pair<KeyId, std::int64_t>> offsets;
  std::unordered_map<KeyId, std::size_t> places;

  void raise(KeyId key, std::int64_t offset) {
    const auto [found, is_new] = places.try_emplace(key, offsets.size());
    if (is_new) offsets.emplace_back(key, offset);
    std::int64_t& known = offsets[found->second].second;
    known = std::max(known, offset);
  }
  // Those of `keys` only; one that was not there begins before everything.
  Positions reduced_to(std::span<const KeyId> keys) const {
    Positions kept;
    for (const KeyId key : keys) {
      const auto found = places.find(key);
      kept.raise(key, found == places.end() ? -1 : offsets[found->second].second);
    }
    return kept;
  }
};

class LagSearch {
 public:
  explicit LagSearch(const MessageHistory& history)
      : history_(history), known_(history.key_count()) {
    for (OpId op = 0; op < history_.ops().size(); ++op) {
      const ClientOp& at = history_.ops()[op];
      if (at.type != OpType::ok && at.type != OpType::info) continue;
      for_each_highest(history_, op, [&](KeyId key, std::int64_t offset) {
        auto& times = known_[key];
        if (offset >= 0 && (times.empty() || times.back().offset < offset)) {
          times.push_back({offset, at.time_ns});
        }
      });
    }
  }

  std::optional<Lag> run() const {
    std::optional<Lag> worst;
    std::unordered_map<std::int64_t, Positions> positions;  // by process
    for (OpId id = 0; id < history_.ops().size(); ++id) {
      const ClientOp& op = history_.ops()[id];
      if (op.type != OpType::ok) continue;
      Positions& mine = positions[op.process];
      if (op.function == Function::assign) {
        mine = mine.reduced_to(history_.assigned(id));
      } else if (op.is_data && op.function != Function::send) {
        for_each_highest(history_, id,
                         [&](KeyId key, std::int64_t offset) { mine.raise(key, offset); });
        const auto lag = worst_of(op, mine);
        if (lag && (!worst || lag->lag_ns > worst->lag_ns)) worst = lag;
      }
    }
    return worst;
  }

 private:
  std::optional<Lag> worst_of(const ClientOp& op, const Positions& mine) const {
    const bool is_hashed = mine.offsets.size() > txn::array_map_max;
    const auto position = [this](KeyId key) {
      return txn::clojure_position(history_.atoms(), history_.key(key));
    };
    const std::int64_t begun =
        op.partner == no_op ? op.time_ns : history_.ops()[op.partner].time_ns;
    std::optional<Lag> worst;
    for (const auto& [key, offset] : mine.offsets) {
      const auto& times = known_[key];
      const auto expired = std::upper_bound(
          times.begin(), times.end(), offset,
          [](std::int64_t mark, const Known& entry) { return mark < entry.offset; });
      const std::int64_t lag =
          expired == times.end() ? 0 : std::max<std::int64_t>(begun - expired->time_ns, 0);
      const bool is_worse =
          !worst || lag > worst->lag_ns ||
          (lag == worst->lag_ns && is_hashed && position(key) < position(worst->key));
      if (is_worse) worst = Lag{begun, op.process, key, lag};
    }
    return worst;
  }

  const MessageHistory& history_;
  std::vector<std::vector<Known>> known_;  // by key, ascending
};

}  // namespace

std::optional<Lag> find_worst_lag(const MessageHistory& history) {
  return LagSearch(history).run();
}

}  // namespace bruit::workbench::kafka
