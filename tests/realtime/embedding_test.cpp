// The example of docs/library/embedding.md: five processes over UDP on loopback. Two are stopped
// for ten seconds, the root is killed and comes back without its memory, one with its journal.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "maelstrom/child.h"

namespace bruit::embedding_test {
namespace {

using maelstrom::Child;
using std::chrono::milliseconds;
using std::chrono::seconds;
using std::chrono::steady_clock;
using testing::HasSubstr;

constexpr std::size_t count = 5;
constexpr std::size_t with_journal = 2;

class UdpCluster {
 public:
  UdpCluster() {
    // Tests of several builds may run at once.
    const int first_port = 20'000 + getpid() % 4'000 * static_cast<int>(count);
    for (std::size_t i = 0; i < count; ++i) {
      names_.push_back("127.0.0.1:" + std::to_string(first_port + static_cast<int>(i)));
    }
    std::filesystem::remove(journal_);
    for (std::size_t i = 0; i < count; ++i) start(i);
  }
  ~UdpCluster() { std::filesystem::remove(journal_); }

  void start(std::size_t i) {
    std::vector<std::string> arguments{std::to_string(i), "600", "400"};
    if (i == with_journal) arguments.insert(arguments.begin(), {"--journal", journal_});
    arguments.insert(arguments.end(), names_.begin(), names_.end());
    nodes_[i].process.reset();
    nodes_[i] = {std::make_unique<Child>("udp-broadcast", arguments), {}};
  }
  Child& operator[](std::size_t i) { return *nodes_[i].process; }

  // Fifty values a second from those nodes.
  void publish_for(milliseconds duration, const std::vector<std::size_t>& from) {
    for (const auto end = steady_clock::now() + duration; steady_clock::now() < end;) {
      const std::string value = "value " + std::to_string(published_.size());
      (*this)[from[published_.size() % from.size()]].give(value);
      published_.insert(value);
      read_for(milliseconds(20));
    }
  }

  // The last value of a node, whose stdin ends with it.
  void publish_and_end(std::size_t i) {
    (*this)[i].give("last words");
    (*this)[i].close_input();
    published_.insert("last words");
  }

  // Until these nodes have printed every value; false after a while.
  bool have_all(const std::vector<std::size_t>& nodes) {
    for (const auto end = steady_clock::now() + seconds(15); steady_clock::now() < end;) {
      read_for(milliseconds(20));
      if (std::all_of(nodes.begin(), nodes.end(),
                      [this](std::size_t i) { return nodes_[i].values == published_; })) {
        return true;
      }
    }
    return false;
  }
  bool all_have_all() { return have_all({0, 1, 2, 3, 4}); }

 private:
  struct Node {
    std::unique_ptr<Child> process;
    std::set<std::string> values;
  };

  void read_for(milliseconds duration) {
    std::vector<Child*> processes;
    for (const Node& node : nodes_) processes.push_back(node.process.get());
    Child::read_for(processes, duration);
    for (Node& node : nodes_) {
      while (const auto line = node.process->line_if_there()) {
        const auto colon = line->find(": ");
        ASSERT_NE(colon, std::string::npos) << *line;
        EXPECT_TRUE(node.values.insert(line->substr(colon + 2)).second) << "twice: " << *line;
      }
    }
  }

  std::string journal_ = testing::TempDir() + "embedding_test." + std::to_string(getpid());
  std::vector<std::string> names_;
  std::vector<Node> nodes_{count};
  std::set<std::string> published_;
};

TEST(Embedding, FiveProcessesOverUdpLoseNothing) {
  UdpCluster cluster;
  cluster.publish_for(seconds(1), {0, 1, 2, 3, 4});
  EXPECT_TRUE(cluster.all_have_all());

  for (const std::size_t stopped : {1U, 3U}) cluster[stopped].signal(SIGSTOP);
  cluster.publish_for(seconds(10), {0, 2, 4});
  for (const std::size_t stopped : {1U, 3U}) cluster[stopped].signal(SIGCONT);
  EXPECT_TRUE(cluster.all_have_all()) << "two were stopped";

  cluster[0].signal(SIGKILL);
  cluster.publish_for(seconds(2), {1, 2, 3, 4});
  cluster.start(0);
  cluster.publish_for(seconds(1), {0, 1, 2, 3, 4});
  EXPECT_TRUE(cluster.all_have_all()) << "one was killed";

  for (const std::size_t other : {0U, 1U, 3U, 4U}) cluster[other].signal(SIGKILL);
  cluster.publish_for(milliseconds(500), {with_journal});
  EXPECT_TRUE(cluster.have_all({with_journal}));
  cluster[with_journal].signal(SIGKILL);
  for (std::size_t i = 0; i < count; ++i) cluster.start(i);
  EXPECT_TRUE(cluster.all_have_all()) << "all were killed, and one had a journal";

  cluster.publish_and_end(0);
  EXPECT_TRUE(cluster.have_all({1, 2, 3, 4})) << "one ended";

  for (std::size_t i = 0; i < count; ++i) {
    cluster[i].close_input();
    EXPECT_EQ(cluster[i].wait(), 0) << cluster[i].errors();
    EXPECT_EQ(cluster[i].errors(), "");
  }
}

TEST(Embedding, SaysWhatIsWrongWithItsArguments) {
  const auto complaint = [](const std::vector<std::string>& arguments) {
    Child program("udp-broadcast", arguments);
    EXPECT_EQ(program.wait(), 1);
    return program.errors();
  };
  EXPECT_THAT(complaint({}), HasSubstr("usage: udp-broadcast [--journal FILE]"));
  EXPECT_THAT(complaint({"0", "600", "400", "nowhere"}), HasSubstr("not an ADDRESS:PORT: nowhere"));
  EXPECT_THAT(complaint({"7", "600", "400", "127.0.0.1:7000"}), HasSubstr("SELF"));
}

}  // namespace
}  // namespace bruit::embedding_test
