// The node of examples/broadcast.go, with the standard library only. std::random_device seeds its
// timer.
#include <chrono>
#include <cstdlib>
#include <iostream>
#include <map>
#include <mutex>
#include <random>
#include <set>
#include <string>
#include <thread>

namespace {

using Words = std::set<std::string>;

// The scalar or the flat array after "key":
Words field(const std::string& line, const std::string& key) {
  Words words;
  std::size_t at = line.find('"' + key + "\":");
  if (at == std::string::npos) return words;
  at += key.size() + 3;
  const std::size_t end = line.find_first_of(line[at] == '[' ? "]" : ",}", at);
  while ((at = line.find_first_not_of("[\", ", at)) < end) {
    const std::size_t after = line.find_first_of("]\",}", at);
    words.insert(line.substr(at, after - at));
    at = after;
  }
  return words;
}

std::string messages(const Words& values) {
  std::string list;
  for (const std::string& value : values) list += (list.empty() ? "" : ",") + value;
  return ",\"messages\":[" + list + "]";
}

class Node {
 public:
  void handle(const std::string& line) {
    const std::lock_guard guard(lock_);
    const std::string source = *field(line, "src").begin();
    const std::string type = *field(line, "type").begin();
    std::string fields;
    for (const std::string& id : field(line, "msg_id")) fields = ",\"in_reply_to\":" + id;
    if (type == "init") {
      name_ = *field(line, "node_id").begin();
      for (const std::string& peer : field(line, "node_ids")) unacknowledged_[peer];
      unacknowledged_.erase(name_);
    } else if (type == "broadcast") {
      values_.merge(field(line, "message"));
      for (auto& [peer, pending] : unacknowledged_) pending.merge(field(line, "message"));
    } else if (type == "read") {
      fields += messages(values_);
    } else if (type == "gossip") {
      values_.merge(field(line, "messages"));
      fields += messages(field(line, "messages"));
    } else if (type == "gossip_ok") {
      for (const std::string& value : field(line, "messages")) unacknowledged_[source].erase(value);
      return;
    }
    send(source, type + "_ok", fields);
  }

  void retransmit() {
    const std::lock_guard guard(lock_);
    for (const auto& [peer, pending] : unacknowledged_) {
      if (!pending.empty()) send(peer, "gossip", messages(pending));
    }
  }

 private:
  void send(const std::string& destination, const std::string& type, const std::string& fields) {
    std::cout << R"({"src":")" << name_ << R"(","dest":")" << destination << R"(","body":{"type":")"
              << type << '"' << fields << "}}" << std::endl;
  }

  std::mutex lock_;
  std::string name_;
  Words values_;
  std::map<std::string, Words> unacknowledged_;
};

}  // namespace

int main() {
  Node node;
  std::thread([&node] {
    std::mt19937 random(std::random_device{}());
    while (true) {
      std::this_thread::sleep_for(std::chrono::milliseconds(100 + random() % 100));
      node.retransmit();
    }
  }).detach();
  for (std::string line; std::getline(std::cin, line);) node.handle(line);
  std::_Exit(0);  // the other thread still uses the node
}
