#include "bruit/cli/flags/complete_flags.h"

#include <CLI/Error.hpp>
#include <filesystem>

#include "bruit/checkers/model_remark.h"

namespace bruit::cli {
namespace {

bool& default_completeness() {
  static bool complete = true;
  return complete;
}

}  // namespace

void set_default_completeness(std::string_view invocation_name) {
  default_completeness() = std::filesystem::path(invocation_name).filename() != "maelstrom";
}

void add_complete_flags(CLI::App& command, bool& complete) {
  complete = default_completeness();
  CLI::Option* const on = command.add_flag_callback(
      "--complete", [&complete] { complete = true; },
      "Also check what Maelstrom ignores, such as an invented value or a key that has vanished. "
      "This is the default, unless the program is called as `maelstrom`");
  command
      .add_flag_callback(
          "--no-complete", [&complete] { complete = false; },
          "Give the verdict of Maelstrom's or Jepsen's checker, which accepts some wrong data")
      ->excludes(on);
}

void expect_models_with_rules(const std::string& models) {
  const std::string remark = workbench::remark_on_models(models);
  if (!remark.empty()) throw CLI::ValidationError("--consistency-models", remark);
}

}  // namespace bruit::cli
