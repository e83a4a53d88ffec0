#include "bruit/agent/server/subscribers/place_record.h"

#include <algorithm>
#include <utility>

namespace bruit::agent {
namespace {

using journal::Decoder;
using journal::Encoder;

// The file stores these numbers, so they never change. Each precedes the arguments of its call.
enum class PlaceChange : std::uint8_t {
  add = 0,
  remove = 1,
  remove_all = 2,
  set_lag = 3,
  set_vacancy = 4,
  clear_vacancies = 5,
  set_progress = 6,
  set_owner = 7,     // since version 2
  set_reserved = 8,  // since version 2
};

Encoder& begin_change(Encoder& out, PlaceChange change) {
  return out.number(std::to_underlying(change));
}

Encoder& put_cursor(Encoder& out, std::optional<mesh::Cursor> cursor) {
  return cursor ? out.number(cursor->position + 1).number(cursor->run) : out.number(0);
}

std::optional<mesh::Cursor> take_cursor(Decoder& in) {
  const std::uint64_t position = in.number();
  if (position == 0) return std::nullopt;
  return mesh::Cursor{in.number(), position - 1};
}

void put_subscription(Encoder& out, std::uint64_t subscriber, std::string_view name,
                      mesh::Cursor start) {
  put_cursor(begin_change(out, PlaceChange::add).number(subscriber).text(name), start);
}

void put_lag(Encoder& out, std::uint64_t subscriber, std::optional<mesh::Cursor> lag) {
  put_cursor(begin_change(out, PlaceChange::set_lag).number(subscriber), lag);
}

void put_vacancy(Encoder& out, std::string_view name, const PlaceRecord::Vacancy& vacancy) {
  put_cursor(begin_change(out, PlaceChange::set_vacancy).text(name).number(vacancy.count),
             vacancy.start);
}

void put_owner(Encoder& out, std::uint64_t subscriber, std::string_view owner) {
  begin_change(out, PlaceChange::set_owner).number(subscriber).text(owner);
}

void put_reserved(Encoder& out, std::string_view name, std::string_view owner,
                  std::uint64_t count) {
  begin_change(out, PlaceChange::set_reserved).text(name).text(owner).number(count);
}

void put_progress(Encoder& out, const PlaceRecord::Progress& progress) {
  put_cursor(begin_change(out, PlaceChange::set_progress).number(progress.run), progress.received);
  put_cursor(out.number(progress.has_stopped ? 1 : 0), progress.unlisted_start);
}

}  // namespace

const PlaceRecord::Subscriber* PlaceRecord::find(std::uint64_t subscriber) const {
  const auto found = subscribers_.find(subscriber);
  return found != subscribers_.end() ? &found->second : nullptr;
}

void PlaceRecord::add(std::uint64_t subscriber, const std::string& name, mesh::Cursor start) {
  subscribers_[subscriber].starts[name] = start;
  put_subscription(changes_, subscriber, name, start);
}

void PlaceRecord::remove(std::uint64_t subscriber, const std::string& name) {
  const auto found = subscribers_.find(subscriber);
  if (found == subscribers_.end() || found->second.starts.erase(name) == 0) return;
  if (found->second.starts.empty()) subscribers_.erase(found);
  begin_change(changes_, PlaceChange::remove).number(subscriber).text(name);
}

void PlaceRecord::remove_all(std::uint64_t subscriber) {
  if (subscribers_.erase(subscriber) == 0) return;
  begin_change(changes_, PlaceChange::remove_all).number(subscriber);
}

void PlaceRecord::set_lag(std::uint64_t subscriber, std::optional<mesh::Cursor> lag) {
  const auto found = subscribers_.find(subscriber);
  if (found == subscribers_.end() || std::exchange(found->second.lag, lag) == lag) return;
  put_lag(changes_, subscriber, lag);
}

void PlaceRecord::set_owner(std::uint64_t subscriber, const std::string& owner) {
  const auto found = subscribers_.find(subscriber);
  if (found == subscribers_.end() || std::exchange(found->second.owner, owner) == owner) return;
  put_owner(changes_, subscriber, owner);
}

void PlaceRecord::set_vacancy(const std::string& name, std::uint64_t count, mesh::Cursor start) {
  Vacancy& vacancy = vacancies_[name];
  vacancy.count = count;
  vacancy.start = start;
  put_vacancy(changes_, name, vacancy);
}

void PlaceRecord::set_reserved(const std::string& name, const std::string& owner,
                               std::uint64_t count) {
  TopicMap<std::uint64_t>& reserved = vacancies_[name].reserved;
  reserved[owner] = count;
  if (count == 0) reserved.erase(owner);
  put_reserved(changes_, name, owner, count);
}

// Several clients can have one owner, so all places begin where the earliest does.
void PlaceRecord::add_place(const std::string& name, const std::optional<std::string>& owner,
                            mesh::Cursor start) {
  Vacancy& vacancy = vacancies_[name];
  set_vacancy(name, vacancy.count + 1, vacancy.empty() ? start : std::min(vacancy.start, start));
  if (owner) set_reserved(name, *owner, vacancy.reserved[*owner] + 1);
}

void PlaceRecord::clear_vacancies() {
  vacancies_ = TopicMap<Vacancy>();
  begin_change(changes_, PlaceChange::clear_vacancies);
}

void PlaceRecord::set_progress(const Progress& progress) {
  if (std::exchange(progress_, progress) != progress) put_progress(changes_, progress);
}

// A process that has crashed may have had subscriptions that are younger than its record.
PlaceRecord PlaceRecord::successor(const Progress& initial) const {
  PlaceRecord next;
  next.progress_ = initial;
  next.progress_.unlisted_start = progress_.unlisted_start;
  next.vacancies_ = vacancies_;
  for (const auto& [id, subscriber] : subscribers_) {
    for (const auto& [name, start] : subscriber.starts) {
      next.add_place(name, subscriber.owner,
                     std::max(start, subscriber.lag.value_or(progress_.received)));
    }
  }
  if (!progress_.unlisted_start) {
    std::erase_if(next.vacancies_, [](const auto& entry) { return entry.second.empty(); });
    if (!progress_.has_stopped) next.progress_.unlisted_start = progress_.received;
  } else if (!progress_.has_stopped) {
    for (auto& [name, vacancy] : next.vacancies_) {
      if (vacancy.empty()) vacancy = {1, progress_.received};
    }
  }
  return next;
}

std::string PlaceRecord::take_changes() { return std::exchange(changes_, {}).bytes(); }

std::string PlaceRecord::take_all() {
  changes_.clear();
  put_progress(changes_, progress_);
  for (const auto& [name, vacancy] : vacancies_) {
    put_vacancy(changes_, name, vacancy);
    for (const auto& [owner, count] : vacancy.reserved) put_reserved(changes_, name, owner, count);
  }
  for (const auto& [id, subscriber] : subscribers_) {
    for (const auto& [name, start] : subscriber.starts) put_subscription(changes_, id, name, start);
    if (subscriber.lag) put_lag(changes_, id, subscriber.lag);
    if (subscriber.owner) put_owner(changes_, id, *subscriber.owner);
  }
  return take_changes();
}

void PlaceRecord::apply(std::string_view changes) {
  Decoder in(changes);
  const auto cursor = [&in] { return take_cursor(in).value_or(mesh::Cursor()); };
  while (!in.at_end()) {
    const auto change = static_cast<PlaceChange>(in.number());
    const bool has_subscriber = change <= PlaceChange::set_lag || change == PlaceChange::set_owner;
    const std::uint64_t subscriber = has_subscriber ? in.number() : 0;
    switch (change) {
      case PlaceChange::add: {
        const std::string name(in.text());
        add(subscriber, name, cursor());
        break;
      }
      case PlaceChange::remove:
        remove(subscriber, std::string(in.text()));
        break;
      case PlaceChange::remove_all:
        remove_all(subscriber);
        break;
      case PlaceChange::set_lag:
        set_lag(subscriber, take_cursor(in));
        break;
      case PlaceChange::set_vacancy: {
        const std::string name(in.text());
        const std::uint64_t count = in.number();
        set_vacancy(name, count, cursor());
        break;
      }
      case PlaceChange::set_owner:
        set_owner(subscriber, std::string(in.text()));
        break;
      case PlaceChange::set_reserved: {
        const std::string name(in.text());
        const std::string owner(in.text());
        set_reserved(name, owner, in.number());
        break;
      }
      case PlaceChange::clear_vacancies:
        clear_vacancies();
        break;
      case PlaceChange::set_progress:
        set_progress({in.number(), cursor(), in.number() != 0, take_cursor(in)});
        break;
      default:
        throw journal::Damage("a change has an unknown kind");
    }
  }
  changes_.clear();
}

}  // namespace bruit::agent
