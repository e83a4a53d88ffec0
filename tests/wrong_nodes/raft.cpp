// A small Raft node for Maelstrom's lin-kv workload, with classic bugs that a flag switches on.
//
//     c++ -std=c++23 -O2 -o raft raft.cpp
//     raft [--timeout MS] [--data DIR] [--sync] [--bug NAME] [--list-bugs]
//
// The election timeout is drawn from MS to twice MS. Followers forward requests to the leader, and
// reads go through the log. Without --data the node is correct only as long as it is not killed,
// and without --sync only as long as its power is not cut.
// Keys and values are integers. The node has no assertions, so only clients can observe a bug.
// Each bug is a line that calls has(); the node is correct without these lines.
#include <fcntl.h>
#include <poll.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <random>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace {

using std::string;
using std::to_string;

constexpr long default_timeout_ms = 2000;
constexpr long heartbeats_per_timeout = 3;
constexpr long entries_per_message = 8;
const string vote_request = "request_vote", vote_reply = "request_vote_res";
const string append_request = "append_entries", append_reply = "append_entries_res";
const string forward_request = "forward", forward_reply = "forward_res";

const std::map<string, string> bugs = {
    {"no-log-check", "votes without comparing logs"},
    {"figure-8", "commits an entry of an earlier term by counting its replicas"},
    {"leader-read", "a leader reads locally, even if it has been deposed"},
    {"stale-truncate", "truncates its log after every append, even a delayed one"},
    {"double-vote", "votes for several candidates in one term"},
    {"vote-not-saved", "forgets its vote in a restart"},
    {"vote-not-cleared", "keeps its vote when a new term begins"},
    {"old-votes", "counts votes from earlier terms"},
    {"duplicate-votes", "counts the same voter twice"},
};
string bug;
bool syncs = false;
bool has(std::string_view name) { return bug == name; }

struct Json {
  long number = 0;
  string text;
  std::vector<string> names;
  std::vector<Json> items;
  const Json& operator[](std::string_view name) const {
    static const Json absent;
    for (size_t i = 0; i < names.size(); ++i) {
      if (names[i] == name) return items[i];
    }
    return absent;
  }
};

// Reads the JSON of this workload, which has no escapes and no fractions.
Json parse(const char*& at) {
  const auto skip = [&] {
    while (*at == ' ' || *at == ',' || *at == ':') ++at;
  };
  Json json;
  skip();
  if (*at == '{' || *at == '[') {
    const bool is_object = *at++ == '{';
    for (skip(); *at && *at != '}' && *at != ']'; skip()) {
      if (is_object) json.names.push_back(parse(at).text);
      json.items.push_back(parse(at));
    }
    if (*at) ++at;
  } else if (*at == '"') {
    for (++at; *at && *at != '"'; ++at) json.text += *at;
    if (*at) ++at;
  } else {
    json.number = std::atol(at);
    while (*at && *at != ',' && *at != '}' && *at != ']') ++at;
  }
  return json;
}

string field(const char* name, long value) {
  return string(",\"") + name + "\":" + to_string(value);
}
string field(const char* name, const string& json) { return string(",\"") + name + "\":" + json; }
string quote(const string& text) { return '"' + text + '"'; }

long now_ms() {
  timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

void write_all(int descriptor, string& text) {
  for (size_t done = 0; done < text.size();) {
    const ssize_t count = write(descriptor, text.data() + done, text.size() - done);
    if (count < 0) std::exit(1);
    done += count;
  }
  text.clear();
}

struct Entry {
  long term = 0;
  string verb, origin, client;  // origin: the node that the client asked
  long id = 0, key = 0, from = 0, to = 0;
  string json() const {
    return "[" + to_string(term) + "," + quote(verb) + "," + quote(origin) + "," + quote(client) +
           "," + to_string(id) + "," + to_string(key) + "," + to_string(from) + "," +
           to_string(to) + "]";
  }
  static Entry of(const Json& json) {
    const auto& v = json.items;
    return {v[0].number, v[1].text,   v[2].text,   v[3].text,
            v[4].number, v[5].number, v[6].number, v[7].number};
  }
};

struct Result {
  long error = 0, value = 0;
};

class Node {
 public:
  Node(long timeout, string directory) : timeout_(timeout), directory_(std::move(directory)) {}

  void run() {
    string input;
    for (char buffer[65536];;) {
      pollfd descriptor{0, POLLIN, 0};
      const int ready = poll(&descriptor, 1,
                             self_.empty() ? -1 : static_cast<int>(std::max(0L, deadline_ - now_)));
      now_ = now_ms();
      if (ready > 0) {
        const ssize_t count = read(0, buffer, sizeof buffer);
        if (count <= 0) return;
        input.append(buffer, count);
        for (size_t end; (end = input.find('\n')) != string::npos; input.erase(0, end + 1)) {
          const char* at = input.c_str();
          receive(parse(at));
        }
      }
      if (!self_.empty() && now_ >= deadline_) role_ == leader ? replicate() : start_election();
      save();  // before anything is sent
      write_all(1, output_);
    }
  }

 private:
  enum Role { follower, candidate, leader };

  long last() const { return static_cast<long>(log_.size()) - 1; }
  size_t majority() const { return (peers_.size() + 1) / 2 + 1; }
  void reset_timer() { deadline_ = now_ + timeout_ + random_() % timeout_; }
  // bruit shows the lines of stderr at their times, in the report and in its outlines.
  void note(const string& text) const {
    std::fprintf(stderr, "term %ld: %s\n", term_, text.c_str());
  }
  string end_of_log() const {
    return "its log ends at index " + to_string(last()) + " of term " + to_string(log_.back().term);
  }
  void send(const string& to, const string& type, const string& fields) {
    output_ += "{\"src\":" + quote(self_) + ",\"dest\":" + quote(to) +
               ",\"body\":{\"type\":" + quote(type) + fields + "}}\n";
  }
  void truncate(long length) {
    if (length < last()) note("drops the entries after index " + to_string(length));
    log_.resize(length + 1);
    saved_ = std::min(saved_, length);
  }

  // The journal has lines ["state",term,vote] and ["entry",index,entry]. A kill keeps what was
  // written, so only a power cut needs the sync.
  void save() {
    if (journal_ < 0) return;
    string text;
    const string state = "[\"state\"," + to_string(term_) + "," + quote(vote_) + "]\n";
    if (state != saved_state_) text = saved_state_ = state;
    for (; saved_ < last(); ++saved_)
      text += "[\"entry\"," + to_string(saved_ + 1) + "," + log_[saved_ + 1].json() + "]\n";
    if (text.empty()) return;
    write_all(journal_, text);
    if (syncs && fsync(journal_) != 0) std::exit(1);
  }
  void load() {
    journal_ = open((directory_ + "/journal").c_str(), O_RDWR | O_CREAT | O_APPEND, 0644);
    if (journal_ < 0) std::exit(1);
    string text;
    char buffer[65536];
    for (ssize_t count; (count = read(journal_, buffer, sizeof buffer)) > 0;)
      text.append(buffer, count);
    size_t begin = 0;
    for (size_t end; (end = text.find('\n', begin)) != string::npos; begin = end + 1) {
      const char* at = text.c_str() + begin;
      const auto line = parse(at).items;
      if (line[0].text == "state") {
        term_ = line[1].number;
        vote_ = line[2].text;
      } else {
        log_.resize(line[1].number);
        log_.push_back(Entry::of(line[2]));
      }
    }
    if (begin < text.size() && ftruncate(journal_, begin) != 0) std::exit(1);
    saved_ = last();
    if (has("vote-not-saved")) vote_.clear();
  }

  void receive(const Json& message) {
    const Json& body = message["body"];
    const string &from = message["src"].text, &type = body["type"].text;
    if (type == "init") return init(from, body);
    if (type == "read" || type == "write" || type == "cas") {
      const long to = body[type == "cas" ? "to" : "value"].number;
      return on_client({0, type, self_, from, body["msg_id"].number, body["key"].number,
                        body["from"].number, to});
    }
    if (type == forward_request) {
      // No definite error here: a duplicate of the request may still be executed.
      if (role_ == leader) propose(Entry::of(body["entry"]));
      return;
    }
    if (type == forward_reply)
      return answer(Entry::of(body["entry"]), {body["error"].number, body["value"].number});
    const long term = body["term"].number;
    if (term > term_) {
      if (role_ == leader) {
        note("steps down");
        reset_timer();
      }
      term_ = term;
      role_ = follower;
      if (!has("vote-not-cleared")) vote_.clear();
      leader_.clear();
    }
    if (type == vote_request) on_vote_request(from, term, body);
    if (type == vote_reply) on_vote_reply(from, term, body);
    if (type == append_request) on_append_request(from, term, body);
    if (type == append_reply) on_append_reply(from, term, body);
  }

  void init(const string& from, const Json& body) {
    self_ = body["node_id"].text;
    for (const Json& node : body["node_ids"].items) {
      if (node.text != self_) peers_.push_back(node.text);
    }
    if (!directory_.empty()) load();
    if (term_ > 0) note("restarts; " + end_of_log());
    reset_timer();
    send(from, "init_ok", field("in_reply_to", body["msg_id"].number));
  }

  void on_client(const Entry& entry) {
    if (entry.origin == self_) open_.insert({entry.client, entry.id});
    const bool has_committed = role_ == leader && log_[std::min(commit_, last())].term == term_;
    if (has("leader-read") && entry.verb == "read" && has_committed)
      return answer(entry, execute(entry));
    if (role_ == leader) return propose(entry);
    if (leader_.empty()) return answer(entry, {.error = 11});
    send(leader_, forward_request, field("entry", entry.json()));
  }
  void propose(Entry entry) {
    entry.term = term_;
    log_.push_back(entry);
    waiting_[last()] = entry;
    replicate();
    advance_commit();
  }
  void answer(const Entry& entry, Result result) {
    if (entry.origin != self_) {
      return send(entry.origin, forward_reply,
                  field("entry", entry.json()) + field("error", result.error) +
                      field("value", result.value));
    }
    if (open_.erase({entry.client, entry.id}) == 0) return;
    const string reply = field("in_reply_to", entry.id);
    if (result.error != 0) return send(entry.client, "error", reply + field("code", result.error));
    send(entry.client, entry.verb + "_ok",
         entry.verb == "read" ? reply + field("value", result.value) : reply);
  }
  Result execute(const Entry& entry) {
    if (entry.verb == "write") return {.value = values_[entry.key] = entry.to};
    const auto found = values_.find(entry.key);
    if (found == values_.end()) return {.error = 20};
    if (entry.verb == "read") return {.value = found->second};
    if (found->second != entry.from) return {.error = 22};
    return {.value = found->second = entry.to};
  }
  void apply() {
    while (applied_ < std::min(commit_, last())) {
      const Entry& entry = log_[++applied_];
      auto [result, is_new] =
          results_.try_emplace(entry.origin + " " + entry.client + " " + to_string(entry.id));
      if (is_new) result->second = execute(entry);
      const auto waiter = waiting_.extract(applied_);
      if (waiter.empty()) continue;
      if (waiter.mapped().term == entry.term) answer(waiter.mapped(), result->second);
    }
  }

  void start_election() {
    ++term_;
    role_ = candidate;
    vote_ = self_;
    leader_.clear();
    voters_ = {self_};
    note("is a candidate; " + end_of_log());
    reset_timer();
    for (const string& peer : peers_) {
      send(peer, vote_request,
           field("term", term_) + field("last_index", last()) +
               field("last_term", log_.back().term));
    }
    count_votes();
  }
  void on_vote_request(const string& from, long term, const Json& body) {
    bool is_current = std::pair(body["last_term"].number, body["last_index"].number) >=
                      std::pair(log_.back().term, last());
    if (has("no-log-check")) is_current = true;
    bool is_free = vote_.empty() || vote_ == from;
    if (has("double-vote")) is_free = role_ == follower;
    const bool granted = term == term_ && is_free && is_current;
    if (granted) {
      vote_ = from;
      note("votes for " + from + "; " + end_of_log());
      reset_timer();
    }
    send(from, vote_reply, field("term", term_) + field("granted", granted));
  }
  void on_vote_reply(const string& from, long term, const Json& body) {
    if (has("old-votes")) term = term_;
    if (role_ != candidate || term != term_ || !body["granted"].number) return;
    if (has("duplicate-votes") && voters_.contains(from)) voters_.insert(to_string(voters_.size()));
    voters_.insert(from);
    count_votes();
  }
  void count_votes() {
    if (voters_.size() < majority()) return;
    role_ = leader;
    leader_ = self_;
    note("becomes the leader");
    for (const string& peer : peers_) {
      next_[peer] = last() + 1;
      match_[peer] = 0;
    }
    replicate();
  }

  void replicate() {
    for (const string& peer : peers_) send_entries(peer);
    deadline_ = now_ + timeout_ / heartbeats_per_timeout;
  }
  void send_entries(const string& peer) {
    const long previous = std::min(next_[peer] - 1, last());
    string entries;
    for (long i = previous + 1; i <= std::min(last(), previous + entries_per_message); ++i) {
      entries += (entries.empty() ? "" : ",") + log_[i].json();
    }
    send(peer, append_request,
         field("term", term_) + field("previous_index", previous) +
             field("previous_term", log_[previous].term) + field("commit", commit_) +
             field("entries", "[" + entries + "]"));
  }
  void on_append_request(const string& from, long term, const Json& body) {
    long index = body["previous_index"].number;
    // A refusal carries the index from which to try again, and only the request's own term counts.
    const auto reply = [&](bool success, long position) {
      send(from, append_reply,
           field("term", term_) + field("request_term", term) + field("success", success) +
               field("index", position));
    };
    if (term < term_) return reply(false, 0);
    role_ = follower;
    leader_ = from;
    reset_timer();
    if (index > last()) return reply(false, last() + 1);
    if (log_[index].term != body["previous_term"].number) {
      while (index > 1 && log_[index - 1].term == log_[index].term) --index;
      return reply(false, index);
    }
    for (const Json& item : body["entries"].items) {
      const Entry entry = Entry::of(item);
      if (++index <= last() && log_[index].term != entry.term) truncate(index - 1);
      if (index > last()) log_.push_back(entry);
    }
    if (has("stale-truncate")) truncate(index);
    commit_ = std::max(commit_, std::min(body["commit"].number, index));
    apply();
    reply(true, index);
  }
  void on_append_reply(const string& from, long term, const Json& body) {
    if (role_ != leader || term != term_ || body["request_term"].number != term_) return;
    long index = body["index"].number;
    if (!body["success"].number) {
      if (index >= next_[from]) return;
      next_[from] = std::max(index, 1L);
      return send_entries(from);
    }
    const bool is_progress = index >= next_[from];
    const bool was_full = index - next_[from] + 1 >= entries_per_message;
    match_[from] = std::max(match_[from], index);
    next_[from] = std::max(next_[from], index + 1);
    advance_commit();
    if (is_progress && was_full && next_[from] <= last()) send_entries(from);
  }
  void advance_commit() {
    std::vector<long> matches{last()};
    for (const string& peer : peers_) matches.push_back(std::min(match_[peer], last()));
    std::sort(matches.rbegin(), matches.rend());
    const long index = matches[majority() - 1];
    bool is_own = log_[index].term == term_;
    if (has("figure-8")) is_own = true;
    if (is_own) commit_ = std::max(commit_, index);
    apply();
  }

  const long timeout_;
  const string directory_;
  std::mt19937 random_{std::random_device{}()};
  string self_, leader_, vote_, output_, saved_state_;
  std::vector<string> peers_;
  Role role_ = follower;
  long now_ = 0, deadline_ = 0, term_ = 0, commit_ = 0, applied_ = 0, saved_ = 0;
  int journal_ = -1;
  std::vector<Entry> log_{Entry{}};
  std::set<string> voters_;
  std::map<string, long> next_, match_;
  std::map<long, Entry> waiting_;
  std::set<std::pair<string, long>> open_;
  std::map<string, Result> results_;
  std::map<long, long> values_;
};

}  // namespace

int main(int count, char** arguments) {
  long timeout = default_timeout_ms;
  string directory;
  for (int i = 1; i < count; ++i) {
    const string flag = arguments[i];
    if (flag == "--list-bugs") {
      for (const auto& [name, what] : bugs) std::printf("%-20s%s\n", name.c_str(), what.c_str());
      return 0;
    }
    if (flag == "--sync") {
      syncs = true;
      continue;
    }
    const string value = ++i < count ? arguments[i] : "";
    if (flag == "--timeout" && std::atol(value.c_str()) >= 10) {
      timeout = std::atol(value.c_str());
    } else if (flag == "--data" && !value.empty()) {
      directory = value;
    } else if (flag == "--bug" && (value == "none" || bugs.contains(value))) {
      bug = value;
    } else {
      std::fprintf(stderr,
                   "usage: raft [--timeout MS] [--data DIR] [--sync] [--bug NAME] [--list-bugs]\n");
      return 2;
    }
  }
  Node(timeout, directory).run();
}
