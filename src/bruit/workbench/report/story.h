// Story: a small run message by message, for people.
//
//          0 ms  client -> n0    broadcast 0
//          1 ms  n0 -> client    broadcast_ok
//          1 ms  n0 -> n1        broadcast 0                LOST
//        300 ms  kill n0
//
// Requests that start the nodes up are left out. Of a failed run there is the interval of its
// failure (failure.h), with the lines of the nodes' logs. Of another long run there are its
// beginning, its end and its faults. Messages between nodes that arrived are then left out, too,
// unless there is little else.
#pragma once

#include <cstddef>
#include <string>

#include "bruit/workbench/engine/named_operation.h"
#include "bruit/workbench/report/run_record.h"

namespace bruit::workbench::report {

// At most `lines_most` lines, one event each, in the order in which things happened. The
// lines of what the verdict names are never left out.
std::string story_of(const RunRecord& record, std::size_t lines_most);
// The line that introduces it.
std::string title_of_story(const RunRecord& record);
// The same lines without a selection: all messages, faults and log lines of the record.
std::string whole_story_of(const RunRecord& record);
// ">> T1 = n0: read [0 3] -> ok (invoked at 40 ms)"
std::string marked_text(const NamedOperation& operation);

// Of a broadcast that lost values: what became of the worst of them, in a sentence. Empty if its
// messages do not tell.
std::string loss_in_words(const RunRecord& record);

}  // namespace bruit::workbench::report
