// What the sandbox of a host gets from the host's container image.
#pragma once

#include <string>
#include <system_error>
#include <vector>

#include "bruit/sandbox/sandbox.h"
#include "bruit/workbench/options/application.h"

namespace bruit::workbench {

// Both are canonical. A directory lies within itself.
bool is_path_within(const std::string& path, const std::string& directory);

// `host` has a loaded image. `files` has the shared directories and the named volumes, and gets the
// image with all its mounts.
void give_image(const ServiceHost& host, sandbox::PrivateFiles& files);
// Adds the variables that the application's file and bruit have not set, and the working directory.
void enter_image(const ServiceHost& host, sandbox::Sandbox::Options& sandbox);

// For an error of Sandbox's constructor or of start_server(). It has no last full stop.
std::string describe_failed_start(const ServiceHost& host, const std::runtime_error& error);

}  // namespace bruit::workbench
