#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "bruit/text/read_number.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/nodes/segments/database_refusal.h"

namespace bruit::workbench {
namespace {

// Finds the ends of the values in one direction of a connection in RESP 2 or 3.
class RespReader {
 public:
  struct Value {
    char type = 0;
    std::string head{};  // the beginning of its strings, each with its line break

    // Whether its first string is one of these, which have a space on each side.
    bool is_one_of(std::string_view names) const {
      return names.contains(" " + ascii_lower(head.substr(0, head.find('\r'))) + " ");
    }
  };

  // Returns the values that end in these bytes.
  std::vector<Value> add(std::string_view bytes) {
    std::vector<Value> values;
    while (!bytes.empty()) {
      body_size_ > 0 ? take_body(bytes) : take_line(bytes);
      if (is_idle()) values.push_back(std::exchange(unfinished_, {}));
    }
    return values;
  }

  bool is_idle() const { return missing_ == 0 && body_size_ == 0 && line_.empty(); }
  const Value& unfinished() const { return unfinished_; }

 private:
  static constexpr std::size_t kept_size_max = 32;

  void take_body(std::string_view& bytes) {
    const std::string_view part = bytes.substr(0, body_size_);
    unfinished_.head += part.substr(0, kept_size_max - unfinished_.head.size());
    body_size_ -= part.size();
    bytes.remove_prefix(part.size());
  }

  void take_line(std::string_view& bytes) {
    const std::string_view part = bytes.substr(0, std::min(bytes.find('\n'), bytes.size() - 1) + 1);
    line_ += part.substr(0, kept_size_max - line_.size());
    bytes.remove_prefix(part.size());
    if (part.ends_with('\n')) begin_value(std::exchange(line_, {}));
  }

  // The size of a null is -1. An attribute precedes the value that it belongs to.
  void begin_value(std::string_view line) {
    const char type = line.front();
    missing_ == 0 ? void(unfinished_.type = type) : void(--missing_);
    const std::optional<std::uint64_t> size = read_number<std::uint32_t>(trim(line.substr(1)));
    if (!size) return;
    if (type == '*' || type == '~' || type == '>') missing_ += *size;
    if (type == '%' || type == '|') missing_ += 2 * *size + (type == '|' ? 1 : 0);
    if (type == '$' || type == '=' || type == '!') body_size_ = *size + 2;
  }

  Value unfinished_;
  std::uint64_t missing_ = 0;    // elements of it, at all levels
  std::uint64_t body_size_ = 0;  // the rest of a string, with its line break
  std::string line_;             // the beginning of a line that has not ended
};

class RedisRefusal final : public DatabaseRefusal {
 public:
  bool takes(std::string_view bytes, bool is_refusing) override {
    const bool goes_on = is_taking_ && (!requests_.is_idle() || is_in_refused_transaction_);
    const bool may_begin = is_refusing && requests_.is_idle() && replies_.is_idle() &&
                           awaited_ == 0 && !is_in_transaction_ && !is_uncounted_;
    const std::vector<Command> commands = requests_.add(bytes);
    is_taking_ = goes_on || (may_begin && std::ranges::none_of(commands, is_served) &&
                             (requests_.is_idle() || !is_served(requests_.unfinished())));
    for (const Command& command : commands) is_taking_ ? refuse(command) : pass(command);
    return is_taking_;
  }

  // A push of RESP 3 is no reply.
  void on_reply(std::string_view bytes) override {
    for (const RespReader::Value& value : replies_.add(bytes)) {
      if (value.type != '>' && awaited_ > 0) --awaited_;
    }
  }

 private:
  using Command = RespReader::Value;

  // After these, a connection gets other than one reply for each command.
  static bool ends_counting(const Command& command) {
    return command.type != '*' || ascii_lower(command.head).starts_with("client\r\nreply") ||
           command.is_one_of(
               " subscribe psubscribe ssubscribe unsubscribe punsubscribe sunsubscribe monitor "
               "sync psync replconf ");
  }

  // The listed ones have the flag `loading` in the output of COMMAND.
  static bool is_served(const Command& command) {
    return !command.head.contains('\r') || ends_counting(command) ||
           command.is_one_of(
               " auth hello select client info config command quit reset publish spublish pubsub "
               "watch unwatch readonly role time ");
  }

  void pass(const Command& command) {
    ++awaited_;
    is_uncounted_ = is_uncounted_ || ends_counting(command);
    if (command.is_one_of(" multi watch ")) is_in_transaction_ = true;
    if (command.is_one_of(" exec discard unwatch reset ")) is_in_transaction_ = false;
  }

  void refuse(const Command& command) {
    const bool ends_transaction = is_in_refused_transaction_ && command.is_one_of(" exec discard ");
    if (!ends_transaction && !command.is_one_of(" multi ")) {
      return answer("-LOADING Redis is loading the dataset in memory\r\n");
    }
    is_in_refused_transaction_ = !ends_transaction;
    answer(command.is_one_of(" exec ")
               ? "-EXECABORT Transaction discarded because of previous errors.\r\n"
               : "+OK\r\n");
  }

  RespReader requests_;
  RespReader replies_;
  std::uint64_t awaited_ = 0;  // replies of the server
  bool is_taking_ = false;     // It has taken the latest segment.
  bool is_in_transaction_ = false;
  bool is_in_refused_transaction_ = false;  // The server knows nothing of it.
  bool is_uncounted_ = false;
};

}  // namespace

std::unique_ptr<DatabaseRefusal> make_redis_refusal() { return std::make_unique<RedisRefusal>(); }

}  // namespace bruit::workbench
