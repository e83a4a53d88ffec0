#include "bruit/agent/server/command_queue.h"

#include <algorithm>

namespace bruit::agent {

void CommandQueue::add(const Command& command, Arguments arguments) {
  if (has_failed_) return;
  commands_.push_back({&command, arguments.size()});
  writes_values_ = writes_values_ || command.writes == Command::Writes::values;
  writes_keys_ = writes_keys_ || command.writes == Command::Writes::keys;
  reads_keys_ = reads_keys_ || command.needs_all_keys;
  streams_ = std::max(streams_, command.streams);
  // In a transaction, a command such as SELECT runs after the commit, and only if that succeeds.
  const bool changes_state =
      command.overlap == Command::Overlap::waits || command.overlap == Command::Overlap::runs;
  if (command.writes == Command::Writes::nothing && changes_state) may_overlap_ = false;
  for (const std::string_view argument : arguments) {
    sizes_.push_back(argument.size());
    text_ += argument;
  }
}

Command::Writes CommandQueue::writes() const {
  if (writes_values_) return Command::Writes::values;
  return writes_keys_ ? Command::Writes::keys : Command::Writes::nothing;
}

void CommandQueue::fail() {
  *this = {};
  text_.shrink_to_fit();  // the assignment keeps the buffer
  has_failed_ = true;
}

std::vector<CommandQueue::Request> CommandQueue::requests(
    std::vector<std::string_view>& views) const {
  views.clear();
  std::string_view text = text_;
  for (const std::size_t size : sizes_) {
    views.push_back(text.substr(0, size));
    text.remove_prefix(size);
  }
  std::vector<Request> all;
  all.reserve(commands_.size());
  Arguments rest = views;
  for (const auto& [command, arguments] : commands_) {
    all.push_back({command, rest.first(arguments)});
    rest = rest.subspan(arguments);
  }
  return all;
}

}  // namespace bruit::agent
