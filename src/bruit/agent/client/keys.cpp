// `bruit-agent set`, `get`, `del` and `list`.
#include <fmt/format.h>

#include <cstdio>
#include <stdexcept>

#include "bruit/agent/client/commands.h"
#include "bruit/agent/client/key_mirror.h"
#include "bruit/agent/client/key_text.h"
#include "bruit/agent/client/reconnect.h"
#include "bruit/agent/protocol/limits.h"
#include "bruit/agent/protocol/writer.h"

namespace bruit::agent {
namespace {

std::string read_whole_input() {
  std::string bytes(mebibyte + 1, '\0');
  bytes.resize(std::fread(bytes.data(), 1, bytes.size(), stdin));
  if (std::ferror(stdin) != 0) {
    throw std::runtime_error("cannot read standard input: " + last_error());
  }
  if (bytes.size() > mebibyte) {
    throw std::runtime_error("standard input has more than 1 MiB, which is the limit of a value");
  }
  return bytes;
}

Connection connect_to_database(const std::string& socket, int database) {
  Connection connection(socket);
  select_loaded_database(connection, database);
  return connection;
}

int send_write(Connection& connection, const std::vector<std::string>& words) {
  std::string request;
  Writer writer(request);
  writer.array(words.size());
  for (const std::string& word : words) writer.bulk(word);
  try {
    connection.send(request);
    const Reply reply = connection.receive();
    if (!reply.is_error) return 0;
    report(reply.reason());
    return reply.text.starts_with("UNKNOWN") ? exit_unknown_outcome : exit_failed;
  } catch (const ConnectionError& error) {
    report(fmt::format("the change may or may not take effect: {}", error.what()));
    return exit_unknown_outcome;
  }
}

}  // namespace

int set_key(const std::string& socket, int database, const std::string& key,
            const std::optional<std::string>& value, std::optional<std::chrono::nanoseconds> ttl,
            const WaitOptions& wait) {
  std::vector<std::string> words{"SET", key, value ? *value : read_whole_input()};
  if (ttl) {
    words.emplace_back("PX");
    words.push_back(std::to_string(std::chrono::ceil<std::chrono::milliseconds>(*ttl).count()));
  }
  Connection connection = connect_to_database(socket, database);
  const int status = send_write(connection, words);
  return status != 0 ? status : await_copies(connection, wait);
}

int delete_keys(const std::string& socket, int database, const std::vector<std::string>& keys,
                const WaitOptions& wait) {
  constexpr std::size_t keys_per_request = 1000;
  Connection connection = connect_to_database(socket, database);
  std::vector<std::string> words{"DEL"};
  for (const std::string& key : keys) {
    if (key.ends_with('*') && connection.call({"EXISTS", key}).text == "0") {
      report(fmt::format("no key is named \"{}\": del takes keys, not patterns", escaped(key)));
    }
    words.push_back(key);
    if (words.size() <= keys_per_request && &key != &keys.back()) continue;
    if (const int status = send_write(connection, words); status != 0) return status;
    words.resize(1);
  }
  return await_copies(connection, wait);
}

int get_key(const std::string& socket, int database, const std::string& key) {
  const Reply reply = checked(connect_to_database(socket, database).call({"GET", key}));
  if (reply.is_null) return exit_absent;
  print(reply.text + '\n');
  return 0;
}

int list_keys(const std::string& socket, int database, const std::string& pattern, bool json) {
  Connection connection(socket);
  if (const auto loading = select_loaded_database(connection, database)) {
    throw std::runtime_error(*loading);
  }
  KeyMirror mirror;
  mirror.start(connection, pattern);
  print(listing_of(mirror.keys(), json));
  return 0;
}

}  // namespace bruit::agent
