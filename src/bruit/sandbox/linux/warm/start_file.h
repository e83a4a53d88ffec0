// StartFile: the warm starts that the tests of a search share, as records in one file.
//
// The tests are separate processes of one build, and any of them may be killed at any time. A
// record counts once its header is written. The records begin anew when the file is full. Before
// them, the file has a table with the hashes of the keys that it has not admitted.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>

#include "bruit/sandbox/linux/platform.h"

namespace bruit::sandbox {

class RecordWriter {
 public:
  template <typename Value>
  void put(const Value& value) {
    static_assert(std::is_trivially_copyable_v<Value>);
    bytes_.append(reinterpret_cast<const char*>(&value), sizeof value);
  }
  void put_text(std::string_view text) {
    put(text.size());
    bytes_ += text;
  }
  // Returns where the caller must write the text.
  char* put_text_of_size(std::size_t size) {
    put(size);
    bytes_.resize(bytes_.size() + size);
    return &bytes_[bytes_.size() - size];
  }
  void reserve(std::size_t more) { bytes_.reserve(bytes_.size() + more); }
  const std::string& bytes() const { return bytes_; }

 private:
  std::string bytes_;
};

// It takes the values in the order in which they were put.
class RecordReader {
 public:
  // `owner` keeps the bytes valid.
  RecordReader(std::string_view bytes, std::shared_ptr<void> owner)
      : rest_(bytes), owner_(std::move(owner)) {}

  template <typename Value>
  Value take() {
    Value value;
    std::memcpy(static_cast<void*>(&value), take_bytes(sizeof value).data(), sizeof value);
    return value;
  }
  std::string_view take_text() { return take_bytes(take<std::size_t>()); }

 private:
  std::string_view take_bytes(std::size_t size);

  std::string_view rest_;
  std::shared_ptr<void> owner_;
};

class StartFile {
 public:
  static constexpr std::uint64_t size_max = std::uint64_t{1} << 30U;
  static constexpr std::uint64_t record_size_max = size_max / 4;

  explicit StartFile(std::string path) : path_(std::move(path)) {}

  // Returns the newest record with this key. No test can add one while the result exists.
  std::optional<RecordReader> find(std::string_view key) const;
  // Errors are ignored, because the program can always start as usual.
  void add(std::string_view key, const RecordWriter& record) const;
  // Whether a record with this key deserves the room. Once the file is nearly full, that holds only
  // for a key that has been asked for before.
  bool admits(std::string_view key) const;

 private:
  Descriptor open_locked(int operation) const;

  std::string path_;
};

}  // namespace bruit::sandbox
