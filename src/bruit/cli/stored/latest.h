// What the name `latest` means in a store.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

namespace bruit::cli {

// The finding.txt of the newest search or replay that left one.
std::optional<std::filesystem::path> newest_finding(const std::filesystem::path& store);

// The path of a name below the store. "latest" is the run to which the link store/latest points,
// or the run of the newest finding if its search began later.
std::filesystem::path stored_path(const std::filesystem::path& store, const std::string& name);

}  // namespace bruit::cli
