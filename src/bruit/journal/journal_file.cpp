#include "bruit/journal/journal_file.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <string_view>
#include <utility>

#include "bruit/core/keys/packed_row.h"
#include "bruit/journal/commit_count.h"
#include "bruit/journal/contents.h"
#include "bruit/journal/damage.h"
#include "bruit/journal/database/buffered_vfs.h"
#include "bruit/journal/database/log_check.h"
#include "bruit/journal/database/space.h"
#include "bruit/journal/database/sqlite.h"
#include "bruit/journal/database/use_mark.h"
#include "bruit/journal/file_user.h"
#include "bruit/journal/folder_lock.h"
#include "bruit/journal/format1.h"
#include "bruit/journal/journal_place.h"
#include "bruit/journal/wall_time.h"

namespace bruit::journal {
namespace {

constexpr std::int64_t application_id = 0x62727574;  // "brut"

constexpr const char* mark_as_current =
    "PRAGMA application_id = 1651668340; PRAGMA user_version = 5";
static_assert(application_id == 1651668340 && JournalFile::current_format == 5);

std::string list(const std::vector<std::string>& names) {
  constexpr std::size_t shown = 5;
  std::string text = std::to_string(names.size()) + (names.size() == 1 ? " node (" : " nodes (");
  for (std::size_t i = 0; i < std::min(shown, names.size()); ++i) {
    text += (i == 0 ? "" : ", ") + names[i];
  }
  return text + (names.size() > shown ? ", ...)" : ")");
}

std::string hex_name(core::MemberId id) {
  std::array<char, 16> digits{};
  const auto written = std::to_chars(digits.data(), digits.data() + digits.size(), id, 16);
  const std::string name(digits.data(), written.ptr);
  return std::string(digits.size() - name.size(), '0') + name;
}

std::string name_in(const Identity& identity, core::MemberId id) {
  const auto node = identity.is_open() ? std::nullopt : NodeMap(ids_of(identity.names)).node_of(id);
  return node ? identity.names[node->index] : hex_name(id);
}

std::string cluster_in(const Identity& identity) {
  return identity.is_open() ? "the cluster \"" + identity.cluster + "\""
                            : "a cluster of " + list(identity.names);
}

Identity identity_of(const Owner& owner) {
  return {.self = ids_of(owner.members).at(owner.node.index), .names = owner.members};
}

// Returns what is wrong with the write-ahead log, or an empty string.
std::string describe_damage(LogState state, const Database& database) {
  if (state == LogState::damaged_header) return "has a damaged header";
  if (state == LogState::damaged_frame) return "is damaged before its end";
  if (state == LogState::empty && UseMark::is_set_in(database)) return "is empty after a crash";
  return "";
}

class DiskFull : public JournalError {
 public:
  using JournalError::JournalError;
};

constexpr std::int64_t key_reserve = 4 * log_bytes_min;

// Returns the space that a transaction must leave in a journal with keys. A delete is an item of
// their log, so it needs space before it frees any. The deletes of a member that has fallen behind
// share their transaction with other writes, which may therefore use half of the reserve.
std::int64_t reserve_after(const Transaction& transaction) {
  const core::keys::Transaction* keys = transaction.keys;
  const std::size_t added =
      transaction.records.size() + transaction.borrowed.size() +
      (keys != nullptr ? keys->added.size() + rows_in(keys->packed).size() : 0);
  if (added == 0) return 0;
  return keys != nullptr && keys->dropped.size() > added ? key_reserve / 2 : key_reserve;
}

}  // namespace

struct JournalFile::Sql {
  Sql(JournalPlace found, int flags, const char* base_vfs)
      : place(std::move(found)),
        vfs(base_vfs),
        database(place.file().string(), flags, vfs.name()) {}

  // Translates an origin of format 1, which names a position in the stored list.
  core::Origin translate(const core::Origin& origin) const {
    const core::MemberId id = stored_ids.at(origin.node.index);
    const auto node = nodes.node_of(id);
    if (!node) throw UnlistedMember(id);
    return {*node, origin.incarnation};
  }

  JournalPlace place;
  BufferedVfs vfs;
  Database database;
  std::optional<UseMark> use;
  std::optional<CommitCount> commit_count;  // absent with a VFS of a test
  std::string log_damage;                   // as found at the opening, until the first write
  Identity stored_identity;                 // when the file was opened
  std::vector<core::MemberId> stored_ids;
  Identity identity;
  NodeMap nodes;
  std::unique_ptr<schema::Contents> contents;  // once it has been read, unless in format 1
  std::vector<Life> format1_lives;
};

JournalFile::JournalFile(FileOptions options, std::filesystem::path file)
    : file_(std::move(file)), options_(std::move(options)) {}

JournalFile::JournalFile(std::filesystem::path file, const Owner& owner, const char* vfs)
    : JournalFile(std::move(file), owner, FileOptions{.vfs = vfs}) {}

JournalFile::JournalFile(std::filesystem::path file, const Owner& owner, FileOptions options)
    : JournalFile(std::move(options), std::move(file)) {
  try {
    if (open(true)) {
      sql_->identity = identity_of(owner);
      create();
    }
    read_identity();
    adopt(owner);
  } catch (const std::exception& error) {
    throw explain(error);
  }
}

JournalFile::JournalFile(std::filesystem::path file) : file_(std::move(file)) {
  try {
    std::error_code error;
    if (!std::filesystem::exists(file_, error)) {
      throw JournalError(file_.string() + (error ? ": " + error.message() : " does not exist"));
    }
    open(false);
    read_identity();
    if (!sql_->identity.is_open()) return;
    std::vector<core::MemberId> ids = schema::read_members(sql_->database);
    std::erase(ids, member());
    ids.insert(ids.begin(), member());
    owner_ = {};
    for (const core::MemberId id : ids) owner_.members.push_back(hex_name(id));
    sql_->nodes = NodeMap(std::move(ids));
  } catch (const std::exception& error) {
    throw explain(error);
  }
}

JournalFile JournalFile::of_cluster(std::filesystem::path file, const std::string& cluster,
                                    core::MemberId new_member, FileOptions options) {
  JournalFile journal(std::move(options), std::move(file));
  try {
    const Identity wanted{.self = new_member, .cluster = cluster};
    if (journal.open(true)) {
      journal.sql_->identity = wanted;
      journal.create();
    }
    journal.read_identity();
    if (journal.cluster() != cluster) {
      throw JournalError(journal.file_.string() + " belongs to " +
                         cluster_in(journal.sql_->identity) + "; expected " + cluster_in(wanted) +
                         ". Correct the name of the cluster, or use another directory");
    }
  } catch (const std::exception& error) {
    throw journal.explain(error);
  }
  return journal;
}

JournalFile::JournalFile(JournalFile&&) noexcept = default;
JournalFile::~JournalFile() = default;

bool JournalFile::open(bool may_create) {
  const char* vfs = options_.vfs;
  JournalPlace place(file_);
  // Of processes that open it at the same time one gets it. The lock is of the folder, since
  // closing another descriptor of the file would release SQLite's.
  std::optional<FolderLock> turn;
  LogState log_state = LogState::absent;
  if (vfs == nullptr) {
    turn.emplace(std::filesystem::absolute(place.file()).parent_path());
    place.check();
    log_state = check_log(place.log());
  }
  const int flags =
      SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX | (may_create ? SQLITE_OPEN_CREATE : 0);
  sql_ = std::make_unique<Sql>(std::move(place), flags, vfs);
  Database& database = sql_->database;
  // SQLite falls back to reading, and would then report the exclusive lock as an I/O error.
  if (sqlite3_db_readonly(database.get(), "main") == 1) {
    throw JournalError(file_.string() +
                       " is read-only. Make it writable, or copy it and its -wal file to a "
                       "writable directory");
  }
  // Whoever is refused leaves the files as they are, a log that belongs to another one included.
  database.keep_log_at_end(true);
  // Exclusive: a second process is refused, and there is no shared memory that could be damaged.
  database.execute(
      "PRAGMA locking_mode = EXCLUSIVE; PRAGMA trusted_schema = OFF; PRAGMA cell_size_check = ON;"
      "PRAGMA temp_store = MEMORY");
  // Some builds of SQLite overwrite deleted pages, which would double the writes.
  database.execute("PRAGMA secure_delete = OFF");
  limit_log(database);
  // On macOS, fsync() leaves the data in the drive's cache. Other systems ignore these.
  database.execute("PRAGMA fullfsync = ON; PRAGMA checkpoint_fullfsync = ON");
  // Before anything is written, and the mode is: the file may be another program's.
  const bool is_new = database.number("SELECT count(*) FROM sqlite_schema") == 0;
  if (!is_new) check_kind();
  // Who was killed before it had created anything has left one page.
  if (is_new && database.number("PRAGMA page_count") > 1) throw Damage("it lists no tables");
  if (is_new && !may_create) throw JournalError(file_.string() + " is empty; expected a journal");
  Statement mode(database.get(), "PRAGMA journal_mode = WAL");
  mode.step();
  if (mode.bytes(0) != "wal") throw Damage("SQLite cannot keep a write-ahead log here");
  mode.reset();
  database.execute("PRAGMA synchronous = FULL; BEGIN EXCLUSIVE; COMMIT");
  if (vfs == nullptr) {
    sql_->place.remember();
    sql_->commit_count.emplace(sql_->place.file());
    sql_->log_damage = describe_damage(log_state, database);
  }
  return is_new;
}

void JournalFile::begin_use() {
  if (!sql_->log_damage.empty()) {
    // SQLite may reuse the log's salt, and the discarded frames would then look like new damage.
    sql_->database.execute("PRAGMA wal_checkpoint(TRUNCATE)");
    sql_->log_damage.clear();
  }
  if (sql_->use) {
    sql_->use->set();
  } else {
    sql_->database.keep_log_at_end(false);
    sql_->use.emplace(sql_->database);
  }
}

void JournalFile::create() {
  Database& database = sql_->database;
  database.execute("BEGIN IMMEDIATE");
  database.execute(mark_as_current);
  schema::create(database, sql_->identity);
  database.execute("COMMIT");
  format_ = current_format;
}

void JournalFile::check_kind() {
  if (sql_->database.number("PRAGMA application_id") != application_id) {
    throw JournalError(file_.string() + " is a database, but not a bruit journal");
  }
  const std::int64_t found = sql_->database.number("PRAGMA user_version");
  if (found < 1 || found > current_format) {
    throw JournalError(file_.string() + " is a journal of version " + std::to_string(found) +
                       "; expected version 1 to " + std::to_string(current_format) +
                       ". Use the release of bruit that wrote it");
  }
  format_ = static_cast<int>(found);
}

// What can be read may still be where the next write goes wrong.
void JournalFile::check_pages() {
  Statement check(sql_->database.get(), "PRAGMA quick_check(1)");
  check.step();
  if (check.bytes(0) != "ok") throw Damage(std::string(check.bytes(0)));
}

void JournalFile::read_identity() {
  Database& database = sql_->database;
  sql_->identity =
      format_ == 1 ? identity_of(format1::read_owner(database)) : schema::read_identity(database);
  size_ = format_ == 1 ? format1::read_size(database) : schema::read_size(database);
  sql_->stored_identity = sql_->identity;
  sql_->stored_ids = ids_of(sql_->identity.names);
  sql_->nodes = NodeMap(sql_->stored_ids);
  const auto node = sql_->nodes.node_of(member());
  if (!node) throw Damage("it names no owner");
  owner_ = {.members = sql_->identity.names, .node = *node};
}

void JournalFile::adopt(const Owner& owner) {
  const Identity& stored = sql_->stored_identity;
  const Identity wanted = identity_of(owner);
  if (stored.is_open()) {
    throw JournalError(file_.string() + " belongs to " + cluster_in(stored) + "; expected " +
                       cluster_in(wanted) + ". Use another directory");
  }
  if (stored.self != wanted.self) {
    throw JournalError(file_.string() + " is the journal of " + name_in(stored, stored.self) +
                       "; expected that of " + name_in(wanted, wanted.self));
  }
  if (stored == wanted) return;
  owner_ = owner;
  sql_->identity = wanted;
  sql_->nodes = NodeMap(ids_of(owner.members));
  load(nullptr);  // throws if the new list lacks a member with values
}

core::MemberId JournalFile::member() const { return sql_->identity.self; }

std::optional<std::string> JournalFile::cluster() const {
  if (!sql_->identity.is_open()) return std::nullopt;
  return sql_->identity.cluster;
}

std::int64_t JournalFile::wall_time() const { return wall_time_of(options_.wall_clock()); }

void JournalFile::load(std::vector<core::Entry>* entries) {
  check_pages();
  stored_ = {};
  if (options_.packs_keys) make_rows_in(stored_.keys.packed);
  if (format_ == 1) {
    load_format1(entries);
    return;
  }
  sql_->contents = std::make_unique<schema::Contents>(sql_->database, sql_->identity, sql_->nodes,
                                                      wall_time(), entries, stored_);
  size_ = sql_->contents->size();
}

void JournalFile::load_format1(std::vector<core::Entry>* entries) {
  std::vector<Life> lives = format1::scan(
      sql_->database, [&](const Life& life, std::uint64_t sequence, std::string_view value) {
        const core::Origin origin = sql_->translate(life.origin);
        if (entries != nullptr) entries->push_back({origin, sequence, core::Value(value)});
      });
  for (Life& life : lives) life.origin = sql_->translate(life.origin);
  sql_->format1_lives = std::move(lives);
}

std::vector<core::Entry> JournalFile::read() {
  try {
    std::vector<core::Entry> entries;
    // Of a damaged file it may be any number.
    constexpr std::uint64_t reserved_most = 10'000'000;
    entries.reserve(std::min(size_, reserved_most));
    load(&entries);
    report_lost_writes();
    return entries;
  } catch (const std::exception& error) {
    throw explain(error);
  }
}

void JournalFile::report_lost_writes() {
  std::uint64_t lost = 0;
  if (sql_->contents && sql_->commit_count) {
    const std::uint64_t committed = sql_->commit_count->load(sql_->contents->salt());
    lost = committed - std::min(committed, sql_->contents->transactions());
  }
  if (lost == 0 && sql_->log_damage.empty()) return;
  const std::string loss =
      lost == 0 ? "may have lost its latest transactions"
                : "has lost its latest " +
                      (lost == 1 ? "transaction" : std::to_string(lost) + " transactions");
  const std::string damage =
      sql_->log_damage.empty() ? "is truncated, damaged or outdated" : sql_->log_damage;
  stored_.warnings.push_back(
      "The journal " + file_.string() + " " + loss + ": its write-ahead log " +
      sql_->place.log().string() + " " + damage +
      ". Peers return the values that they hold, and acknowledged values that no peer holds are "
      "lost. Check the disk.");
}

Stored JournalFile::take_stored() { return std::exchange(stored_, {}); }

std::vector<Life> JournalFile::lives() const {
  return sql_->contents ? sql_->contents->lives() : sql_->format1_lives;
}

void JournalFile::begin_life(core::Incarnation incarnation) {
  starts_[{owner_.node, incarnation}] = wall_time() / 1'000'000;
}

// Format 1 has no times, so the ages of its entries count from the migration.
void JournalFile::migrate_format1(std::int64_t now) {
  Database& database = sql_->database;
  database.execute("BEGIN IMMEDIATE");
  schema::create(database, sql_->identity);
  Stored nothing;
  auto contents = std::make_unique<schema::Contents>(database, sql_->identity, sql_->nodes, now,
                                                     nullptr, nothing);
  Transaction part;
  std::size_t bytes = 0;
  std::map<core::Origin, std::int64_t> starts;
  const auto copy_part = [&] {
    contents->apply(contents->stage(std::exchange(part, {}), starts, now));
    bytes = 0;
  };
  format1::scan(database, [&](const Life& life, std::uint64_t sequence, std::string_view value) {
    const core::Origin origin = sql_->translate(life.origin);
    if (life.began) starts[origin] = *life.began;
    part.records.push_back({origin, sequence, std::string(value)});
    bytes += sizeof(Record) + value.size();
    if (bytes >= 16 * schema::chunk_bytes) copy_part();
  });
  copy_part();
  format1::drop_tables(database);
  database.execute(mark_as_current);
  allocate_pages(database);
  database.execute("COMMIT");
  format_ = current_format;
  sql_->contents = std::move(contents);
}

void JournalFile::append(std::span<const Record> records) {
  commit({.records = {records.begin(), records.end()}});
}

void JournalFile::commit(const Transaction& transaction) {
  if (!sql_->place.is_kept()) {
    throw JournalError(
        file_.string() +
        " or its -wal file was moved or removed while this node was using it. Restore both files, "
        "or move both away and restart the node to start a new journal");
  }
  for (auto sweep = schema::Sweep::paced;; sweep = schema::Sweep::none) {
    try {
      return write(transaction, sweep);
    } catch (const DiskFull&) {
      const bool has_swept = make_room();
      if (!has_swept && sweep == schema::Sweep::none) throw;
    }
  }
}

void JournalFile::check_room(std::size_t bytes) {
  for (bool is_first = true;; is_first = false) {
    try {
      const bool has_keys = sql_->contents && sql_->contents->key_log().has_rows();
      return allocate_transaction(sql_->database, static_cast<std::int64_t>(bytes),
                                  has_keys ? key_reserve : 0);
    } catch (const SqliteError& error) {
      // It also releases what the attempt has taken, which a delete may need.
      if (!make_room() && !is_first) throw explain(error);
    }
  }
}

// Shrinks the write-ahead log, and sweeps a part of the keys' log. Returns whether it has swept.
bool JournalFile::make_room() {
  constexpr int steps_max = 32;
  int steps = 0;
  try {
    shrink_log(sql_->database);
    for (; steps < steps_max && sql_->contents && sql_->contents->key_log().has_drops(); ++steps) {
      write({}, schema::Sweep::forced);
      sql_->database.execute("PRAGMA wal_checkpoint");
    }
  } catch (const std::runtime_error&) {
    // No step changes what the journal holds, so the caller only has the full disk to report.
    return false;
  }
  return steps > 0;
}

void JournalFile::write(const Transaction& transaction, schema::Sweep sweep) {
  Database& database = sql_->database;
  bool is_committing = false;
  try {
    const std::int64_t now = wall_time();
    if (format_ != 1 && !sql_->contents) load(nullptr);
    begin_use();
    if (format_ == 1) migrate_format1(now);
    database.run("BEGIN IMMEDIATE");
    // The rows of formats 2 to 4 are valid as they are.
    if (format_ != current_format) database.execute(mark_as_current);
    schema::Contents::Change change = sql_->contents->stage(transaction, starts_, now, sweep);
    if (sql_->contents->key_log().has_rows()) reserve_space(database, reserve_after(transaction));
    allocate_pages(database);
    is_committing = true;
    database.run("COMMIT");
    sql_->contents->apply(std::move(change));
  } catch (const std::exception& error) {
    // A full disk has not taken the last page, without which nothing counts.
    const auto* sqlite = dynamic_cast<const SqliteError*>(&error);
    const bool is_full = sqlite != nullptr && sqlite->primary_code() == SQLITE_FULL;
    const JournalError reason(explain(error).what(), is_committing && !is_full);
    // SQLite has done it by itself after some errors. If it cannot, the next attempt fails, too.
    if (database.in_transaction())
      sqlite3_exec(database.get(), "ROLLBACK", nullptr, nullptr, nullptr);
    if (is_full) throw DiskFull(reason.what());
    throw reason;
  }
  format_ = current_format;
  size_ = sql_->contents->size();
  if (sql_->commit_count) {
    sql_->commit_count->store(sql_->contents->salt(), sql_->contents->transactions());
  }
  if (transaction.member) take_member(*transaction.member);
}

void JournalFile::take_member(core::MemberId id) {
  sql_->identity.self = id;
  owner_.node = sql_->nodes.node_of(id).value_or(owner_.node);
}

JournalError JournalFile::explain(const std::exception& error) const {
  const std::string name = file_.string();
  const auto damaged = [&](const std::string& what) {
    return JournalError(name + " is damaged: " + what +
                        ". To continue without it, move it away (mv " + name + " " + name +
                        ".damaged): the node then recovers the values that its peers hold");
  };
  if (const auto* known = dynamic_cast<const JournalError*>(&error)) return *known;
  if (dynamic_cast<const Damage*>(&error) != nullptr) return damaged(error.what());
  if (const auto* unlisted = dynamic_cast<const UnlistedMember*>(&error)) {
    return JournalError(name + " belongs to " + cluster_in(sql_->stored_identity) +
                        "; expected one of " + list(sql_->identity.names) +
                        ". It holds values of " + name_in(sql_->stored_identity, unlisted->id()) +
                        ": keep that member in the list until the log has dropped them, or move "
                        "the journal away");
  }
  const auto* sqlite = dynamic_cast<const SqliteError*>(&error);
  if (sqlite == nullptr) return JournalError(name + ": " + error.what());
  switch (sqlite->primary_code()) {
    case SQLITE_BUSY:
    case SQLITE_LOCKED:
      return JournalError(name + " is in use by " + user_of(file_) +
                          ". Stop that process, or give each node its own journal");
    case SQLITE_NOTADB:
      return JournalError(
          name +
          " is not a journal, or its header is damaged. Check the path. If the file is damaged, "
          "move it away: the node then recovers the values that its peers hold");
    case SQLITE_CORRUPT:
      return damaged(error.what());
    case SQLITE_FULL:
      return JournalError("cannot write " + name +
                          ": the disk is full, or a quota is exceeded. Free some space");
    case SQLITE_CANTOPEN:
    case SQLITE_READONLY:
    case SQLITE_PERM:
      return JournalError(name + " cannot be written (" + error.what() +
                          "). Use a directory in which this node may create files");
    default:
      return JournalError(name + ": " + error.what());
  }
}

}  // namespace bruit::journal
