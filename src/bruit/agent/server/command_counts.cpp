#include "bruit/agent/server/command_counts.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "bruit/agent/protocol/limits.h"
#include "bruit/agent/protocol/refusal_codes.h"
#include "bruit/agent/protocol/text.h"
#include "bruit/agent/server/log.h"
#include "bruit/agent/server/refused_commands.h"
#include "bruit/text/typed_text.h"

namespace bruit::agent {
namespace {

// Clients choose the names of unknown commands and parts of errors, so these bound the labels of
// the metrics and the log.
constexpr std::size_t unexpected_names_max = 64;
constexpr std::size_t unknown_subcommands_max = 16;  // of one command
constexpr std::size_t label_bytes_max = 32;
constexpr std::size_t logged_kinds_max = 256;
constexpr std::size_t kind_bytes = 24;  // of an error
constexpr std::string_view other_commands = "other";

// Returns an empty text if the name is no plausible command.
std::string label_of_command(std::string_view name) {
  const auto is_plain = [](unsigned char letter) {
    return std::isalpha(letter) != 0 || letter == '.' || letter == '_';
  };
  if (name.size() > label_bytes_max || !std::ranges::all_of(name, is_plain)) return {};
  std::string label(name);
  for (char& letter : label) letter = static_cast<char>(std::tolower(letter));
  return label;
}

// Returns a label that tells apart the refusals of one command which need different remedies.
std::string cause_of(std::string_view error, bool names_subcommand) {
  constexpr std::string_view unknown_subcommand = "ERR unknown subcommand '";
  if (error.starts_with("ERR unknown command")) return "unknown";
  if (error.starts_with(unknown_subcommand)) {
    error.remove_prefix(unknown_subcommand.size());
    const std::string name = label_of_command(error.substr(0, error.find('\'')));
    return names_subcommand && !name.empty() ? "unknown|" + name : "unknown";
  }
  if (is_not_atomic_error(error)) return "not_atomic";
  // The agent itself chooses the codes, such as OOM or the second word of ERR DISK.
  const std::string_view first_word = error.substr(0, error.find(' '));
  if (first_word != "ERR") return label_of_command(first_word);
  const std::string_view codes = error.substr(0, error.size() - without_error_codes(error).size());
  const std::string code =
      label_of_command(trim(codes.substr(std::min(codes.size(), first_word.size()))));
  return code.empty() ? "invalid" : code;
}

}  // namespace

CommandCounts::ByName::value_type& CommandCounts::entry_of(const Command& command) {
  ByName::value_type*& entry = by_command_[&command];
  if (entry == nullptr) entry = &*by_name_.try_emplace(full_name(command)).first;
  return *entry;
}

void CommandCounts::count_unknown(std::string_view name, bool is_authenticated) {
  std::string label = is_authenticated ? label_of_command(name) : "";
  if (!label.empty() && !by_name_.contains(label) && !is_expected_command(label)) {
    if (unexpected_names_ < unexpected_names_max) {
      ++unexpected_names_;
    } else {
      label.clear();
    }
  }
  ByName::value_type& entry =
      *by_name_.try_emplace(label.empty() ? std::string(other_commands) : label).first;
  ++entry.second.calls;
  refuse(entry, label.empty() ? "ERR unknown command" : unknown_command_error(label));
}

void CommandCounts::count_unparsed(std::string_view error) {
  ByName::value_type& entry = *by_name_.try_emplace(std::string(other_commands)).first;
  ++entry.second.calls;
  refuse(entry, error);
}

void CommandCounts::refuse(ByName::value_type& entry, std::string_view error) {
  auto& [name, count] = entry;
  ++count.refusals;
  std::string cause = cause_of(error, true);
  if (count.by_cause.size() >= unknown_subcommands_max && !count.by_cause.contains(cause)) {
    cause = cause_of(error, false);
  }
  if (count.by_cause[cause]++ > 0 && logged_.size() >= logged_kinds_max) return;
  const std::string kind = fmt::format("{} {} {}", name, cause, error.substr(0, kind_bytes));
  if (!logged_.insert(kind).second) return;
  log_event(LogLevel::warning,
            fmt::format("refused the command '{}', which the client may not report (further "
                        "refusals of this kind are only counted): {}",
                        name, error.substr(0, kibibyte)));
}

}  // namespace bruit::agent
