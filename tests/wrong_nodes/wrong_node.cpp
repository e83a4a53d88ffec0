// Wrong nodes in C++: `wrong-node MISTAKE`. Most believe that nothing happens while they wait.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iostream>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "bruit/maelstrom.h"
#include "challenges/counter/counter_4.h"
#include "challenges/kafka/kafka_messages.h"
#include "challenges/unique_ids/unique_ids.h"

using namespace bruit::challenges;
using namespace bruit::maelstrom;
using namespace std::chrono_literals;

namespace {

struct Echo {
  static constexpr std::string_view type = "echo";
  json::value echo;
  static constexpr auto fields = std::tuple(field("echo", &Echo::echo));
};
struct EchoOk {
  static constexpr std::string_view type = "echo_ok";
  json::value echo;
  static constexpr auto fields = std::tuple(field("echo", &EchoOk::echo));
};

// The answer waits in a member, where the next request puts its own.
class SharedAnswer {
 public:
  explicit SharedAnswer(Node& node) {
    node.on<Echo>([this, &node](const Echo& request) -> Task<EchoOk> {
      answer_ = request.echo;
      co_await node.sleep(5ms);
      co_return EchoOk{answer_};
    });
  }

 private:
  json::value answer_;
};

// Takes ids in blocks of ten, with a read and a write: two nodes may take the same block.
class IdBlocks {
 public:
  explicit IdBlocks(Node& node) : store_(lin_kv(node)) {
    node.on<Generate>([this](const Generate&) -> Task<GenerateOk> {
      if (next_ % 10 == 0) {
        next_ = co_await store_.read_or<std::int64_t>("next", 10);
        co_await store_.write("next", next_ + 10);
      }
      co_return GenerateOk{std::to_string(next_++)};
    });
  }

 private:
  KeyValueStore store_;
  std::int64_t next_ = 0;
};

struct AddElement {
  static constexpr std::string_view type = "add";
  json::value element;
  static constexpr auto fields = std::tuple(field("element", &AddElement::element));
};
struct ReadSetOk {
  static constexpr std::string_view type = "read_ok";
  std::vector<json::value> value;
  static constexpr auto fields = std::tuple(field("value", &ReadSetOk::value));
};

// The whole set is one value, and who writes last has written all of it.
class SetInOneKey {
 public:
  explicit SetInOneKey(Node& node) : store_(lin_kv(node)) {
    node.on<AddElement>([this](const AddElement& request) -> Task<AddOk> {
      auto set = co_await read();
      set.push_back(request.element);
      co_await store_.write("set", set);
      co_return AddOk{};
    });
    node.on<ReadCounter>([this](const ReadCounter&) -> Task<ReadSetOk> {
      auto set = co_await read();
      co_return ReadSetOk{std::move(set)};
    });
  }

 private:
  Task<std::vector<json::value>> read() {
    return store_.read_or<std::vector<json::value>>("set", {});
  }

  KeyValueStore store_;
};

struct Total {
  static constexpr std::string_view type = "total";
  std::int64_t total = 0;
  static constexpr auto fields = std::tuple(field("total", &Total::total));
};

// Of the totals that a node tells, the largest is taken for the newest. Right until somebody
// subtracts.
class LargestTotal {
 public:
  explicit LargestTotal(Node& node) {
    node.on<Add>([this, &node](const Add& request) {
      totals_[node.id()] += request.delta;
      return AddOk{};
    });
    node.on("total", [this](const Message& message) {
      std::int64_t& known = totals_[message.src];
      known = std::max(known, message.body.at("total").to_number<std::int64_t>());
    });
    node.on<ReadCounter>([this](const ReadCounter&) {
      ReadCounterOk answer;
      for (const auto& [name, total] : totals_) answer.value += total;
      return answer;
    });
    node.every(200ms, [this, &node] {
      for (const auto& peer : node.node_ids()) {
        if (peer != node.id()) node.send(peer, Total{totals_[node.id()]});
      }
    });
  }

 private:
  std::map<std::string, std::int64_t> totals_;
};

struct ReadKey {
  static constexpr std::string_view type = "read";
  json::value key;
  static constexpr auto fields = std::tuple(field("key", &ReadKey::key));
};
struct ReadKeyOk {
  static constexpr std::string_view type = "read_ok";
  json::value value;
  static constexpr auto fields = std::tuple(field("value", &ReadKeyOk::value));
};
struct Write {
  static constexpr std::string_view type = "write";
  json::value key, value;
  static constexpr auto fields =
      std::tuple(field("key", &Write::key), field("value", &Write::value));
};
struct WriteOk {
  static constexpr std::string_view type = "write_ok";
  static constexpr std::tuple<> fields{};
};
struct Cas {
  static constexpr std::string_view type = "cas";
  json::value key, from, to;
  static constexpr auto fields =
      std::tuple(field("key", &Cas::key), field("from", &Cas::from), field("to", &Cas::to));
};
struct CasOk {
  static constexpr std::string_view type = "cas_ok";
  static constexpr std::tuple<> fields{};
};

// Compares by itself, and swaps when the value may be another one.
void cas_by_hand(Node& node) {
  node.on<ReadKey>([store = lin_kv(node)](const ReadKey& request) mutable -> Task<ReadKeyOk> {
    json::value value = co_await store.read(canonical_json(request.key));
    co_return ReadKeyOk{std::move(value)};
  });
  node.on<Write>([store = lin_kv(node)](const Write& request) mutable -> Task<WriteOk> {
    co_await store.write(canonical_json(request.key), request.value);
    co_return WriteOk{};
  });
  node.on<Cas>([store = lin_kv(node)](const Cas& request) mutable -> Task<CasOk> {
    const std::string key = canonical_json(request.key);
    const json::value now = co_await store.read(key);
    if (now != request.from) {
      throw RpcError(ErrorCode::precondition_failed, "another value");
    }
    co_await store.write(key, request.to);
    co_return CasOk{};
  });
}

// A message's offset is the length of its log, which grows while it is written.
class LengthAsOffset {
 public:
  explicit LengthAsOffset(Node& node) : store_(lin_kv(node)) {
    node.on<Send>([this](const Send& request) -> Task<SendOk> {
      auto log = co_await read(request.key);
      const auto offset = static_cast<Offset>(log.size());
      log.push_back(request.msg);
      co_await store_.write(request.key, log);
      co_return SendOk{offset};
    });
    node.on<Poll>([this](const Poll& request) -> Task<PollOk> {
      PollOk answer;
      for (const auto& [key, from] : request.offsets) {
        const auto log = co_await read(key);
        auto& messages = answer.msgs[key];
        for (auto i = from; i < std::ssize(log); ++i) {
          messages.emplace_back(i, log[static_cast<std::size_t>(i)]);
        }
      }
      co_return answer;
    });
    node.on<CommitOffsets>([this](const CommitOffsets& request) {
      for (const auto& [key, offset] : request.offsets) committed_[key] = offset;
      return CommitOffsetsOk{};
    });
    node.on<ListCommittedOffsets>(
        [this](const ListCommittedOffsets&) { return ListCommittedOffsetsOk{committed_}; });
  }

 private:
  Task<std::vector<json::value>> read(std::string key) {
    return store_.read_or<std::vector<json::value>>(std::move(key), {});
  }

  KeyValueStore store_;
  Offsets committed_;
};

using Operation = std::tuple<std::string, json::value, json::value>;  // "r" or "w", key, value
struct Txn {
  static constexpr std::string_view type = "txn";
  std::vector<Operation> txn;
  static constexpr auto fields = std::tuple(field("txn", &Txn::txn));
};
struct TxnOk {
  static constexpr std::string_view type = "txn_ok";
  std::vector<Operation> txn;
  static constexpr auto fields = std::tuple(field("txn", &TxnOk::txn));
};

// Each key is linearizable, and a transaction of two is not.
void key_by_key(Node& node) {
  node.on<Txn>([store = lin_kv(node)](const Txn& request) mutable -> Task<TxnOk> {
    TxnOk answer{request.txn};
    for (auto& [kind, key, value] : answer.txn) {
      const std::string name = canonical_json(key);
      if (kind == "w") {
        co_await store.write(name, value);
      } else {
        value = co_await store.read_or<json::value>(name, nullptr);
      }
    }
    co_return answer;
  });
}

}  // namespace

int main(int count, char** arguments) {
  const std::string_view mistake = count > 1 ? arguments[1] : "";
  if (mistake == "shared-answer") return run<SharedAnswer>();
  if (mistake == "id-blocks") return run<IdBlocks>();
  if (mistake == "set-in-one-key") return run<SetInOneKey>();
  if (mistake == "largest-total") return run<LargestTotal>();
  if (mistake == "cas-by-hand") return run(cas_by_hand);
  if (mistake == "length-as-offset") return run<LengthAsOffset>();
  if (mistake == "key-by-key") return run(key_by_key);
  std::cerr << "usage: wrong-node MISTAKE, one of tests/wrong_nodes/README.md\n";
  return 254;
}
