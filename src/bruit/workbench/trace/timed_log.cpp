#include "bruit/workbench/trace/timed_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <istream>
#include <iterator>
#include <ostream>
#include <system_error>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/sort_by.h"
#include "bruit/maelstrom/json.h"

namespace bruit::workbench {
namespace {

constexpr std::string_view timed_log_header = R"({"version":1})";

using LogMilliseconds = std::chrono::duration<double, std::milli>;

// What follows a failure explains less than what precedes it.
Duration distance_to_focus(Time first, Time last, std::span<const Time> focus) {
  constexpr int weight_of_later = 4;
  Duration nearest = Duration::max();
  for (const Time time : focus) {
    nearest =
        std::min(nearest, std::max({time - last, weight_of_later * (first - time), Duration()}));
  }
  return nearest;
}

template <typename Number>
Number log_number(const boost::json::object& fields, std::string_view name) {
  const auto* const field = fields.if_contains(name);
  boost::system::error_code ignored;
  return field == nullptr ? Number() : field->to_number<Number>(ignored);
}

std::string log_text(const boost::json::object& fields, std::string_view name) {
  const auto* const field = fields.if_contains(name);
  return field != nullptr && field->is_string() ? std::string(field->get_string()) : std::string();
}

// The format of this file marks a note in no other way.
std::string note_in(std::string_view text) {
  constexpr std::string_view opening = "[bruit: ";
  if (!text.starts_with(opening)) return {};
  text.remove_prefix(opening.size());
  return std::string(text.substr(0, text.find_last_not_of("].") + 1));
}

}  // namespace

TimedLog::TimedLog(std::span<const std::string> nodes, std::filesystem::path folder,
                   TimedLogLimits limits)
    : nodes_(nodes), folder_(std::move(folder)), limits_(limits) {}

void TimedLog::on_log_line(std::uint32_t node, LogOrigin origin, std::string_view line, Time now) {
  if (chunks_.empty() || chunks_.back().text.size() >= limits_.chunk_bytes) {
    chunks_.push_back({.first = now});
    if (chunks_.size() > limits_.chunks_kept) {
      spool(chunks_[chunks_.size() - 1 - limits_.chunks_kept]);
    }
  }
  // With the precision of the trace, so that a line and the message that caused it have one time.
  constexpr std::int64_t per_millisecond = 1'000'000;
  const std::int64_t nanoseconds = (now - Time{}).count();
  line_.clear();
  fmt::format_to(std::back_inserter(line_), R"({{"at":{}.{:06},"node":)",
                 nanoseconds / per_millisecond, nanoseconds % per_millisecond);
  maelstrom::append_json_string(nodes_[node], line_);
  fmt::format_to(std::back_inserter(line_), R"({},"next":{},"text":)",
                 origin.source == LogSource::server ? R"(,"server":true)" : "", next_message_);
  maelstrom::append_json_string(excerpt(line), line_);
  line_ += "}\n";
  // A report must escape this character, so the limits count it at that size.
  for (auto at = line_.find('<'); at != std::string::npos; at = line_.find('<', at)) {
    line_.replace(at, 1, "\\u003c");
  }
  Chunk& chunk = chunks_.back();
  chunk.text += line_;
  chunk.last = now;
  ++chunk.lines;
}

// If the file cannot be written, the chunk counts as omitted.
void TimedLog::spool(Chunk& chunk) {
  const std::string text = std::exchange(chunk.text, {});
  if (&chunk == &chunks_.front()) {
    const std::filesystem::path path = folder_ / "node-logs.partial";
    spool_.reset(std::fopen(path.c_str(), "w+e"));
    std::error_code ignored;
    std::filesystem::remove(path, ignored);
  }
  if (!spool_ || chunks_.size() > limits_.chunks_kept + limits_.chunks_spooled) return;
  chunk.spooled_at = std::ftell(spool_.get());
  if (std::fwrite(text.data(), 1, text.size(), spool_.get()) == text.size()) {
    chunk.spooled_bytes = text.size();
  }
}

std::string TimedLog::text_of(const Chunk& chunk) const {
  if (chunk.spooled_bytes == 0) return chunk.text;
  std::string text(chunk.spooled_bytes, '\0');
  const bool is_read = std::fseek(spool_.get(), chunk.spooled_at, SEEK_SET) == 0 &&
                       std::fread(text.data(), 1, text.size(), spool_.get()) == text.size();
  return is_read ? text : std::string();
}

void TimedLog::write(std::ostream& out, std::span<const Time> focus) const {
  std::vector<const Chunk*> kept;  // of equally near chunks, the later ones are preferred
  for (auto chunk = chunks_.rbegin(); chunk != chunks_.rend(); ++chunk) {
    if (!chunk->text.empty() || chunk->spooled_bytes > 0) kept.push_back(&*chunk);
  }
  sort_by(kept,
          [&](const Chunk* chunk) { return distance_to_focus(chunk->first, chunk->last, focus); });
  kept.resize(std::min(kept.size(), limits_.chunks_kept));
  out << timed_log_header << '\n';
  std::uint64_t omitted = 0;
  const auto end_gap = [&] {
    if (omitted > 0) out << R"({"omitted":)" << std::exchange(omitted, 0) << "}\n";
  };
  for (const Chunk& chunk : chunks_) {
    const std::string text = std::ranges::contains(kept, &chunk) ? text_of(chunk) : "";
    if (text.empty()) {
      omitted += chunk.lines;
      continue;
    }
    end_gap();
    out << text;
  }
  end_gap();
}

std::vector<LogLine> read_timed_log(std::istream& in) {
  std::vector<LogLine> lines;
  std::string text;
  if (!std::getline(in, text) || text != timed_log_header) return lines;
  std::uint64_t omitted = 0;
  while (std::getline(in, text)) {
    const auto parsed = maelstrom::read_json(text);
    const auto* const value = std::get_if<boost::json::value>(&parsed);
    if (value == nullptr || !value->is_object()) break;
    const boost::json::object& fields = value->get_object();
    if (fields.contains("omitted")) {
      omitted += log_number<std::uint64_t>(fields, "omitted");
      continue;
    }
    constexpr double at_max = 1e12;  // 30 years, which nanoseconds can hold
    const LogMilliseconds at(std::clamp(log_number<double>(fields, "at"), 0.0, at_max));
    lines.push_back({.at = std::chrono::round<Duration>(at),
                     .node = log_text(fields, "node"),
                     .source = fields.contains("server") ? LogSource::server : LogSource::node,
                     .next_message = log_number<std::uint64_t>(fields, "next"),
                     .text = log_text(fields, "text"),
                     .omitted_before = std::exchange(omitted, 0)});
    lines.back().note = note_in(lines.back().text);
  }
  if (omitted > 0 && !lines.empty()) {
    lines.push_back({.at = lines.back().at, .omitted_before = omitted});
  }
  return lines;
}

}  // namespace bruit::workbench
