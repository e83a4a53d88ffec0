// Controls: before bruit accuses a fault of an application, it runs the same test without it.
#pragma once

#include <optional>
#include <vector>

#include "bruit/search/trials.h"

namespace bruit::workbench {

class Controls {
 public:
  // `trials` outlives the object.
  explicit Controls(Trials& trials) : trials_(trials) {}

  // Removes the violations from the trial that its controls show too. Returns a control that has
  // failed without any fault, which is then the real finding. A test whose load cannot be repeated
  // is replaced by one that runs it once.
  std::optional<Trial> examine(Trial& trial);

  // Whether a control has had a verdict, and has not shown these failures.
  bool has_confirmed(const FailureKeys& failures) const;
  // Sets the `why` and the `log` of a failure. They omit what the services also log without faults,
  // and in passing tests with such faults.
  void describe(const HuntCase& test, TestOutcome& outcome) const;

 private:
  // Null if the control has no verdict. The pointer is valid until the next call.
  const TestOutcome* outcome_of(const HuntCase& control);
  // The findings of the control; none if it has no verdict.
  FailureKeys failures_in(const HuntCase& control);
  // Returns whether the trial had such a finding.
  bool remove(Trial& trial, const FailureKeys& innocent, const std::string& note);
  void examine_setup(Trial& trial);
  void examine_race(Trial& trial);
  void examine_burst(Trial& trial);
  void examine_overlap(Trial& trial, OverlapRequests overlap);
  void examine_further_loads(Trial& trial);
  void examine_rest(Trial& trial, RepeatLoad repeat);
  std::optional<Trial> examine_without_faults(Trial& trial);

  Trials& trials_;
  std::vector<Trial> known_;  // the latest controls
  FailureKeys confirmed_;
  std::optional<LineKinds> usual_lines_;  // of the first control without faults
  bool lacks_verdict_ = false;            // in a control of the current trial
};

}  // namespace bruit::workbench
