#include "bruit/workbench/network/latency_replay.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <iterator>
#include <stdexcept>
#include <system_error>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/plain_text.h"
#include "bruit/text/read_number.h"
#include "bruit/text/typed_text.h"

namespace bruit::workbench {
namespace {

class ReplayParser {
 public:
  explicit ReplayParser(std::span<const std::string> nodes) {
    for (std::uint32_t node = 0; node < nodes.size(); ++node) nodes_.emplace(nodes[node], node);
  }

  void add_line(std::string_view line) {
    line = trim(line);
    if (line.empty() || line.starts_with('#') || is_csv_delimiter_hint(line)) return;
    if (columns_.empty()) {
      add_header(line);
    } else if (const Cells cells = split_csv_line(line, delimiter_, columns_max); !cells.empty()) {
      add_row(cells);
    }
  }

  LatencyReplay finish() {
    if (replay_.all.empty()) {
      throw std::invalid_argument("the file lists no message; expected rows of sent_ms,delay_ms");
    }
    const auto by_time = [](const auto& a, const auto& b) { return a.sent < b.sent; };
    std::ranges::stable_sort(replay_.all, by_time);
    for (auto& link : replay_.by_link) {
      std::ranges::stable_sort(link.second, by_time);
    }
    return std::move(replay_);
  }

 private:
  using Cells = std::vector<std::string>;
  static constexpr std::size_t columns_max = 1000;

  void add_header(std::string_view line) {
    const std::size_t first = line.find_first_of(",;\t");
    if (first != std::string_view::npos) delimiter_ = line[first];
    const Cells names = split_csv_line(line, delimiter_, columns_max);
    for (std::size_t i = 0; i < names.size(); ++i) columns_.emplace(ascii_lower(names[i]), i);
    if (!columns_.contains("sent_ms") || !columns_.contains("delay_ms")) {
      throw std::invalid_argument(
          "the header lacks sent_ms or delay_ms; expected sent_ms,from,to,delay_ms");
    }
  }

  void add_row(const Cells& cells) {
    if (cells.size() > columns_.size()) {
      throw std::invalid_argument(fmt::format("the row has {} cells, but the header names only {}",
                                              cells.size(), columns_.size()));
    }
    constexpr Duration run_max = std::chrono::hours(24 * 365);
    const LatencyReplay::Sample sample{.sent = duration(cells, "sent_ms", -run_max, run_max),
                                       .delay = duration(cells, "delay_ms", {}, longest_latency)};
    replay_.all.push_back(sample);
    replay_.longest = std::max(replay_.longest, sample.delay);
    const auto from = nodes_.find(cell(cells, "from"));
    const auto to = nodes_.find(cell(cells, "to"));
    if (from == nodes_.end() || to == nodes_.end()) return;
    replay_.by_link[{from->second, to->second}].push_back(sample);
  }

  std::string cell(const Cells& cells, const std::string& name) const {
    const auto column = columns_.find(name);
    return column != columns_.end() && column->second < cells.size() ? cells[column->second] : "";
  }

  Duration duration(const Cells& cells, const std::string& name, Duration min, Duration max) const {
    using Milliseconds = std::chrono::duration<double, std::milli>;
    std::string text = cell(cells, name);
    if (delimiter_ != ',') std::ranges::replace(text, ',', '.');
    const Milliseconds value(read_number<double>(text).value_or(NAN));
    if (!std::isfinite(value.count()) || value < min || value > max) {
      throw std::invalid_argument(
          fmt::format("{} is \"{}\"; expected milliseconds from {:.0f} to {:.0f}", name,
                      excerpt(text), Milliseconds(min).count(), Milliseconds(max).count()));
    }
    return std::chrono::round<Duration>(value);
  }

  std::map<std::string, std::uint32_t> nodes_;
  std::map<std::string, std::size_t> columns_;
  char delimiter_ = ',';
  LatencyReplay replay_;
};

}  // namespace

Duration LatencyReplay::delay(std::uint32_t from, std::uint32_t to, Duration sent) const {
  const auto link = by_link.find({from, to});
  const Samples& samples = link != by_link.end() ? link->second : all;
  const auto later =
      std::ranges::partition_point(samples, [sent](const Sample& one) { return one.sent < sent; });
  if (later == samples.begin()) return later->delay;
  const auto earlier = std::prev(later);
  const bool takes_earlier = later == samples.end() || sent - earlier->sent < later->sent - sent;
  return takes_earlier ? earlier->delay : later->delay;
}

LatencyReplay parse_latency_replay(std::string_view bytes, std::span<const std::string> nodes) {
  const std::string text = to_plain_text(bytes);
  ReplayParser parser(nodes);
  std::string_view rest = text;
  for (std::size_t line = 1; !rest.empty(); ++line) {
    try {
      parser.add_line(take_line(rest));
    } catch (const std::invalid_argument& error) {
      throw std::invalid_argument(fmt::format("line {}: {}", line, error.what()));
    }
  }
  return parser.finish();
}

}  // namespace bruit::workbench
