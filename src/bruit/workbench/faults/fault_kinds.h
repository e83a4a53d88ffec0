// The table of faults: one row for each FaultKind. The names that --nemesis, --faults, --kinds and
// schedules accept follow from it, and so do their help, their errors and the colours of a report.
#pragma once

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "bruit/basics/random.h"
#include "bruit/workbench/faults/scenario.h"
#include "bruit/workbench/options/test_options.h"

namespace bruit::workbench {

// The nodes that can have a kind of fault.
enum class FaultHosts : std::uint8_t {
  all,
  without_sockets,       // all whose messages pass the workbench's network
  clocks,                // programs in virtual time, and every strategy
  wall_clocks,           // programs in virtual time, and the members of an open cluster
  sandbox,               // programs in virtual time
  sockets,               // programs with virtual sockets
  applications,          // the hosts of an application
  directories,           // programs, and strategies with journals
  journals,              // strategies with journals
  members,               // the members of an open cluster
  members_with_journals  // the same, with journals
};

// A report shades the faults of a group in one colour.
enum class FaultGroup : std::uint8_t { partition, node, network };
std::string_view to_string(FaultGroup group);

// The smallest set that `--faults` can name and that has the kind. `all` includes `chaos`.
enum class FaultSet : std::uint8_t { chaos, all, none };

// What a fault of links does to a message that it meets.
enum class MessageEffect : std::uint8_t { none, lost, duplicated, held, cut, delayed };

// How a search aims a kind (search/aims/strike.h). The shape `whole` lasts for the whole load.
enum class FaultShape : std::uint8_t {
  whole,
  crash,
  stop,
  disk,
  pause,
  link,
  clock_step,
  segment,
  request,
  rest,
  refusal,
  quiet_cut,
  hidden_outage,
  burst,
  move
};

// What a row needs to draw one fault.
struct FaultDraw {
  Random& random;
  std::uint32_t node_count = 0;
  std::function<std::uint32_t()> node;  // chooses the node to strike
  std::uint32_t capacity = 0;           // as in EnvironmentOptions
};

struct DrawnFault {
  Fault start;
  std::optional<Fault> end{};  // set exactly if the kind recurs
  // The node needs a power cut some time after the end, which shows what the fault has destroyed.
  bool needs_power_cut = false;
};

// How `test`, `sim` and `sweep` offer a kind.
struct RandomFaults {
  // What --nemesis makes of the kind. It passes one that Jepsen lacks on to --faults.
  enum class Nemesis : std::uint8_t {
    unknown,
    same,     // Both flags select the same faults.
    separate  // It selects FaultSetting::Distribution::jepsen.
  };

  std::string_view help{};    // empty if these commands do not generate the kind
  std::string_view phrase{};  // in a summary; {:g} stands for a probability in per cent
  FaultValue usual{};         // the default, if the kind takes a probability or a time
  Nemesis nemesis = Nemesis::unknown;
  FaultSet set = FaultSet::none;
  bool recurs = false;       // --nemesis-interval spaces its faults
  std::uint64_t stream = 0;  // if set, fault_generator.cpp calls FaultRow::draw with this stream
  std::optional<FaultKind> as{};  // without `help`: the kind that the name selects

  bool is_of_jepsen() const { return nemesis != Nemesis::unknown; }
};

// How `hunt` offers a kind.
struct HuntedFaults {
  enum class Default : std::uint8_t { off, on, with_server };

  std::string_view key{};   // in JSON; empty if a search does not generate the kind
  std::string_view name{};  // in text, if it is not the name of the row
  Default by_default = Default::off;
  MessageEffect effect = MessageEffect::none;  // such a fault counts only if it met a message
  bool occurs_in_phases = false;               // of a long test; the others last for the whole test
  FaultShape shape = FaultShape::whole;
  bool keeps_writes = false;      // of an outage: the node loses none, and FaultRow::draw gives it
  std::optional<FaultKind> as{};  // without `key`: the kind that the name selects
};

struct FaultRow {
  FaultKind kind;
  std::string_view name;
  std::string_view synonym{};
  FaultHosts hosts = FaultHosts::all;
  FaultGroup group = FaultGroup::network;
  bool needs_peers = false;  // it has no effect on a single node
  RandomFaults random{};
  HuntedFaults hunted{};
  // Null if the generators have a distribution of their own for the kind.
  DrawnFault (*draw)(const FaultDraw&) = nullptr;
};

std::span<const FaultRow> fault_rows();
const FaultRow& row_of(FaultKind kind);
// Takes a name or a synonym, in any letter case and with any blanks around it.
std::optional<FaultKind> find_fault_kind(std::string_view word);
// The names of the kinds whose hosts are one of these, as in "disk and wipe".
std::string names_of_faults(std::initializer_list<FaultHosts> hosts);

// What one fault of a scenario does for its kind.
struct FaultStep {
  enum class Role : std::uint8_t {
    start,    // it lasts until an end, or for a time that it names
    end,      // of an earlier start or setting
    setting,  // it lasts until another value replaces it
    instant
  };

  FaultKind kind;
  Role role;
};

FaultStep step_of(const Fault& fault);
inline const FaultRow& row_of(const Fault& fault) { return row_of(step_of(fault).kind); }

bool is_clock_fault(FaultKind kind);
bool needs_open_cluster(FaultHosts hosts);
// Whether a program must run in virtual time to have the kind.
bool needs_virtual_time(FaultKind kind);

// These kinds need servers or an application. A search aims each at a place of its own.
bool needs_sockets(FaultKind kind);

// --- Random faults ---

// Selects a kind with RandomFaults::help, as --faults does. `value` is empty for the default, or of
// the type of RandomFaults::usual. A value of zero removes the kind.
void select_fault(FaultKind kind, FaultOptions& faults, const FaultValue& value = {});
// Selects a kind that Jepsen has, as --nemesis does.
void select_nemesis(FaultKind kind, FaultOptions& faults);
// Removes all that select_nemesis() can select.
void clear_nemesis(FaultOptions& faults);
// Whether the options have what the respective function selects. FaultOptions::has() is true after
// either.
bool is_selected(FaultKind kind, const FaultOptions& faults);
bool is_nemesis(FaultKind kind, const FaultOptions& faults);
// The value of a kind that takes one of this type, or zero if the kind is not selected.
double probability_of(FaultKind kind, const FaultOptions& faults);
Duration length_of(FaultKind kind, const FaultOptions& faults);
// The kinds of a name that stands for several: "chaos", "all" or "clock". Otherwise none.
std::vector<FaultKind> kinds_in_set(std::string_view name);

// --- Searches ---

// The kinds that a search generates.
std::vector<FaultKind> hunted_kinds();
// Those of them that need no sockets.
std::vector<FaultKind> hunted_kinds_of_nodes();
// The kind that a search generates for this one, if any.
std::optional<FaultKind> hunted_as(FaultKind kind);
// As kinds_in_set(), for --kinds. That also knows "disk".
std::vector<FaultKind> hunted_kinds_in_set(std::string_view name);
inline FaultShape shape_of(FaultKind kind) { return row_of(kind).hunted.shape; }
// Whether the kind takes a node down and lets it restart.
inline bool is_outage(FaultKind kind) {
  return shape_of(kind) == FaultShape::crash || shape_of(kind) == FaultShape::stop;
}
// The name in the text of a search, such as "cut".
std::string hunted_name(FaultKind kind);

}  // namespace bruit::workbench
