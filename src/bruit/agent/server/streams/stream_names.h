// Which names are streams, so that a command of the keys does not take a stream for an absent key.
//
// A name is a stream while the log retains entries that XADD has added to it. In database 0 a topic
// can also be a mere channel, which in Redis does not occupy the key of its name.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "bruit/agent/server/command.h"
#include "bruit/agent/server/topic_map.h"
#include "bruit/mesh/mesh.h"

namespace bruit::agent {

inline constexpr std::string_view wrong_type_error =
    "WRONGTYPE Operation against a key holding the wrong kind of value";

// The streams of one client's entries that may not be in the log yet.
class AddedStreams {
 public:
  // Precedes each command. Returns false if that must wait, to bound the memory.
  bool prepare(std::size_t pending_log_calls);
  void add(mesh::Space database, std::string_view name) { names_[database].emplace(name); }
  // Returns null if there are none.
  const TopicSet* of(mesh::Space database) const;
  bool contains(mesh::Space database, std::string_view name) const;

 private:
  std::map<mesh::Space, TopicSet> names_;  // no set is empty
};

// It looks at the latest entries of a topic that is used both ways.
bool is_retained_stream(const mesh::Mesh& mesh, mesh::Space database, std::string_view name);
// Returns any stream of the database. It is linear in the number of topics.
std::optional<std::string> find_stream(const mesh::Mesh& mesh, const AddedStreams& added,
                                       mesh::Space database);
// Precedes a read of a stream. Throws CommandError if the name is that of a key, and of no topic.
void refuse_key_as_stream(Server& server, Session& session, std::string_view name);
// The same for a read that runs only after a commit, when the keys may have changed again.
void refuse_keys_as_streams(Stage& stage, Arguments read);

}  // namespace bruit::agent
