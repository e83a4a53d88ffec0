#include "bruit/workbench/nodes/lines.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"
#include "bruit/basics/utf8.h"
#include "bruit/text/read_number.h"
#include "bruit/workbench/network/client_codec.h"
#include "bruit/workbench/nodes/loose_json.h"

namespace bruit::workbench {

Lines::Lines(const TestOptions& options, HostContext& context)
    : options_(options),
      context_(context),
      inputs_(options.load.nodes.size()),
      swaps_(options.load.nodes.size()) {
  for (std::uint32_t i = 0; i < options_.load.nodes.size(); ++i)
    index_of_[options_.load.nodes[i]] = i;
}

void Lines::append_name(Endpoint endpoint, std::string& out) const {
  if (endpoint.is_client()) {
    out += 'c';
    const fmt::format_int number(endpoint.index());
    out.append(number.data(), number.size());
  } else {
    out += endpoint.is_service() ? std::string_view(to_string(endpoint.service_name()))
                                 : std::string_view(options_.load.nodes[endpoint.index()]);
  }
}

std::optional<Endpoint> Lines::find(std::string_view name) const {
  if (const auto it = index_of_.find(std::string(name)); it != index_of_.end()) {
    return Endpoint::node(it->second);
  }
  if (const auto service = parse_service(name)) return Endpoint::service(*service);
  if (name.size() < 2 || name[0] != 'c') return std::nullopt;
  if (name[1] == '0' && name.size() > 2) return std::nullopt;  // c04 is not c4
  const auto number = read_number<std::uint32_t>(name.substr(1));
  if (!number || *number >= clients_seen_) return std::nullopt;
  return Endpoint::client(*number);
}

void Lines::write(const Packet& packet, std::uint32_t node, std::string& out) {
  if (packet.source.is_client()) {
    clients_seen_ = std::max(clients_seen_, packet.source.index() + 1);
  }
  const std::size_t begin = out.size();
  out += R"({"id":)";
  const fmt::format_int id(packet.id);
  out.append(id.data(), id.size());
  out += R"(,"src":")";
  append_name(packet.source, out);
  out += R"(","dest":")";
  append_name(packet.destination, out);
  out += R"(","body":)";
  if (const auto* body = std::get_if<JsonBody>(&packet.payload)) {
    out += body->text;
  } else if (const auto* request = std::get_if<Request>(&packet.payload)) {
    const bool has_value = request->kind == Request::Kind::broadcast;
    out += encode_request(*request, options_.load, node,
                          has_value ? context_.text_of(request->element) : std::string_view{});
  }
  out += "}\n";
  inputs_[node].on_delivered(packet, std::string_view(out).substr(begin));
}

namespace {

// What a parser calls a syntax error, where people know it by a name.
std::string describe(const maelstrom::ParseError& error, std::string_view line) {
  if (line.find_first_not_of(" \t\r") == std::string_view::npos) return "it is empty";
  if (line.starts_with("\xef\xbb\xbf")) {
    return "it begins with a byte order mark (ef bb bf), which JSON does not allow";
  }
  if (const auto at = find_invalid_utf8(line)) {
    return fmt::format("byte {} (0x{:02x}) is not UTF-8, which JSON requires", *at + 1,
                       static_cast<unsigned char>(line[*at]));
  }
  const auto is_control = [](char c) { return static_cast<unsigned char>(c) < 0x20; };
  const auto control = std::find_if(line.begin(), line.end(), is_control);
  if (control != line.end() && *control != '\r' && line.find('"') < line.size()) {
    return fmt::format("{}: byte {} (0x{:02x}) must be escaped in a JSON string", error.text,
                       control - line.begin() + 1, static_cast<unsigned>(*control));
  }
  if (line.starts_with("{'") || line.starts_with("{ src:")) {
    return error.text +
           " (this is not JSON; use json.dumps() in Python or JSON.stringify() in JavaScript)";
  }
  const std::size_t first = line.find(R"("src")");
  if (error.kind == maelstrom::ParseError::Kind::not_json && first != std::string_view::npos &&
      line.find(R"("src")", first + 1) != std::string_view::npos) {
    return error.text +
           " (the line seems to hold two messages. End each message with a line break, and do not "
           "let threads print at the same time)";
  }
  return error.text;
}

std::optional<std::int64_t> replied_msg_id(const maelstrom::Message& message) {
  const auto* const id = message.body.if_contains("in_reply_to");
  return id != nullptr && id->is_int64() ? std::optional(id->get_int64()) : std::nullopt;
}

}  // namespace

// Such a reply has the src and the dest of its request.
std::string Lines::find_swap(std::uint32_t node, Endpoint source,
                             const maelstrom::Message& message) {
  const auto id = replied_msg_id(message);
  if (!id || message.dest != options_.load.nodes[node]) return {};
  const auto request = inputs_[node].find_request(source, *id);
  if (!request) return {};
  std::string swap = fmt::format(
      "src and dest are swapped in a reply, which must go from \"{}\" to \"{}\". The node was "
      "handling {}",
      message.dest, message.src, *request);
  if (swaps_[node].empty()) swaps_[node] = swap;
  return swap;
}

std::optional<std::string> Lines::read(std::uint32_t node, std::string_view line, Time now) {
  auto parsed = reader_.read(line);
  if (std::holds_alternative<maelstrom::ParseError>(parsed) && !options_.policy.strict) {
    auto as_maelstrom = reader_.read(tightened(line));
    if (std::holds_alternative<maelstrom::Message>(as_maelstrom)) {
      context_.lapse(node, Lapse::loose_json,
                     describe(std::get<maelstrom::ParseError>(parsed), line) + ": " + excerpt(line),
                     now);
      parsed = std::move(as_maelstrom);
    }
  }
  if (const auto* error = std::get_if<maelstrom::ParseError>(&parsed)) {
    const std::string why = describe(*error, line);
    return fmt::format(
        "printed a line that is not a message: {}\n  the line: {}\n  expected: "
        R"({{"src": "{}", "dest": "<node or client>", "body": {{"type": ...}}}}, on one line)"
        "\n  Print only messages on stdout, and write logs to stderr",
        why, excerpt(line), options_.load.nodes[node]);
  }
  auto& message = std::get<maelstrom::Message>(parsed);
  const auto source = find(message.src);
  const bool under_its_name = source == Endpoint::node(node);
  const std::string swap = source && !under_its_name ? find_swap(node, *source, message) : "";
  // The test cannot begin, and a node that replies to its own reply would never stop.
  const auto* const type = message.body.if_contains("type");
  const bool is_lost_init = !swap.empty() && type != nullptr && *type == "init_ok";
  if (!source || is_lost_init || (options_.policy.strict && !under_its_name)) {
    return fmt::format(
        "sent a message from \"{}\"{}; expected its own name \"{}\" as src\n  the line: {}",
        excerpt(message.src), source ? "" : ", which does not exist", options_.load.nodes[node],
        excerpt(line));
  }
  const auto destination = find(message.dest);
  if (!destination) {
    return fmt::format(
        "sent a message to \"{}\", which does not exist; expected a client that has sent a "
        "request, a node ({}) or a service (lin-kv, seq-kv, lww-kv, lin-tso)\n  the line: {}",
        excerpt(message.dest), enumerate(options_.load.nodes), excerpt(line));
  }
  // Maelstrom carries bodies as they are, and asks of a sender's name only that somebody has it.
  if (const auto breach = maelstrom::find_breach(message.body)) {
    if (options_.policy.strict) {
      return fmt::format("sent a message that violates the protocol: {}\n  the line: {}",
                         breach->text, excerpt(line));
    }
    context_.lapse(node, breach->field == "body.type" ? Lapse::untyped : Lapse::odd_id,
                   breach->text + ": " + excerpt(line), now);
  }
  if (!under_its_name) {
    context_.lapse(node, Lapse::borrowed_name,
                   !swap.empty() ? fmt::format("{} and printed {}", swap, excerpt(line))
                                 : fmt::format("as \"{}\", where \"{}\" was expected{}: {}",
                                               excerpt(message.src), options_.load.nodes[node],
                                               message.dest == options_.load.nodes[node]
                                                   ? " (src and dest are probably swapped)"
                                                   : "",
                                               excerpt(line)),
                   now);
  }
  if (const auto id = replied_msg_id(message)) inputs_[node].on_replied(*destination, *id);
  context_.send(*source, *destination, json_body(std::move(message.body)), now);
  return std::nullopt;
}

}  // namespace bruit::workbench
