#include "bruit/report/messages/stale_replies.h"

#include <fmt/format.h>

#include <algorithm>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"

namespace bruit::workbench::report {

void StaleReplyFinder::on_sent(const boost::json::object& body) {
  const Message& message = record_.messages.back();
  if (!message.between_nodes()) return;
  if (record_.nodes[message.to] == "seq-kv") {
    detector_.on_request(message.from, body);
  } else if (record_.nodes[message.from] == "seq-kv") {
    const auto reply = detector_.on_reply(message.to, body, Time(message.sent));
    if (!reply || !reply->stale) return;
    record_.stale_replies.push_back(record_.messages.size() - 1);
    record_.last_stale_reply =
        fmt::format("{} for key {} to {} {}, after a write of {}", excerpt(reply->stale->returned),
                    excerpt(reply->key), record_.nodes[message.to], at_time(message.sent),
                    excerpt(reply->stale->latest));
  }
}

std::string note_on_stale_replies(const RunRecord& record) {
  if (record.stale_replies.empty() || record.passed != false) return {};
  return fmt::format(
      "note: seq-kv sent {}, which sequential consistency allows. The last returned {}.\n",
      count_of(record.stale_replies.size(), "stale reply", "stale replies"),
      record.last_stale_reply);
}

bool is_stale_reply(const RunRecord& record, std::size_t message) {
  return std::ranges::binary_search(record.stale_replies, message);
}

}  // namespace bruit::workbench::report
