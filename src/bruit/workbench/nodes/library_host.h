// LibraryHost: every node is a program of the node library (maelstrom/node_process.h) in this
// process, unchanged: it is fed lines and time, and its lines are sent. Handling takes no time.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/maelstrom/node_process.h"
#include "bruit/workbench/nodes/lines.h"
#include "bruit/workbench/nodes/simulated_host.h"
#include "bruit/workbench/nodes/simulated_storage.h"

namespace bruit::workbench {

class LibraryHost;

// What runs on the nodes.
class Programs {
 public:
  virtual ~Programs() = default;
  // The program of one life of a node. `incarnation` is another number in each. `host` outlives
  // what the application makes.
  virtual maelstrom::Application program(std::uint32_t node, std::uint64_t incarnation,
                                         LibraryHost& host) = 0;
  // As of SimulatedHost.
  virtual bool tells_what_is_visible() const { return false; }
  virtual NodeStatistics statistics() const { return {}; }
};

// The same everywhere.
class OneProgram final : public Programs {
 public:
  explicit OneProgram(maelstrom::Application application) : application_(std::move(application)) {}
  maelstrom::Application program(std::uint32_t, std::uint64_t, LibraryHost&) override {
    return application_;
  }

 private:
  maelstrom::Application application_;
};

class LibraryHost final : public SimulatedHost {
 public:
  // Takes what nodes log, at the level that NodeOptions::log has.
  using OnLog = std::function<void(std::uint32_t node, Time now, maelstrom::LogLevel level,
                                   std::string_view text)>;

  // `options` and `context` outlive the host. Of `node`, the seed and where logs go are set here.
  LibraryHost(const TestOptions& options, HostContext& context, std::unique_ptr<Programs> programs,
              const maelstrom::NodeOptions& node = {}, OnLog on_log = {});

  void delay_start(std::uint32_t node, Duration delay) override { nodes_[node].delay_start(delay); }
  void deliver(std::uint32_t node, Packet&& packet, Time now) override;
  void tick(std::uint32_t node, Time now) override;
  std::string last_words(std::uint32_t node) const override;

  void kill(std::uint32_t node, std::uint32_t unsynced_kept, Time now) override;
  bool restarts_need_init() const override { return true; }
  void restart(std::uint32_t node, Time now) override;
  void pause(std::uint32_t node, Time now) override;
  void resume(std::uint32_t node, Time now) override;
  void set_clock_rate(std::uint32_t node, std::int64_t parts_per_million, Time now) override;
  // No disk is slow: no handler takes any time.
  void set_disk(std::uint32_t node, DiskState state, Time now) override;
  void wipe_disk(std::uint32_t node, Time now) override;

  bool tells_what_is_visible() const override { return programs_->tells_what_is_visible(); }
  NodeStatistics statistics() const override { return programs_->statistics(); }

  // Null while the node is dead, and before its `init`.
  maelstrom::Node* node(std::uint32_t node);
  // For programs that are strategies: one has started on the node, or has filled `outbox`.
  void report_start(std::uint32_t node) { context_.started(node, false, now_); }
  void report(std::uint32_t node, const core::Outbox& outbox) {
    report_deliveries(node, outbox, context_, now_, [](ElementId) {});
  }

 private:
  struct Node : SimulatedNode {
    std::unique_ptr<maelstrom::NodeProcess> process;  // null while dead
    std::shared_ptr<SimulatedStorage> storage = std::make_shared<SimulatedStorage>();
    std::deque<std::string> last_logged;  // warnings and errors
  };

  void begin(std::uint32_t node);
  void handle(std::uint32_t node, const Packet& packet, Time now);
  void run_timer(std::uint32_t node, Time now);
  // Sends what the node has written, and sees to its next tick.
  void collect(std::uint32_t node, Time now);

  const TestOptions& options_;
  HostContext& context_;
  std::unique_ptr<Programs> programs_;  // outlives the nodes
  maelstrom::NodeOptions node_options_;
  OnLog on_log_;
  Lines lines_;
  Incarnations incarnations_;
  std::vector<Node> nodes_;
  Time now_{};          // of the last call
  std::string input_;   // the line that a node reads
  std::string output_;  // the lines that it wrote
};

}  // namespace bruit::workbench
