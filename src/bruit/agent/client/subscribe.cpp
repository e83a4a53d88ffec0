// `bruit-agent subscribe`.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <stdexcept>
#include <vector>

#include "bruit/agent/client/commands.h"
#include "bruit/agent/client/connection.h"
#include "bruit/agent/client/cursor_file.h"
#include "bruit/agent/client/reconnect.h"
#include "bruit/agent/client/shell_command.h"
#include "bruit/agent/client/stop_request.h"
#include "bruit/agent/protocol/fields.h"

namespace bruit::agent {
namespace {

StreamId id_of(const Reply& reply) {
  const auto id = StreamId::parse(reply.text);
  if (!id) fail_unexpected_reply();
  return *id;
}

// An entry of XREAD EXTENDED. It refers to the reply.
struct ReceivedEntry {
  explicit ReceivedEntry(const Reply& reply) {
    if (reply.elements.size() != 3 || reply.elements[1].elements.size() < 2) {
      fail_unexpected_reply();
    }
    id = id_of(reply.elements[0]);
    for (const Reply& item : reply.elements[1].elements) fields.emplace_back(item.text);
    origin = reply.elements[2].text;
  }
  bool is_gap() const { return fields[0] == gap_field; }

  StreamId id;
  std::vector<std::string_view> fields;
  std::string origin;
};

std::string describe_gap(const ReceivedEntry& gap) {
  const std::string_view reason = gap.fields[1];
  std::string_view cause =
      "the cursor is from another agent, a run without --data-dir, or one that a restore has "
      "undone";
  if (reason == "missed") cause = "the other agents dropped messages before this one received them";
  if (reason == "expired") cause = "the agent dropped messages before this subscriber read them";
  const std::string count =
      gap.fields.size() >= 4 ? fmt::format(" ({} in all topics)", gap.fields[3]) : "";
  return fmt::format("gap at {}: {}{}", StreamIdText(gap.id).view(), cause, count);
}

class Subscriber {
 public:
  explicit Subscriber(const SubscribeOptions& options)
      : options_(options),
        is_from_now_(options.from.empty() ? options.cursor_file.empty() : options.from == "now") {
    if (options.cursor_file.empty()) return;
    cursor_ = file_.emplace(options.cursor_file, options.topic).initial();
  }

  // Returns false at a gap that no command handles.
  bool handle_next_batch(Connection& connection) {
    const bool begins_now = !cursor_ && is_from_now_;
    if (begins_now) skips_history_ = true;
    // The first read from the start names no position, since a busy log would overtake that at
    // once.
    const Reply reply = checked(
        connection.call({"XREAD", "EXTENDED", skips_history_ ? "NOHISTORY" : "HISTORY", "COUNT",
                         "256", "BLOCK", cursor_ ? "1000" : "1", "STREAMS", options_.topic,
                         begins_now ? "$" : StreamIdText(cursor_.value_or(StreamId{})).view()}));
    if (reply.elements.size() != 1 || reply.elements[0].elements.size() != 3) {
      fail_unexpected_reply();
    }
    const std::vector<Reply>& stream = reply.elements[0].elements;
    for (const Reply& element : stream[1].elements) {
      const ReceivedEntry entry(element);
      if (!cursor_) advance({entry.id.run, entry.id.position - 1});
      if (!handle(entry)) return false;
    }
    advance(id_of(stream[2]));
    return true;
  }

  // To a restarted agent, the values of its downtime are history, and the subscriber needs them.
  void on_disconnect() { skips_history_ = false; }

 private:
  bool handle(const ReceivedEntry& entry) {
    std::string buffer;
    if (entry.is_gap()) {
      advance(last_buffered_.value_or(*cursor_));
      report(describe_gap(entry));
      if (options_.gap_command.empty()) return false;
      execute("--on-gap", options_.gap_command, entry, as_json(entry));
      advance(entry.id);
      return true;
    }
    if (options_.json) buffer = as_json(entry);
    const std::string_view value = options_.json ? buffer : fields_as_message(entry.fields, buffer);
    if (options_.command.empty()) {
      unprinted_.append(value).append("\n");
      last_buffered_ = entry.id;
      return true;
    }
    if (!execute("--exec", options_.command, entry, value, options_.attempts_max) &&
        !options_.failure_command.empty()) {
      execute("--on-failure", options_.failure_command, entry, value);
    }
    advance(entry.id);
    return true;
  }

  std::string as_json(const ReceivedEntry& entry) const {
    return fmt::format(R"({{"id":"{}","topic":{},"origin":{},"fields":{}}})",
                       StreamIdText(entry.id).view(), json_string(options_.topic),
                       json_string(entry.origin), fields_as_json(entry.fields));
  }

  // Returns false if it has given up.
  bool execute(std::string_view flag, const std::string& command, const ReceivedEntry& entry,
               std::string_view input, std::size_t attempts_max = 0) {
    const std::string id(StreamIdText(entry.id).view());
    ::setenv("BRUIT_TOPIC", options_.topic.c_str(), 1);
    ::setenv("BRUIT_ID", id.c_str(), 1);
    ::setenv("BRUIT_ORIGIN", entry.origin.c_str(), 1);
    std::size_t attempts = 0;
    for (auto delay = first_retry;; delay = std::min(2 * delay, command_retry_max)) {
      throw_if_stop_requested();
      const auto failure = run_shell_command(command, input, file_ ? &file_->lock() : nullptr);
      if (!failure) return true;
      // A signal that stops the subscriber often ends its command too, which is no fault of the
      // value.
      throw_if_stop_requested();
      if (failure->has_run && ++attempts == attempts_max) {
        report(fmt::format("the command of {} for {} {}; giving the message up after attempt {}",
                           flag, id, failure->text, attempts));
        return false;
      }
      report(fmt::format("the command of {} for {} {}; retrying in {} ms", flag, id, failure->text,
                         delay.count()));
      pause_for(delay);
    }
  }

  void advance(StreamId id) {
    print(unprinted_);
    unprinted_.clear();
    last_buffered_.reset();
    if (file_ && id != cursor_) file_->save(id);
    cursor_ = id;
  }

  const SubscribeOptions& options_;
  bool is_from_now_;
  bool skips_history_ = false;
  std::optional<CursorFile> file_;
  std::optional<StreamId> cursor_;
  std::string unprinted_;
  std::optional<StreamId> last_buffered_;  // The id of the last value in `unprinted_`.
};

}  // namespace

int subscribe(const std::string& socket, const SubscribeOptions& options) {
  catch_stop_signals();
  try {
    Subscriber subscriber(options);
    const auto follow = [&](Connection& connection) {
      while (subscriber.handle_next_batch(connection)) {
      }
      report("messages may be missing. Use --on-gap COMMAND to handle a gap and continue");
      return exit_gap;
    };
    return with_reconnection(socket, follow, [&] { subscriber.on_disconnect(); });
  } catch (const Stopped&) {
    return 0;
  }
}

}  // namespace bruit::agent
