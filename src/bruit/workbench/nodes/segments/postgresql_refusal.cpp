// "Message Flow" and "Message Formats" in PostgreSQL's manual describe the protocol.
#include <algorithm>
#include <boost/endian/conversion.hpp>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "bruit/text/typed_text.h"
#include "bruit/workbench/nodes/segments/database_refusal.h"

namespace bruit::workbench {
namespace {

// Finds the ends of the messages that have a type, in one direction of a connection.
class PostgresqlReader {
 public:
  static constexpr std::size_t header_size = 5;  // the type, and the size without the type

  // Returns the beginning of each message that ends in these bytes, with its header.
  std::vector<std::string> add(std::string_view bytes) {
    constexpr std::size_t kept_size_max = 256;
    std::vector<std::string> messages;
    while (!bytes.empty()) {
      const std::string_view part = bytes.substr(0, size() - read_);
      head_ += part.substr(0, kept_size_max - head_.size());
      read_ += part.size();
      bytes.remove_prefix(part.size());
      if (read_ < size()) continue;
      messages.push_back(std::exchange(head_, {}));
      read_ = 0;
    }
    return messages;
  }

  bool is_idle() const { return read_ == 0; }
  const std::string& unfinished() const { return head_; }

 private:
  // Of the current message, as far as it is known.
  std::size_t size() const {
    if (head_.size() < header_size) return header_size;
    const auto* const digits = reinterpret_cast<const unsigned char*>(head_.data() + 1);
    return std::max(header_size, std::size_t{1} + boost::endian::load_big_u32(digits));
  }

  std::string head_;
  std::size_t read_ = 0;  // bytes of the current message
};

// Statements that only end, configure or release something do not fail for lack of resources, and
// clients rely on that when they handle an error.
bool can_statement_fail(std::string_view sql) {
  constexpr std::string_view safe =
      " rollback abort commit end set reset show discard deallocate close listen unlisten ";
  const std::string text = ascii_lower(trim(sql));
  const std::string word = text.substr(0, text.find_first_not_of("abcdefghijklmnopqrstuvwxyz"));
  const bool is_empty = text.empty() || text.front() == ';' || text.front() == '\0';
  return !is_empty && !safe.contains(" " + word + " ") && !text.contains("pg_advisory_unlock");
}

// A Parse has the name of its statement before the text. A Bind runs one that was prepared before.
bool begins_fallible_query(std::string_view message) {
  if (message.size() <= PostgresqlReader::header_size) return false;
  const std::string_view body = message.substr(PostgresqlReader::header_size);
  if (message.front() == 'Q') return can_statement_fail(body);
  if (message.front() == 'P') return can_statement_fail(body.substr(body.find('\0') + 1));
  return message.front() == 'B';
}

class PostgresqlRefusal final : public DatabaseRefusal {
 public:
  // The messages that precede the first ReadyForQuery are those of the start and the login.
  bool takes(std::string_view bytes, bool is_refusing) override {
    if (status_ == 0) return false;
    const bool goes_on = is_taking_ && (!requests_.is_idle() || is_discarding_);
    const bool may_begin = is_refusing && requests_.is_idle() && replies_.is_idle() &&
                           awaited_ == 0 && !lacks_sync_ && status_ == 'I';
    const std::vector<std::string> messages = requests_.add(bytes);
    const std::string& first = messages.empty() ? requests_.unfinished() : messages.front();
    is_taking_ = goes_on || (may_begin && begins_fallible_query(first));
    for (const std::string& each : messages) is_taking_ ? refuse(each.front()) : pass(each.front());
    return is_taking_;
  }

  // A request for encryption gets a single letter, of which N declines it.
  void on_reply(std::string_view bytes) override {
    if (!has_begun_ && bytes.size() == 1) {
      is_encrypted_ = is_encrypted_ || bytes != "N";
      return;
    }
    has_begun_ = true;
    if (is_encrypted_) return;
    for (const std::string& message : replies_.add(bytes)) {
      if (message.front() != 'Z') continue;
      status_ = message.back();
      if (awaited_ > 0) --awaited_;
    }
  }

 private:
  // A Query, a Sync and a FunctionCall each get one ReadyForQuery. The data of COPY gets none.
  void pass(char type) {
    if (std::string_view("QSF").contains(type)) {
      ++awaited_;
      lacks_sync_ = false;
    } else if (std::string_view("PBDEC").contains(type)) {
      lacks_sync_ = true;
    }
  }

  // After an error in the extended protocol, a server discards all messages up to the next Sync.
  void refuse(char type) {
    using namespace std::string_view_literals;
    constexpr std::string_view error =
        "E\0\0\0\x32SERROR\0VERROR\0C53000\0Minsufficient resources\0\0"sv;
    static_assert(error.size() == 1 + static_cast<std::size_t>(error[4]));
    if (type == 'H' || type == 'X' || (is_discarding_ && type != 'S')) return;
    if (type != 'S') answer(error);
    is_discarding_ = type != 'S' && type != 'Q';
    if (!is_discarding_) answer("Z\0\0\0\5I"sv);
  }

  PostgresqlReader requests_;
  PostgresqlReader replies_;
  bool has_begun_ = false;  // The server has sent more than its replies about encryption.
  bool is_encrypted_ = false;
  char status_ = 0;            // of the latest ReadyForQuery; I outside a transaction
  std::uint64_t awaited_ = 0;  // further ones
  bool lacks_sync_ = false;    // The server has messages that no Sync has followed yet.
  bool is_taking_ = false;     // It has taken the latest segment.
  bool is_discarding_ = false;
};

}  // namespace

std::unique_ptr<DatabaseRefusal> make_postgresql_refusal() {
  return std::make_unique<PostgresqlRefusal>();
}

}  // namespace bruit::workbench
