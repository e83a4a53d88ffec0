// `rounds` among processes over UDP. docs/library/embedding.md explains it.
//
// Each line of stdin is a value for all members, and values are printed as they are delivered. The
// program ends with stdin. It exits with status 0 only if another member has confirmed every line.
#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <deque>
#include <iostream>
#include <random>
#include <system_error>

#include "bruit/core.h"
#include "bruit/journal/journal_writer.h"

using namespace bruit::core;
using namespace bruit::journal;
using namespace std::literals;

constexpr auto usage =
    "usage: udp-broadcast [--journal FILE] [--retain-for SECONDS] [--retain-bytes BYTES]\n"
    "                     [--horizon SECONDS] SELF MAX_MS MEDIAN_MS ADDRESS:PORT ...\n"
    "SELF is this member's position in the list of addresses, counted from 0.\n";
constexpr std::size_t line_bytes_max = 48 << 10;  // a message of this size fits a socket buffer
constexpr auto patience = 3s;                     // for progress after the end of stdin

// Since the start: small numbers make short messages.
Time now() {
  static const auto start = std::chrono::steady_clock::now();
  return Time(std::chrono::steady_clock::now() - start);
}

long number(const std::string& text, long least, long most) {
  const long value = std::strtol(text.c_str(), nullptr, 10);
  if (std::to_string(value) == text && value >= least && value <= most) return value;
  throw std::invalid_argument("not a number from " + std::to_string(least) + " to " +
                              std::to_string(most) + ": " + text);
}

sockaddr_in address_of(const std::string& name) {
  const auto colon = name.find(':');
  sockaddr_in address{};
  address.sin_family = AF_INET;
  if (colon == name.npos ||
      inet_pton(AF_INET, name.substr(0, colon).c_str(), &address.sin_addr) != 1) {
    throw std::invalid_argument("not an ADDRESS:PORT: " + name);
  }
  address.sin_port = htons(static_cast<std::uint16_t>(number(name.substr(colon + 1), 0, 65'535)));
  return address;
}

// Lets the journal's thread interrupt poll().
class Wakeup {
 public:
  Wakeup() {
    if (pipe(ends_.data()) != 0) throw std::system_error(errno, std::generic_category(), "pipe");
  }
  int descriptor() const { return ends_[0]; }
  void signal() const { [[maybe_unused]] const auto size = write(ends_[1], "!", 1); }
  void clear() const {
    char byte = 0;
    [[maybe_unused]] const auto size = read(ends_[0], &byte, 1);
  }

 private:
  std::array<int, 2> ends_{};
};

class UdpNode {
 public:
  // `journal` names a file, or is empty.
  UdpNode(NodeId self, const std::vector<std::string>& names, StrategyOptions options,
          const std::string& journal)
      : codec_(Members(self, static_cast<std::uint32_t>(names.size())), names) {
    for (const std::string& name : names) addresses_.push_back(address_of(name));
    if (bind(socket_, address(self), sizeof(sockaddr_in)) != 0 ||
        fcntl(socket_, F_SETFL, O_NONBLOCK) != 0) {
      throw std::system_error(errno, std::generic_category(), "cannot listen");
    }
    std::vector<Entry> held;
    JournalState state;
    if (!journal.empty()) {
      JournalFile file(journal, {.members = names, .node = self});
      held = file.read();
      const Stored stored = file.take_stored();
      for (const std::string& warning : stored.warnings) std::cerr << warning << '\n';
      state = stored.state;
      for (const Entry& entry : held) print(entry);  // it is not delivered again
      options.journal = held;
      options.journal_state = &state;
      file.begin_life(options.incarnation);
      writer_ = std::make_unique<JournalWriter>(std::move(file), [this] { wakeup_.signal(); });
    }
    strategy_ = make_strategy(options, codec_.members(), now());
  }

  // Returns the exit status.
  int run() {
    while (!has_ended_) step();
    // Peers confirm values when logs are compared. Each comparison also confirms theirs.
    for (progress_at_ = now(); now() < progress_at_ + patience;) {
      if (now() >= compare_at_) compare_logs();
      step();
      if (is_confirmed() && strategy_->pending() == 0) break;
    }
    if (queue_.next()) queue_.request_write(now());
    for (carry_out(); queue_.is_writing();) step();
    if (!is_confirmed()) {
      fail("no other member has confirmed the last lines; start one, and "s +
           (writer_ && lines_.empty() ? "restart with this journal" : "send them again"));
    }
    return has_failed_ || !std::cout ? 1 : 0;
  }

 private:
  const sockaddr* address(NodeId node) const {
    return reinterpret_cast<const sockaddr*>(&addresses_[node.index]);
  }

  bool is_confirmed() const { return lines_.empty() && strategy_->unreplicated_bytes() == 0; }

  void fail(const std::string& text) {
    std::cerr << "udp-broadcast: " << text << "\n";
    has_failed_ = true;
  }

  void step() {
    Time next =
        std::min(strategy_->next_tick().value_or(Time::max()), queue_.next().value_or(Time::max()));
    if (has_ended_ || !lines_.empty()) next = std::min(next, now() + 50ms);
    const auto wait = std::min<Duration>(std::max(next, now()) - now(), 1h);
    // Back-pressure: stdin is not read while a line waits to be accepted.
    const bool wants_input = !has_ended_ && accepted_ == lines_.size();
    pollfd inputs[] = {{socket_, POLLIN, 0},
                       {wakeup_.descriptor(), POLLIN, 0},
                       {wants_input ? STDIN_FILENO : -1, POLLIN, 0}};
    poll(inputs, std::size(inputs), std::max(static_cast<int>(wait / 1ms), 0) + 1);
    const std::size_t unreplicated = strategy_->unreplicated_bytes();
    if (inputs[0].revents != 0) receive();
    if (inputs[1].revents != 0) wakeup_.clear();
    if (inputs[2].revents != 0) read_lines();
    if (strategy_->unreplicated_bytes() < unreplicated) progress_at_ = now();
    publish_lines();
    strategy_->tick(now(), outbox_);
    carry_out();
  }

  void compare_logs() {
    for (std::uint32_t peer = 0; peer < addresses_.size(); ++peer) {
      if (NodeId{peer} != codec_.members().self()) strategy_->synchronize({peer}, now(), outbox_);
    }
    carry_out();
    compare_at_ = now() + 250ms;
  }

  void receive() {
    static char bytes[65'536];
    for (int datagrams = 0; datagrams < 100; ++datagrams) {
      const ssize_t size = recv(socket_, bytes, sizeof bytes, 0);
      if (size < 0) return;
      const auto message = pieces_.join({bytes, static_cast<std::size_t>(size)});
      if (!message) continue;  // other fragments are missing
      std::string refusal;
      if (const auto received = codec_.decode(*message, refusal)) {
        strategy_->receive(received->from, received->message, now(), outbox_);
      } else {
        std::cerr << "refused a message that " << refusal << "\n";
      }
    }
  }

  void read_lines() {
    char bytes[4096];
    const ssize_t size = read(STDIN_FILENO, bytes, sizeof bytes);
    if (size < 0 && (errno == EINTR || errno == EAGAIN)) return;
    if (size < 0) fail("cannot read stdin: " + std::generic_category().message(errno));
    has_ended_ = size <= 0;
    for (const char byte : has_ended_ ? "\n"sv : std::string_view(bytes, std::size_t(size))) {
      if (byte != '\n') {
        if (typed_.size() <= line_bytes_max) typed_ += byte;
        continue;
      }
      if (typed_.size() > line_bytes_max) {
        fail("skipped a line of more than " + std::to_string(line_bytes_max) + " bytes");
      } else if (!typed_.empty()) {
        lines_.emplace_back(typed_);
      }
      typed_.clear();
    }
  }

  // A refused line stays in the queue, and the next step offers it again.
  void publish_lines() {
    while (accepted_ < lines_.size() && queue_.accepts(now()) &&
           strategy_->publish(lines_[accepted_], now(), outbox_) == PublishResult::accepted) {
      ++accepted_;
      progress_at_ = now();
    }
    if (!writer_) forget_lines(accepted_);
    if (accepted_ < lines_.size() && now() > progress_at_ + patience && queue_.accepts(now()) &&
        !std::exchange(has_reported_wait_, true)) {
      std::cerr << "udp-broadcast: waiting for another member to confirm the lines so far\n";
    }
  }

  void forget_lines(std::size_t count) {
    lines_.erase(lines_.begin(), lines_.begin() + static_cast<std::ptrdiff_t>(count));
    accepted_ -= count;
  }

  void carry_out() {
    if (writer_) write_journal();
    auto gap = outbox_.gaps.begin();
    for (std::size_t i = 0; i <= outbox_.delivered.size(); ++i) {
      for (; gap != outbox_.gaps.end() && gap->position == i; ++gap) print(*gap);
      if (i < outbox_.delivered.size()) print(outbox_.delivered[i]);
    }
    std::cout.flush();
    for (const Send& send : outbox_.sends) {
      std::string message;
      codec_.encode(send.to, send.message, message);
      pieces_.split(message, [&](std::string_view datagram) {
        // An error is only message loss, which the protocol repairs.
        sendto(socket_, datagram.data(), datagram.size(), 0, address(send.to), sizeof(sockaddr_in));
      });
    }
    outbox_.clear();
  }

  // publish() only hands a value to the journal. confirm() delivers and sends it.
  void write_journal() {
    if (const auto written = writer_->take_written()) {
      if (written->error.empty()) {
        strategy_->confirm_checkpoint();
        strategy_->confirm(queue_.written(), now(), outbox_);
        forget_lines(writing_);
      } else {
        queue_.take(outbox_, now());
        queue_.failed(now());
        strategy_->withdraw();
        on_failed_write(*written);
      }
    }
    queue_.take(outbox_, now());
    if (const auto* batch = queue_.begin(now(), *strategy_)) {
      writing_ = batch->own;
      writer_->commit(transaction_of(*batch));
    }
  }

  // Lines that are certainly not stored are published again.
  void on_failed_write(const JournalWriter::Written& written) {
    if (written.is_there_perhaps && writing_ > 0) {
      fail("the outcome of " + std::to_string(writing_) +
           " lines is unknown; they may be delivered after a restart: " + written.error);
      forget_lines(writing_);
    } else if (std::exchange(disk_error_, written.error) != written.error) {
      std::cerr << "udp-broadcast: cannot write the journal, retrying: " << written.error << "\n";
    }
    accepted_ = 0;
  }

  static void print(const Entry& entry) {
    std::cout << "n" << entry.origin.node.index << " #" << entry.sequence << ": "
              << entry.value.bytes() << "\n";
  }

  static void print(const Gap& gap) {
    if (gap.has_known_size()) {
      std::cout << "gap: n" << gap.origin.node.index << " #" << gap.first << " to #" << gap.end - 1
                << "\n";
    } else {
      std::cout << "gap: unknown size, after a separation from n" << gap.origin.node.index << "\n";
    }
  }

  BinaryCodec codec_;
  Pieces pieces_;
  std::unique_ptr<Strategy> strategy_;
  Outbox outbox_;
  JournalQueue queue_;
  int socket_ = socket(AF_INET, SOCK_DGRAM, 0);
  std::vector<sockaddr_in> addresses_;

  std::string typed_;         // the line that is being read
  std::deque<Value> lines_;   // not yet accepted, or not yet durable
  std::size_t accepted_ = 0;  // this many of `lines_`
  std::size_t writing_ = 0;   // and this many are in the running transaction
  bool has_ended_ = false;    // stdin
  bool has_failed_ = false;
  bool has_reported_wait_ = false;
  std::string disk_error_;
  Time progress_at_ = now();
  Time compare_at_ = now();

  Wakeup wakeup_;
  std::unique_ptr<JournalWriter> writer_;
};

// Removes the flags from `words`, and returns the name of the journal.
std::string parse_flags(std::deque<std::string>& words, Retention& retention) {
  constexpr long seconds_max = Retention::longest / 1s;
  std::string journal;
  for (; words.size() >= 2 && words[0].starts_with("--");
       words.erase(words.begin(), words.begin() + 2)) {
    if (words[0] == "--journal") {
      journal = words[1];
    } else if (words[0] == "--retain-for") {
      retention.age_max = number(words[1], 0, seconds_max) * 1s;
    } else if (words[0] == "--retain-bytes") {
      retention.bytes_max = static_cast<std::size_t>(number(words[1], 1, 2'000'000'000));
    } else if (words[0] == "--horizon") {
      retention.horizon = number(words[1], Retention::shortest_horizon / 1s, seconds_max) * 1s;
    } else {
      throw std::invalid_argument("unknown flag: " + words[0]);
    }
  }
  return journal;
}

int main(int argc, char** argv) try {
  std::deque<std::string> words(argv + 1, argv + argc);
  if (!words.empty() && words[0] == "--help") {
    std::cout << usage;
    return 0;
  }
  StrategyOptions options;
  const std::string journal = parse_flags(words, options.rounds.retention);
  if (words.size() < 4) throw std::invalid_argument("too few arguments");
  const std::vector<std::string> names(words.begin() + 3, words.end());
  const auto self = static_cast<std::uint32_t>(number(words[0], 0, std::ssize(names) - 1));
  options.rounds.budget = {.worst = number(words[1], 1, 60'000) * 1ms,
                           .median = number(words[2], 1, 60'000) * 1ms};
  options.rounds.message_size_max = line_bytes_max;
  options.rounds.unreplicated_bytes_max = 1 << 20;
  std::random_device random;  // 42 bits, so no two runs of a member have the same number
  options.incarnation = (std::uint64_t{random()} << 10 | random() % 1024) + 1;
  return UdpNode({self}, names, options, journal).run();
} catch (const std::exception& error) {
  std::cerr << "udp-broadcast: " << error.what() << "\n" << usage;
  return 1;
}
