#include "bruit/search/findings/hunt_part.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <map>
#include <stdexcept>
#include <utility>
#include <variant>

#include "bruit/basics/excerpt.h"
#include "bruit/basics/phrases.h"
#include "bruit/basics/plain_text.h"
#include "bruit/basics/random.h"
#include "bruit/maelstrom/json.h"
#include "bruit/search/findings/saved_finding.h"
#include "bruit/search/findings/search_flags.h"
#include "bruit/workbench/faults/schedule_words.h"
#include "bruit/workbench/options/date.h"

namespace bruit::workbench {
namespace {

constexpr std::uint64_t part_shards_max = 1'000'000;

[[noreturn]] void refuse_part_key(std::string_view key) {
  throw std::invalid_argument(fmt::format(
      "the part is damaged: \"{}\" is missing or has a wrong value. Run its shard again", key));
}

// An editor may have saved the file in another encoding.
boost::json::object parse_part_object(std::string_view bytes) {
  auto parsed = maelstrom::read_json(bytes);
  if (!std::holds_alternative<boost::json::value>(parsed)) {
    parsed = maelstrom::read_json(to_plain_text(bytes));
  }
  auto* const value = std::get_if<boost::json::value>(&parsed);
  if (value == nullptr) {
    throw std::invalid_argument("the file is not complete JSON, so it is not a part of a search");
  }
  if (!value->is_object() || !value->get_object().contains("hunt_part")) {
    throw std::invalid_argument(
        "the file is not a part of a search. Shards write those as hunt-K-of-N.json");
  }
  return std::move(value->get_object());
}

class PartFields {
 public:
  explicit PartFields(const boost::json::object& object) : object_(object) {}

  const boost::json::value& at(std::string_view key) const {
    const boost::json::value* const value = object_.if_contains(key);
    if (value == nullptr) refuse_part_key(key);
    return *value;
  }

  std::uint64_t number(std::string_view key) const {
    const boost::json::value& value = at(key);
    if (value.is_uint64()) return value.get_uint64();
    if (!value.is_int64() || value.get_int64() < 0) refuse_part_key(key);
    return static_cast<std::uint64_t>(value.get_int64());
  }

  std::string text(std::string_view key) const { return text_of(at(key), key); }

  std::vector<std::string> words(std::string_view key) const {
    if (!at(key).is_array()) refuse_part_key(key);
    std::vector<std::string> words;
    for (const boost::json::value& word : at(key).get_array()) words.push_back(text_of(word, key));
    return words;
  }

  FileHashes hashes(std::string_view key) const {
    if (!at(key).is_object()) refuse_part_key(key);
    FileHashes files;
    for (const auto& entry : at(key).get_object()) {
      files.emplace(path_of_schedule_word(entry.key()), text_of(entry.value(), key));
    }
    return files;
  }

 private:
  static std::string text_of(const boost::json::value& value, std::string_view key) {
    if (!value.is_string()) refuse_part_key(key);
    return {value.get_string().data(), value.get_string().size()};
  }

  const boost::json::object& object_;
};

// Status 0 is a claim, so the result must bear it out.
void check_part_status(const HuntPart& part) {
  const PartFields result(part.result);
  if (part.status) static_cast<void>(result.number("runs"));
  if (part.status == 1 && part.finding.empty()) refuse_part_key("finding");
  if (part.status == 0 && (result.at("found") != false || result.at("inconclusive") != false ||
                           !part.finding.empty())) {
    refuse_part_key("status");
  }
  if (part.finding.empty() && part.other_findings.empty()) return;
  try {
    static_cast<void>(parse_finding(part.finding));
    for (const std::string& other : part.other_findings) static_cast<void>(parse_finding(other));
  } catch (const std::invalid_argument& error) {
    throw std::invalid_argument(fmt::format("its finding is damaged: {}", error.what()));
  }
}

// Returns what differs, or an empty string.
std::string part_difference(const HuntPart& a, const HuntPart& b) {
  if (a.shard.count != b.shard.count) {
    return fmt::format("they have {} and {} shards", a.shard.count, b.shard.count);
  }
  if (a.seed != b.seed) return fmt::format("they have the seeds {} and {}", a.seed, b.seed);
  // With "--date now", shards that start in different hours have different dates.
  if (without_date_flag(a.search) != without_date_flag(b.search)) {
    return fmt::format("they have the flags \"{}\" and \"{}\"", fmt::join(a.search, " "),
                       fmt::join(b.search, " "));
  }
  if (a.version != b.version) {
    return fmt::format("they were run by bruit {} and {}", a.version, b.version);
  }
  if (a.program == b.program) return {};
  return "they tested different programs, or gave them different arguments. Every shard "
         "needs a copy of the same build";
}

}  // namespace

std::uint64_t seed_of_shard(std::uint64_t seed, std::uint64_t index) {
  // A search uses streams of its seed far below this one. The bound keeps the seed exact in JSON.
  constexpr std::uint64_t first_shard_stream = std::uint64_t{1} << 56U;
  constexpr std::uint64_t shard_seeds = 1'000'000'000'000'000;
  return index == 0 ? seed : Random(seed, first_shard_stream + index).below(shard_seeds);
}

std::string file_name_of(const HuntPart& part) {
  return fmt::format("hunt-{}-of-{}.json", part.shard.index, part.shard.count);
}

std::string to_text(const HuntPart& part) {
  const auto list = [](const std::vector<std::string>& words) {
    return boost::json::array(words.begin(), words.end());
  };
  boost::json::object whole{{"hunt_part", hunt_part_format},
                            {"bruit", part.version},
                            {"shard", part.shard.index},
                            {"shards", part.shard.count},
                            {"seed", part.seed},
                            {"program", part.program},
                            {"status", nullptr},
                            {"doubt", part.doubt}};
  if (part.status) whole["status"] = *part.status;
  whole["search"] = list(part.search);
  whole["flags"] = list(part.flags);
  whole["subject"] = list(part.subject);
  boost::json::object files;
  for (const auto& [name, hash] : part.files) files[schedule_word_of_path(name)] = hash;
  whole["files"] = std::move(files);
  whole["result"] = part.result;
  whole["finding"] = part.finding;
  whole["other_findings"] = list(part.other_findings);
  return boost::json::serialize(whole) + "\n";
}

HuntPart parse_hunt_part(std::string_view bytes) {
  const boost::json::object whole = parse_part_object(bytes);
  const PartFields fields(whole);
  const std::uint64_t format = fields.number("hunt_part");
  if (format < 1 || format > hunt_part_format) {
    throw std::invalid_argument(fmt::format(
        "the part has format {}, but this bruit reads formats 1 to {}. Merge it with the "
        "release that wrote it",
        format, hunt_part_format));
  }
  HuntPart part{.shard = {fields.number("shard"), fields.number("shards")},
                .version = fields.text("bruit"),
                .seed = fields.number("seed"),
                .search = fields.words("search"),
                .program = fields.text("program"),
                .flags = fields.words("flags"),
                .subject = fields.words("subject"),
                .doubt = fields.text("doubt"),
                .finding = fields.text("finding")};
  if (format > 1) part.files = fields.hashes("files");
  if (format > 2) part.other_findings = fields.words("other_findings");
  if (part.shard.count > part_shards_max) refuse_part_key("shards");
  if (part.shard.index >= part.shard.count) refuse_part_key("shard");
  if (!fields.at("status").is_null()) {
    if (fields.number("status") > 2) refuse_part_key("status");
    part.status = static_cast<int>(fields.number("status"));
  }
  if (!fields.at("result").is_object()) refuse_part_key("result");
  part.result = fields.at("result").get_object();
  check_part_status(part);
  return part;
}

void check_parts_match(std::span<const HuntPart> parts, std::span<const std::string> names) {
  std::map<std::uint64_t, std::size_t> first_with_index;
  FileHashes files;  // of the parts so far
  for (std::size_t i = 0; i < parts.size(); ++i) {
    std::size_t other = 0;
    std::string difference = part_difference(parts[0], parts[i]);
    if (const auto changed = differing_files(files, parts[i].files);
        difference.empty() && !changed.empty()) {
      while (!parts[other].files.contains(changed.front())) ++other;
      difference = fmt::format(
          "they tested different versions of {}. Every shard needs a copy of the same project",
          enumerate(changed));
    }
    if (!difference.empty()) {
      throw std::invalid_argument(fit_to_show(fmt::format(
          "{} and {} belong to different searches: {}", names[other], names[i], difference)));
    }
    files.insert(parts[i].files.begin(), parts[i].files.end());
    const auto [first, is_new] = first_with_index.emplace(parts[i].shard.index, i);
    if (is_new) continue;
    throw std::invalid_argument(fmt::format("shard {} is given twice, as {} and as {}",
                                            parts[i].shard.index, names[first->second], names[i]));
  }
}

}  // namespace bruit::workbench
