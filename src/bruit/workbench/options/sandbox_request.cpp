#include "bruit/workbench/options/sandbox_request.h"

#include <fmt/format.h>

#include "bruit/basics/flag_error.h"
#include "bruit/sandbox/subnet.h"

namespace bruit::workbench {

std::vector<std::string> SandboxRequest::words() const {
  std::vector<std::string> given;
  if (has_server()) given = {"--server", server};
  if (shares_files) given.emplace_back("--shared-files");
  if (sockets) given.emplace_back("--sockets");
  if (!subnet.empty()) given.insert(given.end(), {"--subnet", subnet});
  if (check_repeat) given.emplace_back("--check-repeat");
  if (date) given.insert(given.end(), {"--date", format_date(*date)});
  if (keeps_payloads) given.emplace_back("--keep-payloads");
  return given;
}

std::optional<std::string> SandboxRequest::flag_given() const {
  const std::vector<std::string> given = words();
  return given.empty() ? std::nullopt : std::optional(given.front());
}

void SandboxRequest::expect_room_for(std::size_t nodes) const {
  const sandbox::Subnet addresses = subnet.empty() ? sandbox::Subnet() : sandbox::Subnet(subnet);
  if (!has_sockets() || nodes <= addresses.host_count_max()) return;
  throw FlagError(subnet.empty() ? words().front() : "--subnet",
                  fmt::format("the virtual network has only {} addresses, for {} nodes",
                              addresses.host_count_max(), nodes));
}

void SandboxRequest::apply_to(TestOptions& options) const {
  expect_room_for(options.load.nodes.size());
  EnvironmentOptions& environment = options.environment;
  environment.sockets = environment.sockets || has_sockets();
  environment.subnet = subnet;
  environment.server = server;
  environment.server_shares_files = shares_files;
  environment.keeps_payloads = keeps_payloads;
  environment.check_repeat = check_repeat;
  if (date) environment.date = date;
  environment.virtual_time = environment.virtual_time || flag_given().has_value();
}

}  // namespace bruit::workbench
