// Merges the files of a Compose project, by the rules of "Merge and override" in the Compose
// Specification.
#pragma once

#include "bruit/application/init/yaml_tree.h"

namespace bruit::application {

// `earlier` is an earlier result, or a null value for the first file. Lists are joined, so they may
// name a variable or the target of a mount twice. Their readers let the later item count, because
// only they expand the variables in it.
Yaml::Ref merge_compose_files(const Yaml::Ref& earlier, const Yaml::Ref& later);

}  // namespace bruit::application
