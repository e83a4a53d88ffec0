// Makes the packets of an application the messages of its record.
#pragma once

#include <istream>

#include "bruit/workbench/report/run_record.h"

namespace bruit::workbench::report {

// Replaces the messages, which only start the steps, by those that a packets.log (traffic_log.h)
// shows between different hosts: requests, replies and datagrams, whose type is their first words,
// and refused, reset and unanswered connections. That file has only the time of a packet's arrival
// or loss, so a message takes no time. Of more than `bounds.messages`, those around the first fault
// are kept. Damaged lines are skipped. It follows the reading of the trace and of the log.
void replace_messages_by_packets(std::istream& packets, const Bounds& bounds, RunRecord& record);

}  // namespace bruit::workbench::report
