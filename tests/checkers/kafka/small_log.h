// Small histories of sends and polls, drawn at random: right ones, and ones in which nodes lose,
// repeat, reorder and invent.
#pragma once

#include <algorithm>
#include <map>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

namespace bruit::workbench::kafka {

using Pairs = std::vector<std::pair<int, int>>;  // offset, value

// A completed operation. They are in the order of their ends.
struct Step {
  int process = 0;
  std::size_t before = 0;  // so many had ended when it began
  std::string type{};      // ok, fail, info
  std::string f{};         // send, poll, assign
  std::string key{};       // of a send
  int value = 0;
  int offset = -1;  // of a send that is ok
  std::map<std::string, Pairs> polled{};
  std::set<std::string> assigned{};
};

class Generator {
 public:
  explicit Generator(std::uint32_t seed) : random_(seed) {}

  std::vector<Step> run() {
    const bool is_wrong = chance(0.7);
    std::vector<Step> steps;
    const int count = below(14) + 2;
    for (int i = 0; i < count; ++i) {
      Step step{.process = below(3)};
      const int kind = below(10);
      if (kind == 0) {
        step.f = "assign";
        step.type = chance(0.8) ? "ok" : chance(0.5) ? "info" : "fail";
        for (const char* key : {"a", "b"}) {
          if (chance(0.6)) step.assigned.insert(key);
        }
      } else if (kind < 6) {
        send(step, is_wrong);
      } else {
        poll(step, is_wrong);
      }
      steps.push_back(step);
      if (step.type == "info") ++renamed_[step.process];
      steps.back().process += 10 * (renamed_[step.process] - (step.type == "info" ? 1 : 0));
    }
    const bool is_concurrent = chance(0.5);
    for (std::size_t i = 0; i < steps.size(); ++i) {
      steps[i].before = i;
      while (is_concurrent && steps[i].before > 0 && chance(0.6) &&
             steps[steps[i].before - 1].process != steps[i].process) {
        --steps[i].before;
      }
    }
    return steps;
  }

 private:
  int below(int limit) { return static_cast<int>(random_() % static_cast<unsigned>(limit)); }
  bool chance(double p) { return std::uniform_real_distribution<>()(random_) < p; }

  void send(Step& step, bool is_wrong) {
    step.f = "send";
    step.key = chance(0.6) ? "a" : "b";
    step.value = ++next_value_[step.key];
    Pairs& log = logs_[step.key];
    int offset = log.empty() ? below(2) : log.back().first + 1 + (chance(0.2) ? 1 : 0);
    if (is_wrong && !log.empty() && chance(0.15)) offset = log[log.size() - 1].first - below(2);
    const int outcome = below(10);
    step.type = outcome < 8 ? "ok" : outcome == 8 ? "info" : "fail";
    if (step.type == "ok") step.offset = offset;
    const bool is_stored =
        step.type != "fail" ? !(is_wrong && chance(0.15)) : is_wrong && chance(0.5);
    if (is_stored && (step.type == "ok" || chance(0.5))) log.emplace_back(offset, step.value);
    if (is_stored && is_wrong && chance(0.1)) log.emplace_back(offset + 1, step.value);
    std::stable_sort(log.begin(), log.end(),
                     [](const auto& a, const auto& b) { return a.first < b.first; });
  }

  void poll(Step& step, bool is_wrong) {
    step.f = "poll";
    step.type = chance(0.85) ? "ok" : chance(0.5) ? "info" : "fail";
    for (const char* key : {"a", "b"}) {
      if (!chance(0.7)) continue;
      std::size_t& next = next_[{step.process + 10 * renamed_[step.process], key}];
      const Pairs& log = logs_[key];
      if (is_wrong && chance(0.15)) next = next > 0 ? next - 1 : next + 1;
      Pairs seen;
      for (; next < log.size() && chance(0.9); ++next) {
        if (!(is_wrong && chance(0.1))) seen.push_back(log[next]);
      }
      if (is_wrong && seen.size() > 1 && chance(0.1)) std::swap(seen[0], seen[1]);
      // What nobody has sent yet.
      if (is_wrong && chance(0.03)) seen.emplace_back(40, next_value_[key] + 1);
      if (!seen.empty() || chance(0.3)) step.polled[key] = seen;
    }
    // Clients of Maelstrom say nothing then; those of others may.
    if (step.type != "ok" && chance(0.7)) step.polled.clear();
  }

  std::mt19937 random_;
  std::map<std::string, int> next_value_;
  std::map<std::string, Pairs> logs_;
  std::map<std::pair<int, std::string>, std::size_t> next_;
  std::map<int, int> renamed_;
};

inline std::string asked_of(const Step& step) {
  if (step.f == "send") return fmt::format("[[:send \"{}\" {}]]", step.key, step.value);
  if (step.f == "poll") return "[[:poll]]";
  std::string keys;
  for (const auto& key : step.assigned) keys += "\"" + key + "\" ";
  return "[" + keys + "]";
}

inline std::string answer_to(const Step& step) {
  if (step.f == "send" && step.type == "ok") {
    return fmt::format("[[:send \"{}\" [{} {}]]]", step.key, step.offset, step.value);
  }
  if (step.f != "poll" || (step.type != "ok" && step.polled.empty())) return asked_of(step);
  std::string lists;
  for (const auto& [key, pairs] : step.polled) {
    lists += "\"" + key + "\" [";
    for (const auto& [offset, value] : pairs) lists += fmt::format("[{} {}]", offset, value);
    lists += "] ";
  }
  return "[[:poll {" + lists + "}]]";
}

inline std::string to_history(const std::vector<Step>& steps) {
  std::string text;
  int index = 0;
  const auto add = [&](const Step& step, const std::string& type, const std::string& value) {
    text += fmt::format("{{:index {}, :time {}, :type :{}, :process {}, :f :{}, :value {}}}\n",
                        index, 1000 * index, type, step.process, step.f, value);
    ++index;
  };
  for (std::size_t ended = 0; ended < steps.size(); ++ended) {
    for (const Step& step : steps) {
      if (step.before == ended) add(step, "invoke", asked_of(step));
    }
    add(steps[ended], steps[ended].type, answer_to(steps[ended]));
  }
  return text;
}

}  // namespace bruit::workbench::kafka
