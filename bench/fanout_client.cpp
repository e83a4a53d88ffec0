// The client of fanout.py: one publisher and one subscriber for each server, in one thread.
//
//     fanout-client PROTOCOL PUBLISHER_PORTS SUBSCRIBER_PORTS SERVER_PIDS PHASE...
//
// PROTOCOL is pubsub, stream, capped-stream:BYTES, nats or jetstream. The lists have commas, and
// the host is 127.0.0.1. Each phase prints one line of JSON, and is one of these:
//
//     rate:PER_SECOND:BYTES:SECONDS   an open loop, with Poisson arrivals at random publishers
//     window:MESSAGES:BYTES:SECONDS   a closed loop, with at most so many messages in flight
//     count:MESSAGES:BYTES:TOTAL      the same, for a number of messages
//     wait:PER_SECOND:BYTES:SECONDS   like `rate`, but each message is followed by WAITAOF 1 1
//
// A latency runs from the time at which a message was due until every subscriber has it, or in the
// last phase until the reply to WAITAOF. A lost, repeated, reordered or refused message ends the
// program with an error. The counts of packets need a network namespace without other traffic, and
// those of the disk an otherwise idle device under the working directory.
#include <arpa/inet.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <linux/tcp.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstring>
#include <ctime>
#include <deque>
#include <fstream>
#include <random>
#include <ranges>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace {

using Nanos = std::int64_t;
constexpr Nanos second = 1'000'000'000;

Nanos read_clock(clockid_t id = CLOCK_MONOTONIC) {
  timespec time{};
  ::clock_gettime(id, &time);
  return time.tv_sec * second + time.tv_nsec;
}

[[noreturn]] void fail(std::string_view what) { throw std::runtime_error(std::string(what)); }

std::vector<std::string> split(std::string_view text, char separator) {
  return std::views::split(text, separator) | std::ranges::to<std::vector<std::string>>();
}

std::size_t number_in(std::string_view text) {
  std::size_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

// Takes lines and bodies from the front of some bytes, and notes when they run out.
struct Input {
  std::string_view rest;
  bool is_short = false;

  std::string_view line() {
    const std::size_t end = rest.find('\n');
    is_short = is_short || end == std::string_view::npos;
    if (is_short) return "?";
    return std::exchange(rest, rest.substr(end + 1)).substr(0, end - 1);
  }
  std::string_view body(std::size_t size) {
    is_short = is_short || rest.size() < size + 2;
    if (is_short) return {};
    return std::exchange(rest, rest.substr(size + 2)).substr(0, size);
  }
  std::size_t count() {
    const std::string_view text = line();
    if (text.starts_with('-')) fail(text);
    return number_in(text.substr(1));
  }
  std::string_view bulk() { return body(count()); }
};

// The first bytes of each payload. The last eight repeat `number`.
struct Stamp {
  std::uint32_t publisher;
  std::uint32_t sequence;  // among that publisher's messages
  std::uint64_t number;    // among all messages
};
// Messages have this sequence until every subscriber has heard every publisher.
constexpr std::uint32_t probe = ~std::uint32_t{0};

struct Connection {
  int socket = -1;
  std::size_t server = 0;
  bool is_subscriber = false;
  bool is_subscribed = false;
  bool awaits_room = false;
  std::vector<char> input = std::vector<char>(std::size_t{1} << 20);
  std::size_t input_size = 0;
  std::string output{};
  std::size_t entries_left = 0;  // of the reply to XREAD
  std::deque<Nanos> waits{};     // when each unanswered WAITAOF was due
};

enum class Protocol : std::uint8_t { pubsub, stream, nats, jetstream };

struct Setup {
  Protocol protocol;
  std::size_t stream_bytes;  // that XADD asks the server to retain; zero leaves that to the server
  std::vector<std::string> publishers, subscribers, pids;
};

struct Counts {
  Nanos server_cpu = 0;
  std::int64_t packets = 0, bytes = 0;  // between the servers, with the headers of TCP and IP
  std::int64_t written = 0;             // to the device
};

// A process's own counter can overcount, because it charges a whole folio for each dirty page.
std::int64_t bytes_written_to_device() {
  constexpr std::int64_t sector_bytes = 512;
  struct stat directory{};
  ::stat(".", &directory);
  std::ifstream file(
      fmt::format("/sys/dev/block/{}:{}/stat", major(directory.st_dev), minor(directory.st_dev)));
  std::array<std::int64_t, 7> fields{};
  for (std::int64_t& field : fields) file >> field;
  return fields.back() * sector_bytes;
}

class Client {
 public:
  explicit Client(Setup setup);
  // Waits until every subscriber hears every publisher.
  void meet();
  void run(const std::string& phase);

 private:
  struct Message {
    Nanos due;
    std::size_t receivers_left;
  };

  bool is_nats() const { return setup_.protocol >= Protocol::nats; }
  void open(const std::string& port, std::size_t server, bool is_subscriber);
  void set_size(std::size_t size);
  void publish(std::size_t publisher, Nanos due, bool is_probe = false);
  void flush(Connection& connection) const;
  void poll(Nanos timeout);
  bool parse(Connection& connection, Input& in);
  bool parse_reply(Connection& connection, Input& in);
  bool parse_nats(Connection& connection, Input& in);
  bool parse_stream(Connection& connection, Input& in);
  void receive(std::size_t subscriber, std::string_view payload);
  std::size_t run_open_loop(std::size_t rate, Nanos end);
  void run_closed_loop(std::size_t window, Nanos end, std::size_t published_max);
  Counts count() const;

  Setup setup_;
  std::size_t servers_;
  int epoll_ = ::epoll_create1(0);
  std::deque<Connection> connections_;  // the publishers come first
  std::string request_;                 // publishes one message
  std::size_t payload_at_ = 0, size_ = 0;
  bool awaits_copies_ = false;
  std::vector<std::uint32_t> sent_;                   // by publisher
  std::vector<std::vector<std::uint32_t>> received_;  // by subscriber and publisher
  std::vector<bool> heard_;                           // likewise, for the probes
  std::vector<Message> messages_ = std::vector<Message>(std::size_t{1} << 20);  // a ring
  std::size_t published_ = 0, complete_ = 0, unacknowledged_ = 0;
  std::vector<Nanos> latencies_;
  Nanos read_at_ = 0;  // of the bytes that are being parsed
  std::mt19937_64 random_{std::random_device()()};
};

Client::Client(Setup setup)
    : setup_(std::move(setup)),
      servers_(setup_.subscribers.size()),
      sent_(servers_),
      received_(servers_, sent_),
      heard_(servers_ * servers_) {
  for (std::size_t i = 0; i < servers_; ++i) open(setup_.publishers.at(i), i, false);
  for (std::size_t i = 0; i < servers_; ++i) open(setup_.subscribers.at(i), i, true);
}

void Client::open(const std::string& port, std::size_t server, bool is_subscriber) {
  Connection& connection =
      connections_.emplace_back(Connection{.socket = ::socket(AF_INET, SOCK_STREAM, 0),
                                           .server = server,
                                           .is_subscriber = is_subscriber});
  const sockaddr_in address{
      AF_INET, htons(static_cast<std::uint16_t>(number_in(port))), {htonl(INADDR_LOOPBACK)}, {}};
  if (::connect(connection.socket, reinterpret_cast<const sockaddr*>(&address), sizeof address)) {
    fail("cannot connect to port " + port);
  }
  const int on = 1;
  ::setsockopt(connection.socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  ::fcntl(connection.socket, F_SETFL, O_NONBLOCK);
  epoll_event event{EPOLLIN, {&connection}};
  ::epoll_ctl(epoll_, EPOLL_CTL_ADD, connection.socket, &event);

  std::string& out = connection.output;
  if (is_nats()) out = "CONNECT {\"verbose\":false}\r\n";
  if (setup_.protocol == Protocol::jetstream) {
    // fanout.py has made a consumer for each subscriber.
    out += fmt::format("SUB {}{} 1\r\n", is_subscriber ? 'd' : 'a', server);
  } else if (is_subscriber) {
    constexpr std::array requests{"SUBSCRIBE t", "XREAD BLOCK 0 STREAMS t 0-0", "SUB t 1"};
    out += fmt::format("{}\r\n", requests.at(static_cast<std::size_t>(setup_.protocol)));
  }
}

void Client::set_size(std::size_t size) {
  constexpr std::size_t entry_overhead = 64;  // as in the agent's --retain-bytes
  std::vector<std::string> words{"PUBLISH", "t"};
  if (setup_.protocol == Protocol::stream) words = {"XADD", "t", "*", "v"};
  if (setup_.stream_bytes > 0) {
    const std::string length = std::to_string(setup_.stream_bytes / (size + entry_overhead));
    words = {"XADD", "t", "MAXLEN", "~", length, "*", "v"};
  }
  request_ = fmt::format("*{}\r\n", words.size() + 1);
  for (const std::string& word : words) request_ += fmt::format("${}\r\n{}\r\n", word.size(), word);
  request_ += '$';
  if (is_nats()) request_ = setup_.protocol == Protocol::nats ? "PUB t " : "PUB t a0 ";
  request_ += fmt::format("{}\r\n", size);
  payload_at_ = request_.size();
  size_ = size;
  for (std::size_t i = 0; i < size; ++i) request_ += static_cast<char>(random_());
  request_ += awaits_copies_ ? "\r\nWAITAOF 1 1 0\r\n" : "\r\n";
}

void Client::publish(std::size_t publisher, Nanos due, bool is_probe) {
  const Stamp stamp{static_cast<std::uint32_t>(publisher), is_probe ? probe : sent_[publisher]++,
                    published_};
  if (!is_probe) messages_[published_++ % messages_.size()] = {due, servers_};
  std::memcpy(&request_[payload_at_], &stamp, sizeof stamp);
  std::memcpy(&request_[payload_at_ + size_ - sizeof stamp.number], &stamp.number,
              sizeof stamp.number);
  if (setup_.protocol == Protocol::jetstream) {
    request_[request_.find('a') + 1] = static_cast<char>('0' + publisher);
  }
  if (setup_.protocol != Protocol::nats) unacknowledged_ += awaits_copies_ ? 2 : 1;
  if (awaits_copies_) connections_[publisher].waits.push_back(due);
  connections_[publisher].output += request_;
}

void Client::receive(std::size_t subscriber, std::string_view payload) {
  Stamp stamp{};
  if (payload.size() < sizeof stamp) fail("a message is too short: " + std::string(payload));
  std::memcpy(&stamp, payload.data(), sizeof stamp);
  if (stamp.publisher >= servers_) fail("a message has no publisher");
  if (stamp.sequence == probe) {
    heard_[subscriber * servers_ + stamp.publisher] = true;
    return;
  }
  const std::string_view number = payload.substr(offsetof(Stamp, number), sizeof stamp.number);
  if (payload.size() != size_ || !payload.ends_with(number)) fail("a message is damaged");
  if (stamp.sequence != received_[subscriber][stamp.publisher]++) {
    fail("a message is lost, repeated or out of order");
  }
  Message& message = messages_[stamp.number % messages_.size()];
  if (--message.receivers_left > 0) return;
  ++complete_;
  if (!awaits_copies_) latencies_.push_back(read_at_ - message.due);
}

// The parsers return false if the input ends within an item.
bool Client::parse_nats(Connection& connection, Input& in) {
  const std::string_view line = in.line();
  if (in.is_short) return false;
  if (line == "PING") connection.output += "PONG\r\n";
  if (line.starts_with("-ERR")) fail(line);
  if (!line.starts_with("MSG")) return true;
  const std::string_view body = in.body(number_in(line.substr(line.rfind(' ') + 1)));
  if (in.is_short) return false;
  if (connection.is_subscriber) {
    receive(connection.server, body);
  } else {
    if (body.contains("error")) fail(body);
    --unacknowledged_;
  }
  return true;
}

// Takes the head of a reply to XREAD, or one of its entries.
bool Client::parse_stream(Connection& connection, Input& in) {
  in.count();
  if (connection.entries_left == 0) {
    in.count();
    in.bulk();
    const std::size_t entries = in.count();
    if (!in.is_short) connection.entries_left = entries;
    return !in.is_short;
  }
  const std::string_view id = in.bulk();
  in.count();
  in.bulk();
  const std::string_view payload = in.bulk();
  if (in.is_short) return false;
  receive(connection.server, payload);
  if (--connection.entries_left == 0) {
    connection.output += fmt::format("XREAD BLOCK 0 STREAMS t {}\r\n", id);
  }
  return true;
}

bool Client::parse_reply(Connection& connection, Input& in) {
  const char type = in.rest.front();
  const std::size_t count = in.count();
  if (type == '$') in.body(count);
  const bool has_copies = type == '*' && in.count() > 0 && in.count() > 0;
  if (in.is_short) return false;
  --unacknowledged_;
  if (type != '*') return true;
  if (!has_copies) fail("WAITAOF has confirmed no copy");
  latencies_.push_back(read_at_ - connection.waits.front());
  connection.waits.pop_front();
  return true;
}

bool Client::parse(Connection& connection, Input& in) {
  if (is_nats()) return parse_nats(connection, in);
  if (!connection.is_subscriber) return parse_reply(connection, in);
  if (setup_.protocol == Protocol::stream) return parse_stream(connection, in);
  const std::string_view head = connection.is_subscribed
                                    ? "*3\r\n$7\r\nmessage\r\n$1\r\nt\r\n"
                                    : "*3\r\n$9\r\nsubscribe\r\n$1\r\nt\r\n:1\r\n";
  if (in.rest.size() < head.size()) return false;
  if (!in.rest.starts_with(head))
    fail("unexpected: " + std::string(in.rest.substr(0, head.size())));
  in.rest.remove_prefix(head.size());
  if (!std::exchange(connection.is_subscribed, true)) return true;
  const std::string_view payload = in.bulk();
  if (!in.is_short) receive(connection.server, payload);
  return !in.is_short;
}

void Client::flush(Connection& connection) const {
  std::string& output = connection.output;
  if (output.empty()) return;
  const ssize_t size = ::send(connection.socket, output.data(), output.size(), MSG_NOSIGNAL);
  if (size < 0 && errno != EAGAIN) fail("a server has closed a connection");
  if (size > 0) output.erase(0, static_cast<std::size_t>(size));
  if (std::exchange(connection.awaits_room, !output.empty()) == !output.empty()) return;
  epoll_event event{connection.awaits_room ? EPOLLIN | EPOLLOUT : +EPOLLIN, {&connection}};
  ::epoll_ctl(epoll_, EPOLL_CTL_MOD, connection.socket, &event);
}

void Client::poll(Nanos timeout) {
  for (Connection& connection : connections_) {
    if (!connection.awaits_room) flush(connection);
  }
  const timespec wait{0, std::clamp<Nanos>(timeout, 0, second / 10)};
  std::array<epoll_event, 128> events{};
  const int ready = ::epoll_pwait2(epoll_, events.data(), events.size(), &wait, nullptr);
  for (const epoll_event& event : std::views::take(events, std::max(ready, 0))) {
    Connection& connection = *static_cast<Connection*>(event.data.ptr);
    if ((event.events & EPOLLOUT) != 0) flush(connection);
    if (event.events == EPOLLOUT) continue;
    char* const input = connection.input.data();
    const ssize_t size = ::read(connection.socket, input + connection.input_size,
                                connection.input.size() - connection.input_size);
    if (size <= 0) fail("a server has closed a connection");
    read_at_ = read_clock();
    std::string_view rest(input, connection.input_size + static_cast<std::size_t>(size));
    for (Input in{rest}; !rest.empty() && parse(connection, in);) rest = in.rest;
    connection.input_size = rest.size();
    std::memmove(input, rest.data(), rest.size());
  }
}

void Client::meet() {
  set_size(2 * sizeof(Stamp));
  const Nanos deadline = read_clock() + 20 * second;
  while (std::ranges::contains(heard_, false) || unacknowledged_ > 0) {
    if (read_clock() > deadline) fail("the servers have not met");
    const bool has_met = !std::ranges::contains(heard_, false);
    for (std::size_t i = 0; i < servers_ && !has_met; ++i) publish(i, 0, true);
    for (const Nanos end = read_clock() + second / 10; read_clock() < end;)
      poll(end - read_clock());
  }
}

Counts Client::count() const {
  Counts counts{.written = bytes_written_to_device()};
  for (const std::string& pid : setup_.pids) {
    clockid_t clock{};
    if (::clock_getcpuclockid(std::stoi(pid), &clock) != 0) fail("a server has ended");
    counts.server_cpu += read_clock(clock);
  }
  std::ifstream devices("/proc/net/dev");
  for (std::string word; devices >> word && word != "lo:";) {
  }
  devices >> counts.bytes >> counts.packets;
  for (const Connection& connection : connections_) {
    constexpr std::int64_t header_bytes = 52;
    tcp_info info{};
    socklen_t size = sizeof info;
    ::getsockopt(connection.socket, IPPROTO_TCP, TCP_INFO, &info, &size);
    const std::int64_t packets = std::int64_t{info.tcpi_segs_in} + info.tcpi_segs_out;
    counts.packets -= packets;
    counts.bytes -= static_cast<std::int64_t>(info.tcpi_bytes_sent + info.tcpi_bytes_received) +
                    header_bytes * packets;
  }
  return counts;
}

// Returns how many messages it has left out, because too many were in flight.
std::size_t Client::run_open_loop(std::size_t rate, Nanos end) {
  const std::size_t in_flight_max = std::max<std::size_t>(rate / 4, 100);
  std::exponential_distribution<double> pause(static_cast<double>(rate) / second);
  std::size_t shed = 0;
  for (Nanos due = read_clock(); due < end; poll(due - read_clock())) {
    for (const Nanos now = read_clock(); due <= now && due < end;
         due += static_cast<Nanos>(pause(random_))) {
      if (published_ - complete_ > in_flight_max) {
        ++shed;
      } else {
        publish(random_() % servers_, due);
      }
    }
  }
  return shed;
}

void Client::run_closed_loop(std::size_t window, Nanos end, std::size_t published_max) {
  const std::size_t burst = std::max<std::size_t>(window / servers_ / 4, 1);
  for (std::size_t next = 0; read_clock() < end && published_ < published_max; poll(second)) {
    for (const Nanos now = read_clock(); published_ - complete_ + burst <= window; ++next) {
      for (std::size_t i = 0; i < burst; ++i) publish(next % servers_, now);
    }
  }
}

void Client::run(const std::string& phase) {
  constexpr Nanos patience = 60 * second;
  const std::vector<std::string> parts = split(phase, ':');
  const std::string& kind = parts.at(0);
  const std::size_t amount = number_in(parts.at(1));
  awaits_copies_ = kind == "wait";
  set_size(number_in(parts.at(2)));
  latencies_.clear();
  latencies_.reserve(std::size_t{1} << 22);
  const std::size_t first = published_;
  const Counts before = count();
  const Nanos start = read_clock();
  const auto end = [&] { return start + static_cast<Nanos>(std::stod(parts.at(3)) * second); };
  std::size_t shed = 0;
  if (kind == "count") {
    run_closed_loop(amount, start + patience, first + number_in(parts.at(3)));
  } else if (kind == "window") {
    run_closed_loop(amount, end(), SIZE_MAX);
  } else {
    shed = run_open_loop(amount, end());
  }
  for (const Nanos deadline = read_clock() + patience;
       complete_ < published_ || unacknowledged_ > 0; poll(second)) {
    if (read_clock() > deadline) fail(fmt::format("{} messages are late", published_ - complete_));
  }
  const Counts after = count();
  const auto per_message = [&](std::int64_t Counts::* field) {
    return static_cast<double>(after.*field - before.*field) /
           static_cast<double>(published_ - first);
  };
  std::ranges::sort(latencies_);
  const auto percentile = [this](std::size_t percent) {
    return static_cast<double>(latencies_.at(latencies_.size() * percent / 100)) / 1e6;
  };
  fmt::print(
      R"({{"shed":{},"deliveries":{},"median":{},"p99":{},"cpu":{},"packets":{},"bytes":{},)"
      "\"disk\":{}}}\n",
      shed, static_cast<Nanos>((published_ - first) * servers_) * second / (read_at_ - start),
      percentile(50), percentile(99),
      per_message(&Counts::server_cpu) / 1e3 / static_cast<double>(servers_),
      per_message(&Counts::packets), per_message(&Counts::bytes), per_message(&Counts::written));
}

Setup setup_of(const std::vector<std::string>& words) {
  const std::vector<std::string> name = split(words.at(0), ':');
  constexpr std::array<std::string_view, 4> names{"pubsub", "stream", "nats", "jetstream"};
  const bool is_capped = name.at(0) == "capped-stream";
  const auto* const found = std::ranges::find(names, is_capped ? "stream" : name[0]);
  if (found == names.end()) fail("the protocol is unknown; see bench/fanout_client.cpp");
  return {.protocol = static_cast<Protocol>(found - names.begin()),
          .stream_bytes = is_capped ? number_in(name.at(1)) : 0,
          .publishers = split(words.at(1), ','),
          .subscribers = split(words.at(2), ','),
          .pids = split(words.at(3), ',')};
}

}  // namespace

int main(int count, char** arguments) try {
  const std::vector<std::string> words(arguments + 1, arguments + count);
  ::prctl(PR_SET_TIMERSLACK, 1);
  Client client(setup_of(words));
  client.meet();
  for (const std::string& phase : std::views::drop(words, 4)) client.run(phase);
  return 0;
} catch (const std::exception& error) {
  std::fprintf(stderr, "fanout-client: %s\n", error.what());
  return 1;
}
