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
  bool restarts = false;                       // under Compose
  std::vector<std::uint16_t> awaited_ports{};  // `setup` waits until one accepts connections.
  bool is_port_known = false;                  // That is the port of a database, and no guess.
  bool is_job = false;
  std::string health_check{};
  std::vector<std::string> dependencies{};       // by their names in the draft
  std::set<std::string> started_dependencies{};  // Of those, it needs only the start of these.
  std::vector<workbench::VolumeMount> volumes{};
  // With an image, its keys take the place of `prepare`, `command` and `health_check`.
  std::optional<workbench::HostImage> image{};
  std::string stop_signal{};
};

struct ApplicationDraft {
  std::filesystem::path directory;               // of the project
  std::vector<std::filesystem::path> sources{};  // the files that it was made from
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
  // Lists the ports for which `setup` waits among the guesses. Call it when it has all services.
  void list_awaited_ports();
  // Notes each program of a shell command that this machine lacks. `working_directory` is relative
  // to the project.
  void expect_programs_of(const std::string& command,
                          const std::filesystem::path& working_directory = ".");
};

// As the key `volumes` has it.
std::string text_of_volume(const workbench::VolumeMount& volume);
// The health check of a service that is ready when one of its ports accepts connections.
std::string probe_of_ports(const std::vector<std::uint16_t>& ports);
// As in "80 or 443".
std::string text_of_ports(const std::vector<std::uint16_t>& ports);
bool is_installed(const std::string& program);
// The shell command that runs the words with these variables. No shell stands between the two,
// because it might drop a variable with a dot in its name.
std::string with_variables(const Variables& variables, const std::vector<std::string>& words);

// The usual command that runs the tests of the project; empty if it has no known kind.
std::string guess_check(const ApplicationDraft& draft);
// The names of its sources, fit to be shown. It is empty for a template.
std::string names_of_sources(const ApplicationDraft& draft);
std::string to_toml(const ApplicationDraft& draft);

}  // namespace bruit::application
