#include "bruit/agent/server/subscribers/log_skipper.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "bruit/agent/protocol/glob.h"
#include "bruit/agent/server/command.h"
#include "bruit/agent/server/reply_queue.h"

namespace bruit::agent {
namespace {

// One search in the index of a topic costs about as much as passing this many messages.
constexpr std::size_t messages_per_search = 4;
// It bounds a client's memory. Patterns that match more topics select much of the log anyway.
constexpr std::size_t matched_topics_max = 4096;

}  // namespace

void LogSkipper::plan(const mesh::Mesh& mesh, const SubscribedNames& names, mesh::Cursor after,
                      mesh::Cursor until) {
  *this = {};
  until_ = until;
  const auto distance =
      static_cast<std::size_t>(until.position - std::min(until.position, after.position));
  skips_ = distance > messages_per_search * (names.size() + 1) &&
           add_matches(mesh, names.patterns, distance);
  if (!skips_) {
    sources_ = std::vector<Source>();
    return;
  }
  for (const std::string& topic : names.topics) sources_.push_back({{}, channel_space, topic});
  for (const std::string& topic : names.shards) sources_.push_back({{}, shard_space, topic});
  // Every topic has the gaps, also one without messages.
  if (sources_.empty()) sources_.push_back({{}, shard_space, "-"});
}

// Returns false if that would compare more than `effort` topics, or finds too many.
bool LogSkipper::add_matches(const mesh::Mesh& mesh, const TopicSet& patterns, std::size_t effort) {
  return std::ranges::all_of(patterns, [&](const std::string& pattern) {
    return mesh.list_topics(literal_prefix(pattern), channel_space, [&](std::string_view topic) {
      if (glob_matches(pattern, topic)) sources_.push_back({{}, channel_space, std::string(topic)});
      return --effort > 0 && sources_.size() <= matched_topics_max;
    });
  });
}

bool LogSkipper::advance(const mesh::Mesh& mesh, Source& source, mesh::Cursor after) {
  const mesh::Extent extent = mesh.measure(
      source.topic,
      {.after = after, .limit = 1, .space = source.space, .until = until_, .is_peek = true});
  source.next = extent.last;
  // The mesh holds a gap at the end of the log back for a moment, and it must not be skipped.
  if (extent.size() == 0 && extent.next.position < until_.position) until_ = extent.next;
  return extent.size() > 0;
}

mesh::Cursor LogSkipper::skip(const mesh::Mesh& mesh, mesh::Cursor after) {
  // A reader that the retention has overtaken must meet that gap.
  if (!skips_ || after < mesh.start()) return after;
  while (!sources_.empty() && sources_.front().next <= after) {
    std::ranges::pop_heap(sources_, std::greater(), &Source::next);
    if (advance(mesh, sources_.back(), after)) {
      std::ranges::push_heap(sources_, std::greater(), &Source::next);
    } else {
      sources_.pop_back();
    }
  }
  return std::max(after, sources_.empty() ? until_ : end_before(sources_.front().next));
}

}  // namespace bruit::agent
