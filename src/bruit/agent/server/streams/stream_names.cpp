#include "bruit/agent/server/streams/stream_names.h"

#include <algorithm>
#include <vector>

#include "bruit/agent/protocol/fields.h"
#include "bruit/agent/server/keys/key_access.h"
#include "bruit/agent/server/server.h"
#include "bruit/agent/server/session.h"

namespace bruit::agent {
namespace {

// XREAD EXTENDED reads topics, whatever keys exist. A malformed read gets its error when it runs.
Arguments names_in(Arguments read) {
  if (!is_word(read[0], "xread")) return read.subspan(1, 1);
  for (std::size_t index = 1; index < read.size() && !is_word(read[index], "extended"); ++index) {
    if (is_word(read[index], "streams")) {
      return read.subspan(index + 1, (read.size() - index - 1) / 2);
    }
  }
  return {};
}

}  // namespace

bool AddedStreams::prepare(std::size_t pending_log_calls) {
  if (names_.empty()) return true;
  if (pending_log_calls == 0) names_.clear();
  return std::ranges::all_of(
      names_, [](const auto& entry) { return entry.second.size() <= 2 * pending_publishes_max; });
}

const TopicSet* AddedStreams::of(mesh::Space database) const {
  const auto found = names_.find(database);
  return found != names_.end() ? &found->second : nullptr;
}

bool AddedStreams::contains(mesh::Space database, std::string_view name) const {
  const TopicSet* names = of(database);
  return names != nullptr && names->contains(name);
}

bool is_retained_stream(const mesh::Mesh& mesh, mesh::Space database, std::string_view name) {
  constexpr std::size_t examined_max = 8;
  if (!is_topic(name) || mesh.length(name, database) == 0) return false;
  if (database != channel_space) return true;
  bool has_entry = false;
  mesh.read(name, {.limit = examined_max, .is_reversed = true},
            [&](const mesh::Value& value) { has_entry = has_entry || is_entry(value.bytes); }, {});
  return has_entry;
}

std::optional<std::string> find_stream(const mesh::Mesh& mesh, const AddedStreams& added,
                                       mesh::Space database) {
  if (const TopicSet* names = added.of(database)) return *names->begin();
  std::vector<std::string> topics;
  mesh.list_topics({}, database, [&](std::string_view topic) {
    topics.emplace_back(topic);
    return true;
  });
  const auto found = std::ranges::find_if(
      topics, [&](const std::string& topic) { return is_retained_stream(mesh, database, topic); });
  return found != topics.end() ? std::optional(*found) : std::nullopt;
}

void refuse_key_as_stream(Server& server, Session& session, std::string_view name) {
  const mesh::Mesh& mesh = server.mesh();
  const ClientState& state = session.state();
  if (state.is_executing || !mesh.has_all_keys() || mesh.length(name, state.database) > 0) return;
  if (mesh.get(name, {.space = state.database})) throw CommandError(wrong_type_error);
}

void refuse_keys_as_streams(Stage& stage, Arguments read) {
  const mesh::Mesh& mesh = stage.server.mesh();
  if (!mesh.has_all_keys()) return;
  const KeyAccess keys(stage);
  for (const std::string_view name : names_in(read)) {
    if (mesh.length(name, stage.database) == 0 && !keys.is_stream(name) && keys.get(name)) {
      throw CommandError(wrong_type_error);
    }
  }
}

}  // namespace bruit::agent
