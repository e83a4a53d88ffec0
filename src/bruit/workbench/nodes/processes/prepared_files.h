// PreparedFiles: the files that the `prepare` of each service has left, from which its host starts.
//
// The command runs in a sandbox of its own, alone and with a fixed seed. The tests of a search
// share the result, and any other test runs the command itself, and so gets the same files.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "bruit/sandbox/sandbox.h"
#include "bruit/workbench/options/application.h"

namespace bruit::workbench {

class PreparedFiles {
 public:
  // `run_folder` is used unless the test belongs to a search. `application` outlives the object.
  PreparedFiles(const Application& application, const std::filesystem::path& run_folder);
  ~PreparedFiles();
  PreparedFiles(const PreparedFiles&) = delete;
  PreparedFiles& operator=(const PreparedFiles&) = delete;

  // The sandbox of the command, which this completes with its seed, its clock and its output.
  struct Preparation {
    sandbox::Sandbox::Options sandbox;
    sandbox::NetworkOptions network;  // No other host has power.
    Date date;                        // of the test
    std::function<bool()> should_stop;
    std::string shared_volumes;  // as in ServiceFiles. They become what the command has left.
  };
  struct Result {
    std::vector<sandbox::Incident> incidents;
    std::vector<std::string> inputs;  // as in sandbox::OutsideFiles
  };
  // Runs the command unless a test has done so. It leaves files in the host's directory. Throws
  // std::runtime_error with a message for people.
  Result prepare(Preparation preparation) const;
  // For Sandbox::Host::prepared_files.
  std::string archive_of(std::uint32_t host) const;

 private:
  Result run(Preparation preparation, const std::string& archive) const;

  const Application& application_;
  std::filesystem::path folder_;
};

// Hands the directories of the prepared hosts of a run that has ended to later tests, which then
// unpack only the files that it has changed. `folder` is SearchCache::prepared_files.
void keep_spare_files(const std::filesystem::path& run_folder, const std::filesystem::path& folder);

}  // namespace bruit::workbench
