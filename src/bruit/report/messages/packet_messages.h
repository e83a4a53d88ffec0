// Makes the packets of an application the messages of its record.
#pragma once

#include <optional>
#include <span>

#include "bruit/report/run_record.h"
#include "bruit/workbench/record/packet_records.h"

namespace bruit::workbench::report {

// Replaces the messages, which only start the steps, by requests, replies and datagrams, whose type
// is their first words, and by refused, reset and unanswered connections. Of more than
// `bounds.messages`, those around the first fault are kept. It follows the reading of the trace and
// of the log. `race` has the two requests that get a PacketDetail::Role.
void replace_messages_by_packets(std::span<const PacketRecord> packets, const Bounds& bounds,
                                 RunRecord& record,
                                 const std::optional<SegmentObservations::Race>& race = {});

}  // namespace bruit::workbench::report
