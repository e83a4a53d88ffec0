// RecentKeys: the names of the keys that have changed while the restart window is open, for the
// watches that begin in it. At a stop it also collects the changes that watches are still owed.
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "bruit/core/feed/restart_window.h"
#include "bruit/core/keys/row.h"
#include "bruit/mesh/mesh.h"
#include "bruit/mesh/restart/restart_record.h"

namespace bruit::mesh::detail {

class RecentKeys {
 public:
  // The latest change of a key.
  struct Change {
    std::string key;
    std::uint64_t number = 0;  // at most latest_number()
    Space space = 0;
    bool is_expiry = false;
    core::Sending sending = core::Sending::not_sent;
  };
  // No entry is ever erased, so iterators and views stay valid.
  struct Changes {
    using Sorted = std::map<std::pair<Space, std::string_view>, const Change*>;

    std::deque<Change> all;
    Sorted sorted;  // the first ones of `all`
  };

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

  // Sorting costs more than half of a write, so only a watch that begins asks for it.
  std::shared_ptr<const Changes::Sorted> sorted_changes();
  std::uint64_t latest_number() const { return latest_number_; }
  // About the memory of the changes.
  std::size_t bytes() const { return bytes_; }

  void add_due_to(RestartRecord& record, DueChanges due) const;
  // Whether the result of add_due_to() may have changed since the previous call.
  bool take_is_modified() { return std::exchange(is_modified_, false); }

 private:
  struct HashOfName {
    std::size_t operator()(const core::keys::Name& name) const { return name.hash; }
  };

  // Returns null, and notes a gap, if the key does not fit.
  Change* find_or_add(Space space, std::string_view key, bool is_expiry);

  std::shared_ptr<Changes> changes_ = std::make_shared<Changes>();  // not null
  boost::unordered_flat_map<core::keys::Name, Change*, HashOfName> by_name_;
  std::size_t bytes_ = 0;  // at most its limit
  std::uint64_t latest_number_ = 0;
  bool is_open_;
  bool has_gap_ = false;
  bool is_gap_due_ = false;  // no watch has reported the gap; implies `has_gap_`
  bool is_modified_ = false;
};

}  // namespace bruit::mesh::detail
