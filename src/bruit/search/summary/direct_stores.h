// Recognises a load that has the application's code within its own process.
//
// Such a suite calls its handlers directly, as Django's test client and supertest do. They then run
// on the host of the steps, which no fault crashes, so a search tests less than it seems to. The
// sign is that the load itself is the client of a store, which is a database, a cache or a broker.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "bruit/workbench/options/application.h"
#include "bruit/workbench/record/packet_records.h"

namespace bruit::workbench {

// Returns the services of those stores, or nothing for another load. `packets` are those of a test
// without faults. A load that calls a service, and also fills or reads that service's database, has
// none. Neither has a load that only puts jobs into a worker's queue.
std::vector<std::string> direct_stores_of(const Application& application,
                                          std::span<const PacketRecord> packets);

}  // namespace bruit::workbench
