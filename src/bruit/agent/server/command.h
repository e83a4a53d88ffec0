// What describes a command, and what the implementations of commands share.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "bruit/agent/protocol/request_parser.h"
#include "bruit/mesh/batch.h"
#include "bruit/mesh/key_value.h"

namespace bruit::agent {

class Server;
class Session;

// Channels are topics of space 0, and the streams of database N are those of space N. Journals hold
// these numbers.
inline constexpr mesh::Space channel_space = 0;
inline constexpr mesh::Space shard_space = 16;
static_assert(shard_space >= database_count);

// What a batch makes of keys, by their database and name. Nothing stands for a delete.
using StagedKeys = std::map<std::pair<mesh::Space, std::string>, std::optional<mesh::KeyValue>>;

// The commands of a transaction are staged in order and in one turn. Their batch is then committed,
// and only then do they reply. Any other command is staged alone.
struct Stage {
  Server& server;
  Session& session;
  mesh::Batch& batch;    // with the writes of the earlier commands
  mesh::Space database;  // as the earlier commands have selected it
  std::string& buffer;   // for any use within one command
  bool is_transaction = false;
  bool writes_keys = false;        // some command of the batch may
  bool sees_pending_keys = false;  // The replies then wait until those are durable.
  StagedKeys keys{};
  std::size_t staged_key_bytes = 0;  // of the values that `keys` has copied and the batch has not
  // The KeyHash of each key that it writes or deletes. It may be empty if RequestOrder has no
  // waits.
  std::vector<std::size_t> written{};
};

// The kinds of reply that staging can arrange.
struct RunAfterCommit {};
struct KnownReply {
  std::string bytes;  // in RESP
};
struct IdReply {
  std::size_t value;  // its index in the batch
};
struct SubscriberCountsReply {
  mesh::Space space;  // of the topics that follow the subcommand
};
using StagedReply = std::variant<RunAfterCommit, KnownReply, IdReply, SubscriberCountsReply>;

// What a command or a transaction reads of the streams. Each kind includes the one before it.
enum class StreamAccess : std::uint8_t { none, counts_messages, reads_messages };

struct Command {
  enum class InMulti : std::uint8_t { queued, immediate, refused };
  enum class Writes : std::uint8_t { nothing, values, keys };
  // What a command that does not write does while the client's earlier replies are pending.
  enum class Overlap : std::uint8_t {
    waits,
    runs,           // at once, because it concerns only the connection
    runs_any_time,  // likewise, and no command that overlaps can change its reply
    reads_keys,     // at once, with the pending writes
    reads_streams,  // when its reply is due, without the client's later messages
  };

  // The positions of the arguments that are keys, as COMMAND reports them. The last one is -1.
  struct KeyPlaces {
    int first = 0, last = 0, step = 0;

    template <typename Visit>
    void for_each(Arguments arguments, const Visit& visit) const {
      const int end = last < 0 ? static_cast<int>(arguments.size()) : last + 1;
      for (int i = first; step > 0 && i < end; i += step) {
        visit(arguments[static_cast<std::size_t>(i)]);
      }
    }
  };

  std::string_view name;
  std::string_view subcommand{};
  std::size_t arguments_min = 1;  // Including the name and the subcommand.
  std::size_t arguments_max = std::numeric_limits<std::size_t>::max();
  bool before_auth = false;
  bool while_subscribed = false;  // A restriction of RESP2 only.
  InMulti in_multi = InMulti::queued;
  // A write stages a KnownReply or an IdReply. Unless it has `run`, it overlaps with the client's
  // earlier requests.
  Writes writes = Writes::nothing;
  Overlap overlap = Overlap::waits;
  StreamAccess streams = StreamAccess::none;
  bool needs_all_keys = false;
  KeyPlaces keys{};

  // A command has one of these or both. Outside a transaction `run` takes precedence, and inside
  // one `stage` does. Both may throw CommandError before they have had an effect.
  void (*run)(Server&, Session&, Arguments) = nullptr;
  StagedReply (*stage)(Stage&, Arguments) = nullptr;
};

// The text becomes the command's error reply. The other commands of a transaction still run.
class CommandError : public std::runtime_error {
 public:
  explicit CommandError(std::string_view reply) : std::runtime_error(std::string(reply)) {}
};

// Staging throws this for a write that Redis would accept. It aborts the whole transaction.
class UnsupportedWrite : public CommandError {
 public:
  using CommandError::CommandError;
};

inline constexpr std::string_view syntax_error = "ERR syntax error";

inline bool is_topic(std::string_view name) {
  return !name.empty() && name.size() <= topic_bytes_max;
}
// Such as "client|id".
std::string full_name(const Command& command);
std::string invalid_topic_error();
std::string arity_error(std::string_view command);
std::string unknown_subcommand_error(Arguments arguments);

// As in Redis, a number with a leading zero is none, and neither is "-0".
std::optional<std::int64_t> parse_integer_argument(std::string_view text);
// These throw CommandError.
std::int64_t integer_argument(std::string_view text);
std::string_view topic_argument(std::string_view text);

// Runs `command`, and replies with its CommandError if it throws one.
void run_and_reply(const Command& command, Server& server, Session& session, Arguments arguments);

}  // namespace bruit::agent
