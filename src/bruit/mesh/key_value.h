// The types with which a Mesh reads and watches the cluster's keys. docs/agent/guarantees.md has
// the semantics.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "bruit/mesh/batch.h"
#include "bruit/mesh/options.h"

namespace bruit::mesh {

inline constexpr Space key_spaces = 16;            // keys are in the spaces 0 to 15
inline constexpr std::size_t key_size_max = 1024;  // bytes; a key may be empty, and hold any byte
inline constexpr Duration ttl_max = std::chrono::hours(24 * 365 * 100);

// A read of keys throws this while the member does not have the whole state yet.
class KeysLoading : public Error {
 public:
  using Error::Error;
};

struct KeyOptions {
  Space space = 0;
  // Includes this member's writes and deletes that have not completed. They may still fail. A
  // caller on the member's thread sets this to read what its next commit will replace. If it shows
  // others what it has read, see Batch::await_pending_keys().
  bool includes_pending = false;
  // For scan() alone. It also visits the values that have expired or lost a conflict, which can
  // still show again unless they are erased. A key may then come several times.
  bool includes_hidden = false;
};

struct KeyValue {
  std::string value{};
  std::optional<Duration> ttl{};  // what is left of it; nothing if the key does not expire
};

// The views are valid during the callback that receives the entry.
struct KeyEntry {
  std::string_view key{};
  std::string_view value{};
  std::optional<Duration> ttl{};
};

// A watch passes `reset`, at least one `set` for each key, `synced`, and then the changes. A key
// that is deleted during the listing gets its `erase` after `synced`. Changes of one key may
// coalesce, and a `set` or an `erase` may change nothing.
//
// A watch that has fallen behind by more keys than there are, and by at least 65,536, starts again
// with `reset`. So does the one that is furthest behind when the names of all watches together
// exceed both 80 MiB and the size of the keys.
struct KeyEvent {
  enum class Kind {
    reset,   // forget the earlier events; the whole state follows
    set,     // the key has this value now
    erase,   // the key was deleted or has expired
    synced,  // the whole state has been passed
  };
  Kind kind = Kind::reset;
  KeyEntry entry{};
  bool has_expired = false;  // in an `erase`: the latest change was the end of its time to live
};

// What a watch that skips the state gets of the changes that precede it, if it begins while
// Options::restart_window lasts. Each changed key has one event, for its present state.
enum class RecentChanges : std::uint8_t {
  // It begins with them. If the member could not remember all, because they were too many or the
  // previous process has crashed, it begins with `reset` instead.
  first,
  // The next two are for a caller that passes events on, and uses Mesh::note_key_delivery().
  none,
  // It passes `reset` if some are missing, the remembered ones, `synced`, and nothing more.
  only,
};

struct WatchOptions {
  Space space = 0;
  // Selects the keys; empty selects all. It runs on the member's thread, and must not call the
  // Mesh.
  std::function<bool(std::string_view key)> filter{};
  // For a member on an executor, whose callbacks must not block: while this returns false, the
  // watch passes no event. Mesh::resume_watches() makes it ask again.
  std::function<bool()> has_room{};
  // Begins with the changes, at once. A `reset` then means that the watch has fallen behind.
  bool skips_state = false;
  // Selects the keys that start with it, before `filter` does. Unlike a filter, it costs the
  // changes of other keys no time, however many watches there are.
  std::string prefix{};
  RecentChanges recent = RecentChanges::first;  // with `skips_state`
};

using OnKey = std::function<void(const KeyEntry&)>;
using OnKeyEvent = std::function<void(const KeyEvent&)>;

}  // namespace bruit::mesh
