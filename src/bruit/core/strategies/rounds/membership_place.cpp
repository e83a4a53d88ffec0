#include "bruit/core/strategies/rounds/membership.h"

#include <algorithm>
#include <utility>

#include "bruit/core/coverage_mark.h"

namespace bruit::core {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// M2. Nodes asked in one search: at first few, since of these some one mostly answers, and then
// three times as many. higher_ranked() adds up to log2(n) beyond the limit. Guess.
constexpr std::size_t first_search_limit = 8;
constexpr std::size_t search_limit = 64;
// M5. Guess: hosts that stall mostly do so for less than a second.
constexpr Duration stall_wait = milliseconds(500);
// M11. How long whoever has asked is told news of the root. Guess: some hops up and down a tree.
constexpr Duration news_within = seconds(2);

}  // namespace

void Membership::lose_root() {
  if (const Child* child = as_child()) epochs_.lose(child->standing.root(), child->standing.epoch);
}

void Membership::follow(const Standing& standing, Time now) {
  if (self_ < standing.root()) {
    // The tree has lost a root that ranked above this node.
    BRUIT_MARK("rounds.M7.a-lower-ranked-root");
    become_root(false, now);
    return;
  }
  if (is_on(standing.path)) {
    BRUIT_MARK("rounds.M7.a-circle");
    start_search(now);
    return;
  }
  if (root() < standing.root()) lose_root();
  Child& child = std::get<Child>(role_);
  const bool is_news = standing.epoch != child.standing.epoch;
  child.standing = standing;
  if (is_news) child.news_at = now;
  change_path(now);
  if (!is_news) return;
  // M11. A parent answers at once with what it knows, and again when it has heard more.
  std::erase_if(want_news_, [=](const auto& asked) { return now - asked.second > news_within; });
  for (const auto& [node, asked] : want_news_) {
    if (is_served(node)) {
      actions_.push_back(TellChild{node});
    } else if (!is_child(node)) {
      actions_.push_back(Answer{node});
    }
  }
}

void Membership::adopt(NodeId parent, const Standing& standing, Time now) {
  if (root() < standing.root()) lose_root();
  const auto former = this->parent();
  const bool is_new_tree = root() != standing.root();
  role_ = Child{parent, standing, now};
  set_child(parent, false);
  lost_.remove(parent);
  plan_return(now);
  actions_.push_back(Join{});
  change_path(now);
  if (!former || former == parent) return;
  if (is_new_tree && !lost_.is_silent(*former)) {
    // Perhaps this node is the only one of its old tree that can reach the new one.
    BRUIT_MARK("rounds.M7.tells-the-parent-that-it-leaves");
    actions_.push_back(Answer{*former});
    make_sure(*former, now, round_trips_.longest_timeout());
  } else {
    actions_.push_back(Leave{*former});
  }
}

// M9. Whoever belongs below it and hangs elsewhere.
void Membership::offer_places() {
  for (std::uint32_t i = 0; i < layout_.child_count(self_); ++i) {
    const NodeId child{layout_.first_child(self_) + i};
    if (is_child(child) || child == parent() || lost_.is_silent(child)) continue;
    BRUIT_MARK("rounds.M9.offers-places");
    actions_.push_back(Answer{child});
  }
}

// Children hear of a change at once, so that no circle stays unnoticed.
void Membership::change_path(Time now) {
  if (path() == announced_path_) return;
  const NodeId old_root = announced_path_.front();
  unsure_since_ = now;  // M12. It relies on others now to find whoever is missed.
  tell_children(now);
  offer_places();
  // M6: failures have made the tree deeper than it need be.
  const Path& above = std::get<Child>(role_).standing.path;
  for (std::size_t place = layout_.depth() - 1; place + 1 < above.size(); ++place) {
    ask_in_reaction(above[place], Ask::With::nothing, now);
  }
  if (root() != old_root) {
    plan_return(now);
    if (return_at_) ask_in_reaction(*layout_.parent(self_), Ask::With::news, now);
  }
}

void Membership::tell_children(Time now) {
  announced_path_ = path();
  want_news_.clear();
  actions_.push_back(TellChildren{});
  for (const NodeId child : children_) {
    if (!lost_.is_silent(child)) {
      make_sure(child, now, unconfirmed_timeout + round_trips_.longest_timeout());
    }
  }
}

// M7. It is being told where this node stands, and should have heard it after `timeout`.
void Membership::make_sure(NodeId node, Time now, Duration timeout) {
  known(node).unconfirmed_since = now;
  check_unconfirmed_at_ = std::min(check_unconfirmed_at_.value_or(now + timeout), now + timeout);
}

// M7. That may have been lost: whoever has echoed nothing since is asked, once.
void Membership::check_unconfirmed(Time now) {
  check_unconfirmed_at_.reset();
  for (auto& [node, peer] : known_) {
    if (!peer.unconfirmed_since || lost_.is_silent(node)) continue;
    if (peer.asked && *peer.asked > *peer.unconfirmed_since) {
      peer.unconfirmed_since.reset();
      lose(node, true, now);
      continue;
    }
    BRUIT_MARK("rounds.M7.makes-sure-that-it-was-told");
    ask(node, Ask::With::nothing, now);
    check_unconfirmed_at_ = now + round_trips_.longest_timeout();
  }
}

bool Membership::is_better_parent(NodeId candidate, const Standing& standing) const {
  if (!epochs_.is_current(standing)) return false;
  if (standing.root() < root()) {
    BRUIT_MARK("rounds.M6.joins-a-higher-ranked-root");
    return true;
  }
  if (standing.root() != root()) return false;
  return is_better_place(candidate, standing.path);
}

// M6. In the tree of this node, at the end of this path.
bool Membership::is_better_place(NodeId candidate, const Path& path) const {
  const Child* child = as_child();
  if (child == nullptr || candidate == child->parent) return false;
  const std::size_t here = child->standing.path.size();
  const std::size_t depth = layout_.depth();
  const bool too_deep = here > depth && path.size() < here;
  const bool is_layouts =
      candidate == layout_.parent(self_) && path.size() <= std::max(depth, here);
  if (!is_layouts && !(too_deep && path.size() >= depth)) return false;
  BRUIT_MARK("rounds.M6.a-better-place");
  return true;
}

// M11. Its parent has not been heard, and either there is news that it should have passed on, or
// somebody above it speaks past it (M10).
bool Membership::parent_seems_cut_off(NodeId from, const Standing& standing, Time now) const {
  const Child* child = as_child();
  if (child == nullptr || !parent_seems_silent(now)) return false;
  const auto& [above, mine] = child->standing;
  return standing.epoch.incarnation != mine.incarnation || standing.epoch.spoken > mine.spoken ||
         contains(above, from);
}

// --- M4 ---

void Membership::become_root(bool alone, Time now) {
  BRUIT_MARK("rounds.M4.a-root");
  lose_root();
  role_ = Root{};
  const auto consider = [&](NodeId node) {
    if (is_served(node) && heard_within(node, 2 * round_trips_.timeout(node), now)) return;
    lose(node, !alone, now);
    // No search asks these, and those of them that have nothing to say notice nothing.
    if (!alone && self_ < node) ask_in_reaction(node, Ask::With::digest, now);
  };
  for (const NodeId node : higher_ranked(now)) consider(node);
  const std::uint32_t first = layout_.first_child(self_);
  const auto last = static_cast<std::uint32_t>(std::min<std::size_t>(
      layout_.count(), std::max<std::size_t>(first + layout_.child_count(self_), search_limit)));
  for (std::uint32_t i = self_.index + 1; i < last; ++i) consider(NodeId{i});
  tell_children(now);
  plan_return(now);
}

// --- M2, M3, M5 ---

// The way to the root first, then those that were heard a moment ago, since they are on this side
// of whatever is cut, then the highest-ranked ones. If all of these are away, as half of a large
// cluster may be, there are some between them and this node that are not.
std::vector<NodeId> Membership::higher_ranked(Time now) const {
  std::vector<NodeId> result;
  const auto add = [this, &result](NodeId id) {
    if (id < self_ && !contains(result, id)) result.push_back(id);
  };
  for (auto id = layout_.parent(self_); id && result.size() < search_limit;
       id = layout_.parent(*id)) {
    add(*id);
  }
  const Duration moment = 2 * round_trips_.longest_timeout();
  for (const auto& [id, peer] : known_) {
    if (result.size() < search_limit && heard_within(id, moment, now)) add(id);
  }
  for (std::uint32_t i = 0; i < self_.index && result.size() < search_limit; ++i) add(NodeId{i});
  for (std::uint32_t above = 1; above <= self_.index; above *= 2) add(NodeId{self_.index - above});
  return result;
}

void Membership::start_search(Time now) {
  BRUIT_MARK("rounds.M2.searches");
  lose_root();
  Searching searching;
  searching.search.candidates = higher_ranked(now);
  searching.former_parent = *parent();
  searching.former_root = root();
  role_ = std::move(searching);
  return_at_.reset();
  ask_more(std::get<Searching>(role_), first_search_limit, now);
}

void Membership::ask_more(Searching& searching, std::size_t most, Time now) {
  Search& search = searching.search;
  search.ends = now + round_trips_.longest_timeout();
  for (; search.asked < std::min(most, search.candidates.size()); ++search.asked) {
    ask(search.candidates[search.asked], Ask::With::nothing, now);
  }
}

void Membership::end_search(Time now) {
  auto& searching = std::get<Searching>(role_);
  const auto best = searching.search.best(self_, epochs_);
  if (!best && searching.search.answers.empty() && !searching.waited) {
    BRUIT_MARK("rounds.M5.a-stall");
    searching.waited = true;
    searching.search.ends = now + stall_wait;
    return;
  }
  if (!best && searching.search.asked < searching.search.candidates.size()) {
    ask_more(searching, 3 * searching.search.asked, now);
    return;
  }
  const Search search = std::move(searching.search);
  role_ = Root{};
  const bool alone = search.answers.empty();
  for (const NodeId node : search.silent()) lose(node, !alone, now);
  if (best) {
    BRUIT_MARK("rounds.M3.the-best-that-answered");
    adopt(*best, search.answers.at(*best), now);
  } else {
    become_root(alone, now);
  }
}

}  // namespace bruit::core
