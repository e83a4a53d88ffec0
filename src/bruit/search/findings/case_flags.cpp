#include "bruit/search/findings/case_flags.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstdlib>
#include <limits>
#include <set>
#include <stdexcept>
#include <utility>

#include "bruit/basics/excerpt.h"
#include "bruit/core/duration.h"
#include "bruit/text/read_number.h"
#include "bruit/workbench/warnings/conduct.h"

namespace bruit::workbench {
namespace {

// Far above what a search draws, and within what `bruit test` accepts.
constexpr std::uint64_t recorded_nodes_max = 1000;
constexpr std::uint64_t recorded_clients_max = 1'000'000;
constexpr std::uint64_t recorded_keys_max = 50;
constexpr double recorded_rate_max = 1e6;
constexpr std::chrono::seconds recorded_time_max(10'000'000);
constexpr std::chrono::hours recorded_latency_max(1);

double parse_real(const std::string& text, double most) {
  char* end = nullptr;
  const double value = std::strtod(text.c_str(), &end);
  if (end != text.c_str() + text.size() || std::isnan(value) || value < 0 || value > most) {
    throw std::invalid_argument(
        fmt::format("\"{}\" is not a number from 0 to {:g}", excerpt(text), most));
  }
  return value;
}

// flags_of() writes a very short or very long time with an exponent.
Duration parse_time(const std::string& text, std::string_view unit, Duration least,
                    Duration most = recorded_time_max) {
  Duration time{};
  if (text.find_first_not_of("0123456789.e+-") == std::string::npos) {
    const Duration one = core::parse_duration("1", unit);
    const double units = parse_real(text, std::chrono::duration<double>(most) / one);
    time = std::chrono::round<Duration>(units * std::chrono::duration<double>(one));
  } else {
    time = core::parse_duration(text);
  }
  if (time < least || time > most) {
    throw std::invalid_argument(fmt::format("\"{}\" is not a time from {} to {}", excerpt(text),
                                            core::format_duration(least),
                                            core::format_duration(most)));
  }
  return time;
}

class CaseFlagParser {
 public:
  explicit CaseFlagParser(Duration time_scale) : time_scale_(time_scale) {
    test_.time = HuntTime::real_threads;
  }

  HuntCase parse(std::span<const std::string> words) && {
    for (rest_ = words; !rest_.empty();) {
      flag_ = rest_.front() == "--workload" ? "-w" : rest_.front();
      rest_ = rest_.subspan(1);
      if (!read_load() && !read_run() && !read_verdict()) refuse_flag(flag_);
      if (!seen_.insert(flag_).second && flag_ != "--fail-on") {
        throw std::invalid_argument(flag_ + " is given twice");
      }
    }
    complete();
    return std::move(test_);
  }

 private:
  const std::string& value() { return take_value(flag_, rest_); }
  std::uint32_t count(std::uint64_t most) {
    return static_cast<std::uint32_t>(parse_count(value(), 1, most));
  }
  Duration wait() { return parse_time(value(), "s", std::chrono::milliseconds(1)); }

  bool read_load() {
    if (flag_ == "-w") {
      const std::string& name = value();
      const std::optional<Workload> workload = parse_workload(name);
      if (!workload) {
        throw std::invalid_argument(fmt::format("\"{}\" is not a workload", excerpt(name)));
      }
      test_.workload = *workload;
    } else if (flag_ == "--node-count") {
      test_.nodes = count(recorded_nodes_max);
    } else if (flag_ == "--concurrency") {
      test_.clients = count(recorded_clients_max);
    } else if (flag_ == "--key-count") {
      test_.keys = count(recorded_keys_max);
    } else if (flag_ == "--rate") {
      test_.rate = parse_real(value(), recorded_rate_max);
    } else if (flag_ == "--time-limit") {
      test_.time_limit = parse_time(value(), "s", std::chrono::microseconds(1));
    } else if (flag_ == "--client-timeout") {
      test_.request_timeout = wait();
    } else {
      return false;
    }
    return true;
  }

  bool read_run() {
    if (flag_ == "--seed") {
      test_.seed = parse_count(value(), 0, std::numeric_limits<std::uint64_t>::max());
    } else if (flag_ == "--recovery") {
      test_.recovery = parse_time(value(), "s", {});
    } else if (flag_ == "--warm-up") {
      test_.warm_up = parse_time(value(), "s", {});
    } else if (flag_ == "--latency") {
      test_.latency = parse_time(value(), "ms", {}, recorded_latency_max);
    } else if (flag_ == "--network") {
      if (value() != "ideal") throw std::invalid_argument("--network can only be ideal here");
      test_.time_scale = time_scale_;
    } else if (flag_ == "--virtual-time") {
      test_.time = HuntTime::virtual_time;
    } else if (flag_ == "--skip-waiting") {
      test_.time = HuntTime::usual;
    } else {
      return false;
    }
    return true;
  }

  bool read_verdict() {
    if (flag_ == "--expect-recovery") {
      recovery_.within = wait();
    } else if (flag_ == "--serving-nodes") {
      recovery_.serving_nodes = count(recorded_nodes_max);
    } else if (flag_ == "--expect-reads") {
      test_.expected_reads = wait();
    } else if (flag_ == "--reading-nodes") {
      reading_nodes_ = count(recorded_nodes_max);
    } else if (flag_ == "--require-proof") {
      policy_.requires_proof = true;
    } else if (flag_ == "--allow-failures") {
      policy_.allows_failures = true;
    } else if (flag_ == "--fail-on") {
      const std::string& kind = value();
      if (!std::ranges::contains(breach_names(), kind)) {
        throw std::invalid_argument(fmt::format("\"{}\" is not a kind of warning", excerpt(kind)));
      }
      policy_.fails_on.push_back(kind);
    } else {
      return false;
    }
    return true;
  }

  static void demand(bool holds, const char* otherwise) {
    if (!holds) throw std::invalid_argument(otherwise);
  }

  void complete() {
    for (const char* flag : {"-w", "--node-count", "--concurrency", "--time-limit", "--seed"}) {
      if (!seen_.contains(flag)) throw std::invalid_argument(fmt::format("{} is missing", flag));
    }
    demand(!seen_.contains("--virtual-time") || !seen_.contains("--skip-waiting"),
           "--virtual-time excludes --skip-waiting");
    demand(test_.clients % (test_.nodes * (test_.workload == Workload::lin_kv ? 2 : 1)) == 0,
           "--concurrency must be a multiple of --node-count, and an even one for lin-kv");
    demand(recovery_.serving_nodes <= test_.nodes, "--serving-nodes exceeds --node-count");
    demand(reading_nodes_ == 1 || reading_nodes_ == test_.nodes,
           "--reading-nodes must be 1, or equal to --node-count");
    demand(!test_.expected_reads || can_read_back(test_.workload),
           "--expect-reads does not apply to this workload");
    if (seen_.contains("--expect-recovery")) test_.expected_recovery = recovery_;
    test_.do_all_nodes_read = test_.expected_reads && reading_nodes_ > 1;
    test_.recorded_policy = std::move(policy_);
  }

  Duration time_scale_;
  std::span<const std::string> rest_;
  std::string flag_;
  std::set<std::string> seen_;
  HuntCase test_;
  HuntCase::Recovery recovery_{.within = {}, .serving_nodes = 1};
  std::uint32_t reading_nodes_ = 1;
  HuntCase::Policy policy_;
};

}  // namespace

void refuse_flag(std::string_view word) {
  if (word.size() > 2 && word[0] == '-' && word[1] != '-') {
    throw std::invalid_argument(fmt::format(
        "\"{}\" needs two dashes. An editor may have replaced them with one", excerpt(word)));
  }
  throw std::invalid_argument(fmt::format(
      "a finding cannot have \"{}\" here. The program, the server and their arguments belong on "
      "the command line of `bruit replay`",
      excerpt(word)));
}

const std::string& take_value(const std::string& flag, std::span<const std::string>& rest) {
  if (rest.empty() || rest.front().empty() || rest.front().starts_with('-')) {
    throw std::invalid_argument(flag + " has no value. If the line was wrapped, join it again");
  }
  const std::string& value = rest.front();
  rest = rest.subspan(1);
  return value;
}

std::uint64_t parse_count(std::string_view text, std::uint64_t least, std::uint64_t most) {
  const auto count = read_number<std::uint64_t>(text);
  if (!count || *count < least || *count > most) {
    throw std::invalid_argument(
        fmt::format("\"{}\" is not a whole number from {} to {}", excerpt(text), least, most));
  }
  return *count;
}

Duration parse_check_time(const std::string& text) {
  return parse_time(text, "s", {}, application_time_max);
}

std::vector<std::string> split_flags(std::string_view line) {
  constexpr std::string_view blanks = " \t";
  std::vector<std::string> words;
  for (std::size_t at = line.find_first_not_of(blanks); at != std::string_view::npos;) {
    const std::size_t end = std::min(line.find_first_of(blanks, at), line.size());
    std::string_view word = line.substr(at, end - at);
    if (const std::size_t sign = word.find('='); word.starts_with("--") && sign < word.size()) {
      words.emplace_back(word.substr(0, sign));
      word.remove_prefix(sign + 1);
    }
    words.emplace_back(word);
    at = line.find_first_not_of(blanks, end);
  }
  return words;
}

std::vector<std::string> recorded_flags_of(const HuntCase& test) {
  std::vector<std::string> flags = flags_of(test);
  if (test.time == HuntTime::usual) flags.emplace_back("--skip-waiting");
  return flags;
}

HuntCase parse_case_flags(std::span<const std::string> words, Duration time_scale) {
  return CaseFlagParser(time_scale).parse(words);
}

HuntCase parse_application_flags(std::span<const std::string> words,
                                 std::vector<std::string> hosts) {
  std::optional<std::uint64_t> seed;
  ApplicationFlags flags;
  while (!words.empty()) {
    const std::string& flag = words.front();
    words = words.subspan(1);
    if (flag == "--seed" && !seed) {
      seed = parse_count(take_value(flag, words), 0, std::numeric_limits<std::uint64_t>::max());
    } else if (flag == "--check-at" && !flags.check_at) {
      flags.check_at = parse_check_time(take_value(flag, words));
    } else if (flag != "--end-outages-early" || std::exchange(flags.ends_outages_early, true)) {
      seed.reset();
      break;
    }
  }
  if (!seed) {
    throw std::invalid_argument(
        "expected --seed and its value, and apart from that at most --check-at and "
        "--end-outages-early, as an application has");
  }
  const auto nodes = static_cast<std::uint32_t>(hosts.size());
  return {.workload = Workload::application,
          .nodes = nodes,
          .seed = *seed,
          .time = HuntTime::virtual_time,
          .has_sockets = true,
          .hosts = std::move(hosts),
          .application = flags};
}

}  // namespace bruit::workbench
