#include "bruit/sandbox/linux/host/system_files.h"

#include <sys/sysinfo.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <string_view>

#include "bruit/sandbox/linux/host/process_files.h"
#include "bruit/sandbox/linux/network/interfaces.h"
#include "bruit/sandbox/linux/network/socket_table.h"

namespace bruit::sandbox {
namespace {

std::string hosts_file(const Network& network) {
  std::string text;
  for (const auto& [address, names] : network.hosts_entries()) {
    text += address.is_ipv6 ? "::1" : ip_text(address.ip);
    for (const std::string& name : names) text += " " + name;
    text += "\n";
  }
  return text;
}

// As sysinfo() reports it, half of the memory is free.
std::string memory_file() {
  struct sysinfo real{};
  ::sysinfo(&real);
  const auto kilobytes = real.totalram * real.mem_unit / 1024;
  const std::string half = std::to_string(kilobytes / 2) + " kB\n";
  std::string text =
      "MemTotal: " + std::to_string(kilobytes) + " kB\nMemFree: " + half + "MemAvailable: " + half;
  for (const char* const label :
       {"Buffers", "Cached", "SwapCached", "Active", "Inactive", "SwapTotal", "SwapFree", "Dirty",
        "Writeback", "AnonPages", "Mapped", "Shmem", "Slab", "SReclaimable", "SUnreclaim",
        "Committed_AS"}) {
    text.append(label).append(": 0 kB\n");
  }
  return text;
}

std::string random_uuid(Machine& machine) {
  std::string text = "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx\n";
  for (char& digit : text) {
    if (digit == 'x') digit = "0123456789abcdef"[machine.random() % 16];
  }
  return text;
}

// The real lists of mounts have the path of the run, and ids that depend on the tests beside it.
// Go's and Java's runtimes read them to find their control group, and take none for no limit.
std::optional<std::string> mount_file(std::string_view name) {
  if (name == "mountinfo") return "1 1 8:1 / / rw - ext4 /dev/root rw\n";
  if (name == "mounts") return "/dev/root / ext4 rw 0 0\n";
  if (name == "cgroup") return "0::/\n";
  return std::nullopt;
}

// Whether the file counts the real machine's activity, or lists its sockets.
bool is_statistic(const std::filesystem::path& path) {
  constexpr std::array names{"diskstats", "interrupts", "softirqs",     "io",        "sched",
                             "schedstat", "smaps",      "smaps_rollup", "mountstats"};
  const std::filesystem::path directory = path.parent_path().filename();
  return !path.string().starts_with("/proc/sys/") &&
         (directory == "net" || directory == "pressure" ||
          std::ranges::contains(names, path.filename()));
}

// `path` is /proc/net/NAME, or the same file of a process.
std::optional<std::string> network_file(const Machine& machine, const std::filesystem::path& path) {
  if (path.parent_path().filename() != "net") return std::nullopt;
  if (auto text = interface_file(machine.network()->subnet(), path.filename().string()))
    return text;
  return socket_file(*machine.network(), machine.host->index, path.filename().string());
}

// The processors have been idle since the start.
std::string activity_file(const Machine& machine) {
  const auto times = [&](int processors) {
    return " 0 0 0 " + std::to_string(processors * (machine.now / proc_tick)) + " 0 0 0 0 0 0\n";
  };
  const auto booted = machine.clock.data().wall_offset / std::chrono::seconds(1);
  return "cpu " + times(2) + "cpu0" + times(1) + "cpu1" + times(1) + "intr 0\nctxt 0\nbtime " +
         std::to_string(booted) +
         "\nprocesses 0\nprocs_running 1\nprocs_blocked 0\nsoftirq 0 0 0 0 0 0 0 0 0 0 0\n";
}

std::string uptime_file(const Machine& machine) {
  const auto ticks = machine.now / proc_tick;
  return std::to_string(ticks / 100) + "." + std::to_string(100 + ticks % 100).substr(1) +
         " 0.00\n";
}

std::optional<std::string> proc_file(Machine& machine, const Thread& thread,
                                     const std::string& path) {
  if (auto mounts = mount_file(path.substr(path.rfind('/') + 1))) return mounts;
  if (auto text = process_file(machine, thread, path)) return text;
  if (is_statistic(path)) return network_file(machine, path).value_or("");
  if (path.starts_with("/proc/sys/net/ipv6/") &&
      (path.ends_with("/disable_ipv6") || path.ends_with("/bindv6only"))) {
    return "0\n";
  }
  if (path == "/proc/meminfo") return memory_file();
  if (path == "/proc/vmstat")
    return "pgpgin 0\npgpgout 0\npswpin 0\npswpout 0\npgfault 0\npgmajfault 0\n";
  if (path == "/proc/loadavg") return "0.00 0.00 0.00 1/1 1\n";
  if (path == "/proc/sys/kernel/random/uuid") return random_uuid(machine);
  if (path == "/proc/sys/kernel/pid_max") return "4194304\n";  // ps sizes its columns by it.
  if (path == "/proc/uptime") return uptime_file(machine);
  if (path == "/proc/stat") return activity_file(machine);
  return std::nullopt;
}

}  // namespace

std::optional<std::string> file_of_etc(const Machine& machine, const std::string& path) {
  const Network& network = *machine.network();
  if (path == "/etc/hosts") return hosts_file(network);
  if (path == "/etc/host.conf") return "multi on\n";  // An alias may name several hosts.
  if (path == "/etc/nsswitch.conf") return "passwd: files\ngroup: files\nhosts: files dns\n";
  if (path == "/etc/resolv.conf") {
    return "nameserver " + ip_text(name_server_address.ip) + "\noptions ndots:0\n";
  }
  if (path == "/etc/hostname") return network.names()[machine.host->index] + "\n";
  if (path == "/etc/mtab") return mount_file("mounts");
  return std::nullopt;
}

std::optional<std::string> system_file(Machine& machine, const Thread& thread,
                                       const std::string& path) {
  if (path == "/proc/sys/kernel/hostname") return file_of_etc(machine, "/etc/hostname");
  if (!path.starts_with("/proc/") || path.ends_with('/')) return file_of_etc(machine, path);
  return proc_file(machine, thread, path);
}

}  // namespace bruit::sandbox
