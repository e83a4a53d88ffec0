// Stale replies of seq-kv: replies that ignore a write which the service had already acknowledged.
//
// Sequential consistency allows them. A node that does not expect them returns old data, which is
// the usual bug of a counter built on seq-kv.
#pragma once

#include <boost/json/object.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "bruit/workbench/report/run_record.h"

namespace bruit::workbench::report {

// Follows the messages of a run, and appends the stale replies to RunRecord::stale_replies.
class StaleReplyFinder {
 public:
  // `record` outlives the finder.
  explicit StaleReplyFinder(RunRecord& record) : record_(record) {}

  // Call it for each message, in the order of sending, after adding it to RunRecord::messages.
  void on_sent(const boost::json::object& body);

 private:
  // Keys and values are canonical JSON.
  struct Request {
    std::string type;
    std::string key;
    std::string from;
    std::string to;  // the value of a write, or the new value of a cas
  };
  struct Write {
    std::string value;
    std::size_t acknowledgement = 0;  // position in RunRecord::messages
  };

  void on_reply(std::uint32_t node, const Request& request, const boost::json::object& body);

  RunRecord& record_;
  std::map<std::pair<std::uint32_t, std::string>, Request> requests_;  // by node and msg_id
  std::map<std::string, Write> latest_;                                // by key
  // By node and key: the position in stale_replies, if the latest reply was stale.
  std::map<std::pair<std::uint32_t, std::string>, std::size_t> outstanding_;
};

// Whether the message at this position of RunRecord::messages is a stale reply. Logarithmic.
bool is_stale_reply(const RunRecord& record, std::size_t message);

// The stale reply that explains a wrong final read of a counter: the latest reply that the node had
// received for some key when it returned the wrong sum. nullptr if there is none.
const StaleReply* find_stale_cause(const RunRecord& record);

// Lines that name find_stale_cause() as the reason for the failure, with evidence and remedy. For a
// failed run of another workload, one line that counts the stale replies. Otherwise empty.
std::string stale_reply_reason(const RunRecord& record);

}  // namespace bruit::workbench::report
