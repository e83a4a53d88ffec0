// ServiceFiles: whether the services of a test have private files, and what the test reports of
// them.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "bruit/platform/sandbox.h"
#include "bruit/workbench/basics/application_records.h"
#include "bruit/workbench/options/application.h"

namespace bruit::workbench {

class ServiceFiles {
 public:
  // keep() copies so much of each host, the smallest files first.
  static constexpr std::uint64_t kept_bytes_max = std::uint64_t{64} << 20U;

  // `why_no_namespaces` is set if the hosts have none. It creates the shared directories that are
  // missing. `application` outlives the object. Throws std::system_error.
  ServiceFiles(const Application& application, const std::optional<std::string>& why_no_namespaces);

  // The steps keep the real files, so that reports and the caches of their runners work as usual.
  std::optional<platform::PrivateFiles> of_host(std::uint32_t host) const {
    return host == step_host ? std::nullopt : files_;
  }
  PrivateFilesRecord record(const platform::Tracer& tracer) const;
  // Copies what each service has written to NAME.written in `folder`. Errors are ignored.
  void keep(const platform::Tracer& tracer, const std::filesystem::path& folder) const;

 private:
  std::vector<std::string> describe_unshared(const platform::Tracer& tracer) const;
  std::string describe_cold_caches(const platform::Tracer& tracer) const;

  const Application& application_;
  std::optional<platform::PrivateFiles> files_;
  std::string why_shared_;
};

}  // namespace bruit::workbench
