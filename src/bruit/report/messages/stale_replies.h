// Marks the stale replies of seq-kv (warnings/programs/seq_kv_log.h) among the messages of a trace.
#pragma once

#include <boost/json/object.hpp>
#include <cstddef>
#include <string>

#include "bruit/report/run_record.h"
#include "bruit/workbench/warnings/programs/seq_kv_log.h"

namespace bruit::workbench::report {

// Follows the messages of a run, and appends the stale replies to RunRecord::stale_replies.
class StaleReplyFinder {
 public:
  // `record` outlives the finder.
  explicit StaleReplyFinder(RunRecord& record) : record_(record) {}

  // Call it for each message, in the order of sending, after adding it to RunRecord::messages.
  void on_sent(const boost::json::object& body);

 private:
  RunRecord& record_;
  StaleReplyDetector detector_;
};

// A line on the stale replies of a failed run; empty if there are none. A verdict may not name
// them, because they did not cause the failure or because an earlier release stored it.
std::string note_on_stale_replies(const RunRecord& record);

// Whether the message at this position of RunRecord::messages is a stale reply. Logarithmic.
bool is_stale_reply(const RunRecord& record, std::size_t message);

}  // namespace bruit::workbench::report
