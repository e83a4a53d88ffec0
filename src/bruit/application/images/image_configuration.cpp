#include "bruit/application/images/image_configuration.h"

#include <fmt/format.h>

#include <stdexcept>
#include <variant>

#include "bruit/application/init/shell_text.h"
#include "bruit/basics/excerpt.h"
#include "bruit/maelstrom/json.h"

namespace bruit::application {
namespace {

[[noreturn]] void refuse_field(std::string_view key) {
  throw std::runtime_error(
      fmt::format("its configuration has an invalid `{}`. Build the image again", key));
}

// A field that is missing is null, and any field may be null.
const boost::json::value& field_in(const boost::json::value& object, std::string_view key) {
  static const boost::json::value null;
  const boost::json::value* const field =
      object.is_object() ? object.get_object().if_contains(key) : nullptr;
  return field != nullptr ? *field : null;
}

std::string checked_text(const boost::json::value& value, std::string_view key) {
  const auto text = maelstrom::string_in(value);
  if (!value.is_null() && (!text || text->find('\0') < text->size())) refuse_field(key);
  return std::string(text.value_or(""));
}

std::string text_in(const boost::json::value& object, std::string_view key) {
  return checked_text(field_in(object, key), key);
}

std::vector<std::string> texts_in(const boost::json::value& object, std::string_view key) {
  const boost::json::value& list = field_in(object, key);
  std::vector<std::string> texts;
  if (list.is_null()) return texts;
  if (!list.is_array()) refuse_field(key);
  for (const boost::json::value& each : list.get_array()) texts.push_back(checked_text(each, key));
  return texts;
}

// The first word is CMD, CMD-SHELL or NONE.
std::vector<std::string> health_check_in(const boost::json::value& settings) {
  std::vector<std::string> words = texts_in(field_in(settings, "Healthcheck"), "Test");
  if (words.size() < 2) return {};
  if (words.front() != shell_keyword) words.erase(words.begin());
  return words;
}

}  // namespace

ImageConfiguration parse_image_configuration(std::string_view json) {
  const auto result = maelstrom::read_json(json, maelstrom::InexactNumbers::kept_as_written);
  if (const auto* const error = std::get_if<maelstrom::JsonError>(&result)) {
    throw std::runtime_error("its configuration is not valid JSON: " +
                             workbench::excerpt(error->text));
  }
  const auto& all = std::get<boost::json::value>(result);
  const boost::json::value& settings = field_in(all, "config");
  ImageConfiguration configuration{.system = text_in(all, "os"),
                                   .architecture = text_in(all, "architecture"),
                                   .layers = texts_in(field_in(all, "rootfs"), "diff_ids"),
                                   .entrypoint = texts_in(settings, "Entrypoint"),
                                   .command = texts_in(settings, "Cmd"),
                                   .health_check = health_check_in(settings),
                                   .shell = texts_in(settings, "Shell"),
                                   .environment = texts_in(settings, "Env"),
                                   .volumes = {},
                                   .user = text_in(settings, "User"),
                                   .directory = text_in(settings, "WorkingDir"),
                                   .stop_signal = text_in(settings, "StopSignal")};
  if (configuration.shell.empty()) configuration.shell = {"/bin/sh", "-c"};
  if (const auto* const volumes = field_in(settings, "Volumes").if_object()) {
    for (const auto& volume : *volumes) {
      configuration.volumes.push_back(checked_text(volume.key(), "Volumes"));
    }
  }
  return configuration;
}

void expect_image_for_this_machine(const ImageConfiguration& configuration) {
#ifdef __aarch64__
  constexpr std::string_view own = "arm64";
#else
  constexpr std::string_view own = "amd64";
#endif
  if (configuration.system == "linux" && configuration.architecture == own) return;
  throw std::runtime_error(
      fmt::format("it is for {0}/{1}, but this machine is linux/{2}, and bruit emulates no "
                  "processor. Pull or build it with --platform linux/{2}",
                  workbench::excerpt(configuration.system),
                  workbench::excerpt(configuration.architecture), own));
}

}  // namespace bruit::application
