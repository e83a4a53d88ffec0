#include "bruit/workbench/report/heartbeats.h"

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <tuple>

namespace bruit::workbench::report {
namespace {

void remove_message_ids(std::string& body) {
  for (const std::string_view field : {R"("msg_id":)", R"("in_reply_to":)"}) {
    const std::size_t at = body.find(field);
    if (at != std::string::npos) body.erase(at, body.find_first_of(",}", at) - at);
  }
}

// Equal messages in a row.
struct Series {
  std::string body;
  Message::Fate fate{};
  std::size_t length = 0;
  std::size_t last = 0;  // a position in RunRecord::messages
};

}  // namespace

void mark_heartbeats(RunRecord& record) {
  using Link = std::tuple<std::uint32_t, std::uint32_t, std::uint32_t>;  // with the type
  std::map<Link, Series> all_series;
  std::string body;
  for (std::size_t i = 0; i < record.messages.size(); ++i) {
    Message& message = record.messages[i];
    if (message.from >= record.node_count() || message.to >= record.node_count()) continue;
    body = record.body_of(i);
    if (body.empty()) continue;
    remove_message_ids(body);
    Series& series = all_series[{message.from, message.to, message.type}];
    if (body != series.body || message.fate != series.fate) series = {body, message.fate};
    if (++series.length > 2)
      message.is_heartbeat = record.messages[series.last].is_heartbeat = true;
    series.last = i;
  }
}

}  // namespace bruit::workbench::report
