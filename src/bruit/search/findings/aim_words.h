// The aims of a test as the line "aim" of a finding, which is one line of ASCII:
//
//     reply                                        a node, just after it has acknowledged a change
//     torn-write 300 load fsync() log              a sync of a pilot that sends 300 changes
//     kill 32 change load write() log              a change of a file, likewise
//     pause packet api db>api ok                   an application: the kind, place, service, group
//     kill again api 2000000 pause packet api ...  a second fault, its delay in ns, and the first
#pragma once

#include <span>
#include <string>
#include <vector>

#include "bruit/search/aims/aim.h"

namespace bruit::workbench {

// `aims` is not empty.
std::string to_text(std::span<const Aim> aims);
// `scenario` is that of the test, whose first crash is the kind of "reply". Returns none if the
// words name nothing that a search has.
std::vector<Aim> parse_aims(const std::string& text, const Scenario& scenario);

}  // namespace bruit::workbench
