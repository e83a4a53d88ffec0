// SandboxRequest: --sockets, --server and the other choices that imply virtual time, as the user of
// a test or a search has made them.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench {

// EnvironmentOptions describes the fields.
struct SandboxRequest {
  std::string server{};
  bool shares_files = false;
  bool sockets = false;
  std::string subnet{};
  bool check_repeat = false;
  std::optional<Date> date{};
  bool keeps_payloads = false;

  bool has_server() const { return !server.empty(); }
  bool has_private_files() const { return has_server() && !shares_files; }
  bool has_sockets() const { return sockets || has_server() || !subnet.empty(); }
  // Its flags, for a command that a user reads.
  std::vector<std::string> words() const;
  // The first of them, for an error.
  std::optional<std::string> flag_given() const;

  // Both throw FlagError if the virtual network has too few addresses for the nodes.
  void expect_room_for(std::size_t nodes) const;
  void apply_to(TestOptions& options) const;
};

}  // namespace bruit::workbench
