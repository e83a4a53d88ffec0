#include "bruit/workbench/nodes/segments/packet_labels.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "bruit/basics/text_shapes.h"
#include "bruit/core/fnv.h"
#include "bruit/text/read_number.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/nodes/segments/label_text.h"
#include "bruit/workbench/record/message_shape.h"

namespace bruit::workbench {
namespace {

using LabelledConnection = PacketLabels::Connection;
constexpr std::size_t label_size_max = 70;
constexpr std::size_t labelled_messages_max = 8;  // of one segment
constexpr std::size_t prepared_statements_max = 500;

// These take their result from the front of `bytes`, or less if it ends before.
std::string_view take_bytes(std::string_view& bytes, std::size_t size) {
  const std::string_view front = bytes.substr(0, size);
  bytes.remove_prefix(front.size());
  return front;
}

std::string_view take_until(std::string_view& bytes, std::string_view end) {
  const std::string_view front = take_bytes(bytes, bytes.find(end));
  take_bytes(bytes, end.size());
  return front;
}

std::string_view take_c_string(std::string_view& bytes) { return take_until(bytes, {"\0", 1}); }

std::size_t take_integer(std::string_view& bytes, std::size_t size, bool is_big_endian) {
  std::string digits(take_bytes(bytes, size));
  if (!is_big_endian) std::ranges::reverse(digits);
  std::size_t value = 0;
  for (const char digit : digits) value = value << 8U | static_cast<unsigned char>(digit);
  return value;
}

void add_to_label(std::string& label, std::string_view part) {
  const std::string text = label.size() > label_size_max ? "" : as_label(part);
  if (!text.empty()) label.append(label.empty() ? "" : "; ").append(text);
}

void remember_statement(LabelledConnection& connection, std::string_view name, std::string label) {
  if (connection.statements.size() == prepared_statements_max) connection.statements.clear();
  connection.statements[std::string(name)] = std::move(label);
}

std::string prepared_statement(const LabelledConnection& connection, std::string_view name) {
  const auto found = connection.statements.find(std::string(name));
  return found == connection.statements.end() ? "a prepared statement" : found->second;
}

std::string note_statement(LabelledConnection& connection, std::string statement, bool executes) {
  if (connection.first.empty()) connection.first = statement;
  connection.executes = connection.executes || executes;
  return statement;
}

// RFC 9112, 3 and 4.
std::string label_of_http(std::string_view bytes, bool is_reply) {
  constexpr std::string_view version = "HTTP/1.";
  const std::string_view line = take_until(bytes, "\r\n");
  if (is_reply) {
    return line.starts_with(version) ? as_label(line.substr(std::min(line.find(' '), line.size())))
                                     : "";
  }
  const std::size_t last = line.rfind(' ');
  const bool is_request = last != std::string_view::npos &&
                          line.substr(last + 1).starts_with(version) && line.front() >= 'A' &&
                          line.front() <= 'Z';
  std::string_view target = line.substr(0, last);
  const std::string_view method = take_until(target, " ");
  return is_request ? label_of_http_request(method, target) : "";
}

// RESP: a line with a type and a count.
std::optional<std::size_t> take_resp_count(std::string_view& bytes, std::string_view types) {
  if (bytes.empty() || !types.contains(bytes.front())) return std::nullopt;
  return read_number<std::size_t>(take_until(bytes, "\r\n").substr(1));
}

// The strings at the front of an array.
std::vector<std::string_view> take_resp_strings(std::string_view& bytes, std::size_t count) {
  std::vector<std::string_view> strings;
  while (strings.size() < count) {
    const std::optional<std::size_t> size = take_resp_count(bytes, "$");
    if (!size) break;
    strings.push_back(take_bytes(bytes, *size));
    take_bytes(bytes, 2);
  }
  return strings;
}

std::string label_of_redis_reply(std::string_view bytes) {
  if (bytes.starts_with("$-1\r") || bytes.starts_with("*-1\r") || bytes.starts_with("_\r"))
    return "nil";
  if (bytes.find_first_of("+-:") == 0) {
    // The rest of an error may quote the command. The bytes may also be the middle of a value.
    const std::string_view word = bytes.substr(1, bytes.find_first_of(" \r") - 1);
    const char* const letters = bytes.front() == ':' ? "-0123456789" : "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
    return word.find_first_not_of(letters) == std::string_view::npos ? as_label(word) : "";
  }
  const std::optional<std::size_t> count = take_resp_count(bytes, "*>");
  const std::vector<std::string_view> strings =
      take_resp_strings(bytes, std::min<std::size_t>(count.value_or(1), 2));
  if (!count) return strings.empty() ? "" : "a value";
  const bool is_push =
      strings.size() == 2 && (strings.front() == "message" || strings.front() == "pmessage" ||
                              strings.front() == "subscribe");
  return is_push ? as_label(std::string(strings.front()) + " " + label_of_name(strings.back()))
                 : "a list of " + std::to_string(*count);
}

// A script and its hash say less than its first key.
std::string label_of_redis(std::string_view bytes, bool is_reply) {
  if (is_reply) return label_of_redis_reply(bytes);
  std::string label;
  for (std::size_t taken = 0; taken < labelled_messages_max; ++taken) {
    const std::vector<std::string_view> words =
        take_resp_strings(bytes, take_resp_count(bytes, "*").value_or(0));
    if (words.empty()) break;
    std::string command = as_label(words.front());
    for (char& letter : command)
      letter = letter >= 'a' && letter <= 'z' ? static_cast<char>(letter - 'a' + 'A') : letter;
    const std::size_t key = command.starts_with("EVAL") ? 3 : 1;
    const bool has_key = command != "AUTH" && command != "ECHO" && command != "PING" &&
                         (key == 1 || (words.size() > 2 && words[2] != "0"));
    if (has_key && key < words.size()) command.append(" ").append(label_of_name(words[key]));
    add_to_label(label, command);
  }
  return as_label(label);
}

// An ErrorResponse or a NoticeResponse has fields, each with a letter before it. The application
// itself has written the message of a notice, and of an error of the class P0.
std::string postgresql_report_in(std::string_view body, bool is_notice) {
  std::string severity;
  for (std::string_view field; !(field = take_c_string(body)).empty();) {
    if (field.front() == 'S') severity = as_label(field.substr(1));
    if (field.starts_with("CP0")) break;
    if (field.front() == 'M' && !is_notice)
      return severity + ": " + label_of_error(field.substr(1));
  }
  return severity;
}

// Describe, Execute and Sync continue the latest statement, and some clients send each by itself.
std::string postgresql_request(LabelledConnection& connection, char type, std::string_view body) {
  const auto text_of = [](auto sql) { return without_literals(sql, SqlDialect::postgresql); };
  if (type == 'p') return "authentication";
  if (type == 'X') return "terminate";
  if (type == 'Q') connection.latest = text_of(take_c_string(body));
  if (type == 'P' || type == 'B') {
    const std::string_view first = take_c_string(body);
    const std::string_view second = take_c_string(body);
    if (type == 'P') remember_statement(connection, first, text_of(second));
    connection.latest = prepared_statement(connection, type == 'P' ? first : second);
  }
  return note_statement(connection, connection.latest, /*executes=*/type == 'Q' || type == 'E');
}

std::string postgresql_reply(char type, std::string_view body) {
  if (type == 'C') return as_label(take_c_string(body));
  if (type == 'E' || type == 'N') return postgresql_report_in(body, type == 'N');
  if (type == 'R') return "authentication";
  take_bytes(body, 4);  // the process that has sent a notification
  return type == 'A' ? "NOTIFY " + as_label(take_c_string(body)) : "";
}

// "Message Formats" in PostgreSQL's manual. Only the first messages of a client have no type.
std::string label_of_postgresql(LabelledConnection& connection, std::string_view bytes,
                                bool is_reply) {
  constexpr std::size_t head_size = 5;
  constexpr std::size_t size_max = std::size_t{1} << 24U;
  if (!is_reply && bytes.starts_with('\0')) return "startup";
  std::string label;
  std::string previous;
  bool has_message = false;
  while (bytes.size() >= head_size) {
    const char type = take_bytes(bytes, 1).front();
    const std::size_t size = take_integer(bytes, 4, /*is_big_endian=*/true);
    if (size < 4 || size > size_max || type < '1' || type > 'z') return {};
    const std::string_view body = take_bytes(bytes, size - 4);
    const std::string part =
        is_reply ? postgresql_reply(type, body) : postgresql_request(connection, type, body);
    if (!part.empty() && std::exchange(previous, part) != part) add_to_label(label, part);
    has_message = true;
  }
  if (label.empty() && has_message && is_reply) return "result";
  return as_label(label);
}

constexpr std::size_t mysql_id_size = 4;  // of a prepared statement

std::string mysql_reply(LabelledConnection& connection, std::size_t type, std::string_view body,
                        bool is_first) {
  constexpr std::size_t ok = 0x00, greeting = 0x0a, error = 0xff;
  constexpr std::size_t code_and_state_size = 8;
  const std::string statement = std::exchange(connection.latest, {});
  if (type == error) {
    const bool is_signalled = take_bytes(body, code_and_state_size).ends_with("45000");
    return is_signalled ? "ERROR" : as_label("ERROR: " + label_of_error(body));
  }
  if (type != ok) return type == greeting && is_first ? "greeting" : "result";
  if (!statement.empty()) remember_statement(connection, body.substr(0, mysql_id_size), statement);
  return "OK";
}

// "Client/Server Protocol" in MySQL's documentation. A command has the sequence number 0.
std::string label_of_mysql(LabelledConnection& connection, std::string_view bytes, bool is_reply) {
  constexpr std::size_t quit = 0x01, query = 0x03, ping = 0x0e, prepare = 0x16, execute = 0x17;
  if (bytes.size() <= 4) return {};
  const std::size_t size = take_integer(bytes, 3, /*is_big_endian=*/false);
  const std::size_t sequence = take_integer(bytes, 1, /*is_big_endian=*/false);
  std::string_view body = take_bytes(bytes, size);
  const std::size_t type = take_integer(body, 1, /*is_big_endian=*/false);
  if (is_reply) return mysql_reply(connection, type, body, /*is_first=*/sequence == 0);
  if (sequence != 0) return sequence <= 3 ? "authentication" : "";
  const auto run = [&](std::string statement) {
    return as_label(note_statement(connection, std::move(statement), /*executes=*/true));
  };
  if (type == execute) return run(prepared_statement(connection, body.substr(0, mysql_id_size)));
  if (type != query && type != prepare) return type == ping ? "ping" : type == quit ? "quit" : "";
  if (body.starts_with(std::string_view("\0\1", 2))) body.remove_prefix(2);  // no query attributes
  // The values of query attributes would come before the statement.
  if (type == query && body.size() > 1 && body[1] == '\1') return run("a query with attributes");
  if (type == query) return run(without_literals(body, SqlDialect::mysql));
  connection.latest = without_literals(body, SqlDialect::mysql);
  return as_label("PREPARE " + connection.latest);
}

std::string label_of_segment(LabelledConnection& connection, std::string_view bytes,
                             bool is_reply) {
  switch (connection.protocol) {
    case WireProtocol::http:
      return label_of_http(bytes, is_reply);
    case WireProtocol::redis:
      return label_of_redis(bytes, is_reply);
    case WireProtocol::postgresql:
      return label_of_postgresql(connection, bytes, is_reply);
    case WireProtocol::mysql:
      return label_of_mysql(connection, bytes, is_reply);
    case WireProtocol::unknown:
      break;
  }
  return {};
}

// A password or a token is longer, or has digits, signs or both cases.
bool begins_with_command(std::string_view bytes, std::string_view word) {
  constexpr std::size_t command_size_max = 10;
  const std::size_t at = bytes.find(word);
  const std::string_view before = bytes.substr(0, at);
  const std::string_view after = bytes.substr(at + word.size(), 1);
  const auto is_sign = [](char letter) { return letter == '-' || letter == '_' || letter == '.'; };
  const std::string_view rest = word.substr(1);
  const auto is_small = [](char letter) { return letter >= 'a'; };
  return word.size() <= command_size_max && std::ranges::none_of(after, is_sign) &&
         !before.ends_with('_') && !before.ends_with('=') && (at <= 1 || !before.ends_with('-')) &&
         (std::ranges::all_of(rest, is_small) || std::ranges::none_of(word, is_small));
}

}  // namespace

WireProtocol protocol_of(std::string_view first, bool is_from_server) {
  using namespace std::string_view_literals;
  constexpr std::size_t head_size = 8;
  if (is_from_server) {
    const bool greets = first.size() > head_size && first.substr(1).starts_with("\0\0\0\x0a"sv);
    return greets ? WireProtocol::mysql : WireProtocol::unknown;
  }
  if (first.starts_with('*') && first.find("\r\n$") <= head_size) return WireProtocol::redis;
  // The version 3, or a request for encryption.
  if (first.size() >= head_size && first.starts_with("\0\0"sv) &&
      (first.substr(4, 2) == "\0\3"sv || first.substr(4, 3) == "\x04\xd2\x16")) {
    return WireProtocol::postgresql;
  }
  return label_of_http(first, /*is_reply=*/false).empty() ? WireProtocol::unknown
                                                          : WireProtocol::http;
}

// Only a packet that answers the other side is sure to begin with the start of a message.
std::string PacketLabels::words_of(const sandbox::WirePacket& packet, const std::string& label) {
  constexpr std::size_t commands_max = 1000;
  using Kind = sandbox::WirePacket::Kind;
  if (packet.kind == Kind::reset || packet.kind == Kind::close)
    is_server_last_.erase(packet.connection);
  if (packet.bytes.empty()) return {};
  const std::string words = first_words_of(packet.bytes);
  std::string_view second = words;
  const std::string first(take_until(second, " "));
  std::string readable = label.empty() ? "" : ascii_lower(label) + " http";
  if (label.empty() && !connections_.contains(packet.connection)) {
    const auto [last, is_new] = is_server_last_.try_emplace(packet.connection);
    const bool has_turned =
        std::exchange(last->second, packet.is_from_server) != packet.is_from_server;
    const bool begins_message =
        packet.kind == Kind::datagram || packet.offset == 0 || (!is_new && has_turned);
    if (begins_message && !first.empty() && commands_.size() < commands_max &&
        begins_with_command(packet.bytes, first)) {
      commands_.insert(first);
    }
    if (commands_.contains(first)) readable = ascii_lower(first);
  }
  std::string result;
  for (const std::string_view word : {std::string_view(first), second}) {
    if (word.empty()) break;
    const bool is_readable = readable.contains(ascii_lower(word));
    result.append(result.empty() ? "" : " ").append(is_readable ? word : hidden_word(word));
  }
  return result;
}

void PacketLabels::add_label(const sandbox::WirePacket& packet, PacketRecord& record) {
  using Kind = sandbox::WirePacket::Kind;
  if (packet.kind == Kind::reset || (packet.kind == Kind::close && packet.is_from_server)) {
    connections_.erase(packet.connection);
  }
  if (packet.kind != Kind::data) return;
  auto found = connections_.find(packet.connection);
  if (found == connections_.end()) {
    if (packet.offset != 0) return;
    const WireProtocol protocol = protocol_of(packet.bytes, packet.is_from_server);
    if (protocol == WireProtocol::unknown) return;
    found = connections_.emplace(packet.connection, Connection{protocol}).first;
  }
  // The header of a record of TLS with a handshake: the connection is encrypted from now on.
  if (packet.bytes.starts_with("\x16\x03") && !packet.is_from_server && packet.bytes.size() > 5 &&
      packet.bytes[5] == 1) {
    connections_.erase(found);
    return;
  }
  Connection& connection = found->second;
  record.label = label_of_segment(connection, packet.bytes, packet.is_from_server);
  const std::string statement = std::exchange(connection.first, {});
  const bool executes = std::exchange(connection.executes, false);
  if (record.label.empty() || packet.is_from_server) return;
  record.begins_http_request = connection.protocol == WireProtocol::http;
  record.can_be_refused = connection.protocol == WireProtocol::postgresql
                              ? !statement.empty()
                              : connection.protocol != WireProtocol::mysql;
  if (statement.empty()) return;
  record.statement =
      static_cast<std::uint32_t>(core::fnv1a(std::string_view(shape_of_message(statement)))) | 1U;
  record.is_part = !executes;
}

}  // namespace bruit::workbench
