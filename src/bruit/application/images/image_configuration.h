// ImageConfiguration: what bruit reads of the JSON that config.md of the OCI image specification
// describes, and of Docker's `Healthcheck` and `Shell`.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace bruit::application {

struct ImageConfiguration {
  std::string system;               // "linux"
  std::string architecture;         // "amd64"
  std::vector<std::string> layers;  // the digests of the uncompressed layers, as "sha256:..."
  std::vector<std::string> entrypoint;
  std::vector<std::string> command;
  std::vector<std::string> health_check;  // its words, as with_shell() takes them; may be empty
  std::vector<std::string> shell;         // the words before a command that is one text
  std::vector<std::string> environment;   // NAME=value
  std::vector<std::string> volumes;
  std::string user;
  std::string directory;
  std::string stop_signal;
};

// These two throw std::runtime_error with a text that begins with "it" or "its".
ImageConfiguration parse_image_configuration(std::string_view json);
void expect_image_for_this_machine(const ImageConfiguration& configuration);

}  // namespace bruit::application
