// Reads the packets of a run that has no record.json, as those of releases 0.7 and 0.8.
#pragma once

#include <istream>
#include <vector>

#include "bruit/report/run_record.h"
#include "bruit/workbench/record/packet_records.h"

namespace bruit::workbench::report {

// Those of a packets.log (traffic_log.h) between different hosts. That file has only the time of a
// packet's arrival or loss, so a packet takes no time. Damaged lines are skipped. The times of the
// record's log are rounded as those of the file are.
std::vector<PacketRecord> read_packet_log(std::istream& in, RunRecord& record);

}  // namespace bruit::workbench::report
