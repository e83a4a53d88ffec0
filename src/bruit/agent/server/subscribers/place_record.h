// PlaceRecord: the subscriptions of this process and the places that are still vacant (places.h).
//
// Each call that changes the record also encodes that change, so that its file can be a log. The
// position belongs to the subscriber, and is stored only while that lags. Many channels therefore
// cost nothing while they stay subscribed, however many messages they have.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "bruit/agent/server/topic_map.h"
#include "bruit/journal/bytes.h"
#include "bruit/mesh/mesh.h"

namespace bruit::agent {

// A *name* is a channel or a pattern, after one byte for its kind. An *owner* tells clients apart
// as far as that is possible (P7). Cursors are exclusive.
class PlaceRecord {
 public:
  // One connection.
  struct Subscriber {
    TopicMap<mesh::Cursor> starts;     // of its subscriptions, by name; not empty
    std::optional<mesh::Cursor> lag;   // what it has received, in place of Progress::received
    std::optional<std::string> owner;  // absent only in a file of version 1
  };
  // The places of one name. Without any, it only keeps `unlisted_start` from applying.
  struct Vacancy {
    std::uint64_t count = 0;  // of the places that any client can take
    mesh::Cursor start{};
    TopicMap<std::uint64_t> reserved{};  // the places by owner; no number is zero

    bool empty() const { return count == 0 && reserved.empty(); }
  };
  struct Progress {
    std::uint64_t run = 0;    // of the process
    mesh::Cursor received{};  // by each subscriber without a `lag`
    bool has_stopped = false;
    // If it is set, each name without a Vacancy has one place.
    std::optional<mesh::Cursor> unlisted_start{};
    friend bool operator==(const Progress&, const Progress&) = default;
  };

  const Progress& progress() const { return progress_; }
  const TopicMap<Vacancy>& vacancies() const { return vacancies_; }
  // Returns null for a connection without subscriptions.
  const Subscriber* find(std::uint64_t subscriber) const;

  void add(std::uint64_t subscriber, const std::string& name, mesh::Cursor start);
  void remove(std::uint64_t subscriber, const std::string& name);
  void remove_all(std::uint64_t subscriber);
  void set_lag(std::uint64_t subscriber, std::optional<mesh::Cursor> lag);
  void set_owner(std::uint64_t subscriber, const std::string& owner);
  void set_vacancy(const std::string& name, std::uint64_t count, mesh::Cursor start);
  void set_reserved(const std::string& name, const std::string& owner, std::uint64_t count);
  void add_place(const std::string& name, const std::optional<std::string>& owner,
                 mesh::Cursor start);
  void clear_vacancies();
  void set_progress(const Progress& progress);

  // Returns the record with which the next process begins. Its subscriptions have become places.
  PlaceRecord successor(const Progress& initial) const;

  std::size_t change_bytes() const { return changes_.bytes().size(); }
  // These two return bytes for apply(), and forget the changes. The first needs the earlier ones.
  std::string take_changes();
  std::string take_all();
  // Throws journal::Damage.
  void apply(std::string_view changes);

 private:
  std::unordered_map<std::uint64_t, Subscriber> subscribers_;  // by the id of the client
  TopicMap<Vacancy> vacancies_;
  Progress progress_;
  journal::Encoder changes_;
};

}  // namespace bruit::agent
