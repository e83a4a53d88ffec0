// TapeFile: the one file in which the tests of a search share their tapes.
//
// The tests are separate processes of one build, and any of them may be killed at any time. The
// file begins with a table of entries by key. Records follow it, never change, and count only once
// an entry refers to them. Errors are not reported, because a program can always start as usual.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <string_view>

#include "bruit/sandbox/linux/platform.h"
#include "bruit/sandbox/record.h"

namespace bruit::sandbox {

class TapeFile {
 public:
  struct Place {
    off_t offset = 0;
    std::size_t size = 0;  // 0 if there is no record
  };
  struct Entry {
    std::size_t hash = 0;  // of its key
    Place record{};
    std::uint32_t sightings = 0;                                             // of the key
    std::uint32_t failures = 0;                                              // of its records
    std::uint32_t segments_max = std::numeric_limits<std::uint32_t>::max();  // that may be played
  };

  explicit TapeFile(const std::string& path);

  // Returns the entry after the change. No other test changes an entry meanwhile.
  Entry update(std::string_view key, const std::function<void(Entry&)>& change = {}) const;
  // Returns nothing if the file or its disk has no room.
  std::optional<Place> append(std::string_view bytes) const;
  std::optional<RecordReader> read(Place place) const;
  bool is_half_full() const;

 private:
  Descriptor file_;
};

}  // namespace bruit::sandbox
