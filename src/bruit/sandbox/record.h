// Plain values as bytes, for the processes of one build.
#pragma once

#include <cstddef>
#include <cstring>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "bruit/core/check.h"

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
  template <typename Value>
  void put_list(const std::vector<Value>& values) {
    static_assert(std::is_trivially_copyable_v<Value>);
    put_text({reinterpret_cast<const char*>(values.data()), values.size() * sizeof(Value)});
  }
  const std::string& bytes() const { return bytes_; }

 private:
  std::string bytes_;
};

// It takes the values in the order in which they were put.
class RecordReader {
 public:
  // `owner` keeps the bytes valid.
  explicit RecordReader(std::string_view bytes = {}, std::shared_ptr<void> owner = {})
      : rest_(bytes), owner_(std::move(owner)) {}

  template <typename Value>
  Value take() {
    Value value;
    std::memcpy(static_cast<void*>(&value), take_bytes(sizeof value).data(), sizeof value);
    return value;
  }
  std::string_view take_text() { return take_bytes(take<std::size_t>()); }
  template <typename Value>
  std::vector<Value> take_list() {
    const std::string_view bytes = take_text();
    std::vector<Value> values(bytes.size() / sizeof(Value));
    bytes.copy(reinterpret_cast<char*>(values.data()), bytes.size());
    return values;
  }
  std::string_view rest() const { return rest_; }

 private:
  std::string_view take_bytes(std::size_t size) {
    BRUIT_CHECK(size <= rest_.size());
    const std::string_view bytes = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return bytes;
  }

  std::string_view rest_;
  std::shared_ptr<void> owner_;
};

}  // namespace bruit::sandbox
