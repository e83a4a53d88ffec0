#include "bruit/cli/reference_nodes.h"

#include "examples/counter_4.h"
#include "examples/echo.h"
#include "examples/kafka_5a.h"
#include "examples/kafka_5b.h"
#include "examples/kafka_5c.h"
#include "examples/txn_6a.h"
#include "examples/txn_6c.h"
#include "examples/unique_ids.h"

namespace bruit::cli {

std::optional<maelstrom::Application> find_reference_node(std::string_view program) {
  using maelstrom::application;
  if (program == "echo") return application(examples::echo);
  if (program == "unique-ids") return application<examples::UniqueIds>();
  if (program == "counter-4") return application<examples::Counter4>();
  if (program == "kafka-5a") return application<examples::Kafka5a>();
  if (program == "kafka-5b") return application<examples::Kafka5b>();
  if (program == "kafka-5c") return application<examples::Kafka5c>();
  if (program == "txn-6a") return application<examples::Txn6a>();
  if (program == "txn-6c") return application<examples::Txn6c>();
  return std::nullopt;
}

}  // namespace bruit::cli
