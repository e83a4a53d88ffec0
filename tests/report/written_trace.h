// A trace that a test writes message by message, and its record.
#pragma once

#include <fmt/format.h>

#include <map>
#include <sstream>
#include <string>
#include <string_view>

#include "bruit/report/read_run.h"
#include "bruit/report/run_record.h"

namespace bruit::workbench::report {

// The cluster has the nodes n0, n1 and n2. Times are in milliseconds. Add the messages in the order
// of sending.
class WrittenTrace {
 public:
  explicit WrittenTrace(int latency = 0, std::string_view distribution = "constant")
      : start_(
            fmt::format(R"({{"at":0,"event":"start","workload":"lin-kv","nodes":["n0","n1","n2"],)"
                        R"("options":{{"latency_ms":{},"latency_distribution":"{}"}}}})"
                        "\n"
                        R"({{"at":0,"event":"load"}})"
                        "\n",
                        latency, distribution)) {}

  // The message arrives once for each of the `arrivals`.
  void send(int at, std::string_view from, std::string_view to, std::string_view body,
            std::initializer_list<int> arrivals) {
    const std::string route = fmt::format(R"("id":{},"from":"{}","to":"{}")", next_id_++, from, to);
    events_.emplace(at, fmt::format(R"("event":"sent",{},"body":{})", route, body));
    for (const int arrival : arrivals) events_.emplace(arrival, R"("event":"received",)" + route);
  }
  void fault(int at, std::string_view text) {
    events_.emplace(at, fmt::format(R"("event":"fault","fault":"{}")", text));
  }

  RunRecord record() const {
    std::string text = start_;
    for (const auto& [at, fields] : events_) text += fmt::format("{{\"at\":{},{}}}\n", at, fields);
    std::istringstream in(text);
    RunRecord record;
    read_trace(in, "trace.jsonl", {}, record);
    return record;
  }

 private:
  std::string start_;
  std::multimap<int, std::string> events_;
  int next_id_ = 0;
};

}  // namespace bruit::workbench::report
