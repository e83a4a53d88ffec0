// What tells a request between nodes from others, and what it shares with its retransmissions.
#pragma once

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

namespace bruit::workbench {

// Returns an empty text if the field is missing or null.
inline std::string id_in_field(const boost::json::object& body, std::string_view field) {
  const boost::json::value* const id = body.if_contains(field);
  return id == nullptr || id->is_null() ? std::string() : boost::json::serialize(*id);
}

inline std::size_t hash_without_id(const boost::json::object& body) {
  // A sum, because a node may write the fields in another order each time.
  std::size_t hash = 0;
  for (const auto& [key, value] : body) {
    if (key == "msg_id") continue;
    hash += std::hash<std::string>()(std::string(key) + boost::json::serialize(value));
  }
  return hash;
}

}  // namespace bruit::workbench
