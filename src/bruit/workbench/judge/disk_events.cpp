#include "bruit/workbench/judge/disk_events.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/basics/phrases.h"

namespace bruit::workbench {
namespace {

enum class Suspicion : std::uint8_t {
  named,   // The violation names the file that has lost its contents.
  silent,  // A short write reports no error, and a flood of errors often follows it.
  rare,    // an error, a lost name, a deletion, or a file that was renamed before its sync
  usual    // Nearly every program has unsynced files that do not matter.
};

bool names_file(std::string_view text, std::string_view path) {
  const std::string_view name = path.substr(path.rfind('/') + 1);
  const auto is_of_name = [&](std::size_t at) {
    return at < text.size() && (std::isalnum(static_cast<unsigned char>(text[at])) != 0 ||
                                text[at] == '_' || text[at] == '-');
  };
  for (std::size_t at = text.find(name); at < text.size(); at = text.find(name, at + 1)) {
    if (!is_of_name(at - 1) && !is_of_name(at + name.size())) return true;
  }
  return false;
}

Suspicion suspicion_of(const DiskEvent& event, std::string_view violations) {
  if (event.kind == DiskEvent::Kind::short_write) return Suspicion::silent;
  if (event.file.empty()) return Suspicion::rare;
  if (names_file(violations, event.file)) return Suspicion::named;
  return event.kind == DiskEvent::Kind::plain_loss ? Suspicion::usual : Suspicion::rare;
}

}  // namespace

// Among equals, the later events are more likely the cause, so the earlier ones are left out.
void add_disk_events(std::span<const DiskEvent> events, std::span<const std::string> nodes,
                     Verdict& verdict) {
  constexpr std::size_t shown_max = 12;
  const std::string violations =
      fmt::to_string(fmt::join(with_story(verdict).texts(Severity::violation), "\n"));
  std::vector<std::pair<Suspicion, std::size_t>> shown;  // with the positions of the events
  for (std::size_t i = events.size(); i-- > 0;) {
    shown.emplace_back(suspicion_of(events[i], violations), i);
  }
  std::ranges::stable_sort(shown, {}, [](const auto& each) { return each.first; });
  shown.resize(std::min(shown.size(), shown_max));
  std::ranges::sort(shown);
  const std::string kind(finding_kinds::disk_event);
  for (const auto& [suspicion, position] : shown) {
    const DiskEvent& event = events[position];
    const std::string& name = nodes[event.node];
    verdict.findings.push_back(
        {.kind = kind,
         .text = {fmt::format("On {} {}, {}.", name, at_time(event.at), event.text)},
         .node = name,
         .time = event.at});
  }
  if (events.size() <= shown_max) return;
  const std::string count = count_of(events.size() - shown_max, "further event");
  verdict.findings.push_back(
      {.kind = kind, .text = {"The logs of the nodes have " + count + " of their disks."}});
}

}  // namespace bruit::workbench
