// The control of a check that has passed only at a later attempt: the same test, whose first
// attempt begins at the time of that pass. It tells whether the time has made the check pass, or an
// earlier attempt, which may have cleared or repaired the data.
//
// In that attempt, bruit resends each request that meets an error which the passing attempt did not
// have. A write may then take effect twice. If the attempt fails after such a resend, two further
// controls have no fault. The resend is to blame if the check fails with exactly the same words
// when bruit sends those writes twice, and passes when it does not.
#pragma once

#include <atomic>
#include <filesystem>
#include <functional>

#include "bruit/workbench/engine/engine.h"
#include "bruit/workbench/nodes/processes/child_process.h"
#include "bruit/workbench/record/application_records.h"

namespace bruit::workbench {

// Whether the verdict on this test of an application depends on the control.
bool needs_check_control(const TestOptions& options, const ApplicationRecord& record);

// Sets `control_check` of the record, unless the control ends before its check, and
// `has_control_written_twice`. `folder` gets the logs, and is kept only for a failure that is not
// excused. The other arguments are those of run_sandboxes().
void run_check_control(TestOptions options, ApplicationRecord& record, const Program& program,
                       const std::filesystem::path& folder,
                       const std::function<void(const Progress&)>& on_progress,
                       const std::atomic<bool>* stop);

}  // namespace bruit::workbench
