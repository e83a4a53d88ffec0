// Finds the log lines that only echo a message, as Maelstrom's libraries write them:
//
//     2026/01/02 15:04:05 Received {c1 n0 {"type":"read","msg_id":1}}
//     Sent {:dest=>"c1", :src=>"n0", :body=>{:type=>"read_ok", :in_reply_to=>1}}
#pragma once

#include <vector>

#include "bruit/report/run_record.h"

namespace bruit::workbench::report {

// For each line of RunRecord::log: whether it is an echo, or a part of one with several lines.
//
// No language's syntax is parsed. An entry is an echo if it names the type of a message that its
// node sent or received at about that time, and each of its words and numbers occurs in that
// message. Timestamps, the envelope, and words such as "Received" do not count. Any other word
// keeps the entry visible. Linear in the log, with a bounded number of candidates for each entry.
//
// In an application, the echoes are the lines of an access log for requests that have succeeded:
//
//     10.77.0.1 - - [03/Jan/2027 04:00:00] "POST /order HTTP/1.1" 200 -
std::vector<bool> find_echoes(const RunRecord& record);

}  // namespace bruit::workbench::report
