#include "bruit/cli/hints/missing_capabilities.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <vector>

#include "bruit/basics/phrases.h"
#include "bruit/sandbox/capabilities.h"
#include "bruit/terminal/screen.h"

namespace bruit::cli {
namespace {

std::optional<MissingCapabilities>& missing_in_hosts() {
  static std::optional<MissingCapabilities> missing;
  return missing;
}

}  // namespace

std::optional<MissingCapabilities> missing_capabilities() {
  const std::vector<std::string> names = sandbox::capabilities_that_root_lacks();
  if (names.empty()) return std::nullopt;
  return MissingCapabilities{
      .cause = fmt::format("bruit runs as root without the {} {}",
                           names.size() == 1 ? "capability" : "capabilities",
                           workbench::enumerate(names, names.size())),
      .remedy = fmt::format("In Docker or Podman, add `--cap-add {}`. See \"What the options "
                            "cost\" in docs/workbench/continuous-integration.md",
                            fmt::join(names, " --cap-add "))};
}

void note_start_of_hosts() { missing_in_hosts() = missing_capabilities(); }

void hint_at_missing_capabilities() {
  if (const auto& missing = missing_in_hosts()) {
    terminal::warn("note: {}, which may be the cause. {}. {}.\n", missing->cause,
                   MissingCapabilities::consequence, missing->remedy);
  }
}

}  // namespace bruit::cli
