// Finds the messages that only repeat what their sender has already said.
#pragma once

#include "bruit/report/run_record.h"

namespace bruit::workbench::report {

// Sets Message::is_heartbeat. A heartbeat is a message between nodes with the same body and the
// same fate as the previous one of its type on its link, apart from msg_id and in_reply_to. A
// single repetition is none, since a second vote or a second reply may be the bug. No message is
// interpreted, so a series of retransmissions counts too. A reply is a heartbeat only if its
// request is one.
//
// A message that is overtaken by one outside its series is outdated when it arrives, so it is no
// heartbeat. Nor is the first late message of a series. Call find_late_deliveries() first.
void mark_heartbeats(RunRecord& record);

}  // namespace bruit::workbench::report
