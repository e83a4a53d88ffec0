// TraceWriter: every event of a run as a line of JSON, for people and their tools.
//
//     {"at":0,"event":"start","version":2,"workload":"broadcast","nodes":[...],"options":{...}}
//     {"at":0,"event":"load"}
//     {"at":0,"event":"operation","type":"invoke","process":0,"f":"broadcast","value":0}
//     {"at":0,"event":"sent","id":22,"from":"c10","to":"n0","body":{"type":"broadcast",...}}
//     {"at":0,"event":"received","id":22,"from":"c10","to":"n0"}
//     {"at":0,"event":"visible","node":"n0","value":0}
//     {"at":120.5,"event":"lost","id":31,"from":"n0","to":"n3"}
//     {"at":8250,"event":"fault","fault":"kill n2"}
//     {"at":20000,"event":"faults-over"}
//     {"at":30000,"event":"violation","invariant":"no loss","what":"0, acknowledged ..."}
//     {"event":"end","passed":false,"trace_hash":"22d3397a3dd75ea2"}
//
// A trace has a limit. Beyond it messages and `visible` are left out, and the last line counts
// them: "left_out":123456. Operations, faults and violations are always there.
//
// `at` is in milliseconds since the run began, exact to the nanosecond. Histories and schedules
// count from `load`, which simulated nodes reach at once. Of real processes neither `visible` nor a
// trace hash is known. A message that is lost or received has the id with which it was sent. Values
// are JSON; what a read returned is a list of them. docs/workbench/results.md says more;
// trace_reader.h reads it back.
//
// A read of more than 100 values is written as a ReadChange, in which version 2 differs from a
// trace without a version. The reply differs from the node's previous reply in this form, and the
// operation from the node's previous operation in this form:
//
//     "body":{"type":"read_ok","messages":{"count":103,"added":[101,102],"removed":[]},...}
//     "f":"read","change":{"node":"n0","count":103,"added":[101,102],"removed":[]}
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <ostream>
#include <span>
#include <string>
#include <string_view>

#include "bruit/workbench/options/test_options.h"
#include "bruit/workbench/trace/body_writer.h"
#include "bruit/workbench/trace/event_log.h"
#include "bruit/workbench/trace/violation.h"

namespace bruit::workbench {

class TraceWriter final : public EventLog {
 public:
  // Guess: more than anybody looks through, some three million messages; compressed, 50 to 100 MB.
  static constexpr std::uint64_t usual_bytes_max = 1'000'000'000;

  // Both outlive the writer. Whether writing failed, the stream knows.
  TraceWriter(std::ostream& out, const TestOptions& options,
              std::uint64_t bytes_max = usual_bytes_max)
      : out_(out), options_(options), bytes_max_(bytes_max) {}

  void on_start(const ElementTable& elements) override;
  void on_sent(const Packet& packet) override;
  void on_received(const Packet& packet, Time now) override;
  void on_lost(const Packet& packet, Time now) override;
  void on_visible(std::uint32_t node, ElementId element, Time now) override;
  void on_load(Time now) override;
  void on_operation(const Op& op, Time now) override;
  void on_fault(const Fault& fault, Time now) override;
  void on_faults_over(Time now) override;

  // The violations and the last line. Without it a trace counts as incomplete.
  void finish(bool passed, std::span<const Violation> violations,
              std::optional<std::uint64_t> trace_hash);
  // Events beyond the limit.
  std::uint64_t left_out() const { return left_out_; }

 private:
  // Counts an event that may be left out; whether it is.
  bool leaves_out();
  void begin(Time now, std::string_view event);
  void end();
  void add_integer(std::string_view name, std::uint64_t number);
  void add_string(std::string_view name, std::string_view text);
  void add_ends(const Packet& packet);
  void add_options();
  void add_change(ElementList& latest, const ElementList& list);
  bool try_to_add_long_reply(const Packet& packet);
  void add_read(Process process, const ElementList& list);

  std::ostream& out_;
  const TestOptions& options_;
  std::uint64_t bytes_max_;
  std::uint64_t written_ = 0;
  std::uint64_t left_out_ = 0;
  std::optional<BodyWriter> bodies_;  // from on_start() on
  // The latest long reads, by node. A program replies with JSON, and a simulated node with a list.
  std::map<std::uint32_t, ElementList> reads_, replies_;
  std::map<std::uint32_t, std::shared_ptr<const boost::json::object>> json_replies_;
  std::string line_;
};

}  // namespace bruit::workbench
