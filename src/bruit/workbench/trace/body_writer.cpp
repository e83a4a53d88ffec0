#include "bruit/workbench/trace/body_writer.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>
#include <variant>

#include "bruit/checkers/history/edn_json.h"
#include "bruit/node/broadcast_codec.h"
#include "bruit/workbench/network/client_codec.h"

namespace bruit::workbench {
namespace {

// A number is the same text in JSON.
std::string json_of(ElementId element, const ElementTable& elements) {
  const std::string& edn = elements.text(element);
  const bool number = std::all_of(edn.begin(), edn.end(),
                                  [](char c) { return (c >= '0' && c <= '9') || c == '-'; });
  if (number) return edn;
  std::string out;
  append_json_line(elements.value(element), out);
  return out;
}

}  // namespace

void BodyWriter::write_value(ElementId element, std::string& out) {
  if (element >= json_.size()) json_.resize(elements_.size());
  std::string& text = json_[element];
  if (text.empty()) text = json_of(element, elements_);
  out += text;
}

void BodyWriter::write_values(const ElementList& list, std::string& out) {
  out += '[';
  const char* separator = "";
  for (const ElementId element : list) {
    out += std::exchange(separator, ",");
    write_value(element, out);
  }
  out += ']';
}

void BodyWriter::write_body(const Packet& packet, std::string& out) {
  struct Body {
    BodyWriter& writer;
    const Packet& packet;
    std::string& out;

    void operator()(const core::Message& message) const {
      out += '{';
      maelstrom::append_broadcast_members(message, out);
      out += '}';
    }
    void operator()(const Request& request) const {
      const std::string_view value = request.kind == Request::Kind::broadcast
                                         ? std::string_view(writer.elements_.text(request.element))
                                         : "null";
      out += encode_request(request, writer.load_, packet.destination.index(), value);
    }
    void operator()(const Reply& reply) const {
      out += fmt::format("{{\"type\":\"{}\",\"in_reply_to\":{}",
                         reply.kind == Reply::Kind::error ? "error" : "ok", reply.in_reply_to);
      if (reply.kind == Reply::Kind::error) {
        out += fmt::format(",\"code\":{}", static_cast<std::uint64_t>(reply.error_code));
      }
      if (!reply.elements.empty()) {
        out += ",\"messages\":";
        writer.write_values(reply.elements, out);
      }
      out += '}';
    }
    void operator()(const JsonBody& body) const { out += body.text; }
  };
  std::visit(Body{*this, packet, out}, packet.payload);
}

}  // namespace bruit::workbench
