// Finds the messages that arrived late, out of order or twice. Only the trace is consulted, so the
// result does not depend on which fault or latency was the cause.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "bruit/report/run_record.h"

namespace bruit::workbench::report {

// Completes RunRecord::irregular_deliveries, in which the reader of the trace has put the copies
// and the overtaken messages. O(n log n) in the messages.
//
// The usual latency of a link is the median of its messages that no fault can have delayed, and at
// least the run's --latency. A message is late if it took 5 ms longer than 1.5 times that latency.
// The factor is 2 for uniform latencies and 4 for exponential ones. A message for a paused node is
// delivered when that node resumes.
void find_late_deliveries(RunRecord& record);

// Those of the message at this position, in the order of arrival. Logarithmic.
std::span<const IrregularDelivery> irregular_deliveries_of(const RunRecord& record,
                                                           std::size_t message);

// Whether a reader who adds the run's --latency to the time of sending would misjudge the arrival.
bool has_other_latency(const RunRecord& record, const Message& message);

// "LATE", "OUT OF ORDER", "LATE, OUT OF ORDER" or "DUPLICATED".
std::string mark_of(const IrregularDelivery& delivery);
// For the line of the sending: "LATE: arrives at 877 ms". Empty for a regular message.
std::string describe_arrivals(const RunRecord& record, std::size_t message);
// For the line of the arrival: "OUT OF ORDER: sent at 100 ms, overtaken by copy of 300 ms".
std::string describe_delivery(const RunRecord& record, const IrregularDelivery& delivery);
// "877 ms", rounded down as in the first column of a list of events.
std::string listed_time(Duration time);

}  // namespace bruit::workbench::report
