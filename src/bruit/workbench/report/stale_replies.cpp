#include "bruit/workbench/report/stale_replies.h"

#include <algorithm>

namespace bruit::workbench::report {

void StaleReplyFinder::on_sent(const boost::json::object& body) {
  const Message& message = record_.messages.back();
  if (!message.between_nodes()) return;
  if (record_.nodes[message.to] == "seq-kv") {
    detector_.on_request(message.from, body);
  } else if (record_.nodes[message.from] == "seq-kv") {
    const auto reply = detector_.on_reply(message.to, body, Time(message.sent));
    if (reply && reply->stale) record_.stale_replies.push_back(record_.messages.size() - 1);
  }
}

bool is_stale_reply(const RunRecord& record, std::size_t message) {
  return std::ranges::binary_search(record.stale_replies, message);
}

}  // namespace bruit::workbench::report
