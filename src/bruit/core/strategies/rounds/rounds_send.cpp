#include "bruit/core/strategies/rounds/rounds.h"

#include <algorithm>
#include <utility>

namespace bruit::core {
namespace {

using std::chrono::milliseconds;

// Between two parts of what does not fit into one message, whomever they are for. So one that lacks
// much never fills this node's links or its time. Guess: with 64 KiB a message 6.5 MB/s.
constexpr Duration between_parts = milliseconds(10);

}  // namespace

void Rounds::carry_out(const Action& action, Time now, Outbox& outbox) {
  struct CarryOut {
    Rounds& rounds;
    Time now;
    Outbox& outbox;

    void operator()(const Ask& ask) const {
      rounds.hellos_[ask.to].add({.asks = true,
                                  .digest = ask.with != Ask::With::nothing,
                                  .entries = ask.with == Ask::With::news});
    }
    void operator()(const Answer& answer) const {
      rounds.hellos_[answer.to].add({.digest = true, .entries = false});
    }
    void operator()(const SeekThrough& seek) const {
      Link& link = rounds.peer(seek.helper).link;
      outbox.send(seek.helper, Seek{.envelope = link.address(rounds.incarnation_, now),
                                    .nodes = seek.nodes,
                                    .hops_left = seek.hops_left});
    }
    // What was wanted earlier in this call may have been overtaken by another role.
    void operator()(const Join&) const {
      if (!rounds.membership_.parent()) return;
      rounds.rhythm_.become_child(now);
      rounds.gather_now({.asks = true, .digest = true});
    }
    void operator()(const AskParent&) const {
      if (rounds.membership_.parent() && !rounds.rhythm_.answer_due()) rounds.ask_parent();
    }
    void operator()(const TellChildren&) const {
      if (rounds.membership_.is_root()) rounds.flush_ = true;
      rounds.scatter_to_children(true);
    }
    void operator()(const TellChild& tell) const { rounds.scatters_[tell.child].add({}); }
    void operator()(const Leave& leave) const {
      rounds.hellos_[leave.former_parent].add({.entries = false});
    }
  };
  std::visit(CarryOut{*this, now, outbox}, action);
}

void Rounds::gather_now(const Due& due) {
  if (!gather_) gather_ = Due{};
  gather_->add(due);
}

void Rounds::ask_parent() {
  peer(*membership_.parent()).link.rewind();
  gather_now({.asks = true});
}

void Rounds::ask_parent_again() {
  rhythm_.ask_again();
  ask_parent();
  Link& link = peer(*membership_.parent()).link;
  if (link.gap_since()) link.ask_for_gap();
}

void Rounds::scatter_to_children(bool to_all) {
  for (const NodeId child : membership_.children()) {
    if (membership_.is_silent(child)) continue;
    Link& link = peer(child).link;
    if (to_all || link.owes_since() || link.has_news(log_)) scatters_[child].add({});
  }
}

// Neighbours whose last message was full, in order.
std::vector<NodeId> Rounds::lacking_the_rest() {
  std::vector<NodeId> lacking;
  for (auto& [id, peer] : peers_) {
    if (!peer.link.has_rest(log_)) continue;
    if (membership_.is_served(id) || id == membership_.parent()) lacking.push_back(id);
  }
  return lacking;
}

// One after the other gets its next part.
void Rounds::send_rest() {
  rest_at_.reset();
  const auto lacking = lacking_the_rest();
  if (lacking.empty()) return;
  const auto next = std::upper_bound(lacking.begin(), lacking.end(), fed_);
  fed_ = next == lacking.end() ? lacking.front() : *next;
  if (fed_ == membership_.parent()) {
    gather_now({});
  } else {
    scatters_[fed_].add({});
  }
}

void Rounds::flush(Time now) {
  const auto& children = membership_.children();
  const bool anything = std::any_of(children.begin(), children.end(), [this](NodeId child) {
    if (membership_.is_silent(child)) return false;
    Link& link = peer(child).link;
    return link.has_news(log_) || link.owes_since();
  });
  const Rhythm::Tree tree = this->tree();
  rhythm_.flush(anything, tree, now);
  if (!anything) return;
  budget_met_ = rhythm_.plan(tree).budget_met;
  scatter_to_children(true);
}

void Rounds::send_due(Time now, Outbox& outbox) {
  const auto parent = membership_.parent();
  // One message to a neighbour says it all.
  if (gather_ && parent) {
    if (const auto hello = hellos_.find(*parent); hello != hellos_.end()) {
      gather_->add(hello->second);
      hellos_.erase(hello);
    }
    send_gather(*gather_, now, outbox);
  }
  gather_.reset();
  for (const auto& [child, due] : std::exchange(scatters_, {})) {
    Due all = due;
    const auto hello = hellos_.find(child);
    if (hello != hellos_.end() && !hello->second.asks) {
      all.add(hello->second);
      hellos_.erase(hello);
    }
    if (membership_.is_child(child)) send_scatter(child, all, now, outbox);
  }
  for (const auto& [to, due] : std::exchange(hellos_, {})) send_hello(to, due, now, outbox);
  if (!rest_at_ && !lacking_the_rest().empty()) rest_at_ = now + between_parts;
  for (const NodeId to : std::exchange(challenges_, {})) {
    outbox.send(to, Hello{.envelope = peer(to).link.challenge(incarnation_, now),
                          .sync = {},
                          .standing = membership_.standing(now),
                          .asks = true});
  }
}

void Rounds::send_gather(const Due& due, Time now, Outbox& outbox) {
  const NodeId parent = *membership_.parent();
  Link& link = peer(parent).link;
  Gather gather{
      .envelope = link.address(incarnation_, now),
      .sync = link.write(
          log_, {.digest = due.digest || !link.met(), .size_max = options_.message_size_max}, now),
      .standing = membership_.standing(now),
      .asks = due.asks};
  const bool brings = gather.sync.entries || gather.sync.named;
  if (due.asks) link.ask();
  const Rhythm::Told told = rhythm_.gather(brings, due.asks, tree(), now);
  gather.oldest_age = told.oldest_age;
  gather.late = told.late;
  outbox.send(parent, std::move(gather));
}

void Rounds::send_scatter(NodeId child, const Due& due, Time now, Outbox& outbox) {
  Link& link = peer(child).link;
  const Link::Writing writing{.digest = due.digest || !link.met(),
                              .awaited = link.peer_waits(),
                              .size_max = options_.message_size_max};
  membership_.on_announced();
  outbox.send(child, Scatter{.envelope = link.address(incarnation_, now),
                             .sync = link.write(log_, writing, now),
                             .standing = membership_.standing(now),
                             .phase = rhythm_.phase(now)});
}

void Rounds::send_hello(NodeId to, const Due& due, Time now, Outbox& outbox) {
  Link& link = peer(to).link;
  outbox.send(to, Hello{.envelope = link.address(incarnation_, now),
                        .sync = link.write(log_,
                                           {.digest = due.digest,
                                            .entries = due.entries,
                                            .size_max = options_.message_size_max},
                                           now),
                        .standing = membership_.standing(now),
                        .asks = due.asks});
}

void Rounds::push(const EntryList& entries, Time now, Outbox& outbox) {
  for (std::uint32_t index = 0; index < members_.count(); ++index) {
    const NodeId to{index};
    if (to == self()) continue;
    outbox.send(to, Push{peer(to).link.address(incarnation_, now), entries});
  }
  name_soon(now);
}

}  // namespace bruit::core
