// Batch: changes that a member accepts together or not at all, and the spaces of topics.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace bruit::mesh {

// Topics of one name in different spaces are unrelated. Calls that name no space use space 0, and
// never see the values of another. A space is at most 254.
using Space = std::uint8_t;
// Selects every space for reading, together with `all_topics`.
inline constexpr Space all_spaces = 255;

// The topics, payloads, keys and their values of one batch have at most this many bytes. Several
// published values must also fit into half of Options::retain_bytes, counted as there.
inline constexpr std::size_t batch_size_max = std::size_t{4} << 20;

namespace detail {
class Engine;
}  // namespace detail

// A value type for Mesh::commit(), which checks the limits.
class Batch {
 public:
  // Copies a value, and returns its index in PublishResult::cursors.
  std::size_t publish(std::string_view topic, std::string_view bytes, Space space = 0);
  // Copies a write of a key, which expires after `ttl`. key_value.h has the limits.
  void set(std::string_view key, std::string_view value,
           std::optional<std::chrono::nanoseconds> ttl = {}, Space space = 0);
  void erase(std::string_view key, Space space = 0);
  // Sets the time to live of the key's present value, or removes it. This *touch* carries no value,
  // so it never undoes a concurrent write or delete. It does nothing if the key is absent.
  void expire(std::string_view key, std::optional<std::chrono::nanoseconds> ttl, Space space = 0);
  // Makes the batch complete after this member's pending writes of keys, and fail if they do. A
  // batch that writes a key does that in any case.
  void await_pending_keys() { awaits_keys_ = true; }
  // Moves the writes of keys from `other` behind those of this batch.
  void take_key_writes(Batch& other);

  std::size_t values() const { return values_.size(); }
  std::size_t key_writes() const { return keys_.size(); }  // including the deletes and touches
  // Counted as in batch_size_max.
  std::size_t bytes() const { return bytes_; }
  // Whether it writes keys or awaits them.
  bool has_keys() const { return !keys_.empty() || awaits_keys_; }
  bool empty() const { return values_.empty() && !has_keys(); }
  // Keeps the memory for the next use.
  void clear();

 private:
  friend class detail::Engine;

  struct Publish {
    Space space;
    std::size_t topic_size, payload_size;
    std::size_t stored_size;
  };

  struct KeyWrite {
    Space space;
    std::size_t key_size;
    std::optional<std::size_t> value_size;  // nothing in a delete or a touch
    std::optional<std::chrono::nanoseconds> ttl;
    bool is_touch = false;
  };

  std::vector<Publish> values_;
  std::vector<KeyWrite> keys_;
  std::string written_;  // the key and the value of each of `keys_`, one after the other
  std::string stored_;   // the values as the log stores them, one after the other
  std::size_t bytes_ = 0;
  bool awaits_keys_ = false;
};

}  // namespace bruit::mesh
