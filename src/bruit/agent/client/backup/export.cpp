// `bruit-agent export`.
#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <filesystem>
#include <span>
#include <stdexcept>
#include <vector>

#include "bruit/agent/client/backup/export_file.h"
#include "bruit/agent/client/backup/import_file.h"
#include "bruit/agent/client/backup/key_line.h"
#include "bruit/agent/client/backup/progress.h"
#include "bruit/agent/client/key_mirror.h"
#include "bruit/agent/client/reconnect.h"
#include "bruit/agent/client/stop_request.h"
#include "bruit/agent/protocol/limits.h"
#include "bruit/agent/protocol/writer.h"
#include "bruit/text/read_number.h"

namespace bruit::agent {
namespace {

// A transaction reads each value together with its time to live. Its reply has up to 8 MiB.
constexpr std::size_t keys_per_transaction = 8;
// The agent stops reading from a client that has large replies to read. More requests than the
// socket holds could then block both.
constexpr std::size_t request_bytes_max = 16 * kibibyte;

bool is_file_with_content(const std::string& path) {
  std::error_code ignored;
  return path != "/dev/stdout" && std::filesystem::is_regular_file(path, ignored) &&
         std::filesystem::file_size(path, ignored) > 0;
}

void check_target(const std::string& path) {
  if (path.ends_with(".gz") || path.ends_with(".zst")) {
    throw std::runtime_error(
        "an export is not compressed. Run: (umask 077; bruit-agent export | gzip > FILE)");
  }
  if (path.contains('*')) {
    throw std::runtime_error(
        fmt::format("\"{}\" would be the name of the file. Select keys with --match", path));
  }
  if (is_file_with_content(path) && !ImportFile(path).is_export()) {
    throw std::runtime_error(
        fmt::format("{} exists, and is not an export. Choose another name, or add --force", path));
  }
}

class Exporter {
 public:
  Exporter(const std::string& socket, const ExportOptions& options)
      : options_(options), connection_(socket), file_(options.file) {}

  std::size_t run() {
    select(0);
    if (!options_.is_forced) require_ready();
    const int first = options_.database.value_or(0);
    const int last = options_.database.value_or(database_count - 1);
    std::size_t total = 0;
    for (int database = first; database <= last; ++database) {
      select(database);
      total += read_number<std::size_t>(checked(connection_.call({"DBSIZE"})).text).value_or(0);
    }
    Progress progress("exported", options_.pattern == "*" ? total : 0);
    for (int database = first; database <= last; ++database) {
      select(database);
      std::string cursor = "0";
      do {
        cursor = export_page(database, cursor);
        progress.update(count_);
      } while (cursor != "0");
    }
    if (count_ == 0 && !options_.is_forced && is_file_with_content(options_.file)) {
      throw std::runtime_error(
          fmt::format("there are no keys to export, so {} stays as it is. Add --force to empty it",
                      options_.file));
    }
    file_.finish();
    return count_;
  }

 private:
  void select(int database) {
    if (const auto loading = select_loaded_database(connection_, database))
      throw std::runtime_error(*loading);
  }

  // An agent that has just returned answers reads from its old state.
  void require_ready() {
    boost::system::error_code error;
    const boost::json::value status =
        boost::json::parse(checked(connection_.call({"BRUIT", "STATUS", "JSON"})).text, error);
    if (!status.is_object()) fail_unexpected_reply();
    const boost::json::value* const problem = status.get_object().if_contains("problem");
    if (problem == nullptr) return;
    throw std::runtime_error(
        fmt::format("the agent is not ready, so its keys may be out of date: {}. Use another "
                    "agent, or add --force",
                    std::string_view(problem->as_string())));
  }

  // Returns the next cursor.
  std::string export_page(int database, const std::string& cursor) {
    const Reply page =
        checked(connection_.call({"SCAN", cursor, "MATCH", options_.pattern, "COUNT", "1000"}));
    if (page.elements.size() != 2) fail_unexpected_reply();
    for (std::span<const Reply> keys = page.elements[1].elements; !keys.empty();) {
      // A later time would lengthen the keys' lives.
      const std::int64_t now = milliseconds_since_1970();
      for (const std::span<const Reply> group : request(keys)) save(database, group, now);
    }
    return page.elements[0].text;
  }

  // Takes keys from the front of `keys`, and returns those of each transaction.
  std::vector<std::span<const Reply>> request(std::span<const Reply>& keys) {
    std::vector<std::span<const Reply>> groups;
    std::string requests;
    Writer writer(requests);
    while (!keys.empty() && requests.size() < request_bytes_max) {
      groups.push_back(keys.first(std::min(keys.size(), keys_per_transaction)));
      keys = keys.subspan(groups.back().size());
      writer.bulks({"MULTI"});
      for (const Reply& key : groups.back()) {
        writer.bulks({"GET", key.text});
        writer.bulks({"PTTL", key.text});
      }
      writer.bulks({"EXEC"});
    }
    connection_.send(requests);
    return groups;
  }

  void save(int database, std::span<const Reply> keys, std::int64_t now) {
    constexpr std::int64_t never_expires = -1;
    for (std::size_t i = 0; i < 1 + 2 * keys.size(); ++i) checked(connection_.receive());
    std::vector<Reply> results = checked(connection_.receive()).elements;
    if (results.size() != 2 * keys.size()) fail_unexpected_reply();
    for (std::size_t i = 0; i < keys.size(); ++i) {
      Reply value = checked(std::move(results[2 * i]));
      const auto ttl = read_number<std::int64_t>(checked(results[2 * i + 1]).text);
      if (!ttl) fail_unexpected_reply();
      if (value.is_null || *ttl < never_expires) continue;  // The key has gone since the scan.
      const auto deadline = *ttl == never_expires ? std::nullopt : std::optional(now + *ttl);
      file_.write(format_key_line({database, keys[i].text, std::move(value.text), deadline}));
      ++count_;
    }
  }

  const ExportOptions& options_;
  Connection connection_;
  ExportFile file_;
  std::size_t count_ = 0;
};

}  // namespace

int export_keys(const std::string& socket, const ExportOptions& options) {
  const std::string outcome =
      options.file.empty() ? "the export is incomplete" : options.file + " was not written";
  if (!options.is_forced) check_target(options.file);
  catch_stop_signals();
  try {
    const std::size_t count = Exporter(socket, options).run();
    report("exported " + count_of_keys(count), LogPriority::info);
    return 0;
  } catch (const Stopped&) {
    throw std::runtime_error(outcome + ": stopped by a signal");
  } catch (const ConnectionError& error) {
    throw std::runtime_error(fmt::format("{}: {}", outcome, error.what()));
  }
}

}  // namespace bruit::agent
