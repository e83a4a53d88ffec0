// What people should know who hold transactions against a model that is only accepted.
#pragma once

#include <string>
#include <string_view>

namespace bruit::workbench {

// `models` as --consistency-models has them. Which of them no history can break, since
// nothing that they forbid is looked for; empty if all forbid something.
std::string remark_on_models(std::string_view models);

}  // namespace bruit::workbench
