// The functions of the row lin-kv. They receive the history of all keys.
#pragma once

#include "bruit/workbench/check/checker.h"

namespace bruit::workbench::rows {

CheckResult check_registers(const Subject& subject);
void cover_registers(const Subject& subject, const CheckResult& result, Coverage& coverage);

}  // namespace bruit::workbench::rows
