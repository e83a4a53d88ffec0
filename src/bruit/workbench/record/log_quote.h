// The quotes of logs in a verdict, and the lines that they need not show.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>

namespace bruit::workbench {

// The kinds of line that hosts have logged. Two lines are of one kind if they differ only in
// numbers that say nothing: times, identifiers, those of replicas, and those that keep changing.
class LineKinds {
 public:
  // `again`: a rare kind, which this run of the service has logged before.
  enum class Novelty : std::uint8_t { known, again, unknown };
  struct Origin {
    std::uint64_t run = 0;  // It tells the hosts apart, and the starts of one host.
    bool precedes_load = false;
  };

  // The lines that are equal apart from all their numbers.
  struct Shape {
    bool has_repeated = false;
    bool is_rare = true;
    std::set<std::uint64_t> runs;  // that have logged it while it was rare
    std::map<std::size_t, std::set<std::string>>
        numbers;  // the first few, by the place of the word
  };
  using Shapes = std::unordered_map<std::uint64_t, Shape>;

  // Beyond a bound, a new kind is not remembered.
  Novelty add(std::string_view host, std::string_view line, Origin origin);
  bool contains(std::string_view host, std::string_view line) const;
  // Whether no run of a service has repeated this kind once the load had begun. "Connected" is such
  // a line, and tells of a lost connection if it occurs again.
  bool is_rare(std::string_view host, std::string_view line) const;

  // For the writer and the reader of a record.
  const Shapes& shapes() const { return shapes_; }
  Shapes& shapes() { return shapes_; }

 private:
  static bool has_new_number(const Shape& shape, std::string_view text);

  Shapes shapes_;
};

// The sentence that introduces a CommandRun::quote, with that quote.
std::string describe_output(std::string_view quote);

// A line of the logs around a fault. A gap with a host stands for later lines like the one before.
struct QuotedLine {
  std::string time{};  // as it is shown; empty for a gap
  std::string host{};  // empty for one of bruit's own lines
  std::string text{};
  bool is_again = false;  // as LineKinds::Novelty::again
};

// The beginning of a line, fit to be shown.
std::string shown_log_text(std::string_view line);

// The quote with its title. With `usual`, it omits those lines. It is empty if no line of a service
// remains.
std::string describe_log(std::span<const QuotedLine> lines, const LineKinds* usual = nullptr);

}  // namespace bruit::workbench
