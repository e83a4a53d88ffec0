#include "bruit/mesh/restart/restart_record.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <fstream>
#include <sstream>
#include <utility>

#include "bruit/core/fnv.h"
#include "bruit/journal/bytes.h"
#include "bruit/platform/durable_files.h"

namespace bruit::mesh::detail {
namespace {

// The file has this number, its content as a string, and the checksum of that.
constexpr std::uint64_t restart_record_version = 1;

RestartRecord decode_restart_content(journal::Decoder in) {
  RestartRecord record;
  core::DueItems items{.run = in.number(), .from = in.number()};
  for (std::uint64_t left = in.number(), end = 0; left > 0; --left) {
    const std::uint64_t first = end + in.number();
    end = first + in.number();
    items.ranges.push_back({first, end});
  }
  if (items.run != 0) record.items = std::move(items);
  record.expired_until = Duration(in.signed_number());
  record.lacks_keys = in.number() != 0;
  while (!in.at_end()) {
    record.keys.push_back(
        {static_cast<Space>(in.number()), std::string(in.text()), in.number() != 0});
  }
  return record;
}

std::error_code error_unless(bool has_succeeded) {
  return {has_succeeded ? 0 : errno, std::generic_category()};
}

}  // namespace

std::string encode_restart_record(const RestartRecord& record) {
  journal::Encoder content;
  const core::DueItems items = record.items.value_or(core::DueItems());  // No run has the number 0.
  content.number(items.run).number(items.from).number(items.ranges.size());
  std::uint64_t previous_end = 0;
  for (const auto& [first, end] : items.ranges) {
    content.number(first - previous_end).number(end - first);
    previous_end = end;
  }
  content.signed_number(record.expired_until.count()).number(record.lacks_keys ? 1 : 0);
  for (const RestartRecord::Key& key : record.keys) {
    content.number(key.space).text(key.name).number(key.has_expired ? 1 : 0);
  }
  journal::Encoder file;
  file.number(restart_record_version).text(content.bytes()).number(core::fnv1a(content.bytes()));
  return file.bytes();
}

std::optional<RestartRecord> decode_restart_record(std::string_view bytes) {
  try {
    journal::Decoder file(bytes);
    if (file.number() != restart_record_version) return std::nullopt;
    const std::string_view content = file.text();
    if (file.number() != core::fnv1a(content)) return std::nullopt;
    return decode_restart_content(journal::Decoder(content));
  } catch (const journal::Damage&) {
    return std::nullopt;
  }
}

std::optional<RestartRecord> load_restart_record(const Options& options, const core::Feed& feed) {
  if (options.data_dir.empty() || options.restart_window == Duration::zero()) return std::nullopt;
  const std::filesystem::path file = options.data_dir / RestartRecord::file_name;
  if (std::error_code ignored; !std::filesystem::exists(file, ignored)) return std::nullopt;
  std::ostringstream bytes;
  bytes << std::ifstream(file, std::ios::binary).rdbuf();
  std::optional<RestartRecord> record = decode_restart_record(bytes.str());
  if (!record) {
    options.log(LogLevel::warning,
                file.string() +
                    " is unreadable, damaged or of a later release. The restart window selects "
                    "the stored messages by their age, so subscribers may miss or repeat some.");
  }
  if (record && record->items && !record->items->describes(feed)) record.reset();
  return record;
}

std::error_code store_restart_record(const std::filesystem::path& file, std::string_view bytes) {
  return error_unless(platform::replace_durably(file, bytes, 0600).is_open());
}

std::error_code append_durably(const std::filesystem::path& file, std::string_view bytes) {
  const platform::Descriptor end(::open(file.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC));
  return error_unless(end.is_open() && platform::write_whole(end.get(), bytes) &&
                      ::fsync(end.get()) == 0);
}

}  // namespace bruit::mesh::detail
