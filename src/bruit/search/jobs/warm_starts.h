// WarmStarts: the file in which the tests of a search store their started programs.
//
// A stored process has the environment in its memory. The file has no name, so only this user can
// open it, through /proc, and it ends with this process however that ends.
#pragma once

#include <filesystem>
#include <string>

#include "bruit/platform/descriptor.h"

namespace bruit::workbench {

class WarmStarts {
 public:
  WarmStarts() = default;
  // There are none if `folder` cannot have the file.
  explicit WarmStarts(const std::filesystem::path& folder);

  // As the tests can open it; empty if there are no warm starts.
  std::string path() const;

 private:
  platform::Descriptor file_;
};

}  // namespace bruit::workbench
