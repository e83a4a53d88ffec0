// The reports of Go's race detector and of the sanitizers of GCC and clang in the logs of programs.
// By default most of these tools let the program continue, and bruit kills it before it can exit
// with their status.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "bruit/workbench/trace/event_log.h"

namespace bruit::workbench {

class SanitizerReports final : public EventLog {
 public:
  struct Report {
    std::uint32_t node = 0;
    LogSource source = LogSource::node;
    // The same in every run: "WARNING: DATA RACE", "ERROR: AddressSanitizer: heap-use-after-free".
    std::string heading{};
  };

  void on_log_line(std::uint32_t node, LogOrigin origin, std::string_view line, Time now) override;

  const std::optional<Report>& first() const { return first_; }
  // Quotes the first report, which must exist, and names the other nodes that have one.
  std::string describe(std::span<const std::string> nodes) const;

 private:
  std::optional<Report> first_;
  std::size_t count_ = 0;
  std::set<std::uint32_t> other_nodes_;
};

}  // namespace bruit::workbench
