#include "bruit/search/aims/request_moments.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>

#include "bruit/search/aims/segment_moments.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/record/message_shape.h"

namespace bruit::workbench {
namespace {

// Names that differ in each request would give groups without end.
constexpr std::size_t raced_groups_max = 32;
constexpr std::size_t paired_groups_max = 16;
constexpr std::size_t raced_per_group_max = 16;
constexpr std::size_t holds_per_request_max = 8;

// The method and the words of the path.
std::string shape_of_request(const std::string& label) {
  const std::size_t blank = std::min(label.find(' '), label.size());
  return std::string(trim(label.substr(0, blank) + " " + shape_of_message(label.substr(blank))));
}

// Counts the members of each group, up to a number of groups.
class LimitedGroups {
 public:
  explicit LimitedGroups(std::size_t groups_max) : groups_max_(groups_max) {}

  // Returns how many earlier members the group has, or nothing if it has no room for this one.
  std::optional<std::size_t> add(const std::string& group) {
    if (counts_.size() == groups_max_ && !counts_.contains(group)) {
      left_out_.insert(group);
      return std::nullopt;
    }
    const std::size_t earlier = counts_[group]++;
    return earlier < raced_per_group_max ? std::optional(earlier) : std::nullopt;
  }

  bool has(const std::string& group) const { return counts_.contains(group); }
  std::size_t left_out() const { return left_out_.size(); }

 private:
  std::size_t groups_max_;
  std::map<std::string, std::size_t> counts_;
  std::set<std::string> left_out_;
};

class RequestSurvey {
 public:
  RequestSurvey(Pilot& pilot, const Observations& seen, const std::vector<std::string>& names)
      : pilot_(pilot),
        requests_(seen.segments.requests),
        names_(names),
        segments_(segments_of_load(pilot, seen)) {}

  void add_copies() {
    LimitedGroups groups(raced_groups_max);
    std::set<std::string> too_large;
    for (const LoadRequest& request : requests_) {
      if (request.is_too_large && too_large.insert(shape_of_request(request.label)).second) {
        pilot_.unraced.too_large.push_back(request.label);
      }
      const std::span<const NumberedSegment> course = course_of(request);
      if (request.only_reads || course.empty()) continue;
      const std::string group = link_of(course.front()) + " " + shape_of_request(request.label);
      if (const std::optional<std::size_t> earlier = groups.add(group)) {
        add_copy(group, course, /*is_first=*/earlier == 0);
      }
    }
    pilot_.unraced.kinds = groups.left_out();
  }

  // Only a load that waits for nothing else surely sends the second request next.
  void add_pairs() {
    LimitedGroups groups(paired_groups_max);
    std::set<std::string> dependent;
    Duration busy_until = Duration::min();
    for (std::size_t i = 0; i + 1 < requests_.size(); ++i) {
      const LoadRequest& first = requests_[i];
      const LoadRequest& second = requests_[i + 1];
      const bool is_alone = busy_until <= first.sent && first.ended <= second.sent;
      busy_until = std::max(busy_until, first.ended.value_or(busy_until));
      if (!is_alone || (first.only_reads && second.only_reads)) continue;
      const std::array courses{course_of(first), course_of(second)};
      if (courses.front().empty() || courses.back().empty()) continue;
      const std::string group =
          fmt::format("{} {} then {}", link_of(courses.front().front()),
                      shape_of_request(first.label), shape_of_request(second.label));
      if (second.needs_previous_reply) {
        dependent.insert(group);
      } else if (const std::optional<std::size_t> earlier = groups.add(group)) {
        add_pair(group, courses, {first.only_reads, second.only_reads}, /*is_first=*/earlier == 0);
      }
    }
    std::erase_if(dependent, [&](const std::string& group) { return groups.has(group); });
    pilot_.unraced.pairs = groups.left_out();
    pilot_.unraced.dependent_pairs = dependent.size();
  }

  void add_refusals() {
    std::map<std::string, LimitedGroups> links;
    for (const NumberedSegment& segment : segments_) {
      const PacketRecord& packet = *segment.packet;
      if (!packet.begins_http_request || packet.from == step_host || packet.to == step_host)
        continue;
      const std::string link = link_of(segment);
      const std::string group = link + " " + shape_of_request(packet.label);
      if (links.try_emplace(link, paired_groups_max).first->second.add(group)) {
        add(StrikePlace::call, segment, group, moment_at(segment, 0));
      }
    }
  }

  // A load mostly reads back what it has created first, and seldom what it has deleted. Nothing
  // follows its last request.
  void add_outages(std::uint32_t host) {
    constexpr unsigned first_client_error = 400;
    const std::string& service = names_[host];
    const bool expects_errors = std::ranges::any_of(requests_, &LoadRequest::has_error);
    pilot_.moments[{StrikePlace::between, service}] = {
        {.hosts = {host}, .promise = -2, .expects_errors = expects_errors}};
    LimitedGroups groups(raced_groups_max);
    Duration busy_until = Duration::min();
    for (std::size_t i = 0; i < requests_.size(); ++i) {
      const LoadRequest& request = requests_[i];
      const bool is_last = i + 1 == requests_.size();
      const bool is_alone =
          busy_until <= request.ended && (is_last || request.ended < requests_[i + 1].sent);
      busy_until = std::max(busy_until, request.ended.value_or(busy_until));
      const std::span<const NumberedSegment> course = course_of(request);
      if (!is_alone || request.only_reads || course.empty() || request.status == 0 ||
          request.status >= first_client_error) {
        continue;
      }
      const std::uint32_t server = course.front().packet->to;
      const std::string group = link_of(course.front()) + " " + shape_of_request(request.label);
      const std::optional<std::size_t> earlier = groups.add(group);
      if (!earlier) continue;
      const bool is_server = names_[server] == service;
      pilot_.moments[{StrikePlace::between, service, group, {names_[step_host], names_[server]}}]
          .push_back({.at = request.ended.value(),
                      .hosts = {is_server ? server : host},
                      .promise = (is_server ? 0 : -1) -
                                 (request.label.starts_with("DELETE ") ? 2 : 0) -
                                 (earlier > 0 ? 3 : 0) - (is_last ? 6 : 0),
                      .request = static_cast<std::uint32_t>(i + 1),
                      .expects_errors = expects_errors});
    }
  }

 private:
  std::string link_of(const NumberedSegment& segment) const {
    return names_[segment.packet->from] + ">" + names_[segment.packet->to];
  }

  void add(StrikePlace place, const NumberedSegment& request, const std::string& group,
           StrikeMoment moment) {
    const std::string& server = names_[request.packet->to];
    pilot_.moments[{place, server, group, {names_[request.packet->from], server}}].push_back(
        std::move(moment));
  }

  // The segments from its last one to the end of its reply. It is empty if bruit cannot send the
  // request itself, or if the request has never ended.
  std::span<const NumberedSegment> course_of(const LoadRequest& request) const {
    constexpr unsigned switching_protocols = 101;
    const auto order_of = [](const NumberedSegment& each) { return each.packet->order; };
    const auto own = std::ranges::lower_bound(segments_, request.order, {}, order_of);
    if (own == segments_.end() || order_of(*own) != request.order || !request.ended ||
        request.is_too_large || request.status == switching_protocols) {
      return {};
    }
    return {own, std::ranges::lower_bound(own + 1, segments_.end(), *request.ended, {},
                                          [](const auto& each) { return each.packet->sent; })};
  }

  std::optional<std::uint32_t> other_replica(std::uint32_t host) const {
    for (std::uint32_t other = 0; other < names_.size(); ++other) {
      if (other != host && names_[other] == names_[host]) return other;
    }
    return std::nullopt;
  }

  // A copy that must first open a connection to a database comes too late. So each call of the
  // original is also held in turn. The last ones write what the first ones have read, and the first
  // request of a kind mostly creates what the later ones find.
  void add_copy(const std::string& group, std::span<const NumberedSegment> course, bool is_first) {
    const NumberedSegment& own = course.front();
    const auto add_at = [&](const std::string& name, const NumberedSegment& segment, int rank) {
      StrikeMoment moment = moment_at(segment, -2 * rank - (is_first ? 0 : 1));
      moment.replica = other_replica(own.packet->to);
      add(StrikePlace::request, own, name, std::move(moment));
    };
    add_at(group, own, 0);
    add(StrikePlace::burst, own, group, moment_at(own, is_first ? 0 : -1));
    std::set<std::string> calls;
    for (auto call = course.rbegin(); call != course.rend() && calls.size() < holds_per_request_max;
         ++call) {
      if (call->packet->is_reply || call->packet->from == step_host) continue;
      const std::string name(
          trim(fmt::format("{} while {} {}", group, link_of(*call), call->packet->label_words())));
      if (calls.insert(name).second) add_at(name, *call, static_cast<int>(calls.size()));
    }
  }

  struct NamedHold {
    std::string name;
    OverlapRequests::Hold hold;
  };

  // The first segment of each kind of call and of reply. The last ones come first.
  std::vector<NamedHold> holds_in(std::span<const NumberedSegment> course) const {
    struct Turn {
      bool is_reply = true;
      std::string call;
    };
    std::map<std::uint64_t, Turn> turns;  // by connection
    std::map<HostLink, std::uint32_t> counts;
    std::set<std::string> known;
    std::vector<NamedHold> holds;
    for (const NumberedSegment& segment : course) {
      const PacketRecord& packet = *segment.packet;
      const HostLink link{packet.from, packet.to};
      const std::uint32_t number = ++counts[link];
      Turn& turn = turns[packet.connection];
      if (link.from == step_host || link.to == step_host ||
          std::exchange(turn.is_reply, packet.is_reply) == packet.is_reply) {
        continue;
      }
      if (!packet.is_reply) {
        turn.call = packet.statement != 0 ? packet.label_words() + " " + kind_of_call(packet)
                                          : packet.label_words();
      }
      std::string name(trim(link_of(segment) + " " + turn.call));
      if (known.insert(name).second) holds.push_back({std::move(name), {link, number}});
    }
    std::ranges::reverse(holds);
    holds.resize(std::min(holds.size(), holds_per_request_max));
    return holds;
  }

  // Two writes may clash in any overlap. A read does harm only if it keeps what it has read, as in
  // a cache, so its last reply is held first.
  void add_pair(const std::string& group,
                const std::array<std::span<const NumberedSegment>, 2>& courses,
                std::array<bool, 2> only_reads, bool is_first) {
    const NumberedSegment& own = courses.front().front();
    StrikeMoment moment = moment_at(own, is_first ? 0 : -1);
    if (own.packet->to == courses.back().front().packet->to) {
      moment.replica = other_replica(own.packet->to);
    }
    StrikeMoment plain = moment;
    if (std::ranges::contains(only_reads, true)) plain.promise -= 2;
    add(StrikePlace::pair, own, group, plain);
    for (const bool is_reversed : {false, true}) {
      StrikeMoment held = moment;
      held.is_reversed = is_reversed;
      if (is_reversed ? only_reads.back() : only_reads.front()) held.promise += 2;
      for (const auto& [name, hold] : holds_in(is_reversed ? courses.back() : courses.front())) {
        held.hold = hold;
        held.promise -= 2;
        add(StrikePlace::pair, own,
            fmt::format("{} {}while {}", group, is_reversed ? "reversed " : "", name), held);
      }
    }
  }

  Pilot& pilot_;
  const std::vector<LoadRequest>& requests_;
  const std::vector<std::string>& names_;
  std::vector<NumberedSegment> segments_;
};

}  // namespace

void add_request_moments(Pilot& pilot, const Observations& seen,
                         const std::vector<std::string>& names) {
  RequestSurvey survey(pilot, seen, names);
  survey.add_copies();
  survey.add_pairs();
  survey.add_refusals();
}

void add_between_moments(Pilot& pilot, const Observations& seen,
                         const std::vector<std::string>& names, std::uint32_t host) {
  RequestSurvey(pilot, seen, names).add_outages(host);
}

}  // namespace bruit::workbench
