// What the hosts of a test (sandbox.h) have used outside their own directories.
#pragma once

#include <string>
#include <vector>

namespace bruit::sandbox {

struct OutsideFiles {
  // The absolute paths of the files that a program has read or executed, and that none has changed.
  // It has no caches.
  std::vector<std::string> inputs;
  std::vector<std::string> warm_programs;  // the name of its host for each tape that has begun
};

}  // namespace bruit::sandbox
