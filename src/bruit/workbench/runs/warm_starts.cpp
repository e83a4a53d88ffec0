#include "bruit/workbench/runs/warm_starts.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <cstdlib>

namespace bruit::workbench {

WarmStarts::WarmStarts(const std::filesystem::path& folder) {
  std::string name = folder / "warm-starts-XXXXXX";
  file_ = platform::Descriptor(::mkstemp(name.data()));
  if (!file_.is_open()) return;
  ::unlink(name.c_str());
  ::fcntl(file_.get(), F_SETFD, FD_CLOEXEC);
}

std::string WarmStarts::path() const {
  if (!file_.is_open() || !is_trusted_) return {};
  return fmt::format("/proc/{}/fd/{}", ::getpid(), file_.get());
}

bool WarmStarts::needs_cold_run(const TestOutcome& outcome) const {
  return outcome.files.has_warm_start && outcome.has_violation() &&
         !cold_failures_.contains(outcome.mistakes);
}

void WarmStarts::note_cold_run(const TestOutcome& outcome) {
  if (outcome.has_violation()) cold_failures_.insert(outcome.mistakes);
}

TestOutcome WarmStarts::settle(const TestOutcome& warm, TestOutcome cold) {
  if (cold.was_merely_stopped) return cold;
  is_trusted_ = is_trusted_ && cold.trace_hash == warm.trace_hash;
  if (warm.has_violation() && cold.kind == TestOutcome::Kind::passed) {
    is_trusted_ = false;
    cold.kind = TestOutcome::Kind::undecided;
    cold.why = "it failed with warm starts, and passed without them. The later tests had none";
  }
  return cold;
}

}  // namespace bruit::workbench
