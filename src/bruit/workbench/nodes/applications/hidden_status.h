// Finds a pipeline that passes although its commands fail, because the shell takes the status of
// the last one. `pipefail` is no general cure: dash lacks it, and it fails `curl | grep -q x` by
// SIGPIPE.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace bruit::workbench {

// Returns the name of the first filter that always succeeds and ends a pipeline of the script, such
// as "tee". These pipelines do not count: those in quotes, in substitutions or in the background,
// those before `|| true` or after `set -o pipefail`, and those whose output file a later command
// names.
std::optional<std::string> find_filter_that_hides_status(std::string_view script);

}  // namespace bruit::workbench
