#include "bruit/core/strategies/rounds/membership.h"

#include <algorithm>
#include <utility>

#include "bruit/core/check.h"
#include "bruit/core/coverage_mark.h"

namespace bruit::core {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// M1. Who is heard is about to be met.
constexpr Duration meeting_timeout = seconds(2);
constexpr Duration longest_greet_interval = seconds(6);
// M8. How long a lost child is looked for that the layout has elsewhere: it renews its lease.
constexpr Duration guest_timeout = seconds(2);
// M9. A lease that is new is renewed sooner: what bent the tree often does more.
constexpr Duration first_return_interval = seconds(1);
constexpr Duration first_return_interval_of_root = milliseconds(250);
constexpr Duration longest_return_interval =
    milliseconds(5500);  // more, and chains are not silent within 8 s
// Each renewal takes two messages, so where many may hold a lease at a time it lasts longer.
// Among few, this and the longest interval are less than 8 s, too.
constexpr Duration shortest_lease = seconds(2);
constexpr Duration longest_lease = seconds(22);
constexpr std::uint32_t few_nodes = 5;
constexpr Duration longer_for_each_more = seconds(1);
// M10. How many others are asked each time, at most half of them: the fewer nodes are lost the
// more, since each one that is asked may send a message to each of them. In a ring about half of
// those asked reach a lost node. Guess.
constexpr std::size_t sought_through = 8;
constexpr Duration seek_urgently = seconds(5);
// Of those below silent children, each time. Guess: the children of one, mostly.
constexpr std::size_t most_asked_below = 64;
// Of these, so many are sought as well if they do not answer. Guess: each costs a message of each
// node that is asked to seek.
constexpr std::size_t most_sought_below = 4;
// Of those that a root with others above it misses, each time. In a star the highest-ranked root
// knows of all, and has them sought.
constexpr std::size_t most_sought_in_trees = 4;
// M12. It only matters if somebody dies just when a message was lost. So there is no hurry, and it
// costs two messages for each edge after the last of many values. Guess.
constexpr Duration make_sure_after = seconds(120);

}  // namespace

std::optional<Time> Membership::next_tick() const {
  std::optional<Time> next = greet_at_;
  const auto consider = [&next](const std::optional<Time>& time) {
    if (time && (!next || *time < *next)) next = time;
  };
  consider(return_at_);
  consider(check_unconfirmed_at_);
  if (unsure_since_) consider(*unsure_since_ + make_sure_after);
  if (const auto* searching = std::get_if<Searching>(&role_)) {
    consider(searching->search.ends);
  } else {
    consider(lost_.next_at());
  }
  return next;
}

void Membership::tick(Time now) {
  const auto* searching = std::get_if<Searching>(&role_);
  if (searching != nullptr && searching->search.ends <= now) end_search(now);
  if (greet_at_ && *greet_at_ <= now) greet(now);
  if (return_at_ && *return_at_ <= now) return_to_layout(now);
  if (check_unconfirmed_at_ && *check_unconfirmed_at_ <= now) check_unconfirmed(now);
  if (unsure_since_ && now - *unsure_since_ >= make_sure_after) make_sure_of_neighbours(now);
  const auto lost_at = lost_.next_at();
  if (lost_at && *lost_at <= now && !is_searching()) ask_lost(now);
}

// M12. Leaves have nobody to pass anything on to.
void Membership::make_sure_of_neighbours(Time now) {
  const Time done_by = *std::exchange(unsure_since_, std::nullopt) + undone_for;
  if (parent()) {
    BRUIT_MARK("rounds.M12.makes-sure-of-its-parent");
    actions_.push_back(AskParent{});
  }
  for (const NodeId child : children_) {
    if (layout_.child_count(child) == 0 || lost_.is_silent(child)) continue;
    if (heard_within(child, now - done_by, now)) continue;
    BRUIT_MARK("rounds.M12.makes-sure-of-a-child");
    make_sure(child, now, Duration::zero());
  }
}

std::vector<NodeId> Membership::unmet() const {
  std::vector<NodeId> result;
  const auto add = [&](NodeId id) {
    const auto found = known_.find(id);
    if (found == known_.end() || !found->second.met) result.push_back(id);
  };
  if (const auto above = layout_.parent(self_)) add(*above);
  // Those too that are said to hang elsewhere: that was not written for this life.
  const std::uint32_t first = layout_.first_child(self_);
  for (std::uint32_t i = 0; i < layout_.child_count(self_); ++i) add(NodeId{first + i});
  return result;
}

void Membership::greet(NodeId node, Time now) {
  if (node == layout_.parent(self_)) {
    BRUIT_MARK("rounds.M1.greets-its-parent");
    actions_.push_back(AskParent{});
    return;
  }
  BRUIT_MARK("rounds.M1.greets-its-children");
  if (std::exchange(known(node).greeted, true)) lose(node, true, now);  // M8 goes on
  ask(node, Ask::With::digest, now);
}

// M1. From the answers both sides see what the other lacks. One child first: it has most of what
// others have, and a node that has lost its memory need not be told everything by everybody.
void Membership::greet(Time now) {
  greet_at_.reset();
  std::vector<NodeId> unmet = this->unmet();
  if (unmet.empty()) return;

  const auto above = layout_.parent(self_);
  const auto is_busy = [&](NodeId id) {
    const auto& asked = known(id).asked;
    return (asked && now - *asked < greet_interval_) || heard_within(id, meeting_timeout, now);
  };
  const bool anybody_is_busy = std::any_of(unmet.begin(), unmet.end(), is_busy);
  std::erase_if(unmet, [&](NodeId id) {
    return is_busy(id) || lost_.is_silent(id) || (id == above && parent() != above);
  });
  if (!greeted_child_ && unmet.size() > 1) unmet.resize(1);
  for (const NodeId id : unmet) greet(id, now);
  if (!unmet.empty()) {
    greeted_child_ = true;
    greet_interval_ = std::min(2 * greet_interval_, longest_greet_interval);
  }
  greet_at_ = now + (anybody_is_busy ? greet_after : greet_interval_);
}

void Membership::plan_return(Time now) {
  return_at_.reset();
  bent_since_ = now;
  return_interval_ = is_root() ? first_return_interval_of_root : first_return_interval;
  if (!is_in_layout()) return_at_ = now + return_interval_;
}

// M9
void Membership::return_to_layout(Time now) {
  return_at_ = now + return_interval_;
  return_interval_ = std::min(2 * return_interval_, longest_return_interval);
  const NodeId preferred = *layout_.parent(self_);
  const Child* child = as_child();
  // A root that is junior to it asks for its whole tree.
  if (!lost_.is_silent(preferred) && (is_root() || root() <= preferred)) {
    BRUIT_MARK("rounds.M9.asks-the-layouts-parent");
    ask_in_reaction(preferred, Ask::With::nothing, now);
  }
  if (is_root()) {
    ask_below_higher_root(now);
    seek_other_trees();
  }
  const std::int64_t more = std::max(layout_.count(), few_nodes) - few_nodes;
  const Duration lease = std::min(shortest_lease + more * longer_for_each_more, longest_lease);
  const Duration renewed_within = std::min(lease, (now - bent_since_) / 2);
  if (child != nullptr && !heard_within(child->parent, renewed_within, now)) {
    BRUIT_MARK("rounds.M9.renews-its-lease");
    actions_.push_back(AskParent{});
  }
}

// M9. Somebody who stands in the tree of a higher-ranked root may have had old news of it, and
// newer by now. One at a time.
void Membership::ask_below_higher_root(Time now) {
  const std::pair<const NodeId, Known>* next = nullptr;
  for (const auto& peer : known_) {
    const auto& [node, known] = peer;
    if (!known.root || !(*known.root < self_) || lost_.is_silent(node)) continue;
    if (next == nullptr || known.asked < next->second.asked) next = &peer;
  }
  if (next == nullptr) return;
  BRUIT_MARK("rounds.M9.asks-below-a-higher-ranked-root");
  ask_in_reaction(next->first, Ask::With::nothing, now);
}

// M10. Perhaps a child reaches whom this root does not: the layout's parent, and one of the others
// that are silent.
void Membership::seek_other_trees() {
  const std::vector<NodeId> helpers = this->helpers();
  const std::vector<NodeId> silent = lost_.all();
  if (helpers.empty() || silent.empty()) return;
  // Each time round every helper seeks the next ones, so each seeks everybody in the end.
  const std::size_t turn = other_trees_sought_++;
  const std::size_t helper = turn % helpers.size();
  const std::size_t round = turn / helpers.size();
  const std::size_t count = std::min(layout_.depth() > 1 ? most_sought_in_trees : 1, silent.size());
  std::vector<NodeId> sought;
  for (std::size_t i = (round + helper) * count; sought.size() < count; ++i) {
    sought.push_back(silent[i % silent.size()]);
  }
  const NodeId above = *layout_.parent(self_);
  if (!contains(sought, above) && lost_.is_silent(above)) sought.push_back(above);
  BRUIT_MARK("rounds.M10.has-other-trees-sought");
  actions_.push_back(SeekThrough{helpers[helper], sought, seek_hops});
}

// M8
void Membership::give_up_lost(Time now) {
  for (const NodeId node : lost_.all()) {
    if (layout_.parent(node) == self_) continue;
    if (is_child(node) && now - *lost_.silent_since(node) < guest_timeout) continue;
    BRUIT_MARK("rounds.M8.gives-up-a-guest");
    // It may still hear this node, and not know where that stands now.
    if (is_child(node)) ask(node, Ask::With::nothing, now);
    lost_.remove(node);
    set_child(node, false);
  }
}

// M8
void Membership::ask_lost(Time now) {
  if (!is_root()) give_up_lost(now);
  if (lost_.empty()) return;
  // All hang below the highest-ranked root in the end. So it has everybody sought who is silent,
  // not only its own children.
  const bool is_highest = is_root() && is_in_layout();
  const auto sought = lost_.take_sought(is_highest ? lost_.all() : children_, now);
  const auto below = below_silent(sought, now);
  seek(sought, below, now);
  ask_below(below, now);
  for (const NodeId node : lost_.take_due(round_trips_.longest_round_trip(), now)) {
    BRUIT_MARK("rounds.M8.asks-who-is-silent");
    ask(node, Ask::With::digest, now);
  }
}

std::vector<NodeId> Membership::helpers() const {
  std::vector<NodeId> result;
  for (const NodeId child : children_) {
    if (!lost_.is_silent(child)) result.push_back(child);
  }
  if (const auto above = parent()) result.push_back(*above);
  return result;
}

// One after the other for each node that is sought: two that are sought in turn would else always
// be sought through the same half of the helpers. (Those that are sought together stay together.)
NodeId Membership::next_of(const std::vector<NodeId>& helpers, NodeId sought) {
  return helpers[lost_.take_turn(sought) % helpers.size()];
}

// M10. Each time others are asked, since links may be cut between some and not between others.
void Membership::seek(std::vector<NodeId> nodes, const std::vector<NodeId>& below, Time now) {
  const std::vector<NodeId> helpers = this->helpers();
  if (nodes.empty() || helpers.empty()) return;
  BRUIT_MARK("rounds.M10.has-it-sought");
  const bool is_urgent = now - *lost_.silent_since(nodes.front()) < seek_urgently;
  const std::size_t least = is_urgent ? 2 : 1;
  const std::size_t asked =
      std::min(std::max(sought_through / nodes.size(), least), (helpers.size() + 1) / 2);
  std::size_t more = 0;
  // Each time round a little later, so that all meet all helpers.
  const std::size_t turn = seeks_below_++;
  for (std::size_t i = 0; i < below.size() && more < most_sought_below; ++i) {
    const NodeId node = below[(turn + turn / below.size() + i) % below.size()];
    if (!leaves_unanswered(node, now) || contains(nodes, node)) continue;
    nodes.push_back(node);
    ++more;
  }
  for (std::size_t i = 0; i < asked; ++i) {
    actions_.push_back(SeekThrough{next_of(helpers, nodes.front()), nodes, seek_hops});
  }
}

bool Membership::leaves_unanswered(NodeId node, Time now) const {
  const auto found = known_.find(node);
  if (found == known_.end() || !found->second.asked) return false;
  const auto& [asked, heard] = std::pair(*found->second.asked, found->second.heard);
  return now - asked >= round_trips_.longest_timeout() && (!heard || *heard < asked);
}

// M10. Whom the layout has below silent nodes: they wait for nothing and notice nothing. Who of
// them does not answer is silent as well, and so on.
std::vector<NodeId> Membership::below_silent(std::vector<NodeId> silent, Time now) const {
  std::vector<NodeId> below;
  for (std::size_t i = 0; i < silent.size(); ++i) {
    const std::uint32_t first = layout_.first_child(silent[i]);
    for (std::uint32_t id = first; id < first + layout_.child_count(silent[i]); ++id) {
      const NodeId node{id};
      if (node == self_ || node == parent() || is_served(node) || contains(below, node)) continue;
      below.push_back(node);
      if (leaves_unanswered(node, now) && !contains(silent, node)) silent.push_back(node);
    }
  }
  return below;
}

// So they hear of this tree, and make sure of their parent (M11).
void Membership::ask_below(const std::vector<NodeId>& below, Time now) {
  if (!below.empty()) BRUIT_MARK("rounds.M10.asks-below-a-silent-child");
  for (std::size_t i = 0; i < std::min(below.size(), most_asked_below); ++i) {
    ask(below[last_below_++ % below.size()], Ask::With::nothing, now);
  }
}

void Membership::sanity_check() const {
  BRUIT_CHECK(std::is_sorted(children_.begin(), children_.end()));
  BRUIT_CHECK(!is_child(self_));
  if (const Child* child = as_child()) {
    BRUIT_CHECK(child->parent != self_);
    BRUIT_CHECK(!child->standing.path.empty() && child->standing.path.back() == child->parent);
    BRUIT_CHECK(!is_on(child->standing.path));
    BRUIT_CHECK(!is_child(child->parent));
  }
  BRUIT_CHECK(is_searching() || return_at_.has_value() != is_in_layout());
  BRUIT_CHECK(!lost_.is_silent(self_));
}

}  // namespace bruit::core
