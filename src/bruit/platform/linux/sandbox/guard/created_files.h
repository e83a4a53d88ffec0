// CreatedFiles: the real files that the programs of one invocation of bruit have created.
//
// The tests of a search are processes of their own, which append to one ledger. A time of birth
// alone would not do: an editor that saves a file gives it a new one, and so does the overlay of a
// container that copies it up.
#pragma once

#include <array>
#include <cstdint>
#include <filesystem>
#include <set>
#include <string>

#include "bruit/platform/descriptor.h"

namespace bruit::platform::sandbox {

// Its functions throw std::runtime_error if the ledger cannot be used.
class CreatedFiles {
 public:
  explicit CreatedFiles(std::string ledger);

  // Keep the result open from before the creation of a file until add(). Another test could
  // otherwise find that file unlisted. Do not call contain() meanwhile.
  Descriptor lock() const;
  // Other tests learn of the file only if `is_visible_to_others`.
  void add(const Descriptor& file, bool is_visible_to_others);
  bool contain(const Descriptor& file);
  // Creates and adds the missing directories of an absolute path, as far as the user may.
  void make_directories(const std::filesystem::path& path);

 private:
  // The device, the inode and the time of birth, which tells a reused inode from the original.
  using Identity = std::array<std::uint64_t, 4>;
  static Identity identity_of(const Descriptor& file);

  std::string path_;
  Descriptor ledger_;
  off_t read_bytes_ = 0;  // `known_` has all entries before this offset.
  std::set<Identity> known_;
};

}  // namespace bruit::platform::sandbox
