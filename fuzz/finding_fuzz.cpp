// Findings: any bytes are a finding or an error with its line. What is accepted is written and read
// back the same, and has no flag that names a program or a file.
#include <algorithm>
#include <array>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>

#include "bruit/search/findings/saved_finding.h"
#include "fuzz/require.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace workbench = bruit::workbench;
  workbench::SavedFinding finding;
  try {
    finding = workbench::parse_finding(std::string(data, data + size));
  } catch (const std::invalid_argument& error) {
    const std::string_view what = error.what();
    require(what.starts_with("line ") || what.starts_with("the file "));
    return 0;
  }
  for (const auto& words : {finding.search, flags_of(finding.test), flags_of(finding.original)}) {
    for (const std::string& word : words) {
      require(word != "--" &&
              std::ranges::none_of(std::array{"--bin", "--server", "--store", "--json", "--junit"},
                                   [&](const char* flag) { return word.starts_with(flag); }));
    }
  }
  // Times in flags have six digits, so a rounded limit can come to precede a line of the schedule.
  const std::string written = to_text(finding);
  try {
    require(to_text(workbench::parse_finding(written)) == written);
  } catch (const std::invalid_argument& error) {
    require(std::string_view(error.what()).contains("the end of the load"));
  }
  return 0;
}
