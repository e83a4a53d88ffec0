// WarmStarts: the file in which the tests of a search store their tapes (sandbox/tapes.h).
//
// A tape has the environment of its programs. The file has no name, so only this user can
// open it, through /proc, and it ends with this process however that ends.
#pragma once

#include <cstdint>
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
  // Call this before a baseline run. A tape serves only one seed, so a large file begins anew with
  // another seed.
  void make_room_for(std::uint64_t seed);

 private:
  std::filesystem::path folder_;
  platform::Descriptor file_;
  std::uint64_t seed_ = 0;  // of the latest baseline run
};

}  // namespace bruit::workbench
