// Five cores with journal files, in virtual time, under restarts and cuts. The run checks that each
// value is delivered once or lies in a gap, that only long cuts cause gaps, and that sizes level
// off but for a row per origin. A test runs this schedule with short days.
//
// With a day of 24 hours, the retention is 30 minutes and the horizon 2 hours. Each second a random
// member publishes 10 values. Every 10 minutes a random member crashes and restarts. Each day a
// random minority is cut off for 10 minutes (twice), for 1 hour and for 5 hours.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <deque>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "bruit/core.h"
#include "bruit/journal/journal_file.h"
#include "bruit/journal/journal_folder.h"
#include "journal/unsynced_vfs.h"

namespace bruit::bench {

// The sizes are the day's maxima over all members.
struct Day {
  std::uint64_t values = 0;
  std::uint64_t gaps = 0;
  std::uint64_t log_bytes = 0;
  std::uint64_t origins = 0;
  std::uint64_t file_bytes = 0;  // without the write-ahead log
  std::uint64_t wal_bytes = 0;
  std::uint64_t message_bytes = 0;
  std::uint64_t messages = 0;
  std::uint64_t sent_bytes = 0;
};

class JournalWeek {
 public:
  struct Options {
    std::filesystem::path directory;
    int days = 7;
    core::Duration day = std::chrono::hours(24);
    std::uint64_t seed = 1;
    std::function<void(const Day&)> on_day{};
  };

  explicit JournalWeek(Options options) : options_(std::move(options)), random_(options_.seed) {
    journal::make_folder(options_.directory);
    for (std::uint32_t i = 0; i < count; ++i) start(i);
  }

  // Throws std::runtime_error if a claim does not hold.
  std::vector<Day> run() {
    for (int day = 0; day < options_.days; ++day) {
      const core::Time midnight = now_;
      for (int minute = 0; minute < 24 * 60; minute += 10) {
        set_cut(minute);
        run_until(midnight + minutes(minute + 5), true);
        measure();
        start(static_cast<std::uint32_t>(random_() % count));
        run_until(midnight + minutes(minute + 10), true);
      }
      if (options_.on_day) options_.on_day(today_);
      days_.push_back(std::exchange(today_, {}));
    }
    run_until(now_ + minutes(20), false);
    check_completeness();
    check_sizes();
    return days_;
  }

 private:
  static constexpr std::uint32_t count = 5;
  static constexpr core::Duration latency = std::chrono::milliseconds(20);
  static constexpr core::Duration sync_time = std::chrono::milliseconds(2);

  struct Member {
    std::optional<journal::JournalFile> file;
    std::unique_ptr<core::Strategy> strategy;
    std::optional<core::BinaryCodec> codec;
    core::JournalQueue queue;
    std::optional<core::Time> synced_at;
    std::map<core::Origin, std::uint64_t> counts;  // delivered or in a gap, as this program saw it
    bool is_cut_off = false;
  };
  struct Flight {
    core::Time arrives;
    std::uint32_t from;
    core::Send send;
  };
  struct Published {
    std::uint64_t count = 0;
    core::Time last;
  };

  core::Duration minutes(int number) const { return options_.day / (24 * 60) * number; }
  void require(bool holds, const char* claim) const {
    if (holds) return;
    const auto minute = now_.time_since_epoch() / minutes(1);
    throw std::runtime_error(std::string(claim) + ", in minute " + std::to_string(minute));
  }
  static std::string value_of(std::uint64_t number) {
    return "value " + std::to_string(1'000'000'000 + number);
  }

  void set_cut(int minute) {
    struct Cut {
      int start, length;
    };
    constexpr std::array<Cut, 4> cuts{{{120, 10}, {300, 60}, {600, 300}, {1260, 10}}};
    for (const Cut& cut : cuts) {
      if (minute == cut.start + cut.length) {
        for (Member& member : members_) member.is_cut_off = false;
      }
      if (minute != cut.start) continue;
      for (int i = 0; i < 2; ++i) members_[random_() % count].is_cut_off = true;
      if (cut.length > 30) gaps_allowed_until_ = now_ + minutes(cut.length + 30);
    }
  }

  // Starts the member, after a crash if it is running. It loses what it had not written.
  void start(std::uint32_t index) {
    const std::vector<std::string> names{"n0", "n1", "n2", "n3", "n4"};
    const core::Members members(core::NodeId{index}, count);
    Member& member = members_[index];
    const auto wall_clock = [this] {
      using std::chrono::system_clock;
      const auto elapsed =
          std::chrono::duration_cast<system_clock::duration>(now_.time_since_epoch());
      return system_clock::time_point(std::chrono::hours(500'000)) + elapsed;
    };
    member.file.reset();
    member.file.emplace(journal::journal_path(options_.directory, names[index]),
                        journal::Owner{names, members.self()},
                        journal::FileOptions{unsynced_vfs(), wall_clock});
    const std::vector<core::Entry> entries = member.file->read();
    const core::JournalState state = member.file->take_stored().state;
    restore_counts(member, entries, state);

    core::StrategyOptions options{.journal = entries, .incarnation = random_() | 1};
    options.journal_state = &state;
    options.rounds.retention = {.age_max = minutes(30), .horizon = minutes(120)};
    member.strategy = core::make_strategy(options, members, now_);
    member.codec.emplace(members, names);
    member.queue = {};
    member.synced_at.reset();
  }

  // A restarted application continues from what its journal holds.
  void restore_counts(Member& member, const std::vector<core::Entry>& entries,
                      const core::JournalState& state) {
    std::map<core::Origin, std::uint64_t> stored;
    for (const core::Checkpoint::Log& log : state.checkpoint.logs) {
      require(log.count <= member.counts[log.origin], "a journal counts an undelivered value");
      stored[log.origin] = log.count;
    }
    for (const core::Entry& entry : entries) {
      if (entry.sequence < stored[entry.origin]) continue;
      require(entry.sequence == stored[entry.origin]++, "a journal has a hole");
      note_published(entry);
    }
    member.counts = std::move(stored);
  }

  void note_published(const core::Entry& entry) {
    Published& published = published_[entry.origin];
    if (entry.sequence >= published.count) published = {entry.sequence + 1, now_};
  }

  void run_until(core::Time end, bool publishes) {
    while (true) {
      core::Time next = publishes ? publish_at_ : core::Time::max();
      if (!network_.empty()) next = std::min(next, network_.front().arrives);
      for (const Member& member : members_) next = std::min(next, due(member));
      now_ = std::clamp(next, now_, end);
      if (next > end) return;
      if (publishes && publish_at_ <= now_) publish();
      while (!network_.empty() && network_.front().arrives <= now_) receive();
      for (std::uint32_t i = 0; i < count; ++i) {
        if (due(members_[i]) <= now_) wake(i);
      }
    }
  }

  static core::Time due(const Member& member) {
    constexpr core::Time never = core::Time::max();
    return std::min({member.strategy->next_tick().value_or(never),
                     member.queue.next().value_or(never), member.synced_at.value_or(never)});
  }

  void publish() {
    publish_at_ += std::chrono::seconds(1);
    const auto index = static_cast<std::uint32_t>(random_() % count);
    for (int i = 0; i < 10; ++i) {
      const core::Value value(value_of(today_.values++));
      require(
          members_[index].strategy->publish(value, now_, outbox_) == core::PublishResult::accepted,
          "a member refused a value");
    }
    carry_out(index);
  }

  void receive() {
    const Flight flight = std::move(network_.front());
    network_.pop_front();
    Member& to = members_[flight.send.to.index];
    if (to.is_cut_off != members_[flight.from].is_cut_off) return;
    to.strategy->receive(core::NodeId{flight.from}, flight.send.message, now_, outbox_);
    carry_out(flight.send.to.index);
  }

  void wake(std::uint32_t index) {
    Member& member = members_[index];
    if (member.synced_at && *member.synced_at <= now_) {
      member.synced_at.reset();
      member.strategy->confirm_checkpoint();
      member.strategy->confirm(member.queue.written(), now_, outbox_);
    } else {
      member.strategy->tick(now_, outbox_);
    }
    carry_out(index);
  }

  void carry_out(std::uint32_t index) {
    Member& member = members_[index];
    check_deliveries(member);
    member.queue.take(outbox_, now_);
    if (const auto* batch = member.queue.begin(now_, *member.strategy)) {
      member.file->commit(journal::transaction_of(*batch));
      member.synced_at = now_ + sync_time;
    }
    for (core::Send& send : outbox_.sends) {
      member.codec->encode(send.to, send.message, encoded_);
      raise(today_.message_bytes, encoded_.size());
      today_.sent_bytes += encoded_.size();
      ++today_.messages;
      network_.push_back({now_ + latency, index, std::move(send)});
    }
    outbox_.clear();
  }

  void check_deliveries(Member& member) {
    auto gap = outbox_.gaps.begin();
    for (std::size_t i = 0; i <= outbox_.delivered.size(); ++i) {
      for (; gap != outbox_.gaps.end() && gap->position == i; ++gap) check_gap(member, *gap);
      if (i == outbox_.delivered.size()) break;
      const core::Entry& entry = outbox_.delivered[i];
      require(entry.sequence == member.counts[entry.origin]++,
              "a value was delivered twice or out of order");
      note_published(entry);
    }
  }

  void check_gap(Member& member, const core::Gap& gap) {
    require(now_ < gaps_allowed_until_, "a gap has no long cut as its cause");
    require(gap.has_known_size(), "a gap of unknown size has no fork as its cause");
    ++today_.gaps;
    std::uint64_t& delivered = member.counts[gap.origin];
    require(gap.first == delivered, "a gap does not continue its origin");
    delivered = gap.end;
  }

  static void raise(std::uint64_t& maximum, std::uint64_t value) {
    maximum = std::max(maximum, value);
  }

  void measure() {
    for (const Member& member : members_) {
      const core::Status status = member.strategy->status(now_);
      raise(today_.log_bytes, status.retained_bytes);
      raise(today_.origins, status.origins);
      raise(today_.file_bytes, std::filesystem::file_size(member.file->file()));
      raise(today_.wal_bytes, std::filesystem::file_size(member.file->file().string() + "-wal"));
    }
    if (now_ >= gaps_allowed_until_) check_old_origins();
  }

  // Checks each origin soon after its last value, so that a later gap cannot excuse it.
  void check_old_origins() {
    for (auto& [origin, published] : published_) {
      if (published.count == 0 || now_ - published.last < minutes(20)) continue;
      for (Member& member : members_) {
        require(member.counts[origin] == published.count,
                "a value was neither delivered nor reported in a gap");
      }
    }
  }

  void check_completeness() {
    now_ += std::chrono::seconds(1);
    check_old_origins();
    require(std::ranges::all_of(days_, [](const Day& day) { return day.gaps > 0; }),
            "a day's long cuts caused no gap, so the run shows nothing about gaps");
  }

  // The days are random samples of one distribution, so the limit leaves room for their spread.
  void check_sizes() const {
    constexpr std::uint64_t bytes_per_origin = 80;
    const std::uint64_t new_origins = days_.back().origins - days_.at(1).origins;
    for (const auto size : {&Day::log_bytes, &Day::file_bytes, &Day::wal_bytes, &Day::message_bytes,
                            &Day::sent_bytes}) {
      const std::uint64_t early = std::max(days_.at(0).*size, days_.at(1).*size);
      const std::uint64_t rows = size == &Day::file_bytes ? new_origins * bytes_per_origin : 0;
      require(days_.back().*size <= early + early / 4 + rows,
              "a size on the last day exceeds that of the first two days by more than a quarter");
    }
  }

  Options options_;
  std::mt19937_64 random_;
  core::Time now_{};
  core::Time publish_at_{};
  core::Time gaps_allowed_until_{};
  std::array<Member, count> members_;
  std::deque<Flight> network_;
  core::Outbox outbox_;
  std::string encoded_;
  std::map<core::Origin, Published> published_;
  Day today_;
  std::vector<Day> days_;
};

}  // namespace bruit::bench
