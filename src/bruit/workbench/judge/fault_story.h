// FaultStory: the faults of an application's test in its user's terms, and what the services
// logged around them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "bruit/workbench/faults/fault_stretches.h"
#include "bruit/workbench/record/application_records.h"
#include "bruit/workbench/record/log_quote.h"
#include "bruit/workbench/record/packet_records.h"
#include "bruit/workbench/record/test_record.h"
#include "bruit/workbench/trace/event_log.h"

namespace bruit::workbench {

class FaultStory final : public EventLog {
 public:
  struct Entry {
    std::string moment;  // "api1 was paused just before the reply of db"
    std::string detail;  // a sentence with the time, the length and the packet
    Time at{};
    std::optional<std::uint32_t> host{};     // that it struck; nothing for a fault of links
    std::string service{};                   // as FailureKey::service
    std::string_view conjunction = "after";  // It precedes `moment` in a verdict.
    bool may_fail_load = true;  // Otherwise a correct application cannot notice the fault.
  };

  // `options` outlives the object, and has an application.
  explicit FaultStory(const TestOptions& options);

  void on_load(Time now) override { load_began_ = now; }
  void on_fault(const Fault& fault, Time now) override;
  void on_faults_over(Time now) override { stretches_.on_faults_over(now); }
  void on_log_line(std::uint32_t node, LogOrigin origin, std::string_view line, Time now) override;

  // One entry for each fault that began, in their order. A series of crashes has only one.
  std::vector<Entry> entries(const ApplicationRecord& record, const Observations& seen) const;
  const std::vector<QuotedLine>& logs_around_faults() const { return kept_lines_; }

 private:
  bool note_undone_step(const Fault& fault, Time now);
  void begin_run_of(std::uint32_t host) { runs_[host] += runs_.size(); }
  std::string service_struck_by(const Fault& fault) const;
  std::string describe_links(const Links& links) const;
  std::string describe_effect(const Fault& fault) const;
  std::string describe_length(std::size_t stretch) const;
  Entry describe_in_setup(std::size_t stretch) const;
  Entry describe(std::size_t stretch, const ApplicationRecord& record,
                 std::span<const PacketRecord> packets, const Observations& seen) const;
  std::optional<Entry> describe_series(const ApplicationRecord& record) const;
  std::string describe_first_loss(const FaultStretch& cut, const Observations& seen) const;
  QuotedLine timed(std::string_view host, std::string_view line, Time now) const;

  const TestOptions& options_;
  FaultStretches stretches_;
  std::vector<std::uint64_t> runs_;  // by host, as LineKinds::Origin::run
  std::optional<Time> load_began_;
  // The steps of clocks that a later one has undone, by their positions among the stretches.
  std::map<std::size_t, Time> undone_steps_;
  std::deque<QuotedLine> recent_lines_;  // that are not in `kept_lines_`
  std::vector<QuotedLine> kept_lines_;
  // After the latest fault. Its host has its own count, because a database logs so much of its
  // recovery that no room would be left for the errors of its clients.
  std::size_t lines_wanted_ = 0;
  std::size_t struck_lines_wanted_ = 0;
  std::size_t lines_again_ = 0;
  std::optional<std::uint32_t> struck_host_;
  bool has_gap_ = false;  // between `kept_lines_` and `recent_lines_`
  bool has_check_ = false;
  LineKinds kinds_;
};

}  // namespace bruit::workbench
