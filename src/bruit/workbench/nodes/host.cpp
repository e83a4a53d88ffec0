#include "bruit/workbench/nodes/host.h"

#include <stdexcept>

namespace bruit::workbench {
namespace {

[[noreturn]] void cannot(const char* what) {
  throw std::logic_error(std::string("these nodes cannot be ") + what + " by the workbench");
}

}  // namespace

void Host::kill(std::uint32_t, std::uint32_t, Time) { cannot("killed"); }
void Host::restart(std::uint32_t, Time) { cannot("restarted"); }
void Host::pause(std::uint32_t, Time) { cannot("paused"); }
void Host::resume(std::uint32_t, Time) { cannot("resumed"); }
void Host::set_clock_rate(std::uint32_t, std::int64_t, Time) { cannot("given another clock"); }
void Host::set_disk(std::uint32_t, DiskState, Time) { cannot("given another disk"); }
void Host::wipe_disk(std::uint32_t, Time) { cannot("wiped"); }
void Host::join(std::uint32_t, Time) { cannot("added to a cluster"); }
void Host::leave(std::uint32_t, Time) { cannot("made to leave"); }
void Host::remove_member(std::uint32_t, std::uint32_t, Time) { cannot("removed"); }
void Host::move(std::uint32_t, Time) { cannot("given another address"); }
void Host::step_clock(std::uint32_t, Duration, Time) { cannot("given another wall clock"); }
void Host::suspend(std::uint32_t, Time) { cannot("suspended"); }
void Host::take_snapshot(std::uint32_t, Time) { cannot("saved in a snapshot"); }
void Host::restore_backup(std::uint32_t, Time) { cannot("restored from a backup"); }
void Host::revert_memory(std::uint32_t, Time) { cannot("reverted"); }
void Host::clone_disk(std::uint32_t, std::uint32_t, Time) { cannot("cloned"); }

}  // namespace bruit::workbench
