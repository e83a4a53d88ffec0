#include "bruit/core/anti_entropy/reply.h"

namespace bruit::core::anti_entropy {
namespace {

constexpr std::size_t skip_bytes = 64;
// One reply serves at most this many origins that the requester has not listed.
constexpr std::size_t unlisted_origins_max = 4096;

// An origin of which the requester lacks the entries from `next` on.
struct Backlog {
  const Store::Slot* slot;
  std::uint64_t next;

  const Origin& origin() const { return slot->first; }
  const Row& row() const { return slot->second; }
  // When its oldest missing entry was published.
  Time born() const {
    const std::size_t index = row().held.index_of(next);
    return index < row().held.size() ? row().held[index].born : row().newest;
  }
};

class Composer {
 public:
  Composer(const Exchange& request, const Store& store, std::size_t bytes_max, Time now)
      : request_(request), store_(store), bytes_max_(bytes_max), now_(now) {}

  Exchange compose(const Summary& summary) {
    find_backlogs(summary);
    if (bytes_max_ > 0) serve_all();
    std::set<Origin> unfinished;
    for (const auto& [origin, backlog] : backlogs_) {
      if (backlog.next < backlog.row().count) unfinished.insert(unfinished.end(), origin);
    }
    reply_.reply_to = request_.requested_at;
    reply_.more = !unfinished.empty() || rest_.has_value();
    summary.describe_for_reply(request_, std::move(unfinished), rest_, reply_);
    return std::move(reply_);
  }

 private:
  void find_backlogs(const Summary& summary) {
    for (const Version& theirs : *request_.versions) {
      const Store::Slot* slot = store_.find(theirs.origin);
      if (slot == nullptr || slot->second.count <= theirs.count) continue;
      backlogs_.emplace(theirs.origin, Backlog{slot, theirs.count});
    }
    const auto range = fully_listed_range(request_);
    if (!range) return;
    const bool is_probe = bytes_max_ == 0 && !summary.lists_everything();
    std::size_t left = std::max(std::min(bytes_max_ / skip_bytes, unlisted_origins_max),
                                is_probe ? 0 : summary.listed_max());
    for_each_unlisted(store_, *range, *request_.versions, [&](const Store::Slot& slot) {
      if (left-- == 0) rest_ = slot.first;
      if (!rest_) backlogs_.emplace(slot.first, Backlog{&slot, 0});
      return !rest_;
    });
  }

  // The oldest missing entry goes first, so that no origin starves. An origin follows the one that
  // it links to, and is left out if the requester could not accept it yet.
  void serve_all() {
    std::vector<std::pair<Time, Backlog*>> by_age;
    by_age.reserve(backlogs_.size());
    for (auto& [origin, backlog] : backlogs_) by_age.emplace_back(backlog.born(), &backlog);
    std::ranges::stable_sort(by_age, {}, &std::pair<Time, Backlog*>::first);
    unserved_ = by_age.size();
    std::multimap<Origin, Backlog*> waiting;  // by the origin that they link to
    for (const auto& [born, oldest] : by_age) {
      for (std::vector<Backlog*> due{oldest}; !due.empty();) {
        Backlog& backlog = *due.back();
        due.pop_back();
        if (const auto earlier = unreached_link(backlog)) {
          waiting.emplace(*earlier, &backlog);
          continue;
        }
        serve(backlog);
        const auto [first, end] = waiting.equal_range(backlog.origin());
        for (auto later = first; later != end; ++later) due.push_back(later->second);
        waiting.erase(first, end);
      }
    }
  }

  std::optional<Origin> unreached_link(const Backlog& backlog) const {
    const OriginLink& link = backlog.row().link;
    const auto earlier = backlogs_.find({backlog.origin().node, link.incarnation});
    if (backlog.next > 0 || earlier == backlogs_.end() || earlier->second.next >= link.count) {
      return std::nullopt;
    }
    return earlier->first;
  }

  // The origins that are not served yet share the remaining bytes evenly.
  void serve(Backlog& backlog) {
    const std::size_t left = bytes_max_ - std::min(bytes_, bytes_max_);
    const std::size_t until = bytes_ + (left + unserved_ - 1) / unserved_;
    --unserved_;
    const Row& row = backlog.row();
    std::size_t index = row.held.index_of(backlog.next);
    add_skip(backlog, index);
    for (; bytes_ < until && index < row.held.size(); ++index) {
      const Held& held = row.held[index];
      const std::size_t size = message_bytes(held.value);
      const bool fits = bytes_ + size <= bytes_max_ || (bytes_ == 0 && request_.continues);
      if (held.sequence != backlog.next || !fits) break;
      bytes_ += size;
      reply_.entries.push_back({{backlog.origin(), held.sequence, held.value},
                                clamp_age(now_ - held.born),
                                held.sequence == 0 ? row.link : OriginLink{}});
      ++backlog.next;
    }
  }

  // R2: names the missing entries before the held entry `index`, if there are any.
  void add_skip(Backlog& backlog, std::size_t index) {
    const Row& row = backlog.row();
    const bool is_held = index < row.held.size();
    const std::uint64_t end = is_held ? row.held[index].sequence : row.count;
    if (end == backlog.next) return;
    reply_.skips.push_back({.origin = backlog.origin(),
                            .first = backlog.next,
                            .end = end,
                            .age = clamp_age(now_ - backlog.born()),
                            .checksum = is_held ? row.held[index].checksum : row.checksum,
                            .link = backlog.next == 0 ? row.link : OriginLink{}});
    backlog.next = end;
  }

  const Exchange& request_;
  const Store& store_;
  std::size_t bytes_max_;
  Time now_;
  std::map<Origin, Backlog> backlogs_;
  std::optional<Origin> rest_;  // the first unlisted origin for which there was no room
  std::size_t unserved_ = 0;
  std::size_t bytes_ = 0;
  Exchange reply_;
};

}  // namespace

Exchange reply_to(const Exchange& request, const Store& store, const Summary& summary,
                  std::size_t bytes_max, Time now) {
  return Composer(request, store, bytes_max, now).compose(summary);
}

std::size_t payload_bytes(const Exchange& reply) {
  std::size_t bytes = reply.skips.size() * skip_bytes;
  for (const AgedEntry& aged : reply.entries) bytes += message_bytes(aged.entry.value);
  return bytes;
}

}  // namespace bruit::core::anti_entropy
