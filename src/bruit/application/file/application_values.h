// The rules for the names, variables and ports of an application, which its file and `bruit init`
// share.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "bruit/workbench/options/application.h"

namespace bruit::application {

// Linux takes no longer argument or variable than 128 KiB.
inline constexpr std::size_t command_bytes_max = std::size_t{64} << 10U;
inline constexpr std::size_t host_name_size_max =
    60;  // DNS allows 63, and a replica adds a number.
// Of one service, and for `shared` of the file.
inline constexpr std::size_t application_list_size_max = 100;

bool is_name_of_service(std::string_view name);
// Schedules and traces use the names of clients and of Maelstrom's services. `name` is in lower
// case.
bool is_reserved_host(const std::string& name);
// It may have dots, and begin with a digit.
bool is_alias_of_host(std::string_view name);

// Whether the `image` of a service is the path of an archive, or else could be a name of an engine.
bool is_file_of_image(std::string_view image);
bool is_name_of_image(std::string_view image);

bool is_variable_of_shell(std::string_view name);
// Returns what follows the variable's name in an error, or nothing if a file may set it. In an
// image, no shell stands before the command, and bruit sets no TMPDIR.
std::optional<std::string> why_variable_is_refused(const std::string& name,
                                                   const std::string& value, bool has_image);
// Among the variables of a service, such a name is a misplaced key unless it has a reference.
bool is_like_key_of_service(std::string_view name);

// Takes "5432", "15432:5432", and the same with an address before it or "/tcp" or "/udp" after it.
std::optional<workbench::PortMapping> parse_port_mapping(std::string_view text);

}  // namespace bruit::application
