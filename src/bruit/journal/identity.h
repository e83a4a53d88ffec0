// Identity: the member and the cluster that a journal belongs to, and the translation between the
// stable ids in the file and the NodeIds of a strategy.
#pragma once

#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "bruit/core/member.h"

namespace bruit::journal {

struct Identity {
  core::MemberId self = 0;
  std::string cluster{};             // the name of an open cluster
  std::vector<std::string> names{};  // the latest fixed list; empty in an open cluster

  bool is_open() const { return names.empty(); }
  friend bool operator==(const Identity&, const Identity&) = default;
};

// Returns the stable ids of a fixed list. Members that share a name get different ids.
std::vector<core::MemberId> ids_of(const std::vector<std::string>& names);

class NodeMap {
 public:
  // `ids` are by NodeId. If there are none, NodeIds are the stable ids.
  explicit NodeMap(std::vector<core::MemberId> ids = {});

  // Throws std::invalid_argument if the list has no such node.
  core::MemberId id_of(core::NodeId node) const;
  std::optional<core::NodeId> node_of(core::MemberId id) const;

 private:
  std::vector<core::MemberId> ids_;
  std::map<core::MemberId, core::NodeId> nodes_;
};

// The journal holds values of a member that the list lacks.
class UnlistedMember : public std::runtime_error {
 public:
  explicit UnlistedMember(core::MemberId id)
      : std::runtime_error("it holds values of an unknown member"), id_(id) {}
  core::MemberId id() const { return id_; }

 private:
  core::MemberId id_;
};

}  // namespace bruit::journal
