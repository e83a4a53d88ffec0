#include "bruit/core/strategies/rounds/membership.h"

#include <algorithm>
#include <utility>

#include "bruit/core/coverage_mark.h"

namespace bruit::core {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// M1. A node that has not been met since it started may not know of it: it may have restarted.
// Children greet first, so that their parents need not.
constexpr Duration greet_children_after = seconds(2);
// M11. After so long there may be news of the root. Guess: while values flow there always is.
constexpr Duration quiet_for_long = seconds(2);
// Least time between two messages to one peer that react to something it said.
constexpr Duration shortest_reaction_interval = milliseconds(10);

}  // namespace

Membership::Membership(const Layout& layout, NodeId self, Incarnation incarnation,
                       const RoundTrips& round_trips, Time start)
    : layout_(layout),
      self_(self),
      incarnation_(incarnation),
      round_trips_(round_trips),
      greet_interval_(greet_after / 2) {
  if (const auto parent = layout_.parent(self_)) {
    Child child{.parent = *parent, .standing = {}, .news_at = {}};
    for (auto id = parent; id; id = layout_.parent(*id)) child.standing.path.push_back(*id);
    std::reverse(child.standing.path.begin(), child.standing.path.end());
    role_ = std::move(child);
  }
  const std::uint32_t first = layout_.first_child(self_);
  for (std::uint32_t i = 0; i < layout_.child_count(self_); ++i) {
    children_.push_back(NodeId{first + i});
  }
  if (!is_root()) {
    greet_at_ = start + greet_after;
  } else if (!children_.empty()) {
    greet_at_ = start + greet_children_after;
  }
  announced_path_ = path();
}

// --- Where this node stands ---

NodeId Membership::root() const {
  const Child* child = as_child();
  return child == nullptr ? self_ : child->standing.root();
}

// Who searches stands for nobody but itself.
Path Membership::path() const {
  Path result;
  result.reserve(hops_to_root() + 1);
  if (const Child* child = as_child()) result = child->standing.path;
  result.push_back(self_);
  return result;
}

Standing Membership::standing(Time now) const {
  const Child* child = as_child();
  return {.path = path(),
          .epoch = child != nullptr ? child->standing.epoch : RootEpoch{incarnation_, now}};
}

std::int64_t Membership::hops_to_root() const {
  const Child* child = as_child();
  return child == nullptr ? 0 : static_cast<std::int64_t>(child->standing.path.size());
}

bool Membership::is_child(NodeId node) const {
  return std::binary_search(children_.begin(), children_.end(), node);
}

void Membership::set_child(NodeId node, bool child) {
  const auto place = std::lower_bound(children_.begin(), children_.end(), node);
  const bool is = place != children_.end() && *place == node;
  if (child && !is) children_.insert(place, node);
  if (!child && is) children_.erase(place);
}

bool Membership::is_on(const Path& path) const { return contains(path, self_); }

bool Membership::is_parent_on(const Path& path) const {
  return path.size() > 1 && path[path.size() - 2] == self_;
}

bool Membership::heard_within(NodeId node, Duration duration, Time now) const {
  const auto found = known_.find(node);
  return found != known_.end() && found->second.heard && now - *found->second.heard < duration;
}

bool Membership::parent_seems_silent(Time now) const {
  const NodeId parent = as_child()->parent;
  return !heard_within(parent, round_trips_.timeout(parent), now);
}

// --- Asking ---

void Membership::ask(NodeId node, Ask::With with, Time now) {
  known(node).asked = now;
  lost_.on_asked(node, now);
  actions_.push_back(Ask{node, with});
}

void Membership::ask_in_reaction(NodeId node, Ask::With with, Time now) {
  const auto& asked = known(node).asked;
  if (!asked || now - *asked >= reaction_interval(node)) ask(node, with, now);
}

// Likewise.
void Membership::answer_in_reaction(NodeId node, Time now) {
  auto& answered = known(node).answered;
  if (answered && now - *answered < reaction_interval(node)) return;
  answered = now;
  actions_.push_back(Answer{node});
}

Duration Membership::reaction_interval(NodeId node) const {
  return std::clamp(round_trips_.to(node).smoothed(), shortest_reaction_interval,
                    RoundTrips::longest_wait);
}

// --- What happens ---

void Membership::on_heard(NodeId from, const std::optional<Time>& echo, Time now) {
  Known& peer = known(from);
  peer.heard = now;
  if (peer.deaf_since && echo && *echo >= *peer.deaf_since) peer.deaf_since.reset();
  if (peer.unconfirmed_since && echo && *echo >= *peer.unconfirmed_since) {
    peer.unconfirmed_since.reset();
  }
  // An echo of something sent since it is silent: both directions work.
  const auto silent_since = lost_.silent_since(from);
  if (silent_since && echo && *echo >= *silent_since) found(from);
}

void Membership::lose(NodeId node, bool hurry, Time now) {
  if (lost_.is_silent(node)) return;
  lost_.add(node, hurry, now);
  known(node).deaf_since = now;
}

void Membership::found(NodeId node) {
  if (!lost_.is_silent(node)) return;
  lost_.remove(node);
  just_found_ = node;
}

void Membership::on_met(NodeId from, Time now) {
  if (std::exchange(known(from).met, true)) return;
  if (from == parent()) unsure_since_ = now;  // M12
  // The first child has answered: now the others.
  if (greet_at_ && greeted_child_ && is_child(from)) {
    BRUIT_MARK("rounds.M1.one-child-first");
    greet_at_ = now;
  }
}

// As a child of its former life this node is unknown to it.
void Membership::on_new_life(NodeId from, Time now) {
  known(from).met = known(from).greeted = false;
  if (from == parent()) actions_.push_back(Join{});
  if (is_child(from)) {
    // A late message of a dead life looks the same, and the life that it replaces notices nothing.
    BRUIT_MARK("rounds.M1.makes-sure-of-a-new-life");
    make_sure(from, now, unconfirmed_timeout + round_trips_.longest_timeout());
  }
  greet_interval_ = greet_after / 2;
  greet_at_ = now + greet_after;
}

// M8. If the one that was found has led this node into another tree, only its own children are
// asked: the others are its new root's business.
void Membership::settle(Time now) {
  const bool found = std::exchange(just_found_, std::nullopt).has_value();
  if (!found || is_searching() || lost_.empty() || !lost_.may_ask_all(now)) return;
  BRUIT_MARK("rounds.M8.one-answers-so-all-are-asked");
  for (const NodeId node : lost_.all()) {
    if (is_root() || is_child(node)) ask_in_reaction(node, Ask::With::news, now);
  }
}

void Membership::on_gather(NodeId from, bool asks, Time now) {
  if (asks) found(from);  // it has heard this node, or would not ask it
  if (parent() == from) {
    // Each takes the other for its parent; the one ranked higher is the root.
    if (from < self_) {
      set_child(from, false);
      return;
    }
    become_root(false, now);
  }
  if (!is_child(from)) BRUIT_MARK("rounds.M1.a-child-from-elsewhere");
  set_child(from, true);
  if (asks) pass_question_on(from, now);
}

// M11
void Membership::pass_question_on(NodeId from, Time now) {
  if (as_child() == nullptr) return;
  const bool is_known = known(as_child()->parent).heard.has_value();  // else M1 greets it
  const auto& news_at = as_child()->news_at;
  if (!is_known || (news_at && now - *news_at < quiet_for_long)) return;
  BRUIT_MARK("rounds.M11.passes-the-question-on");
  want_news_[from] = now;
  actions_.push_back(AskParent{});
  // M12. This is the question.
  if (unsure_since_ && now - *unsure_since_ >= undone_for) unsure_since_.reset();
}

void Membership::on_scatter(NodeId from, const Standing& standing, Time now) {
  if (parent() == from) {
    follow(standing, now);
    return;
  }
  consider(from, standing, now);
  correct_stranger(from, now);
}

// It takes this node for its neighbour in the tree. What it sent is welcome, but it should stop.
void Membership::correct_stranger(NodeId from, Time now) {
  if (!is_searching() && parent() != from && !is_child(from)) answer_in_reaction(from, now);
}

void Membership::on_hello(NodeId from, const Standing& standing, Time now) {
  consider(from, standing, now);
}

bool Membership::asks_back(NodeId from, const Standing& standing, Time now) {
  // M9. It would come back, if there were news of the root here.
  if (layout_.parent(from) == self_ && !is_parent_on(standing.path)) pass_question_on(from, now);
  Known& peer = known(from);
  // M7. It stands in a tree that should join this one.
  const bool strays = is_root() && self_ < standing.root();
  if (strays && !peer.unconfirmed_since) {
    BRUIT_MARK("rounds.M7.somebody-strays");
    make_sure(from, now, round_trips_.longest_timeout());
  }
  const bool in_doubt = strays || peer.deaf_since;
  if (!in_doubt || (peer.asked && now - *peer.asked < reaction_interval(from))) return false;
  peer.asked = now;
  lost_.on_asked(from, now);
  return true;
}

void Membership::consider(NodeId from, const Standing& standing, Time now) {
  const Path& path = standing.path;
  const bool is_below = is_parent_on(path);
  known(from).root = standing.root();
  if (parent() != from) set_child(from, is_below);
  if (auto* searching = std::get_if<Searching>(&role_)) {
    consider_answer(*searching, from, standing, now);
  } else if (is_below) {
    welcome_child(from, path);
  } else if (parent() == from) {
    follow(standing, now);
  } else {
    consider_stranger(from, standing, now);
  }
}

// Perhaps it was lost: it gets what it missed.
void Membership::welcome_child(NodeId child, const Path& path) {
  found(child);
  const Path mine = this->path();
  const bool knows_path = std::equal(path.begin(), path.end() - 1, mine.begin(), mine.end());
  if (!knows_path) actions_.push_back(TellChild{child});
}

// Neither this node's parent nor its child.
void Membership::consider_stranger(NodeId from, const Standing& standing, Time now) {
  if (is_on(standing.path)) return;
  if (is_better_parent(from, standing)) {
    if (!known(from).deaf_since) {
      adopt(from, standing, now);
      return;
    }
    BRUIT_MARK("rounds.M6.who-does-not-hear-it-is-no-parent");
    ask_in_reaction(from, Ask::With::digest, now);
    return;
  }
  if (parent_seems_cut_off(from, standing, now)) {
    BRUIT_MARK("rounds.M11.makes-sure-of-its-parent");
    actions_.push_back(AskParent{});
  }
  if (!(root() < standing.root())) return;
  // Unless it answers a question, which has told it.
  const auto& asked = known(from).asked;
  if (asked && now - *asked <= round_trips_.timeout(from)) return;
  BRUIT_MARK("rounds.M6.tells-a-lower-ranked-tree");
  answer_in_reaction(from, now);
}

void Membership::consider_answer(Searching& searching, NodeId from, const Standing& standing,
                                 Time now) {
  if (known(from).deaf_since) return;
  if (self_ < from && searching.search.answers.empty()) {
    // M5. If a stall held up its question, this node's own have only just arrived, too.
    const Time answered_by = now + round_trips_.longest_timeout() / 2;
    searching.search.ends = std::max(searching.search.ends, answered_by);
  }
  searching.search.answers[from] = standing;
  if (standing.root() != searching.former_root || is_on(standing.path)) return;
  const bool parent_lives = from == searching.former_parent;  // only messages were lost
  const bool next_to_root = standing.path.size() <= 2 && epochs_.is_current(standing);
  if (parent_lives || next_to_root) {
    BRUIT_MARK("rounds.M2.no-answer-could-be-better");
    adopt(from, standing, now);
  }
}

void Membership::on_parent_silent(Time asked, Time now) {
  const Child* child = as_child();
  if (child == nullptr) return;
  lose(child->parent, true, now);
  known(child->parent).deaf_since = asked;
  start_search(now);
}

void Membership::on_child_silent(NodeId child, Time now) { lose(child, true, now); }

void Membership::on_seek(NodeId from, const Seek& sought, Time now) {
  correct_stranger(from, now);
  for (const NodeId node : sought.nodes) {
    if (node == self_ || node == parent() || is_child(node)) continue;
    if (node < root()) {
      ask_in_reaction(node, Ask::With::nothing, now);
    } else {
      answer_in_reaction(node, now);
    }
  }
  // M12. It may be the only one who knows what they lack.
  if (sought.hops_left == seek_hops) unsure_since_ = now;
  if (sought.hops_left == 0) return;
  for (const NodeId child : children_) {
    if (child == from || !is_served(child)) continue;
    std::vector<NodeId> others = sought.nodes;
    std::erase(others, child);  // it is here, though who seeks it does not know yet
    if (!others.empty()) {
      actions_.push_back(SeekThrough{child, std::move(others), sought.hops_left - 1});
    }
  }
}

}  // namespace bruit::core
