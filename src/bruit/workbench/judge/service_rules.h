// The rules for the services of an application that exit, or do not start again.
#pragma once

#include "bruit/workbench/judge/application_findings.h"

namespace bruit::workbench {

void judge_exits(ApplicationFindings& verdict);
// Replaces the violations that only the move of a host has caused by one finding.
void judge_move(ApplicationFindings& verdict);
// Adds the note that counts all exits.
void note_restarts(ApplicationFindings& verdict);

}  // namespace bruit::workbench
