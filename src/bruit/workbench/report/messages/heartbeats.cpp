#include "bruit/workbench/report/messages/heartbeats.h"

#include <cstddef>
#include <map>
#include <numeric>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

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

// `first_of_series` has, for each message, the position of the first message of its series.
void keep_irregular_messages(RunRecord& record, const std::vector<std::size_t>& first_of_series) {
  std::set<std::size_t> late_series;
  for (const IrregularDelivery& delivery : record.irregular_deliveries) {
    const std::size_t series = first_of_series[delivery.message];
    const bool is_news = delivery.is_overtaken()
                             ? first_of_series[delivery.overtaken_by] != series
                             : delivery.is_late && late_series.insert(series).second;
    if (is_news) record.messages[delivery.message].is_heartbeat = false;
  }
}

}  // namespace

void mark_heartbeats(RunRecord& record) {
  using Link = std::tuple<std::uint32_t, std::uint32_t, std::uint32_t>;  // with the type
  std::map<Link, Series> all_series;
  std::string body;
  if (record.bodies_kept == 0) return;
  std::vector<std::size_t> first_of_series(record.messages.size());
  std::iota(first_of_series.begin(), first_of_series.end(), 0);
  for (std::size_t i = 0; i < record.messages.size(); ++i) {
    Message& message = record.messages[i];
    if (message.from >= record.node_count() || message.to >= record.node_count()) continue;
    body = record.body_of(i);
    if (body.empty()) continue;
    remove_message_ids(body);
    Series& series = all_series[{message.from, message.to, message.type}];
    if (body != series.body || message.fate != series.fate) series = {body, message.fate};
    if (series.length > 0) first_of_series[i] = first_of_series[series.last];
    if (++series.length > 2)
      message.is_heartbeat = record.messages[series.last].is_heartbeat = true;
    series.last = i;
  }
  keep_irregular_messages(record, first_of_series);
}

}  // namespace bruit::workbench::report
