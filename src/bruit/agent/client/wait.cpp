#include "bruit/agent/client/wait.h"

#include <fmt/format.h>

#include <string>

#include "bruit/agent/client/commands.h"
#include "bruit/agent/protocol/text.h"
#include "bruit/text/read_number.h"

namespace bruit::agent {

int await_copies(Connection& connection, const WaitOptions& wait) {
  if (wait.members == 0) return 0;
  const std::string members = std::to_string(wait.members);
  const std::string timeout =
      std::to_string(std::chrono::ceil<std::chrono::milliseconds>(wait.timeout).count());
  std::string problem;
  try {
    const Reply reply = wait.is_durable ? connection.call({"WAITAOF", "0", members, timeout})
                                        : connection.call({"WAIT", members, timeout});
    const std::string& confirmed = reply.elements.empty() ? reply.text : reply.elements.back().text;
    if (read_number<std::size_t>(confirmed) >= wait.members) return 0;
    problem = reply.is_error ? reply.reason()
                             : fmt::format("only {} of {} have confirmed it in time{}", confirmed,
                                           members, wait.is_durable ? " on disk" : "");
  } catch (const ConnectionError& error) {
    problem = error.what();
  }
  report("the agent has accepted the write, but other agents may lack it: " + problem);
  return exit_unknown_outcome;
}

}  // namespace bruit::agent
