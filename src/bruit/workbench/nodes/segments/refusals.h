// Refusals: answers requests with an error, in the place of their server. An HTTP/1 request gets
// status 503. database_refusal.h has the errors of Redis and PostgreSQL.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>

#include "bruit/basics/program_fault.h"
#include "bruit/sandbox/virtual_network.h"
#include "bruit/workbench/network/link_effects.h"
#include "bruit/workbench/nodes/segments/database_refusal.h"
#include "bruit/workbench/nodes/segments/interception.h"

namespace bruit::workbench {

class Refusals {
 public:
  // `effects` outlives the object.
  explicit Refusals(LinkEffects& effects) : effects_(effects) {}

  // A connection to a database can have a refusal only if it was opened after this call.
  void follow_databases() { follows_databases_ = true; }
  // The requests of the steps are spared, and so are those of a host that refuses requests itself,
  // as the other replicas do.
  void set(const RefuseRequests& fault);
  void end_faults() { refusing_hosts_.clear(); }

  // For each segment that is sent. Returns whether it must not reach the server.
  bool takes(const sandbox::WirePacket& packet);
  // Refuses the HTTP request that this segment begins. Returns false if it begins none.
  bool take_http_request(const sandbox::WirePacket& packet);
  // Call this after the network has advanced.
  void act(sandbox::Segments& network);

 private:
  bool take_segment_of_client(const sandbox::WirePacket& packet);

  LinkEffects& effects_;
  bool follows_databases_ = false;
  std::set<std::uint32_t> refusing_hosts_;
  // All three are by connection.
  std::map<std::uint64_t, Interception> http_requests_;
  std::map<std::uint64_t, std::unique_ptr<DatabaseRefusal>> databases_;
  std::set<std::uint64_t> unanswered_;
  bool is_acting_ = false;  // Whatever is sent meanwhile comes from bruit.
};

}  // namespace bruit::workbench
