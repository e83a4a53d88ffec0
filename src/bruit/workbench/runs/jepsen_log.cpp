#include "bruit/workbench/runs/jepsen_log.h"

#include <fmt/format.h>

#include "bruit/checkers/history/results_text.h"
#include "bruit/checkers/history/store.h"

namespace bruit::workbench {
namespace {

std::string jepsen_log_prefix(std::chrono::system_clock::time_point time) {
  const std::string stamp = store_timestamp(time);  // 20261121T044930.123Z
  return fmt::format("{}-{}-{} {}:{}:{},{}{{GMT}}\tINFO\t[jepsen test runner] jepsen.core: ",
                     stamp.substr(0, 4), stamp.substr(4, 2), stamp.substr(6, 2), stamp.substr(9, 2),
                     stamp.substr(11, 2), stamp.substr(13, 2), stamp.substr(16, 3));
}

}  // namespace

std::string_view closing_line(Validity validity) {
  switch (validity) {
    case Validity::valid:
      return "Everything looks good! ヽ(‘ー`)ノ";
    case Validity::invalid:
      return "Analysis invalid! (ﾉಥ益ಥ）ﾉ ┻━┻";
    case Validity::unknown:
      break;
  }
  return "Errors occurred during analysis, but no anomalies found. ಠ~ಠ";
}

std::string jepsen_log(std::string_view command_line, const Edn& results, Validity validity,
                       std::chrono::system_clock::time_point began,
                       std::chrono::system_clock::time_point ended) {
  std::string log;
  if (!command_line.empty()) {
    log = fmt::format("{}Command line:\n{}\n", jepsen_log_prefix(began), command_line);
  }
  return log + fmt::format("{}{}\n\n{}\n", jepsen_log_prefix(ended), results_edn(results),
                           closing_line(validity));
}

}  // namespace bruit::workbench
