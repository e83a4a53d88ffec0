// A mesh member that scripts drive: mesh-member KEY=VALUE...
//
// Keys: key, listen, seed, data, cursor, budget_ms, retain_bytes. Commands on stdin:
//
//     publish TOKEN SIZE   publishes the token padded to SIZE bytes; prints "ack TOKEN" or "fail
//     TOKEN" flood COUNT SIZE     publishes as fast as it can; prints "flooded FAILURES" status,
//     reload, leave
//
// It prints "value CURSOR TOKEN INCARNATION SEQUENCE NANOSECONDS" for each value of `publish`, "gap
// CURSOR" for each gap, and ends with its input.
#include <atomic>
#include <chrono>
#include <cstdio>
#include <iostream>
#include <map>
#include <string>

#include "bruit/mesh.h"

namespace {

namespace mesh = bruit::mesh;
using std::to_string;

void print(const std::string& line) {
  std::fputs((line + '\n').c_str(), stdout);
  std::fflush(stdout);
}

mesh::Options options_of(const std::multimap<std::string, std::string>& arguments) {
  mesh::Options options;
  for (const auto& [key, value] : arguments) {
    if (key == "key") options.key_file = value;
    if (key == "listen") options.listen = value;
    if (key == "seed") options.seeds.push_back(value);
    if (key == "data") options.data_dir = value;
    if (key == "budget_ms") options.max_latency = std::chrono::milliseconds(std::stoi(value));
    if (key == "retain_bytes") options.retain_bytes = std::stoul(value);
  }
  return options;
}

void print_value(const mesh::Value& value) {
  const auto now = std::chrono::steady_clock::now().time_since_epoch();
  print("value " + to_string(value.cursor) + ' ' +
        std::string(value.bytes.substr(0, value.bytes.find(' '))) + ' ' +
        to_string(value.incarnation) + ' ' + to_string(value.sequence) + ' ' +
        to_string(std::chrono::nanoseconds(now).count()));
}

void flood(mesh::Mesh& member, std::size_t count, std::size_t size) {
  const std::size_t window = (std::size_t{4} << 20) / (size + 100);
  const std::string payload(size, 'x');
  std::atomic<std::size_t> failures = 0;
  for (std::size_t i = 1; i <= count; ++i) {
    if (i % window == 0 || i == count) {
      failures += member.publish("flood", payload) ? 0 : 1;
    } else {
      member.async_publish("flood", payload, [&](auto& result) { failures += result ? 0 : 1; });
    }
  }
  print("flooded " + to_string(failures));
}

void print_status(const mesh::Status& status) {
  print("status members=" + to_string(status.members) +
        " hub=" + to_string(int{status.hub == status.id}) +
        " delivered=" + to_string(status.counters.delivered) +
        " missed=" + to_string(status.counters.values_missed) +
        " dropped=" + to_string(status.counters.messages_dropped) +
        " sent=" + to_string(status.counters.bytes_sent));
}

void obey(mesh::Mesh& member, const std::string& command) {
  std::string word;
  std::size_t size = 0;
  if (command == "publish" || command == "flood") std::cin >> word >> size;
  if (command == "publish") {
    std::string payload = word;
    payload.resize(size, ' ');
    member.async_publish("values", payload, [word](const mesh::PublishResult& result) {
      print((result ? "ack " : "fail ") + word);
    });
  }
  if (command == "flood") flood(member, std::stoul(word), size);
  if (command == "status") print_status(member.status());
  if (command == "reload") print("reloaded " + to_string(member.reload_keys()));
  if (command == "leave") print(member.leave(std::chrono::seconds(60)) ? "left" : "stayed");
}

}  // namespace

int main(int argc, char** argv) try {
  std::multimap<std::string, std::string> arguments;
  for (int i = 1; i < argc; ++i) {
    const std::string argument = argv[i];
    arguments.emplace(argument.substr(0, argument.find('=')),
                      argument.substr(argument.find('=') + 1));
  }
  const auto given = arguments.find("cursor");
  const auto cursor = mesh::parse_cursor(given == arguments.end() ? "" : given->second);
  mesh::Mesh member(options_of(arguments));
  print("ready " + member.address());
  const auto subscription =
      member.subscribe("values", cursor.value_or(mesh::Cursor::oldest()), print_value,
                       [](const mesh::Gap& gap) { print("gap " + to_string(gap.cursor)); });
  for (std::string command; std::cin >> command;) obey(member, command);
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
