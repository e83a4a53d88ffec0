// The JSON form of the messages of `rounds`, derived from the descriptions in core/described.h.
//
// A message is an object with `type`, `wire` (the version of this format) and its fields by name.
// The fields of its header, and of an exchange's body, stand beside the others. Smaller parts are
// arrays of their fields in order. An absent field is false, zero or empty. Times and durations are
// nanoseconds, and a node is NodeId::bits(): its position in the list that `init` gives all nodes.
// Consecutive entries of one origin form a run:
//
//     "entries": [[[node, incarnation], first sequence number, [V, ...], [age, ...]], ...]
//
// For example, n1 sends its third value, which it has held for 5 ms, to its hub n0:
//
//     {"type":"gather", "wire":3, "hub":0, "sent_at":9000000, "entries":[[[1,71],2,["x"],[5000000]]]}
#pragma once

#include <boost/json/object.hpp>
#include <cstdint>
#include <string>

#include "bruit/core/message.h"

namespace bruit::maelstrom {

// Rises with every incompatible change.
inline constexpr std::uint64_t json_wire_version = 5;

// Append the members of a body, `type` included, without braces.
void append_members(const core::rounds::Gather& gather, std::string& out);
void append_members(const core::rounds::Scatter& scatter, std::string& out);
void append_members(const core::rounds::Push& push, std::string& out);
void append_members(const core::rounds::Exchange& exchange, std::string& out);
void append_members(const core::roster::Update& update, std::string& out);
// Only traces show the messages of the keys in this form, so nothing decodes it.
void append_members(const core::keys::Updates& updates, std::string& out);
void append_members(const core::keys::Probe& probe, std::string& out);
void append_members(const core::keys::Receipt& receipt, std::string& out);
void append_members(const core::keys::Fetch& fetch, std::string& out);
void append_members(const core::keys::Page& page, std::string& out);

// Decode a body of each type. They throw RpcError: not_supported for another wire version, and
// malformed_request with the name of the field. The caller must then call core::validate().
core::Message decode_gather(const boost::json::object& body);
core::Message decode_scatter(const boost::json::object& body);
core::Message decode_push(const boost::json::object& body);
core::Message decode_exchange(const boost::json::object& body);
core::Message decode_roster(const boost::json::object& body);

}  // namespace bruit::maelstrom
