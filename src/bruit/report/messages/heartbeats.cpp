#include "bruit/report/messages/heartbeats.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <numeric>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "bruit/report/messages/suspect_deliveries.h"

namespace bruit::workbench::report {
namespace {

void remove_message_ids(std::string& body) {
  for (const std::string_view field : {R"("msg_id":)", R"("in_reply_to":)"}) {
    const std::size_t at = body.find(field);
    if (at != std::string::npos) body.erase(at, body.find_first_of(",}", at) - at);
  }
}

// Returns the text of a field such as msg_id, or an empty text.
std::string_view id_in(std::string_view body, std::string_view field) {
  const std::size_t at = body.find(field);
  if (at == std::string_view::npos) return {};
  body.remove_prefix(std::min(body.find_first_not_of(' ', at + field.size()), body.size()));
  const std::string_view id = body.substr(0, body.find_first_of(",} "));
  return id == "null" ? std::string_view() : id;
}

// Replies differ only in in_reply_to, however much their requests differ.
void keep_replies_to_news(RunRecord& record) {
  std::map<std::tuple<std::uint32_t, std::uint32_t, std::string_view>, std::size_t> requests;
  for (std::size_t i = 0; i < record.messages.size(); ++i) {
    Message& message = record.messages[i];
    if (!message.between_nodes()) continue;
    const std::string_view body = record.body_of(i);
    if (const std::string_view id = id_in(body, R"("in_reply_to":)"); !id.empty()) {
      const auto request = requests.find({message.to, message.from, id});
      if (request != requests.end() && !record.messages[request->second].is_heartbeat) {
        message.is_heartbeat = false;
      }
    } else if (const std::string_view own = id_in(body, R"("msg_id":)"); !own.empty()) {
      requests[{message.from, message.to, own}] = i;
    }
  }
}

// An acknowledgement need not have in_reply_to. A type is one if each of its messages leaves just
// after a message of another type has arrived from its receiver.
void keep_unnumbered_replies_to_news(RunRecord& record) {
  using Arrival = std::tuple<std::uint32_t, std::uint32_t, Duration>;  // from, to and when
  std::multimap<Arrival, std::size_t> arrivals;
  std::set<std::uint32_t> spontaneous_types;
  std::vector<std::size_t> reactions_to_news;
  for (std::size_t i = 0; i < record.messages.size(); ++i) {
    const Message& message = record.messages[i];
    if (!message.between_nodes()) continue;
    const auto begin =
        arrivals.lower_bound({message.to, message.from, message.sent - reaction_time});
    const auto end = arrivals.upper_bound({message.to, message.from, message.sent});
    const auto cause = std::find_if(begin, end, [&](const auto& arrival) {
      return record.messages[arrival.second].type != message.type;
    });
    if (cause == end) {
      spontaneous_types.insert(message.type);
    } else {
      if (!record.messages[cause->second].is_heartbeat) reactions_to_news.push_back(i);
      arrivals.erase(cause);
    }
    if (message.fate != Message::Fate::received) continue;
    arrivals.emplace(Arrival{message.from, message.to, message.ended}, i);
  }
  for (const std::size_t i : reactions_to_news) {
    Message& message = record.messages[i];
    const bool is_numbered = !id_in(record.body_of(i), R"("in_reply_to":)").empty();
    if (!is_numbered && !spontaneous_types.contains(message.type)) message.is_heartbeat = false;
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
  keep_replies_to_news(record);
  keep_unnumbered_replies_to_news(record);
}

}  // namespace bruit::workbench::report
