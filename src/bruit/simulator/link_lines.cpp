#include "bruit/simulator/link_lines.h"

#include <algorithm>
#include <utility>

namespace bruit::workbench {
namespace {

class LinkLines {
 public:
  explicit LinkLines(std::vector<Way> ways) : ways_(std::move(ways)) {
    std::sort(ways_.begin(), ways_.end(), [](Way a, Way b) {
      return std::pair(a.source, a.destination) < std::pair(b.source, b.destination);
    });
  }

  std::vector<Links> take() {
    std::vector<Links> lines;
    while (!ways_.empty()) {
      Links by_source = lines_of(ways_.front(), true);
      Links by_destination = lines_of(ways_.front(), false);
      Links& best = size(by_destination) > size(by_source) ? by_destination : by_source;
      for_each_link(best, [this](std::uint32_t source, std::uint32_t destination) {
        std::erase(ways_, Way{source, destination});
      });
      lines.push_back(std::move(best));
    }
    return lines;
  }

 private:
  static std::size_t size(const Links& links) {
    return links.sources.size() * links.destinations.size();
  }
  bool has(Way way) const { return std::find(ways_.begin(), ways_.end(), way) != ways_.end(); }

  // All that have the same source (or destination) and are cut both ways as this one is.
  Links lines_of(Way first, bool same_source) const {
    const bool both = has({first.destination, first.source});
    Links links{.sources = {}, .destinations = {}, .both_ways = both};
    for (const Way way : ways_) {
      const bool same =
          same_source ? way.source == first.source : way.destination == first.destination;
      if (!same || has({way.destination, way.source}) != both) continue;
      (same_source ? links.destinations : links.sources)
          .push_back(same_source ? way.destination : way.source);
    }
    (same_source ? links.sources : links.destinations)
        .push_back(same_source ? first.source : first.destination);
    std::sort(links.sources.begin(), links.sources.end());
    std::sort(links.destinations.begin(), links.destinations.end());
    return links;
  }

  std::vector<Way> ways_;
};

}  // namespace

std::vector<Links> link_lines(std::vector<Way> ways) { return LinkLines(std::move(ways)).take(); }

}  // namespace bruit::workbench
