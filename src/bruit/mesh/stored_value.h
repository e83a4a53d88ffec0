// The form of a value in the log, the journal and messages: a label, and then the payload.
//
//     label in space 0       the topic's length in one byte, and the topic
//     label in other spaces  a zero byte, the space in one byte, and a label of space 0
//
// Release 0.3 stored only the first form, and no topic is empty, so its values keep their meaning.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "bruit/mesh/batch.h"
#include "bruit/mesh/options.h"

namespace bruit::mesh::detail {

inline bool is_valid_topic_size(std::size_t size) { return size > 0 && size <= topic_size_max; }

// An invalid topic gets a label that no value has.
inline void append_label(Space space, std::string_view topic, std::string& bytes) {
  if (space != 0) bytes.append({'\0', static_cast<char>(space)});
  if (!is_valid_topic_size(topic.size())) topic = {};
  bytes += static_cast<char>(topic.size());
  bytes += topic;
}

inline std::string label_of(Space space, std::string_view topic) {
  std::string label;
  append_label(space, topic, label);
  return label;
}

struct StoredValue {
  std::string_view label{};
  Space space = 0;
  std::string_view topic{};
  std::string_view payload{};
};

// Any bytes are valid input.
inline StoredValue split_value(std::string_view bytes) {
  if (bytes.empty()) return {};
  const std::size_t length_at = bytes.size() > 2 && bytes[0] == '\0' ? 2 : 0;
  const std::string_view topic =
      bytes.substr(length_at + 1, static_cast<unsigned char>(bytes[length_at]));
  const std::size_t label_size = length_at + 1 + topic.size();
  return {.label = bytes.substr(0, label_size),
          .space = length_at == 0 ? Space{0} : static_cast<Space>(bytes[1]),
          .topic = topic,
          .payload = bytes.substr(label_size)};
}

}  // namespace bruit::mesh::detail
