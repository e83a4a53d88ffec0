// The keys of a Compose file that affect a service, and that `bruit init` does not follow.
#pragma once

#include <string>
#include <vector>

#include "bruit/application/init/yaml_tree.h"

namespace bruit::application {

struct ServiceUse {
  bool has_image = false;
  bool is_check = false;  // Its command becomes a step, which has no host of its own.
};

// Each is fit to be shown, as in "`deploy.resources`". `file` has the service.
std::vector<std::string> unfollowed_keys_of(const Yaml& service, const Yaml& file, ServiceUse use);

}  // namespace bruit::application
