#include "bruit/basics/signal_names.h"

#include <fmt/format.h>

#include <array>
#include <csignal>
#include <utility>

#include "bruit/text/read_number.h"
#include "bruit/text/typed_text.h"

namespace bruit::workbench {
namespace {

constexpr auto stop_signals =
    std::to_array<std::pair<int, std::string_view>>({{SIGHUP, "HUP"},
                                                     {SIGINT, "INT"},
                                                     {SIGQUIT, "QUIT"},
                                                     {SIGABRT, "ABRT"},
                                                     {SIGKILL, "KILL"},
                                                     {SIGUSR1, "USR1"},
                                                     {SIGUSR2, "USR2"},
                                                     {SIGALRM, "ALRM"},
                                                     {SIGTERM, "TERM"},
                                                     {SIGWINCH, "WINCH"}});

}  // namespace

std::string name_of_signal(int signal) {
  for (const auto& [number, name] : stop_signals) {
    if (number == signal) return fmt::format("SIG{}", name);
  }
  return fmt::format("signal {}", signal);
}

int parse_signal(std::string_view text) {
  constexpr int first_real_time_signal = 34;  // of Linux with glibc, as Docker has it
  constexpr int signal_max = 64;
  const std::string lower = ascii_lower(trim(text));
  text = lower;
  if (text.starts_with("sig")) text.remove_prefix(3);
  for (const auto& [number, name] : stop_signals) {
    if (ascii_lower(name) == text) return number;
  }
  constexpr std::string_view real_time = "rtmin+";
  const int base = text.starts_with(real_time) ? first_real_time_signal : 0;
  if (base > 0) text.remove_prefix(real_time.size());
  const int number = read_number<int>(text).value_or(-1);
  return number >= 0 && number <= signal_max - base ? base + number : 0;
}

}  // namespace bruit::workbench
