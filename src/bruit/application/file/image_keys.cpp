#include "bruit/application/file/image_keys.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <stdexcept>

#include "bruit/application/file/application_values.h"
#include "bruit/application/images/image_mounts.h"
#include "bruit/application/init/shell_text.h"
#include "bruit/basics/excerpt.h"
#include "bruit/basics/signal_names.h"
#include "bruit/text/typed_text.h"

namespace bruit::application {
namespace {

std::string trimmed_text_of(const TextValues& values, const toml::key& key, const toml::node& node,
                            std::string_view example) {
  const std::string text = node.is_integer() ? std::to_string(node.value_or<std::int64_t>(0))
                                             : node.value_or(std::string());
  if (trim(text).empty()) {
    refuse_entry(key,
                 fmt::format("must be a text in quotes, as in {} = \"{}\"", key.str(), example));
  }
  return values.text_of(key, std::string(trim(text)));
}

// Returns 0 if it has none outside quotes.
char first_shell_operator(std::string_view text) {
  char quote = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char letter = text[at];
    if (letter == '\\' && quote != '\'') {
      ++at;
    } else if (quote != 0) {
      if (letter == quote) quote = 0;
    } else if (letter == '"' || letter == '\'') {
      quote = letter;
    } else if (std::string_view("$&|;<>`").contains(letter)) {
      return letter;
    }
  }
  return 0;
}

// As in a Compose file, a text is split into words, and no shell runs it.
std::vector<std::string> image_words_of(const TextValues& values, const toml::key& key,
                                        const toml::node& node) {
  std::vector<std::string> words;
  if (const toml::array* const list = node.as_array()) {
    for (const toml::node& word : *list) {
      std::ranges::move(values.words_of(key, word), std::back_inserter(words));
    }
    return words;
  }
  const std::string text = values.command_of(key, node);
  if (const char letter = first_shell_operator(text)) {
    refuse_entry(key, fmt::format("has {}, but in an image no shell runs it. Write it as a list, "
                                  "as in [\"sh\", \"-c\", \"a && b\"]",
                                  letter));
  }
  try {
    std::string lines = text;
    std::erase(lines, '\r');
    return split_words(lines);
  } catch (const std::invalid_argument& error) {
    refuse_entry(key, fmt::format("is invalid: {}. Close it", error.what()));
  }
}

std::string image_name_of(const TextValues& values, const toml::key& key, const toml::node& node) {
  std::string name = trimmed_text_of(values, key, node, "redis:7");
  if (!is_file_of_image(name) && !is_name_of_image(name)) {
    refuse_entry(key, fmt::format("is \"{}\", which is neither the name of an image, as in "
                                  "\"redis:7\", nor a file, as in \"./redis.tar\". Correct it",
                                  workbench::excerpt(name)));
  }
  return name;
}

void read_image_volumes(const TextValues& values, const toml::key& key, const toml::node& node,
                        workbench::ServiceHost& host) {
  for (const std::string& text : values.list_of(key, node, "[\"./conf:/etc/app\"]")) {
    try {
      host.volumes.push_back(parse_image_volume(text));
    } catch (const std::invalid_argument& error) {
      refuse_entry(key,
                   fmt::format("has \"{}\", which {}", workbench::excerpt(text), error.what()));
    }
  }
}

void read_image_health_check(const TextValues& values, const toml::key& key, const toml::node& node,
                             workbench::ServiceHost& host) {
  auto& words = host.image.value().health_check;
  if (node.is_boolean()) {
    if (!truth_of(key, node)) words.emplace();
  } else if (node.is_array()) {
    words = image_words_of(values, key, node);
    if (!words->empty() && words->front().starts_with("CMD") &&
        (words->front() != shell_keyword || words->size() == 1)) {
      refuse_entry(key,
                   "begins with a keyword of Compose. Write only the words of the command, or "
                   "one text for the shell");
    }
    host.health_check = join_words(with_shell(image_words_of(TextValues(nullptr), key, node), {}));
  } else {
    host.health_check = values.command_of(key, node);
    words = {std::string(shell_keyword), host.health_check};
  }
}

}  // namespace

const std::vector<std::string>& keys_of_images() {
  static const std::vector<std::string> keys{"image",     "entrypoint", "user",
                                             "directory", "init",       "stop-signal"};
  return keys;
}

bool read_image_key(const TextValues& values, const toml::key& key, const toml::node& node,
                    workbench::ServiceHost& host) {
  workbench::HostImage& image = host.image.value();
  if (key == "image") {
    image.name = image_name_of(values, key, node);
  } else if (key == "command") {
    image.arguments = image_words_of(values, key, node);
  } else if (key == "entrypoint") {
    image.entrypoint = image_words_of(values, key, node);
  } else if (key == "user") {
    image.user = trimmed_text_of(values, key, node, "app");
  } else if (key == "directory") {
    image.directory = trimmed_text_of(values, key, node, "/app");
    if (!image.directory.starts_with('/')) {
      refuse_entry(key, "must be an absolute path in the image. Write it as in \"/app\"");
    }
  } else if (key == "init") {
    image.has_init = truth_of(key, node);
  } else if (key == "stop-signal") {
    image.stop_signal = workbench::parse_signal(trimmed_text_of(values, key, node, "SIGINT"));
    if (image.stop_signal == 0) refuse_entry(key, "is not a signal. Write it as in \"SIGINT\"");
  } else if (key == "volumes") {
    read_image_volumes(values, key, node, host);
  } else if (key == "healthcheck") {
    read_image_health_check(values, key, node, host);
  } else if (key == "prepare" && node.is_boolean()) {
    image.prepares_by_start = truth_of(key, node);
  } else if (key == "prepare" && node.value_or(std::string_view()) == "true") {
    refuse_entry(key, "would run the shell command `true`. Write true without quotes");
  } else {
    return false;
  }
  return true;
}

}  // namespace bruit::application
