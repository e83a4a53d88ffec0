#include "bruit/sandbox/linux/spin_detector.h"

#include <sys/stat.h>

#include <algorithm>
#include <utility>

#include "bruit/sandbox/sandbox.h"

namespace bruit::sandbox {
namespace {

// A program may use the CPU for three times the virtual time.
constexpr int allowance_per_virtual_time = 3;
constexpr Nanos reprieve_max = std::chrono::seconds(50);
constexpr Nanos suspicious_debt = std::chrono::seconds(1);

}  // namespace

SpinDetector::SpinDetector(SpinLimits limits) : limits_(limits) {
  ::clock_gettime(CLOCK_REALTIME_COARSE, &started_);  // the clock that dates files
}

void SpinDetector::charge(Effort& effort, Nanos work) {
  update(effort);
  effort.work += work;
  debt_ += work;
  if (debt_ > limits_.debt_max) {
    throw Spinning("spins: it keeps using the CPU while virtual time hardly passes");
  }
}

void SpinDetector::note_interruption(Effort& effort) {
  update(effort);
  ++effort.interruptions;
  if (++interruptions_ > limits_.interruptions_max) {
    throw Spinning("spins: a thread keeps using the CPU without a system call");
  }
}

void SpinDetector::note_virtual_time(Nanos passed) {
  const Nanos allowance = allowance_per_virtual_time * passed;
  const Nanos repaid = std::min(debt_, allowance);
  debt_ -= repaid;
  reprieved_ -= std::min(reprieved_, allowance - repaid);
}

void SpinDetector::note_input() {
  ++inputs_;
  has_progressed_ = true;
}

void SpinDetector::note_output(Effort& effort) {
  note_output();
  if (std::exchange(effort.seen_inputs, inputs_) != inputs_) cancel(effort);
}

void SpinDetector::note_read(const std::string& path, std::uint64_t offset) {
  struct stat file{};
  if (::stat(path.c_str(), &file) != 0 || std::cmp_greater(offset, file.st_size)) return;
  const std::pair modified(file.st_mtim.tv_sec, file.st_mtim.tv_nsec);
  if (modified >= std::pair(started_.tv_sec, started_.tv_nsec)) return;
  const auto [furthest, is_first] = furthest_reads_.try_emplace({file.st_dev, file.st_ino}, offset);
  if (!is_first && offset <= furthest->second) return;
  furthest->second = offset;
  reset();
}

void SpinDetector::note_rest(bool polls) {
  if (std::exchange(has_progressed_, false)) return reset();
  if (polls) return;
  reprieve();
  ++resets_;
  interruptions_ = 0;
}

void SpinDetector::reprieve() {
  const Nanos amount = std::min(debt_, reprieve_max - reprieved_);
  debt_ -= amount;
  reprieved_ += amount;
}

void SpinDetector::reset() {
  ++resets_;
  debt_ = reprieved_ = {};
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

}  // namespace bruit::sandbox
