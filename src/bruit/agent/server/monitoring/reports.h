// The agent's state as text for people, as JSON, and as Prometheus metrics.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "bruit/agent/server/config.h"
#include "bruit/mesh/status.h"

namespace bruit::agent {

class CommandCounts;
struct ClientCounters;

enum class Format { text, json, info };

// Returns an empty text if the agent is ready: it has joined, and it accepts publishes.
std::string reason_not_ready(const mesh::Status& status);

std::string members_report(const std::vector<mesh::Member>& members, Format format);
std::string status_report(const mesh::Status& status, const ClientCounters& clients,
                          const CommandCounts& counts, Format format);
// Version 0.0.4 of the text exposition format.
std::string metrics_report(const mesh::Status& status, const ClientCounters& clients,
                           const CommandCounts& counts, const Config& config);

}  // namespace bruit::agent
