// The rules for a test with a HideOutage. Its controls have found why its load has failed
// (runs/outage_controls.h), and these rules say that in the user's terms.
#pragma once

#include <string>

#include "bruit/workbench/judge/application_findings.h"

namespace bruit::workbench {

// What the controls show if the load's failure is a finding, and otherwise an empty string.
std::string evidence_of_outage(const ApplicationFindings& verdict);

// Adds the warnings and the notes. Call it after the rules of the load and the check.
void judge_hidden_outage(ApplicationFindings& verdict);

}  // namespace bruit::workbench
