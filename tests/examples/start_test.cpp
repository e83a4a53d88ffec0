// No example sends to a peer after `init` alone, because Maelstrom may not have started that peer.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "examples/broadcast_3b.h"
#include "examples/broadcast_3c.h"
#include "examples/broadcast_3d.h"
#include "examples/broadcast_3e.h"
#include "examples/counter_4.h"
#include "examples/kafka_5b.h"
#include "examples/kafka_5c.h"
#include "examples/txn_6c.h"
#include "maelstrom/driven_node.h"

namespace bruit::examples::start_test {
namespace {

template <typename Program>
class ExampleStart : public testing::Test {};

using Programs = testing::Types<Broadcast3b, Broadcast3c, Broadcast3d, Broadcast3e, Counter4,
                                Kafka5b, Kafka5c, Txn6c>;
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
}  // namespace bruit::examples::start_test
