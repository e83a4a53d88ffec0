// KeyAccess: the keys of one database as a command sees them, and the batch for its writes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "bruit/agent/protocol/writer.h"
#include "bruit/agent/server/command.h"
#include "bruit/agent/server/keys/key_prefetch.h"
#include "bruit/mesh/mesh.h"

namespace bruit::agent {

// The reads throw mesh::KeysLoading.
class KeyAccess {
 public:
  // For a read outside a transaction, which sees only durable writes.
  KeyAccess(const mesh::Mesh& mesh, mesh::Space database) : mesh_(mesh), options_{database} {}
  // It sees the earlier commands of the batch.
  explicit KeyAccess(Stage& stage);

  std::optional<mesh::KeyValue> get(std::string_view key) const;
  // Calls visit(key) for each of the keys, whose lookups wait for the memory together.
  template <typename Visit>
  void for_each(Arguments keys, const Visit& visit) const {
    for (std::size_t i = 0; i < keys.size(); ++i) {
      if (i % prefetched_requests == 0 && i + 1 < keys.size()) {
        mesh_.prefetch(keys.subspan(i), options_.space);
      }
      visit(keys[i]);
    }
  }
  // Like get(), but throws CommandError for a stream.
  std::optional<mesh::KeyValue> get_string(std::string_view key) const;
  // A key of the same name may exist too, if two agents have created them at the same time.
  bool is_stream(std::string_view name) const;
  // See mesh::Mesh::scan(). A key that only the batch has comes with the last part.
  std::uint64_t scan(std::uint64_t cursor, std::size_t effort, const mesh::OnKey& on_key) const;
  void include_hidden() { options_.includes_hidden = true; }  // in scans
  std::size_t size() const;

  // These need a stage. Only in a transaction do later reads see their writes.
  void set(std::string_view key, std::string_view value, std::optional<mesh::Duration> ttl);
  void erase(std::string_view key);
  // `present` is what get() has returned.
  void expire(std::string_view key, mesh::KeyValue present, std::optional<mesh::Duration> ttl);
  // Makes the command overtake the waiting writes of `key` (request_order.h), as those three do.
  void note_written(std::string_view key);

 private:
  // Returns the mesh, once it has all writes that a read of many keys must see.
  const mesh::Mesh& current() const;
  const StagedKeys::mapped_type* find_staged(std::string_view key) const;

  const mesh::Mesh& mesh_;
  mesh::KeyOptions options_;
  Stage* stage_ = nullptr;
};

// A command of the keys. It throws CommandError before it has written a key.
using KeyCommand = void (*)(KeyAccess& keys, Arguments arguments, Writer& reply);

void run_key_command(KeyCommand command, Server& server, Session& session, Arguments arguments);
StagedReply stage_key_command(KeyCommand command, Stage& stage, Arguments arguments);

inline constexpr std::string_view loading_error =
    "LOADING The agent does not have all keys yet. It waits for a peer that has them, or for all "
    "addresses of --join. If these will not return, start it with --map-accept-incomplete";

}  // namespace bruit::agent
