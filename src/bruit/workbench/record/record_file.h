// record.json: a TestRecord in the directory of its run. This module's README describes the format.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include "bruit/workbench/record/test_record.h"

namespace bruit::workbench {

inline constexpr std::string_view record_file_name = "record.json";

// It omits Observations::clients and ApplicationObservations::log_lines, which follow from the
// history and the timed log of the run.
std::string to_json(const TestRecord& record);
// It has those too. A test sends this form to its search.
std::string to_complete_json(const TestRecord& record);
// Reads either form. Returns nothing if the text is damaged, or has a later version.
std::optional<TestRecord> parse_record(std::string_view text);
// The same for the file of a run, which may also be missing.
std::optional<TestRecord> read_record_file(const std::filesystem::path& run);

}  // namespace bruit::workbench
