#include "bruit/platform/linux/sandbox/spin_detector.h"

#include <sys/stat.h>

#include <algorithm>
#include <utility>

#include "bruit/platform/sandbox.h"

namespace bruit::platform::sandbox {
namespace {

// A program may use the CPU for three times the virtual time.
constexpr int allowance_per_virtual_time = 3;
constexpr Nanos debt_max = std::chrono::seconds(10);
constexpr std::uint32_t interruptions_max = 30;
constexpr Nanos suspicious_debt = std::chrono::seconds(1);

}  // namespace

SpinDetector::SpinDetector() {
  ::clock_gettime(CLOCK_REALTIME_COARSE, &started_);  // the clock that dates files
}

void SpinDetector::charge(Effort& effort, Nanos work) {
  update(effort);
  effort.work += work;
  debt_ += work;
  if (debt_ > debt_max) {
    throw Spinning("spins: it keeps using the CPU while virtual time hardly passes");
  }
}

void SpinDetector::note_interruption(Effort& effort) {
  update(effort);
  ++effort.interruptions;
  if (++interruptions_ > interruptions_max) {
    throw Spinning("spins: a thread keeps using the CPU without a system call");
  }
}

void SpinDetector::note_virtual_time(Nanos passed) {
  debt_ = std::max(Nanos::zero(), debt_ - allowance_per_virtual_time * passed);
}

void SpinDetector::note_input() {
  ++inputs_;
  has_progressed_ = true;
}

void SpinDetector::note_output(Effort& effort) {
  note_output();
  if (std::exchange(effort.seen_inputs, inputs_) != inputs_) cancel(effort);
}

void SpinDetector::note_file(const Tracee& tracee, const std::string& path) {
  struct stat file {};
  if (!is_suspicious() || ::stat(tracee.proc_path("root" + path).c_str(), &file) != 0) return;
  const bool is_old = std::pair(file.st_mtim.tv_sec, file.st_mtim.tv_nsec) <
                      std::pair(started_.tv_sec, started_.tv_nsec);
  if (is_old && read_files_.emplace(file.st_dev, file.st_ino).second) reset();
}

void SpinDetector::note_rest() {
  if (std::exchange(has_progressed_, false)) reset();
}

void SpinDetector::reset() {
  ++resets_;
  debt_ = {};
  interruptions_ = 0;
}

bool SpinDetector::is_suspicious() const { return debt_ > suspicious_debt || interruptions_ > 0; }

void SpinDetector::update(Effort& effort) const {
  if (effort.seen_resets == resets_) return;
  effort = {.seen_inputs = effort.seen_inputs, .seen_resets = resets_};
}

void SpinDetector::cancel(Effort& effort) {
  update(effort);
  debt_ -= std::min(debt_, std::exchange(effort.work, {}));
  interruptions_ -= std::exchange(effort.interruptions, 0);
}

}  // namespace bruit::platform::sandbox
