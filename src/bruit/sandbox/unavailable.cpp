// The sandbox of every system other than Linux on x86-64 or arm64: none can be created.
#include "bruit/sandbox/sandbox.h"

#include <stdexcept>

#include "bruit/sandbox/capabilities.h"
#include "bruit/sandbox/libraries.h"

namespace bruit::sandbox {

struct Tracer::State {};
struct Sandbox::State {
  std::vector<Incident> incidents;
};

std::optional<std::string> sandbox_obstacle() { return "it needs Linux on x86-64 or arm64"; }
std::string remember(const std::string&, const std::string&,
                     const std::function<std::string()>& compute) {
  return compute();
}
bool can_fix_addresses() { return false; }
bool can_hide_counter() { return false; }
std::vector<std::string> capabilities_that_root_lacks() { return {}; }
std::optional<std::string> namespace_obstacle(const std::string&) { return sandbox_obstacle(); }
std::optional<std::string> private_files_obstacle(const PrivateFiles&) {
  return sandbox_obstacle();
}

Tracer::Tracer(std::function<bool()>) { throw std::runtime_error(*sandbox_obstacle()); }
Tracer::~Tracer() = default;
Tracer::ChangedInputs Tracer::changed_inputs() const { return {}; }
void Tracer::watch_outside_files() {}
OutsideFiles Tracer::outside_files() const { return {}; }
void Tracer::compare_files_with(std::uint32_t) {}
std::optional<UnsharedFile> Tracer::missed_change() const { return std::nullopt; }
std::vector<UnsharedFile> Tracer::unshared_files() const { return {}; }
std::vector<WrittenFile> Tracer::written_files(std::uint32_t) const { return {}; }
std::vector<std::string> Tracer::uncompiled_modules(std::uint32_t) const { return {}; }
void Tracer::pack_files(std::uint32_t, const std::string&, const std::string&) {}
void Tracer::pack_directory(const std::string&, const std::string&) {}
void Tracer::unpack_directory(const std::string&, const std::string&) {}
void Tracer::use_tapes(const TapeOptions&) {}
void Tracer::create_network(NetworkOptions) {}
std::vector<std::uint32_t> Tracer::advance_network(std::chrono::nanoseconds) { return {}; }
Segments* Tracer::segments() { return nullptr; }
Addresses* Tracer::addresses() { return nullptr; }
void Tracer::drain_link(std::uint32_t, std::uint32_t) {}
void Tracer::discard_sent_bytes(std::uint32_t) {}
std::optional<std::chrono::nanoseconds> Tracer::next_packet() const { return std::nullopt; }
std::vector<DiskLoss> Tracer::cut_power(std::uint32_t, const PowerCut&, std::chrono::nanoseconds) {
  return {};
}
void Tracer::sync_disks() {}
void Tracer::forget_disk(std::uint32_t) {}
void Tracer::set_disk(std::uint32_t, const DiskCondition&) {}
bool Tracer::has_seen_sync() const { return false; }

// These are unreachable, because a sandbox needs a tracer.
Sandbox::Sandbox(Tracer&, Options) : state_(std::make_unique<State>()) {}
Sandbox::~Sandbox() = default;
void Sandbox::write_input(std::string_view) {}
void Sandbox::close_input() {}
void Sandbox::run(Nanos) {}
std::optional<Sandbox::Nanos> Sandbox::next_timer() const { return std::nullopt; }
void Sandbox::set_wall_offset(Nanos) {}
void Sandbox::set_preemption(double) {}
void Sandbox::terminate() {}
void Sandbox::start_server(Server) {}
void Sandbox::end_server() {}
UserWait Sandbox::user_wait() const { return {}; }
void Sandbox::note_user() {}
std::vector<ProcessEntry> Sandbox::processes() const { return {}; }
void Sandbox::write_core(pid_t, int) const {}
std::vector<Library> libraries_of(const ProcessEntry&) { return {}; }
std::uint64_t Tracer::crashes() const { return 0; }
void Tracer::halt_at_crashes(bool) {}
void Sandbox::note_disk_change() {}
std::string Sandbox::sync_in_progress() const { return {}; }
bool Sandbox::has_had_disk_error() const { return false; }
bool Sandbox::has_unused_writer() const { return false; }
std::optional<int> Sandbox::status() const { return std::nullopt; }
std::optional<int> Sandbox::server_status() const { return std::nullopt; }
bool Sandbox::has_closed_stdout() const { return false; }
bool Sandbox::has_closed_stdin() const { return false; }
std::size_t Sandbox::unread_input() const { return 0; }
std::vector<pid_t> Sandbox::descendants() const { return {}; }
std::string Sandbox::outside_wait() const { return {}; }
const std::vector<Incident>& Sandbox::incidents() const { return state_->incidents; }

}  // namespace bruit::sandbox
