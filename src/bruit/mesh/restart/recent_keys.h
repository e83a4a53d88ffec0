// RecentKeys: the names of the keys that have changed while the restart window is open, for the
// watches that begin in it. At a stop it also collects the changes that watches are still owed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "bruit/core/feed/restart_window.h"
#include "bruit/mesh/restart/restart_record.h"

namespace bruit::mesh::detail {

class RecentKeys {
 public:
  // The latest change of a key.
  struct Change {
    std::uint64_t number = 0;  // at most latest_number()
    bool is_expiry = false;
    core::Sending sending = core::Sending::not_sent;
  };
  // By name_of(). No entry is ever erased, so iterators stay valid.
  using Changes = std::map<std::string, Change>;

  static std::string name_of(Space space, std::string_view key);
  static std::string_view key_of(std::string_view name) { return name.substr(1); }

  explicit RecentKeys(bool is_open) : is_open_(is_open) {}

  bool is_open() const { return is_open_; }
  // Forgets all changes. A watch that is still passing them keeps their memory.
  void close();

  // Does nothing after close().
  void note_change(Space space, std::string_view key, bool is_expiry);
  void note_sent(Space space, std::string_view key);
  void note_owed(Space space, std::string_view key, bool is_expiry);

  // A gap means that changes may be missing: they did not fit, or a watch or a crash lost them.
  bool has_gap() const { return has_gap_; }
  void note_gap();
  void note_gap_sent() { is_gap_due_ = false; }

  std::shared_ptr<const Changes> changes() const { return changes_; }
  std::uint64_t latest_number() const { return latest_number_; }
  // About the memory of the changes.
  std::size_t bytes() const { return bytes_; }

  // Adds the changes that no watch was sent, or that one is owed.
  void add_due_to(RestartRecord& record) const;
  // Whether the result of add_due_to() may have changed since the previous call.
  bool take_is_modified() { return std::exchange(is_modified_, false); }

 private:
  // Returns null, and notes a gap, if the key does not fit.
  Change* find_or_add(Space space, std::string_view key, bool is_expiry);

  std::shared_ptr<Changes> changes_ = std::make_shared<Changes>();  // not null
  std::size_t bytes_ = 0;                                           // at most its limit
  std::uint64_t latest_number_ = 0;
  bool is_open_;
  bool has_gap_ = false;
  bool is_gap_due_ = false;  // no watch has reported the gap; implies `has_gap_`
  bool is_modified_ = false;
};

}  // namespace bruit::mesh::detail
