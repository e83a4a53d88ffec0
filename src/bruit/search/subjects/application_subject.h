// The subject of a search in an application. Its pilot is its own test without faults, and its
// file says how a recovery is checked.
#pragma once

#include <memory>
#include <string>

#include "bruit/search/subjects/subject.h"
#include "bruit/search/trials.h"

namespace bruit::workbench {

// `plan.application` is set.
std::unique_ptr<SearchSubject> make_application_subject(const HuntPlan& plan);

// Why a test for which SearchSubject::is_fragile() holds cannot be used, with the output of its
// step.
std::string describe_fragile(const TestOutcome& pilot);

// What is only late must not read as lost. If the check of `test` has failed, this runs it once
// more with a long wait, and returns sentences on whether and when it passes. Otherwise it returns
// nothing.
std::string wait_for_check(Trials& trials, const HuntCase& test, const TestOutcome& outcome);

}  // namespace bruit::workbench
