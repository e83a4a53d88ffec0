#include "bruit/application/file/application_values.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>

#include "bruit/basics/excerpt.h"
#include "bruit/text/read_number.h"
#include "bruit/text/typed_text.h"
#include "bruit/workbench/network/packet.h"

namespace bruit::application {
namespace {

bool is_plain_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }
bool is_plain_digit(char c) { return c >= '0' && c <= '9'; }
bool is_of_variable(char c) { return is_plain_letter(c) || is_plain_digit(c) || c == '_'; }
bool is_of_host_name(char c) { return is_of_variable(c) || c == '-'; }

// Zero if it is not a port.
std::uint16_t port_number_of(std::string_view text) {
  return read_number<std::uint16_t>(trim(text)).value_or(0);
}

}  // namespace

bool is_name_of_service(std::string_view name) {
  return !name.empty() && name.size() <= host_name_size_max && is_plain_letter(name.front()) &&
         std::ranges::all_of(name, is_of_host_name);
}

bool is_reserved_host(const std::string& name) {
  const bool is_client =
      name.size() > 1 && name.front() == 'c' && std::ranges::all_of(name.substr(1), is_plain_digit);
  return is_client || workbench::parse_service(name) || name == "localhost";
}

// A resolver takes a name of only digits and dots for an address.
bool is_alias_of_host(std::string_view name) {
  constexpr std::size_t size_max = 253;  // as in DNS
  return name.size() <= size_max && std::ranges::any_of(name, is_plain_letter) &&
         !name.starts_with('.') && !name.ends_with('.') && !name.contains("..") &&
         std::ranges::all_of(name, [](char c) { return is_of_host_name(c) || c == '.'; });
}

bool is_file_of_image(std::string_view image) {
  constexpr std::array endings{".tar", ".tar.gz", ".tgz", ".tar.zst"};
  return image.find_first_of("./~") == 0 ||
         std::ranges::any_of(endings, [&](const char* each) { return image.ends_with(each); });
}

// The engine must not take it for an option.
bool is_name_of_image(std::string_view image) {
  constexpr std::size_t size_max = 500;  // for a name, a tag and a digest
  return !image.empty() && image.size() <= size_max && image.front() != '-' &&
         std::ranges::all_of(image, [](char c) {
           return is_of_host_name(c) || c == '.' || c == '/' || c == ':' || c == '@';
         });
}

bool is_variable_of_shell(std::string_view name) {
  return !name.empty() && !is_plain_digit(name.front()) &&
         std::ranges::all_of(name, is_of_variable);
}

bool is_like_key_of_service(std::string_view name) {
  constexpr std::array keys{"command", "ports", "aliases", "replicas", "restart", "prepare"};
  return std::ranges::contains(keys, name);
}

std::optional<std::string> why_variable_is_refused(const std::string& name,
                                                   const std::string& value, bool has_image) {
  if (name.empty() || name.find('=') < name.size() || name.find('\0') < name.size()) {
    return "is not a valid name of a variable. Give it a name without = and NUL";
  }
  if (name.starts_with("BRUIT_") || (name == "TMPDIR" && !has_image) ||
      name == "ANTITHESIS_OUTPUT_DIR" || name == "ANTITHESIS_SDK_LOCAL_OUTPUT") {
    return "is a variable that bruit sets itself. Remove it";
  }
  if (has_image) return std::nullopt;
  if (!is_variable_of_shell(name)) {
    return "is not a valid name of a variable. Use letters, digits and _, or set it in the "
           "`environment` of a service with an image";
  }
  for (const std::string& used :
       {name, std::string("BRUIT_"), std::string("PWD"), std::string("HOME")}) {
    if (value.find("$" + used) > value.size() && value.find("${" + used) > value.size()) continue;
    return fmt::format(
        "refers to a variable, but values are not expanded here. Set it in the command instead, as "
        "in \"{}={} program\"",
        name, workbench::excerpt(value));
  }
  return std::nullopt;
}

std::optional<workbench::PortMapping> parse_port_mapping(std::string_view text) {
  const std::string lower = ascii_lower(trim(text));
  text = lower;
  if (text.ends_with("/tcp") || text.ends_with("/udp")) text = text.substr(0, text.rfind('/'));
  const std::size_t colon = text.rfind(':');
  const std::uint16_t target = port_number_of(text.substr(colon + 1));
  text = text.substr(0, colon);
  const std::size_t address_end = text.rfind(':');
  const bool has_address = text.find_first_of(".]") < address_end;
  const std::uint16_t published = port_number_of(text.substr(address_end + 1));
  if (target == 0 || published == 0 || (address_end != std::string_view::npos && !has_address)) {
    return std::nullopt;
  }
  return workbench::PortMapping{published, target};
}

}  // namespace bruit::application
