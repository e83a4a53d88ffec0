#include "bruit/agent/server/keys/key_access.h"

#include <string>

#include "bruit/agent/server/server.h"
#include "bruit/agent/server/session.h"

namespace bruit::agent {

static_assert(database_count == mesh::key_spaces && key_bytes_max == mesh::key_size_max &&
              value_bytes_max == mesh::value_size_limit);

// A write must replace what earlier writes of any client have staged. Its reply must wait for those
// even if it turns out to write nothing, as EXPIRE of an absent key does. The reply could otherwise
// show a write that a crash then undoes. A later WAIT or PUBLISH must also learn of such a command,
// because its result rests on the writes of other members.
KeyAccess::KeyAccess(Stage& stage)
    : mesh_(stage.server.mesh()),
      options_{stage.database, stage.sees_pending_keys},
      stage_(&stage) {
  if (stage.writes_keys) stage.batch.await_pending_keys();
}

const mesh::Mesh& KeyAccess::current() const {
  if (options_.includes_pending) stage_->server.publishes().flush_writes();
  return mesh_;
}

const StagedKeys::mapped_type* KeyAccess::find_staged(std::string_view key) const {
  if (stage_ == nullptr || stage_->keys.empty()) return nullptr;
  const auto found = stage_->keys.find({options_.space, std::string(key)});
  return found != stage_->keys.end() ? &found->second : nullptr;
}

std::optional<mesh::KeyValue> KeyAccess::get(std::string_view key) const {
  if (const auto* staged = find_staged(key)) return *staged;
  if (options_.includes_pending) stage_->server.publishes().flush_writes_of(key);
  return mesh_.get(key, options_);
}

std::optional<mesh::KeyValue> KeyAccess::get_string(std::string_view key) const {
  std::optional<mesh::KeyValue> found = get(key);
  if (!found && is_stream(key)) throw CommandError(wrong_type_error);
  return found;
}

bool KeyAccess::is_stream(std::string_view name) const {
  if (stage_ != nullptr && stage_->session.state().added_streams.contains(options_.space, name)) {
    return true;
  }
  return is_retained_stream(mesh_, options_.space, name);
}

std::uint64_t KeyAccess::scan(std::uint64_t cursor, std::size_t effort,
                              const mesh::OnKey& on_key) const {
  const auto pass = [&](const mesh::KeyEntry& entry) {
    const auto* staged = find_staged(entry.key);
    if (staged == nullptr || staged->has_value()) on_key(entry);
  };
  const std::uint64_t next = current().scan(cursor, effort, pass, options_);
  if (next != 0 || stage_ == nullptr) return next;
  for (const auto& [name, value] : stage_->keys) {
    if (name.first == options_.space && value && !mesh_.get(name.second, options_)) {
      on_key({name.second, value->value, value->ttl});
    }
  }
  return 0;
}

std::size_t KeyAccess::size() const {
  std::size_t size = current().count_keys(options_);
  if (stage_ == nullptr) return size;
  for (const auto& [name, value] : stage_->keys) {
    if (name.first != options_.space) continue;
    if (value) ++size;
    if (mesh_.get(name.second, options_)) --size;
  }
  return size;
}

void KeyAccess::note_written(std::string_view key) {
  if (!stage_->server.request_order().has_waits()) return;
  stage_->written.push_back(hash_of_key(options_.space, key));
}

void KeyAccess::set(std::string_view key, std::string_view value,
                    std::optional<mesh::Duration> ttl) {
  note_written(key);
  stage_->batch.set(key, value, ttl, options_.space);
  // Outside a transaction no command reads what it has set, so the copy is not needed.
  if (!stage_->is_transaction) return;
  stage_->keys[{options_.space, std::string(key)}] = mesh::KeyValue{std::string(value), ttl};
}

void KeyAccess::erase(std::string_view key) {
  note_written(key);
  stage_->batch.erase(key, options_.space);
  if (stage_->is_transaction) stage_->keys[{options_.space, std::string(key)}].reset();
}

void KeyAccess::expire(std::string_view key, mesh::KeyValue present,
                       std::optional<mesh::Duration> ttl) {
  note_written(key);
  stage_->batch.expire(key, ttl, options_.space);
  if (!stage_->is_transaction) return;
  stage_->staged_key_bytes += present.value.size();
  stage_->keys[{options_.space, std::string(key)}] = mesh::KeyValue{std::move(present.value), ttl};
}

void run_key_command(KeyCommand command, Server& server, Session& session, Arguments arguments) {
  KeyAccess keys(server.mesh(), session.state().database);
  Writer reply = session.reply();
  command(keys, arguments, reply);
}

StagedReply stage_key_command(KeyCommand command, Stage& stage, Arguments arguments) {
  KeyAccess keys(stage);
  KnownReply known;
  Writer reply(known.bytes, stage.session.state().protocol);
  try {
    command(keys, arguments, reply);
  } catch (const mesh::KeysLoading&) {
    throw UnsupportedWrite(loading_error);
  }
  return known;
}

}  // namespace bruit::agent
