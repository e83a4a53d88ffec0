#include "core/transcript/describe.h"

#include <fmt/format.h>

#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "bruit/core/described.h"

namespace bruit::core::transcript {
namespace {

// More values than this are counted.
constexpr std::size_t most_values_listed = 8;

const Value& value_of(const Value& value) { return value; }
const Value& value_of(const AgedEntry& aged) { return aged.entry.value; }

template <typename Item>
std::string list(const std::vector<Item>& items) {
  if (items.size() > most_values_listed) {
    return fmt::format("[{} ... {}: {} values]", value_of(items.front()).bytes(),
                       value_of(items.back()).bytes(), items.size());
  }
  std::string text;
  for (const Item& item : items) {
    if (!text.empty()) text += ' ';
    text += value_of(item).bytes();
  }
  return "[" + text + "]";
}

// Writes what a message of `rounds` says, field by field; fields that say nothing are left out.
class FieldWriter {
 public:
  explicit FieldWriter(std::string_view name) : text_(name) {}

  template <Described T>
  void write_fields(const T& object) {
    for_each_field(object,
                   [this](std::string_view name, const auto& field) { this->add(name, field); });
  }
  std::string text() const { return text_; }

 private:
  // Timestamps, digests and ranges differ in each script, and are tested elsewhere.
  void add(std::string_view, const rounds::Header&) {}
  void add(std::string_view, const std::vector<anti_entropy::Range>&) {}
  void add(std::string_view, std::uint64_t) {}
  void add(std::string_view, const anti_entropy::Exchange& body) { write_fields(body); }
  void add(std::string_view name, bool flag) {
    if (flag) append(name, "");
  }
  void add(std::string_view name, const std::optional<Time>& time) {
    if (time) append(name == "reply_to" ? "reply" : "request", "");
  }
  void add(std::string_view, const std::vector<AgedEntry>& entries) {
    if (!entries.empty()) append(list(entries), "");
  }
  void add(std::string_view, const anti_entropy::Versions& versions) {
    std::string all;
    for (const auto& version : versions) {
      all +=
          fmt::format("{}n{}:{}", all.empty() ? "" : " ", version.origin.node.index, version.count);
    }
    append("{" + all + "}", "");
  }
  void add(std::string_view, const std::vector<anti_entropy::Skip>& skips) {
    for (const auto& skip : skips) {
      append("skip", fmt::format(" n{}:{}..{}", skip.origin.node.index, skip.first, skip.end));
    }
  }
  void add(std::string_view name, const std::vector<NodeId>& nodes) {
    std::string all;
    for (const NodeId node : nodes) all += fmt::format(" n{}", node.index);
    append(name, all);
  }
  void add(std::string_view, const rounds::Schedule& schedule) {
    if (schedule.rounds > 0) append("next in", " " + in_milliseconds(schedule.collect_in));
  }
  template <typename T>
  void add(std::string_view name, const Shared<T>& shared) {
    if (shared) add(name, *shared);
  }
  void append(std::string_view name, const std::string& value) {
    text_ += fmt::format("{}{}{}", is_first_ ? " " : ", ", name, value);
    is_first_ = false;
  }

  std::string text_;
  bool is_first_ = true;
};

struct Describer {
  std::string operator()(const Rumor& rumor) const {
    return fmt::format("rumor {}", rumor.value.bytes());
  }
  std::string operator()(const Batch& batch) const {
    return fmt::format("batch #{} {}", batch.id, list(*batch.values));
  }
  std::string operator()(const Ack& ack) const { return fmt::format("ack #{}", ack.id); }
  std::string operator()(const roster::Update&) const { return "roster"; }
  template <Described RoundsMessage>
  std::string operator()(const RoundsMessage& message) const {
    FieldWriter writer(RoundsMessage::name);
    if constexpr (!is_key_message<RoundsMessage>) writer.write_fields(message);
    return writer.text();
  }
};

}  // namespace

std::string describe(const Message& message) { return std::visit(Describer{}, message); }

std::string kind_of(const Message& message) {
  const std::string text = describe(message);
  return text.substr(0, text.find(' '));
}

std::string in_milliseconds(Duration duration) {
  using std::chrono::nanoseconds;
  const auto whole = duration / std::chrono::milliseconds(1);
  const auto rest = (duration % std::chrono::milliseconds(1)).count();
  std::string text = fmt::format("{}", whole);
  if (rest != 0) {
    text += fmt::format(".{:06}", rest);
    text.erase(text.find_last_not_of('0') + 1);
  }
  return text + "ms";
}

}  // namespace bruit::core::transcript
