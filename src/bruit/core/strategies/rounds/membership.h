// Membership: who is whose parent.
//
// It is told who was heard, where they say they stand, and who is silent. It says who the parent
// is, which children there are, and what is to be asked or told. It knows nothing of logs and
// rounds: a mistake here cannot harm a log, but nodes that it leaves apart lack values.
//
// membership.cpp has what follows from a message; membership_place.cpp how the node searches and
// moves; membership_timers.cpp whom it asks when nothing comes.
//
// Its promise: within a stated time after the last fault the nodes that can reach each other,
// directly or through others, form one tree, however long the fault lasted. Rules:
//
// M1  The *layout* (layout.h) gives each node a parent and children. These edges exist without a
//     word; both ends greet the other, in each new life, until it has answered. A layout child that
//     says that it hangs elsewhere is no child until it says otherwise. A child's life that
//     replaces another must echo something sent since, else it is silent (M8).
// M2  A node whose parent stays silent *searches*: it asks the way to the root, then the
//     higher-ranked nodes that it has just heard, then the highest-ranked ones, then some between
//     these and itself. It takes one with current news of the tree with the highest-ranked root,
//     and there the one closest to the root.
// M3  News of a root is current if it is newer than what was known when that root was lost
//     (root_epochs.h). If nobody has any, the highest-ranked node that answered is the parent:
//     either it still hears the root, or it will be the root.
// M4  A node that finds nobody ranked above it is a *root*. It tells its children; whoever else it
//     has not just heard is silent (M8). Unless nobody answered, it asks those ranked below it at
//     once: up to the 64th node, or to its last child in the layout.
// M5  If nobody answers a search at all, the network has stalled rather than failed: it waits once.
//     If the first word is another one's question, answers get the time of one more hop.
// M6  Who hears of a tree with a higher-ranked root joins it, if that is current; who hears of one
//     with a lower-ranked root tells where it stands itself. Of two places in one tree the better
//     one is the layout's, if it is no deeper than it should be, or, in a tree that failures made
//     too deep, the one closer to the root.
// M7  Who finds itself on the path of its parent is in a circle, and searches. Who follows a root
//     lower-ranked than itself becomes one. So that both show, a node whose place has changed tells
//     its children, and makes sure that each has heard it. So it does with the parent that it
//     leaves for another tree, which may have no other way there.
// M8  Who is silent is asked again and again (lost_nodes.h), and never given up by a root or by its
//     layout's parent. One answer from the far side of a cut is reason to ask everybody there; who
//     is led into another tree by it asks its own children.
// M9  A node below another parent than the layout's holds a *lease*: it renews it if it has heard
//     nothing for half as long as it has held it, at most 2 s among few nodes and 22 s among many.
//     It asks the layout's parent at growing intervals whether it may come back, as does a root
//     that has a parent in the layout. Such a root also asks those again that stand below a
//     higher-ranked one by old news. Whose place changes tells those that the layout has below it
//     and that hang elsewhere.
// M10 A child that has nothing to say may not know that it is cut off: its parent has others seek
//     it, and asks those that the layout has below it, and below these if they do not answer. Each
//     helper has its turn. A root that has a parent in the layout has its children seek who is
//     silent: one of them may reach the other tree. The highest-ranked root has everybody sought
//     who is silent. Who is asked to seek by somebody that is no neighbour tells where it stands.
// M11 A node asks a parent that it has not heard lately if somebody else has newer news of the
//     root, or if somebody above the parent writes to it directly. Who is asked, and has no recent
//     news of the root, asks its own parent and passes on the answer. A parent that repeats a
//     question has not heard the answer: it is asked in turn, and given up if it does not hear that
//     either.
// M12 Two minutes after it last had news, met its parent, got another path or was asked to seek
//     somebody, a node makes sure once that its parent lives, and those children that have children
//     in the layout and have said nothing for 90 s: they may have died with something that they had
//     not passed on.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "bruit/core/strategies/rounds/layout.h"
#include "bruit/core/strategies/rounds/lost_nodes.h"
#include "bruit/core/strategies/rounds/messages.h"
#include "bruit/core/strategies/rounds/root_epochs.h"
#include "bruit/core/strategies/rounds/round_trips.h"
#include "bruit/core/strategies/rounds/search.h"

namespace bruit::core {

// What Membership wants done. Order matters.
struct Ask {
  enum class With : std::uint8_t {
    nothing,  // is it there, and where does it stand
    digest,   // and what does it hold: so that it can tell the difference at once
    news,     // and here is what it may lack: there is reason to believe that it is there
  };
  NodeId to;
  With with = With::nothing;
};
// By a hello: where this node stands, and what it holds.
struct Answer {
  NodeId to;
};
struct SeekThrough {
  NodeId helper;
  std::vector<NodeId> nodes;
  std::uint32_t hops_left = 0;
};
// To the parent, which is new or has never answered: compare, and answer at once.
struct Join {};
// To the parent, which may not be there any more.
struct AskParent {};
// Where this node stands has changed.
struct TellChildren {};
// A child that was lost is back, or has a wrong idea of where this node stands.
struct TellChild {
  NodeId child;
};
// This node hangs elsewhere now.
struct Leave {
  NodeId former_parent;
};
using Action =
    std::variant<Ask, Answer, SeekThrough, Join, AskParent, TellChildren, TellChild, Leave>;

class Membership {
 public:
  struct Root {};
  struct Child {
    NodeId parent;
    Standing standing;            // of the parent
    std::optional<Time> news_at;  // when that had news of the root
  };
  struct Searching {
    Search search;
    NodeId former_parent;
    NodeId former_root;
    bool waited = false;  // M5
  };

  // `round_trips` outlives the object.
  Membership(const Layout& layout, NodeId self, Incarnation incarnation,
             const RoundTrips& round_trips, Time start);

  // --- Where this node stands ---

  bool is_root() const { return std::holds_alternative<Root>(role_); }
  bool is_searching() const { return std::holds_alternative<Searching>(role_); }
  // Nothing for a root, and while it searches.
  std::optional<NodeId> parent() const {
    const Child* child = as_child();
    return child == nullptr ? std::nullopt : std::optional(child->parent);
  }
  // Of this node's tree; itself while it searches.
  NodeId root() const;
  Standing standing(Time now) const;
  // From the root to this node. At least 1 but for a root.
  std::int64_t hops_to_root() const;
  // Below the parent that the layout gives it; a root that has none in the layout too.
  bool is_in_layout() const { return parent() == layout_.parent(self_); }
  bool is_child(NodeId node) const;
  // It is a child, and nothing says that it cannot be reached.
  bool is_served(NodeId node) const { return is_child(node) && !lost_.is_silent(node); }
  bool is_silent(NodeId node) const { return lost_.is_silent(node); }
  bool anybody_is_silent() const { return !lost_.empty(); }
  // Ascending.
  const std::vector<NodeId>& children() const { return children_; }

  // --- What happens. Each may leave actions to be taken. ---

  // Anything from the present life of `from`; `echo`: of what this life has sent to it.
  void on_heard(NodeId from, const std::optional<Time>& echo, Time now);
  // `from` has written for this life.
  void on_met(NodeId from, Time now);
  // The log of this node has grown.
  void on_news(Time now) { unsure_since_ = now; }
  // It has begun a new life.
  void on_new_life(NodeId from, Time now);
  // What it said, if nothing that it sent later has come before. `asks`: for an answer.
  void on_gather(NodeId from, bool asks, Time now);
  void on_scatter(NodeId from, const Standing& standing, Time now);
  void on_hello(NodeId from, const Standing& standing, Time now);
  // It asks, and will be answered. Whether the answer should ask as well: it may be lost, too.
  bool asks_back(NodeId from, const Standing& standing, Time now);
  void on_seek(NodeId from, const Seek& seek, Time now);
  // A child was told where this node stands.
  void on_announced() { announced_path_ = path(); }
  // An answer did not come, and not again; `asked`: when it was asked last.
  void on_parent_silent(Time asked, Time now);
  void on_child_silent(NodeId child, Time now);
  void tick(Time now);

  // After each call, before the actions are taken.
  void settle(Time now);

  std::optional<Time> next_tick() const;
  std::vector<Action> take_actions() { return std::exchange(actions_, {}); }

  void sanity_check() const;

 private:
  struct Known {
    std::optional<Time> heard;  // anything at all
    // It was silent, and nothing that was sent since has been echoed: it does not hear this node.
    std::optional<Time> deaf_since;
    // It was told where this node stands, and nothing that was sent since has been echoed.
    std::optional<Time> unconfirmed_since;
    std::optional<Time> asked;     // by this node
    std::optional<Time> answered;  // unasked
    std::optional<NodeId> root;    // of the tree in which it said that it stands
    bool met = false;
    bool greeted = false;  // by this node, in its present life
  };

  // M1. How long a node waits to be met by its parent before it greets.
  static constexpr Duration greet_after = std::chrono::seconds(1);
  // M1, M7. Until then an acknowledgement of values mostly tells it without a question.
  static constexpr Duration unconfirmed_timeout = std::chrono::seconds(1);
  // M10. How far others are asked: in a ring the way round it.
  static constexpr std::uint32_t seek_hops = 2;
  // M12. A neighbour that lives has mostly passed on by then what it was told. Guess.
  static constexpr Duration undone_for = std::chrono::seconds(30);

  Path path() const;
  const Child* as_child() const { return std::get_if<Child>(&role_); }
  Known& known(NodeId node) { return known_[node]; }
  bool heard_within(NodeId node, Duration duration, Time now) const;
  void set_child(NodeId node, bool child);
  void ask(NodeId node, Ask::With with, Time now);
  // Not if it was asked a moment ago: so no chain of questions can go on for ever.
  void ask_in_reaction(NodeId node, Ask::With with, Time now);
  void answer_in_reaction(NodeId node, Time now);
  Duration reaction_interval(NodeId node) const;
  void pass_question_on(NodeId from, Time now);
  // What somebody who is not this node's parent says of where it stands.
  void consider(NodeId from, const Standing& standing, Time now);
  void consider_answer(Searching& searching, NodeId from, const Standing& standing, Time now);
  void consider_stranger(NodeId from, const Standing& standing, Time now);
  void correct_stranger(NodeId from, Time now);
  void welcome_child(NodeId child, const Path& path);
  void lose(NodeId node, bool hurry, Time now);
  void found(NodeId node);
  void follow(const Standing& standing, Time now);
  void adopt(NodeId parent, const Standing& standing, Time now);
  void offer_places();
  // `alone`: nobody answered, so there is no hurry to ask everybody.
  void become_root(bool alone, Time now);
  void start_search(Time now);
  void ask_more(Searching& searching, std::size_t most, Time now);
  void end_search(Time now);
  void change_path(Time now);
  void tell_children(Time now);
  void make_sure(NodeId node, Time now, Duration timeout);
  void check_unconfirmed(Time now);
  void plan_return(Time now);
  void lose_root();
  bool is_on(const Path& path) const;
  // Of the node at its end.
  bool is_parent_on(const Path& path) const;
  bool is_better_parent(NodeId candidate, const Standing& standing) const;
  bool is_better_place(NodeId candidate, const Path& path) const;
  bool parent_seems_cut_off(NodeId from, const Standing& standing, Time now) const;
  bool parent_seems_silent(Time now) const;
  std::vector<NodeId> higher_ranked(Time now) const;
  // The ends of this node's edges in the layout that have not written for this life.
  std::vector<NodeId> unmet() const;
  void make_sure_of_neighbours(Time now);
  void greet(Time now);
  void greet(NodeId node, Time now);
  void return_to_layout(Time now);
  void ask_below_higher_root(Time now);
  void seek_other_trees();
  void give_up_lost(Time now);
  void ask_lost(Time now);
  // Who may reach others that this node does not.
  std::vector<NodeId> helpers() const;
  NodeId next_of(const std::vector<NodeId>& helpers, NodeId sought);
  std::vector<NodeId> below_silent(std::vector<NodeId> silent, Time now) const;
  // It was asked, and has not been heard since.
  bool leaves_unanswered(NodeId node, Time now) const;
  void seek(std::vector<NodeId> nodes, const std::vector<NodeId>& below, Time now);
  void ask_below(const std::vector<NodeId>& below, Time now);

  Layout layout_;
  NodeId self_;
  Incarnation incarnation_;
  const RoundTrips& round_trips_;

  std::variant<Root, Child, Searching> role_;
  std::vector<NodeId> children_;
  std::map<NodeId, Known> known_;
  LostNodes lost_;
  std::optional<NodeId> just_found_;  // by the message that is being handled
  std::map<NodeId, Time> want_news_;  // whose questions were passed on, and when
  RootEpochs epochs_;
  Path announced_path_;  // to children: where they think that this node stands
  std::optional<Time> check_unconfirmed_at_;
  std::optional<Time> unsure_since_;  // M12
  std::optional<Time> greet_at_;
  Duration greet_interval_;
  bool greeted_child_ = false;
  std::optional<Time> return_at_;  // while the parent is not the layout's
  Duration return_interval_{};
  Time bent_since_{};                   // when that was planned last
  std::size_t other_trees_sought_ = 0;  // how often
  std::size_t seeks_below_ = 0;         // for nodes below silent ones
  std::uint32_t last_below_ = 0;        // that was asked below a silent child
  std::vector<Action> actions_;
};

}  // namespace bruit::core
