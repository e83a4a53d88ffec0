#include "bruit/workbench/record/packet_records.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <utility>

#include "bruit/basics/phrases.h"
#include "bruit/basics/sort_by.h"
#include "bruit/basics/text_shapes.h"
#include "bruit/text/typed_text.h"

namespace bruit::workbench {
namespace {

// Each run of bytes that are not printable becomes one space.
std::string readable_bytes(std::string_view bytes) {
  std::string text;
  for (const char byte : bytes) {
    if (byte > ' ' && byte <= '~') {
      text += byte;
    } else if (!text.empty() && !text.ends_with(' ')) {
      text += ' ';
    }
  }
  return text;
}

bool is_binary_byte(char byte) {
  return static_cast<unsigned char>(byte) < ' ' && byte != '\t' && byte != '\n' && byte != '\r';
}

// The tags and lengths of a binary protocol often are letters by chance, so only longer texts are
// shown. Bytes without any word, as encrypted ones, have only their size.
std::string shown_payload(std::string_view bytes, std::size_t size_sent, bool has_words) {
  constexpr std::size_t text_size_min = 3;
  std::string_view rest = bytes;
  if (std::ranges::none_of(rest, is_binary_byte)) return readable_bytes(rest);
  std::string text = fmt::format("[{}]", count_of(size_sent, "binary byte"));
  if (!has_words) return text;
  for (std::string_view separator = " "; !rest.empty();) {
    const auto size =
        static_cast<std::size_t>(std::ranges::find_if(rest, is_binary_byte) - rest.begin());
    const std::string part(trim(readable_bytes(rest.substr(0, size))));
    if (part.size() >= text_size_min) text.append(std::exchange(separator, " | ")).append(part);
    rest.remove_prefix(std::max<std::size_t>(size, 1));
  }
  return text;
}

}  // namespace

void PacketRecord::describe_payload(std::string_view head, std::size_t size_sent) {
  constexpr std::size_t shown_bytes_max = 100;
  size = static_cast<std::uint32_t>(size_sent);
  words = first_words_of(head);
  shown = shown_payload(head.substr(0, shown_bytes_max), size_sent, !words.empty());
}

std::string PacketRecord::label_words() const {
  if (label.empty()) return words;
  const std::string first = first_words_of(label);
  return first.empty() ? "value" : first;
}

std::string PacketRecord::name() const {
  return label.empty() ? without_hidden_words(words) : label;
}

std::string PacketRecord::content() const {
  if (!label.empty() || !shown.empty()) return label.empty() ? shown : label;
  return std::string(trim(fmt::format("{} [{}]", name(), count_of(size, "byte"))));
}

std::string PacketRecord::quoted_name() const {
  return name().empty() ? "a packet" : fmt::format("\"{}\"", name());
}

std::vector<NumberedSegment> numbered_segments(std::span<const PacketRecord> packets) {
  std::vector<NumberedSegment> segments;
  for (const PacketRecord& packet : packets) {
    if (packet.kind == PacketRecord::Kind::data && !packet.is_lost &&
        packet.sent > core::Duration::zero()) {
      segments.push_back({&packet});
    }
  }
  sort_by(segments, [](const NumberedSegment& each) { return each.packet->order; });
  std::map<HostLink, std::uint32_t> counts;
  for (auto& [packet, number] : segments) number = ++counts[{packet->from, packet->to}];
  return segments;
}

std::vector<PacketRecord> with_data(std::span<const PacketRecord> packets) {
  std::vector<PacketRecord> kept;
  std::ranges::copy_if(packets, std::back_inserter(kept), std::mem_fn(&PacketRecord::has_data));
  return kept;
}

}  // namespace bruit::workbench
