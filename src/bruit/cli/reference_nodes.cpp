#include "bruit/cli/reference_nodes.h"

#include "challenges/counter/counter_4.h"
#include "challenges/echo/echo.h"
#include "challenges/kafka/kafka_5a.h"
#include "challenges/kafka/kafka_5b.h"
#include "challenges/kafka/kafka_5c.h"
#include "challenges/transactions/txn_6a.h"
#include "challenges/transactions/txn_6c.h"
#include "challenges/unique_ids/unique_ids.h"

namespace bruit::cli {

std::optional<maelstrom::Application> find_reference_node(std::string_view program) {
  using maelstrom::application;
  if (program == "echo") return application(challenges::echo);
  if (program == "unique-ids") return application<challenges::UniqueIds>();
  if (program == "counter-4") return application<challenges::Counter4>();
  if (program == "kafka-5a") return application<challenges::Kafka5a>();
  if (program == "kafka-5b") return application<challenges::Kafka5b>();
  if (program == "kafka-5c") return application<challenges::Kafka5c>();
  if (program == "txn-6a") return application<challenges::Txn6a>();
  if (program == "txn-6c") return application<challenges::Txn6c>();
  return std::nullopt;
}

}  // namespace bruit::cli
