#include "bruit/workbench/warnings/programs/commit_sharing.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/value.hpp>

#include "bruit/basics/excerpt.h"

namespace bruit::workbench {
namespace {

using OffsetsByKey = std::map<std::string, std::int64_t, std::less<>>;

OffsetsByKey offsets_in_body(const boost::json::object& body) {
  OffsetsByKey offsets;
  const auto* const field = body.if_contains("offsets");
  if (field == nullptr || !field->is_object()) return offsets;
  for (const auto& [key, offset] : field->get_object()) {
    if (offset.is_int64()) offsets.emplace(key, offset.get_int64());
  }
  return offsets;
}

// A node may list 0 for a key without a commit.
std::int64_t offset_or_zero(const OffsetsByKey& offsets, std::string_view key) {
  const auto found = offsets.find(key);
  return found == offsets.end() ? 0 : found->second;
}

void raise_offsets(OffsetsByKey& highest, const OffsetsByKey& offsets) {
  for (const auto& [key, offset] : offsets) highest[key] = std::max(highest[key], offset);
}

}  // namespace

void CommitSharing::on_sent(const Packet& packet) {
  const auto* const body = std::get_if<JsonBody>(&packet.payload);
  const auto* const type = body == nullptr ? nullptr : body->fields->if_contains("type");
  if (type == nullptr) return;
  if (packet.source.is_client() && packet.destination.is_node()) on_request(packet, *body->fields);
  if (!packet.source.is_node() || !packet.destination.is_client()) return;
  const auto open = open_.extract(packet.destination.index());
  if (!open) return;
  if (*type == "commit_offsets_ok") raise_offsets(acknowledged_, open.mapped());
  if (*type == "list_committed_offsets_ok") {
    on_listed(nodes_[packet.source.index()], open.mapped(), offsets_in_body(*body->fields));
  }
}

void CommitSharing::on_request(const Packet& packet, const boost::json::object& body) {
  Offsets& open = open_[packet.source.index()];
  open.clear();
  if (body.at("type") == "commit_offsets") {
    open = offsets_in_body(body);
    raise_offsets(nodes_[packet.destination.index()].own, open);
  }
  const auto* const keys = body.if_contains("keys");
  if (keys == nullptr || !keys->is_array()) return;
  for (const boost::json::value& key : keys->get_array()) {
    if (!key.is_string()) continue;
    open.emplace(key.get_string(), offset_or_zero(acknowledged_, key.get_string()));
  }
}

void CommitSharing::on_listed(Node& node, const Offsets& expected, const Offsets& listed) const {
  for (const auto& [key, offset] : expected) {
    const std::int64_t own = offset_or_zero(node.own, key);
    if (offset_or_zero(listed, key) > own) node.has_listed_foreign = true;
    if (has_loss_ || offset <= own || node.missed++ > 0) continue;
    node.example = fmt::format(
        "{} for key {}. Store the offsets where every node can read them, such as in lin-kv",
        offset, excerpt(key));
  }
}

void CommitSharing::add_to(Findings& findings) const {
  // Guess: with so many chances, a node that shares its commits in the background shows one.
  constexpr std::uint64_t missed_min = 20;
  for (std::uint32_t index = 0; index < nodes_.size(); ++index) {
    const Node& node = nodes_[index];
    if (node.has_listed_foreign || node.missed < missed_min) continue;
    findings.add({Conduct::commits_not_shared, index, node.missed, node.example});
  }
}

}  // namespace bruit::workbench
