#include "bruit/agent/program/keygen.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <stdexcept>

#include "bruit/agent/client/commands.h"
#include "bruit/agent/client/system_calls.h"
#include "bruit/mesh/mesh.h"

namespace bruit::agent {
namespace {

// The service of the package runs as a user of its own. getpwnam() does not work in a static
// program, so this reads the file of users.
bool has_service_user() {
  std::ifstream users("/etc/passwd");
  for (std::string line; std::getline(users, line);) {
    if (line.starts_with("bruit-agent:")) return true;
  }
  return false;
}

void warn_if_unreadable_for_service(const std::string& path) {
  std::error_code ignored;
  const bool is_for_service =
      std::filesystem::absolute(path, ignored).parent_path().filename() == "bruit-agent";
  if (::geteuid() != 0 || (!is_for_service && !has_service_user())) return;
  report(fmt::format(
      "warning: only root can read {0}, but the service runs as the user bruit-agent. Run: "
      "chgrp bruit-agent {0} && chmod g+r {0}",
      path));
}

}  // namespace

void print_key() {
  close_output_to_others(S_IRWXU | S_IRWXG);  // The service reads the secret through its group.
  print(mesh::generate_key() + "\n");
}

void create_key_file(const std::string& path) {
  const std::string line = mesh::generate_key() + "\n";
  const Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (file.get() < 0 && errno == EEXIST) {
    throw std::runtime_error(fmt::format(
        "{0} exists, and was not changed. To add a key to it, run: bruit-agent keygen >> {0}",
        path));
  }
  if (file.get() < 0) {
    throw std::runtime_error(fmt::format("cannot create {}: {}", path, last_error()));
  }
  if (write_whole(file.get(), line) && ::fsync(file.get()) == 0) {
    return warn_if_unreadable_for_service(path);
  }
  const std::string error = last_error();
  ::unlink(path.c_str());
  throw std::runtime_error(fmt::format("cannot write {}: {}", path, error));
}

}  // namespace bruit::agent
