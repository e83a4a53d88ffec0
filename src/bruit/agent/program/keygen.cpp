#include "bruit/agent/program/keygen.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <stdexcept>

#include "bruit/agent/client/system_calls.h"
#include "bruit/mesh/mesh.h"

namespace bruit::agent {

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
  errno = ENOSPC;  // a short write sets none
  if (::write(file.get(), line.data(), line.size()) == std::ssize(line) &&
      ::fsync(file.get()) == 0) {
    return;
  }
  const std::string error = last_error();
  ::unlink(path.c_str());
  throw std::runtime_error(fmt::format("cannot write {}: {}", path, error));
}

}  // namespace bruit::agent
