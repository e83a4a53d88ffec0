// ProcessHost: every node is a child process that speaks JSON lines on its stdin and stdout.
//
// All pipes hang on one event loop (node_process.h); there is no thread per node. Where Maelstrom
// mutes a node that breaks the protocol, or notices its death only at the end, this host ends the
// test at once and says what happened (Maelstrom 0.2.4, process.clj).
#pragma once

#include <sys/types.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <filesystem>
#include <functional>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/workbench/nodes/host.h"
#include "bruit/workbench/nodes/lines.h"
#include "bruit/workbench/nodes/processes/child_process.h"
#include "bruit/workbench/nodes/processes/cluster_wait_state.h"
#include "bruit/workbench/nodes/processes/descendants.h"
#include "bruit/workbench/nodes/processes/guardian.h"
#include "bruit/workbench/nodes/processes/node_files.h"
#include "bruit/workbench/nodes/processes/node_process.h"

namespace bruit::workbench {

class ProcessHost : public Host {
 public:
  struct Callbacks {
    std::function<Time()> now;
    // Called after input from a node: something may be due now.
    std::function<void()> after_input;
    // A node broke the rules or died. The test cannot go on.
    std::function<void(NodeFailure)> fail;
  };

  // Node stderr goes to `log_folder`/<node>.log. Nodes that ask for a folder (child_process.h) get
  // `log_folder`/../node-folders/<node>, which outlives their restarts. References outlive the
  // host.
  ProcessHost(boost::asio::io_context& io, const Program& program, const TestOptions& options,
              const std::filesystem::path& log_folder, HostContext& context, Callbacks callbacks);
  ~ProcessHost() override;

  // Starts all processes, unless `go_on`, which is asked before each, says no. Throws
  // std::exception with a message for people if one cannot be started. Nothing is read from them
  // before this returns.
  void start(const std::function<bool()>& go_on);

  void deliver(std::uint32_t node, Packet&& packet, Time now) override;
  void tick(std::uint32_t, Time) override {}
  // SIGKILL to the whole process group; a new process; SIGSTOP and SIGCONT to the group.
  void kill(std::uint32_t node, std::uint32_t unsynced_kept, Time now) override;
  void restart(std::uint32_t node, Time now) override;
  void pause(std::uint32_t node, Time now) override;
  void resume(std::uint32_t node, Time now) override;
  // Removes the node's folder, if it has one.
  void wipe_disk(std::uint32_t node, Time now) override;
  bool restarts_need_init() const override { return true; }
  std::string last_words(std::uint32_t node) const override;
  std::string explain_silence(std::uint32_t node) override;

  // Returns what the nodes that are neither killed nor paused are waiting for. Call it after
  // flush().
  ClusterWaitState wait_state();
  // Whether all of them were seen waiting for input, and none has got any or begun since.
  bool all_rest() const;
  // Writes what deliver() collected. To be called after a batch of deliveries.
  void flush();
  // At the end of a test: whether all nodes live that should. One that is about to end, as it did
  // with its last answer, has a moment for it.
  void look_for_ends();
  // At the end of a test: looks at nodes that live and have not answered so many of their last
  // requests, and tells what can be seen of the reason. Takes some seconds at most, and leaves
  // those nodes unusable.
  void tell_of_silence(std::span<const std::uint64_t> unanswered);
  // Kills every process. Nothing is reported from here on.
  void stop();

 private:
  struct Node;

  std::unique_ptr<Node> launch(std::uint32_t index);
  void on_line(Node& node, std::string_view line);
  void on_stdout_closed(Node& node);
  void on_child_signal();
  // What nodes have started and left to itself, and this process has adopted. Buries what has
  // ended: nobody else would, and a node that starts something for each message would soon find no
  // room for another process.
  std::vector<pid_t> living_orphans();
  void report_end(Node& node);
  // Tells of what nodes have started that runs still, and kills what has left its process group.
  // The rest ends with its node. Returns all of them.
  std::vector<pid_t> end_descendants();
  // Ends the test because of this node: it did something wrong (and may have ended since), or just
  // ended.
  void fail(Node& node, std::string_view what);
  void end_test(Node& node, std::string_view why, std::optional<std::uint64_t> handled_packet = {});

  const TestOptions& options_;
  HostContext& context_;
  Callbacks callbacks_;
  AdoptOrphans adopt_orphans_;
  std::set<pid_t> not_ours_;  // children that this process had before
  Guardian guardian_;
  boost::asio::signal_set child_signal_;
  boost::asio::io_context& io_;
  NodeFiles files_;
  std::vector<std::unique_ptr<Node>> nodes_;
  std::vector<std::unique_ptr<Node>> dead_;  // before a restart; handlers may still refer to them
  std::vector<std::uint32_t> unflushed_;
  Lines lines_;
  NodeProcess::Buffers buffers_;
  bool stopped_ = false;
};

}  // namespace bruit::workbench
