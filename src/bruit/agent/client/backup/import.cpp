// `bruit-agent import`.
#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <utility>
#include <vector>

#include "bruit/agent/client/backup/import_file.h"
#include "bruit/agent/client/backup/progress.h"
#include "bruit/agent/client/key_mirror.h"
#include "bruit/agent/client/stop_request.h"
#include "bruit/agent/protocol/limits.h"
#include "bruit/agent/protocol/writer.h"

namespace bruit::agent {
namespace {

// Returns the number of keys.
std::size_t check_all(ImportFile& file) {
  Progress progress("checked", 0);
  std::size_t count = 0;
  file.rewind();
  try {
    while (file.next()) progress.update(++count);
  } catch (const std::runtime_error& error) {
    throw std::runtime_error(fmt::format("{}. Nothing was imported", error.what()));
  }
  if (count == 0)
    throw std::runtime_error("the input has no keys. Check that its export has succeeded");
  file.rewind();
  return count;
}

// Writes in batches, so that one write to the journal serves many keys.
class Importer {
 public:
  Importer(Connection& connection, ImportFile& file) : connection_(connection), file_(file) {}

  // Returns the exit status.
  int run(std::size_t total) {
    Progress progress("imported", total);
    while (const std::optional<SavedKey> saved = file_.next()) {
      add(*saved);
      // The agent stops reading from a client that does not read, so the replies must fit its
      // limit.
      if (lines_.size() < pending_publishes_max / 2 && requests_.size() < mebibyte) continue;
      if (const int status = flush(); status != 0) return status;
      progress.update(written_);
    }
    return flush();
  }

  std::size_t written() const { return written_; }
  std::size_t expired() const { return expired_; }

 private:
  static constexpr std::size_t no_line = 0;  // of a SELECT

  void add(const SavedKey& saved) {
    if (saved.expires_at_ms && *saved.expires_at_ms <= milliseconds_since_1970()) {
      ++expired_;
      return;
    }
    Writer writer(requests_);
    if (std::exchange(database_, saved.database) != saved.database) {
      writer.bulks({"SELECT", std::to_string(database_)});
      lines_.push_back(no_line);
    }
    if (saved.expires_at_ms) {
      writer.bulks({"SET", saved.key, saved.value, "PXAT", std::to_string(*saved.expires_at_ms)});
    } else {
      writer.bulks({"SET", saved.key, saved.value});
    }
    lines_.push_back(file_.line());
  }

  int flush() {
    int status = 0;
    try {
      throw_if_stop_requested();
      connection_.send(requests_);
      for (const std::size_t line : lines_) {
        const Reply reply = connection_.receive();
        if (!reply.is_error) {
          written_ += line != no_line ? 1 : 0;
          continue;
        }
        if (status == 0)
          report(fmt::format("{}: {}", file_.place_of(line), reply.reason()), LogPriority::error);
        status = reply.text.starts_with("UNKNOWN") ? exit_unknown_outcome
                                                   : std::max(status, exit_failed);
      }
    } catch (const ConnectionError& error) {
      report(error.what(), LogPriority::error);
      status = exit_unknown_outcome;
    } catch (const Stopped&) {
      report("stopped by a signal", LogPriority::error);
      status = exit_unknown_outcome;
    }
    requests_.clear();
    lines_.clear();
    return status;
  }

  Connection& connection_;
  ImportFile& file_;
  int database_ = 0;
  std::string requests_;
  std::vector<std::size_t> lines_;  // of `requests_`
  std::size_t written_ = 0, expired_ = 0;
};

}  // namespace

int import_keys(const std::string& socket, const ImportOptions& options) {
  // A wrong socket is found before the check, which can be long.
  if (!options.only_checks) Connection{socket};
  ImportFile file(options.file);
  const std::size_t total = check_all(file);
  if (options.only_checks) {
    report(fmt::format("the file is valid, and has {}", count_of_keys(total)), LogPriority::info);
    return 0;
  }
  Connection connection(socket);
  if (const auto loading = select_loaded_database(connection, 0))
    throw std::runtime_error(*loading);
  catch_stop_signals();
  Importer importer(connection, file);
  if (const int status = importer.run(total); status != 0) {
    report(fmt::format("the import is incomplete: {} of {} are confirmed. Remove the cause, and "
                       "import the file again",
                       importer.written(), count_of_keys(total)),
           LogPriority::error);
    return status;
  }
  const std::string skipped =
      importer.expired() == 0
          ? ""
          : fmt::format(", and skipped {} whose deadline has passed", importer.expired());
  report(fmt::format("imported {}{}", count_of_keys(importer.written()), skipped),
         LogPriority::info);
  try {
    return await_copies(connection, options.wait);
  } catch (const Stopped&) {
    report("stopped by a signal before the other agents had confirmed the keys");
    return exit_unknown_outcome;
  }
}

}  // namespace bruit::agent
