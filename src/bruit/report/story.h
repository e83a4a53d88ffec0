// Story: a small run message by message, for people.
//
//          0 ms  client -> n0    broadcast 0
//          1 ms  n0 -> client    broadcast_ok
//          1 ms  n0 -> n1        broadcast 0                LOST
//          1 ms  n0 -> n2        broadcast 0                LATE: arrives at 250 ms
//        250 ms  n2 <- n0        broadcast 0                LATE: sent at 1 ms
//        300 ms  kill n0
//
// Requests that start the nodes up are left out. Of a failed run there is the interval of its
// failure (failure.h), with the lines of the nodes' logs. Of another long run there are its
// beginning, its end and its faults. Messages between nodes that arrived are then left out, too,
// unless there is little else.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "bruit/report/run_record.h"
#include "bruit/workbench/record/named_operation.h"

namespace bruit::workbench::report {

// Whether a list has the log lines that only echo a message (echoes.h), or only their number.
enum class Echoes : std::uint8_t { hidden, shown };

// A part of a run. The times are inclusive, and are compared in whole milliseconds.
struct Selection {
  std::vector<std::uint32_t> nodes{};  // positions in RunRecord::nodes; empty for all
  std::optional<Duration> from{};
  std::optional<Duration> to{};
};

// At most `lines_most` lines, one event each, in the order in which things happened. The
// lines of what the verdict names are never left out.
std::string story_of(const RunRecord& record, std::size_t lines_most,
                     Echoes echoes = Echoes::hidden);
// The line that introduces it.
std::string title_of_story(const RunRecord& record);
// The same lines without a limit: all that the selected nodes sent, received and logged in the
// interval, and the faults that were in force.
std::string whole_story_of(const RunRecord& record, const Selection& selection = {},
                           Echoes echoes = Echoes::hidden);
// "n1 <- n0        copy value=1        LATE: sent at 100 ms"
std::string delivery_text(const RunRecord& record, const IrregularDelivery& delivery);
// ">> T1 = n0: read [0 3] -> ok (invoked at 40 ms)"
std::string marked_text(const NamedOperation& operation);

// Of a broadcast that lost values: what became of the worst of them, in a sentence. Empty if its
// messages do not tell.
std::string loss_in_words(const RunRecord& record);

}  // namespace bruit::workbench::report
