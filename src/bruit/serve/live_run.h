// A simulation for the live page: all that it draws of a run.
//
// A run is a function of its options and its schedule. So the page needs no session: to cut a link
// at 8.25 s it adds a line to the schedule and asks again, and what was before that moment comes
// out the same. Rewinding is drawing an earlier moment.
#pragma once

#include <cstddef>
#include <string>

#include "bruit/serve/live_request.h"
#include "bruit/simulator/simulation.h"

namespace bruit::serve {

// What a browser can draw. A film ends there; the figures are those of the whole run.
inline constexpr std::size_t film_messages_max = 200'000;
// What can be simulated in a second or two.
inline constexpr std::size_t live_messages_max = 3'000'000;
// Links that are cut or stalled, told again with each fault: enough for two minutes of all faults
// among a hundred nodes, several times.
inline constexpr std::size_t live_broken_links_max = 1'000'000;

// Runs it. All times are whole microseconds since the load began:
//
//     {"nodes": ["n0", ...], "load_us": N, "end_us": N, "schedule": "...",
//      "omitted_faults": ["...", ...],                 as in LiveRequest
//      "command": "bruit sim ...",                     for a shell; it repeats the run
//      "film_us": N,                                   up to here "messages" are complete
//      "messages": {"sent": [...], "ended": [...], "from": [...], "to": [...], "type": [...],
//                   "values": [...], "lost": [...]},   ended: arrived or lost, -1 if neither
//      "types": ["gather", ...],                       which "type" counts
//      "values": [{"text": "0", "node": 3, "at": N}, ...],           as they were broadcast
//      "visible": {"at": [...], "node": [...], "value": [...]},      in order of time
//      "crashes": {"at": [...], "node": [...]},        each takes all values from its node
//      "faults": [{"at": N, "text": "...", "cut": [[0, 1], ...], "stalled": [...],
//                  "dead": [...], "frozen": [...]}],
//      "figures": {...}}                              with the verdict of `bruit sim`
//
// Throws LiveRequestError if there are more messages or broken links than the limits above.
std::string run_live(const LiveRequest& options);

}  // namespace bruit::serve
