// ApplicationDraft: what `bruit init` has learned of a project, and the application file for it.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "bruit/application/init/references.h"
#include "bruit/workbench/options/application.h"

namespace bruit::application {

struct ServiceDraft {
  std::string name;
  std::string comment{};  // one line of our own
  std::string prepare{};
  std::string command{};
  Variables environment{};
  std::vector<workbench::PortMapping> ports{};
  std::vector<std::string> aliases{};
  std::uint32_t replicas = 1;
  bool restarts = false;                        // under Compose
  std::optional<std::uint16_t> awaited_port{};  // `setup` waits until it accepts connections.
  bool is_job = false;
  std::string health_check{};
  std::vector<std::string> dependencies{};  // by their names in the draft
  std::vector<workbench::VolumeMount> volumes{};
  // With an image, its keys take the place of `prepare`, `command` and `health_check`.
  std::optional<workbench::HostImage> image{};
  std::string stop_signal{};
};

struct ApplicationDraft {
  std::filesystem::path directory;  // of the project
  bool uses_images = false;
  std::optional<ServiceDraft> steps{};  // their image and their volumes, if they have an image
  std::set<std::string> built_images{};
  std::set<std::string> pulled_images{};
  bool lacks_an_image = false;  // A service was left out, because only its image could run it.
  std::vector<ServiceDraft> services{};
  Variables environment{};
  std::string check{};                  // empty if the source has none
  Variables environment_of_check{};     // for a check that is only a guess
  std::vector<std::string> left_out{};  // Each is a sentence.
  std::vector<std::string> guesses{};   // likewise
  std::set<std::string> missing_programs{};
  References references{};        // of the marks in its variables and in the words of its images
  bool may_start_slowly = false;  // A health check allows more time than usual.

  // Returns a free and valid name for a service, which is `wanted` if that is possible.
  std::string name_for(const std::string& wanted);
  // Removes the variables that an application file cannot have, and lists them.
  void drop_refused(Variables& variables, const std::string& whose);
  // Notes each program of a shell command that this machine lacks. `working_directory` is relative
  // to the project.
  void expect_programs_of(const std::string& command,
                          const std::filesystem::path& working_directory = ".");
};

// As the key `volumes` has it.
std::string text_of_volume(const workbench::VolumeMount& volume);
// The health check of a service that is ready when it accepts connections.
std::string probe_of_port(std::uint16_t port);
bool is_installed(const std::string& program);
// The shell command with these variables set for it alone.
std::string with_variables(const Variables& variables, const std::string& command);

// The usual command that runs the tests of the project; empty if it has no known kind.
std::string guess_check(const ApplicationDraft& draft);
// `source` names the file from which the draft was made, and is empty for a template.
std::string to_toml(const ApplicationDraft& draft, const std::string& source);

}  // namespace bruit::application
