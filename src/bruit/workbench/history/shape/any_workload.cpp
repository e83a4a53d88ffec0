#include "bruit/workbench/history/shape/any_workload.h"

#include <algorithm>
#include <array>
#include <cstddef>

namespace bruit::workbench {
namespace {

constexpr std::array<std::string_view, 6> jepsen_workload_names = {"set",  "set-full", "counter",
                                                                   "bank", "mutex",    "queue"};

std::span<const std::string_view> own_operations(Workload workload) {
  static constexpr std::array<std::string_view, 3> set = {"broadcast", "add", "read"};
  static constexpr std::array<std::string_view, 2> counter = {"add", "read"};
  static constexpr std::array<std::string_view, 1> echo = {"echo"};
  static constexpr std::array<std::string_view, 1> unique_ids = {"generate"};
  static constexpr std::array<std::string_view, 3> registers = {"read", "write", "cas"};
  static constexpr std::array<std::string_view, 7> log = {
      "send", "poll", "txn", "assign", "subscribe", "crash", "debug-topic-partitions"};
  static constexpr std::array<std::string_view, 1> transactions = {"txn"};
  switch (workload) {
    case Workload::broadcast:
    case Workload::g_set:
      return set;
    case Workload::g_counter:
    case Workload::pn_counter:
      return counter;
    case Workload::echo:
      return echo;
    case Workload::unique_ids:
      return unique_ids;
    case Workload::lin_kv:
      return registers;
    case Workload::kafka:
      return log;
    case Workload::txn_list_append:
    case Workload::txn_rw_register:
      return transactions;
  }
  return {};
}

std::span<const std::string_view> own_operations(JepsenWorkload workload) {
  static constexpr std::array<std::string_view, 2> additions = {"add", "read"};
  static constexpr std::array<std::string_view, 2> bank = {"transfer", "read"};
  static constexpr std::array<std::string_view, 2> mutex = {"acquire", "release"};
  static constexpr std::array<std::string_view, 3> queue = {"enqueue", "dequeue", "drain"};
  switch (workload) {
    case JepsenWorkload::set:
    case JepsenWorkload::set_full:
    case JepsenWorkload::counter:
      return additions;
    case JepsenWorkload::bank:
      return bank;
    case JepsenWorkload::mutex:
      return mutex;
    case JepsenWorkload::queue:
      return queue;
  }
  return {};
}

}  // namespace

std::string_view workload_name(AnyWorkload workload) {
  if (const auto* maelstroms = std::get_if<Workload>(&workload)) return to_string(*maelstroms);
  return jepsen_workload_names.at(static_cast<std::size_t>(std::get<JepsenWorkload>(workload)));
}

std::vector<AnyWorkload> all_workloads() {
  std::vector<AnyWorkload> all;
  for (const std::string& name : workload_list()) {
    if (const auto workload = parse_workload(name)) all.emplace_back(*workload);
  }
  for (std::size_t i = 0; i < jepsen_workload_names.size(); ++i) {
    all.emplace_back(static_cast<JepsenWorkload>(i));
  }
  return all;
}

std::vector<std::string> all_workload_names() {
  std::vector<std::string> names;
  for (const AnyWorkload workload : all_workloads()) names.emplace_back(workload_name(workload));
  return names;
}

std::optional<AnyWorkload> parse_any_workload(std::string_view name) {
  if (name == "register" || name == "cas-register") return Workload::lin_kv;
  for (const AnyWorkload workload : all_workloads()) {
    if (workload_name(workload) == name) return workload;
  }
  return std::nullopt;
}

std::span<const std::string_view> operations_of(AnyWorkload workload) {
  return std::visit([](auto each) { return own_operations(each); }, workload);
}

bool is_operation_of(AnyWorkload workload, std::string_view f) {
  const auto own = operations_of(workload);
  return std::find(own.begin(), own.end(), f) != own.end();
}

}  // namespace bruit::workbench
