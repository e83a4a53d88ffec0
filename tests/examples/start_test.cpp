// No example sends to a peer after `init` alone, because Maelstrom may not have started that peer.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "challenges/broadcast/steps/broadcast_3b.h"
#include "challenges/broadcast/steps/broadcast_3c.h"
#include "challenges/counter/counter_4.h"
#include "challenges/kafka/kafka_5b.h"
#include "challenges/kafka/kafka_5c.h"
#include "challenges/transactions/txn_6c.h"
#include "maelstrom/driven_node.h"

namespace bruit::challenges::start_test {
namespace {

template <typename Program>
class ExampleStart : public testing::Test {};

using Programs = testing::Types<Broadcast3b, Broadcast3c, Counter4, Kafka5b, Kafka5c, Txn6c>;
TYPED_TEST_SUITE(ExampleStart, Programs);

TYPED_TEST(ExampleStart, SendsNothingToPeersAfterInitAlone) {
  for (const char* members : {R"(["n1","n2","n3"])", R"(["n0","n1","n2"])"}) {
    maelstrom::DrivenNode node(maelstrom::application<TypeParam>());
    std::string output = node.init(members);
    EXPECT_THAT(output, testing::HasSubstr("init_ok"));
    output += node.wait(std::chrono::minutes(1));
    EXPECT_THAT(output, testing::Not(testing::HasSubstr(R"("dest":"n)")));
  }
}

}  // namespace
}  // namespace bruit::challenges::start_test
