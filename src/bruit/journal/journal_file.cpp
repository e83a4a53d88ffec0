#include "bruit/journal/journal_file.h"

#include <algorithm>
#include <chrono>
#include <cstring>
#include <limits>
#include <set>
#include <string_view>
#include <utility>

#include "bruit/journal/checksum.h"
#include "bruit/journal/file_user.h"
#include "bruit/journal/folder_lock.h"
#include "bruit/journal/journal_place.h"
#include "bruit/journal/sqlite.h"
#include "bruit/journal/use_mark.h"

namespace bruit::journal {
namespace {

constexpr std::int64_t application_id = 0x62727574;  // "brut"
constexpr std::int64_t version = 1;

constexpr const char* schema = R"(
  PRAGMA application_id = 1651668340;
  PRAGMA user_version = 1;
  CREATE TABLE members(id INTEGER PRIMARY KEY, name TEXT NOT NULL, owner INTEGER NOT NULL);
  CREATE TABLE lives(id INTEGER PRIMARY KEY, node INTEGER NOT NULL, incarnation INTEGER NOT NULL,
                     began INTEGER);
  CREATE TABLE entries(position INTEGER PRIMARY KEY, life INTEGER NOT NULL,
                       sequence INTEGER NOT NULL, value BLOB NOT NULL, checksum INTEGER NOT NULL);
  CREATE TABLE summary(entries INTEGER NOT NULL, members_checksum INTEGER NOT NULL);
)";
static_assert(application_id == 1651668340);

std::string list(const std::vector<std::string>& names) {
  constexpr std::size_t shown = 5;
  std::string text = std::to_string(names.size()) + (names.size() == 1 ? " node (" : " nodes (");
  for (std::size_t i = 0; i < std::min(shown, names.size()); ++i) {
    text += (i == 0 ? "" : ", ") + names[i];
  }
  return text + (names.size() > shown ? ", ...)" : ")");
}

std::int64_t number_of(const Database& database, const char* question) {
  Statement statement(database.get(), question);
  statement.step();
  return statement.integer(0);
}

// What is wrong with the content of the file.
class Damage : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

}  // namespace

struct JournalFile::Sql {
  Sql(JournalPlace found, int flags, const char* vfs)
      : place(std::move(found)), database(place.file().string(), flags, vfs) {}

  JournalPlace place;
  Database database;
  std::optional<UseMark> use;
  std::optional<Statement> add_entry;
  std::optional<Statement> add_life;
  std::optional<Statement> set_size;
};

JournalFile::JournalFile(std::filesystem::path file, const Owner& owner, const char* vfs)
    : file_(std::move(file)) {
  try {
    if (open(true, vfs)) create(owner);
    owner_ = read_owner();
    if (owner_.members != owner.members) {
      throw JournalError(file_.string() + " belongs to a cluster of " + list(owner_.members) +
                         "; expected one of " + list(owner.members));
    }
    if (owner_.node != owner.node) {
      throw JournalError(file_.string() + " is the journal of " +
                         owner_.members[owner_.node.index] + "; expected that of " +
                         owner.members[owner.node.index]);
    }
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
    open(false, nullptr);
    owner_ = read_owner();
  } catch (const std::exception& error) {
    throw explain(error);
  }
}

JournalFile::JournalFile(JournalFile&&) noexcept = default;
JournalFile::~JournalFile() = default;

bool JournalFile::open(bool may_create, const char* vfs) {
  JournalPlace place(file_);
  // Of processes that open it at the same time one gets it. The lock is of the folder, since
  // closing another descriptor of the file would release SQLite's.
  std::optional<FolderLock> turn;
  if (vfs == nullptr) {
    turn.emplace(std::filesystem::absolute(place.file()).parent_path());
    place.check();
  }
  const int flags =
      SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX | (may_create ? SQLITE_OPEN_CREATE : 0);
  sql_ = std::make_unique<Sql>(std::move(place), flags, vfs);
  Database& database = sql_->database;
  // Whoever is refused leaves the files as they are, a log that belongs to another one included.
  database.keep_log_at_end(true);
  // Exclusive: a second process is refused, and there is no shared memory that could be damaged.
  database.execute(
      "PRAGMA locking_mode = EXCLUSIVE; PRAGMA trusted_schema = OFF; PRAGMA cell_size_check = ON;"
      "PRAGMA temp_store = MEMORY");
  // Before anything is written, and the mode is: the file may be another program's.
  const bool is_new = number_of(database, "SELECT count(*) FROM sqlite_schema") == 0;
  if (!is_new) check_kind();
  // Who was killed before it had created anything has left one page.
  if (is_new && number_of(database, "PRAGMA page_count") > 1) throw Damage("it lists no tables");
  if (is_new && !may_create) throw JournalError(file_.string() + " is empty; expected a journal");
  Statement mode(database.get(), "PRAGMA journal_mode = WAL");
  mode.step();
  if (mode.bytes(0) != "wal") throw Damage("SQLite cannot keep a write-ahead log here");
  mode.reset();
  database.execute("PRAGMA synchronous = FULL; BEGIN EXCLUSIVE; COMMIT");
  if (vfs == nullptr) sql_->place.remember();
  return is_new;
}

void JournalFile::begin_use() {
  if (sql_->use) {
    sql_->use->set();
  } else {
    sql_->database.keep_log_at_end(false);
    sql_->use.emplace(sql_->database);
  }
}

void JournalFile::create(const Owner& owner) {
  Database& database = sql_->database;
  database.execute("BEGIN IMMEDIATE");
  database.execute(schema);
  Statement add(database.get(), "INSERT INTO members VALUES(?1, CAST(?2 AS TEXT), ?3)");
  for (std::size_t i = 0; i < owner.members.size(); ++i) {
    add.bind(1, static_cast<std::int64_t>(i));
    add.bind(2, std::string_view(owner.members[i]));
    add.bind(3, std::int64_t{i == owner.node.index ? 1 : 0});
    add.run();
  }
  Statement summary(database.get(), "INSERT INTO summary VALUES(0, ?1)");
  summary.bind(1, checksum(owner));
  summary.run();
  database.execute("COMMIT");
}

void JournalFile::check_kind() {
  if (number_of(sql_->database, "PRAGMA application_id") != application_id) {
    throw JournalError(file_.string() + " is a database, but not a journal of bruit");
  }
  if (const auto found = number_of(sql_->database, "PRAGMA user_version"); found != version) {
    throw JournalError(file_.string() + " is a journal of version " + std::to_string(found) +
                       "; expected version " + std::to_string(version));
  }
}

// What can be read may still be where the next write goes wrong.
void JournalFile::check_pages() {
  Statement check(sql_->database.get(), "PRAGMA quick_check(1)");
  check.step();
  if (check.bytes(0) != "ok") throw Damage(std::string(check.bytes(0)));
}

Owner JournalFile::read_owner() {
  Owner owner;
  std::optional<core::NodeId> node;
  Statement members(sql_->database.get(), "SELECT id, name, owner FROM members ORDER BY id");
  while (members.step()) {
    const auto index = static_cast<std::uint32_t>(owner.members.size());
    if (members.integer(0) != index) throw Damage("a member of the cluster is missing");
    owner.members.emplace_back(members.bytes(1));
    if (members.integer(2) == 0) continue;
    if (node) throw Damage("it names two owners");
    node = core::NodeId{index};
  }
  if (!node) throw Damage("it names no owner");
  owner.node = *node;
  Statement summary(sql_->database.get(), "SELECT entries, members_checksum FROM summary");
  if (!summary.step()) throw Damage("its summary is missing");
  size_ = static_cast<std::uint64_t>(summary.integer(0));
  if (summary.integer(1) != checksum(owner)) {
    throw Damage("the names of the cluster are not what was written");
  }
  return owner;
}

void JournalFile::read_lives() {
  lives_.clear();
  Statement rows(sql_->database.get(),
                 "SELECT id, node, incarnation, began FROM lives ORDER BY id");
  while (rows.step()) {
    const std::int64_t node = rows.integer(1);
    const std::int64_t incarnation = rows.integer(2);
    if (rows.integer(0) != static_cast<std::int64_t>(lives_.size()) + 1 || node < 0 ||
        node >= static_cast<std::int64_t>(owner_.members.size()) || incarnation == 0) {
      throw Damage("life " + std::to_string(lives_.size() + 1) + " is not what was written");
    }
    Life life{.origin = {core::NodeId{static_cast<std::uint32_t>(node)},
                         static_cast<core::Incarnation>(incarnation)},
              .began = {}};
    if (rows.type(3) == SQLITE_INTEGER) life.began = rows.integer(3);
    lives_.push_back(life);
  }
}

std::vector<core::Entry> JournalFile::read() {
  try {
    check_pages();
    read_lives();
    std::vector<std::set<std::int64_t>> held(lives_.size());
    std::vector<core::Entry> entries;
    // Of a damaged file it may be any number.
    constexpr std::uint64_t reserved_most = 10'000'000;
    entries.reserve(std::min(size_, reserved_most));
    Statement rows(
        sql_->database.get(),
        "SELECT position, life, sequence, value, checksum FROM entries ORDER BY position");
    while (rows.step()) {
      const std::int64_t position = rows.integer(0);
      const std::int64_t life = rows.integer(1);
      const std::int64_t sequence = rows.integer(2);
      const std::string_view value = rows.bytes(3);
      const auto expected = static_cast<std::int64_t>(entries.size()) + 1;
      if (position != expected) throw Damage("entry " + std::to_string(expected) + " is missing");
      const bool known = life >= 1 && life <= static_cast<std::int64_t>(lives_.size());
      if (!known || sequence < 0 || sequence == std::numeric_limits<std::int64_t>::max() ||
          checksum(position, lives_[static_cast<std::size_t>(life - 1)].origin, sequence, value) !=
              rows.integer(4)) {
        throw Damage("entry " + std::to_string(position) + " is not what was written");
      }
      const auto place = static_cast<std::size_t>(life - 1);
      if (!held[place].insert(sequence).second) {
        throw Damage("entry " + std::to_string(position) + " is there twice");
      }
      ++lives_[place].values;
      entries.push_back(
          {lives_[place].origin, static_cast<std::uint64_t>(sequence), core::Value(value)});
    }
    if (entries.size() != size_) {
      throw Damage("there are " + std::to_string(entries.size()) + " entries instead of " +
                   std::to_string(size_));
    }
    return entries;
  } catch (const std::exception& error) {
    throw explain(error);
  }
}

std::vector<Life> JournalFile::lives() const { return lives_; }

void JournalFile::begin_life(core::Incarnation incarnation) {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  own_life_ = Life{.origin = {owner_.node, incarnation},
                   .began = std::chrono::duration_cast<std::chrono::seconds>(now).count()};
}

// Its number; a new one is written.
std::int64_t JournalFile::life_of(const core::Origin& origin) {
  // The latest are the busiest.
  for (std::size_t i = lives_.size(); i-- > 0;) {
    if (lives_[i].origin == origin) return static_cast<std::int64_t>(i) + 1;
  }
  Life life{.origin = origin, .began = {}};
  if (own_life_ && own_life_->origin == origin) life.began = own_life_->began;
  Database& database = sql_->database;
  if (!sql_->add_life) {
    sql_->add_life.emplace(database.get(), "INSERT INTO lives VALUES(?1, ?2, ?3, ?4)");
  }
  const auto id = static_cast<std::int64_t>(lives_.size()) + 1;
  sql_->add_life->bind(1, id);
  sql_->add_life->bind(2, std::int64_t{origin.node.index});
  sql_->add_life->bind(3, static_cast<std::int64_t>(origin.incarnation));
  if (life.began) {
    sql_->add_life->bind(4, *life.began);
  } else {
    sql_->add_life->bind_null(4);
  }
  sql_->add_life->run();
  lives_.push_back(life);
  return id;
}

void JournalFile::append(std::span<const Record> records) {
  Database& database = sql_->database;
  if (!sql_->place.is_kept()) {
    throw JournalError(
        file_.string() +
        " or its -wal was moved or removed while this node uses it; expected that "
        "both stay. Put them back; or move both away, and restart the node to begin a "
        "new one");
  }
  const std::size_t lives_before = lives_.size();
  bool is_committing = false;
  try {
    begin_use();
    if (!sql_->add_entry) {
      sql_->add_entry.emplace(database.get(), "INSERT INTO entries VALUES(?1, ?2, ?3, ?4, ?5)");
    }
    database.execute("BEGIN IMMEDIATE");
    auto position = static_cast<std::int64_t>(size_);
    for (const Record& record : records) {
      ++position;
      const auto sequence = static_cast<std::int64_t>(record.sequence);
      Statement& add = *sql_->add_entry;
      add.bind(1, position);
      add.bind(2, life_of(record.origin));
      add.bind(3, sequence);
      add.bind(4, std::string_view(record.value));
      add.bind(5, checksum(position, record.origin, sequence, record.value));
      add.run();
    }
    if (!sql_->set_size) sql_->set_size.emplace(database.get(), "UPDATE summary SET entries = ?1");
    sql_->set_size->bind(1, position);
    sql_->set_size->run();
    is_committing = true;
    database.execute("COMMIT");
  } catch (const std::exception& error) {
    lives_.resize(lives_before);
    // A full disk has not taken the last page, without which nothing counts.
    const auto* sqlite = dynamic_cast<const SqliteError*>(&error);
    const bool is_full = sqlite != nullptr && sqlite->primary_code() == SQLITE_FULL;
    const JournalError reason(explain(error).what(), is_committing && !is_full);
    // SQLite has done it by itself after some errors. If it cannot, the next attempt fails, too.
    if (database.in_transaction())
      sqlite3_exec(database.get(), "ROLLBACK", nullptr, nullptr, nullptr);
    throw reason;
  }
  size_ += records.size();
}

JournalError JournalFile::explain(const std::exception& error) const {
  const std::string name = file_.string();
  const auto damaged = [&](const std::string& what) {
    return JournalError(name + " is damaged: " + what + ". To go on without it, move it away (mv " +
                        name + " " + name +
                        ".damaged): the node then gets from its peers all that they have");
  };
  if (const auto* known = dynamic_cast<const JournalError*>(&error)) return *known;
  if (dynamic_cast<const Damage*>(&error) != nullptr) return damaged(error.what());
  const auto* sqlite = dynamic_cast<const SqliteError*>(&error);
  if (sqlite == nullptr) return JournalError(name + ": " + error.what());
  switch (sqlite->primary_code()) {
    case SQLITE_BUSY:
    case SQLITE_LOCKED:
      return JournalError(name + " is in use by " + user_of(file_) +
                          "; expected a journal for this node alone");
    case SQLITE_NOTADB:
      return JournalError(name +
                          " does not begin as a journal does. If it is one, it is damaged: move it "
                          "away, and the node gets from its peers all that they have");
    case SQLITE_CORRUPT:
      return damaged(error.what());
    case SQLITE_FULL:
      return JournalError("no room for " + name + ": the disk is full");
    case SQLITE_CANTOPEN:
    case SQLITE_READONLY:
    case SQLITE_PERM:
      return JournalError(name + " cannot be written (" + error.what() +
                          "); expected a folder in which this node may create files");
    default:
      return JournalError(name + ": " + error.what());
  }
}

}  // namespace bruit::journal
