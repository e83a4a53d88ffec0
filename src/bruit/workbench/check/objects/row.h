// The functions of the rows echo, unique-ids, bank, mutex and queue.
#pragma once

#include "bruit/workbench/check/checker.h"

namespace bruit::workbench::rows {

CheckResult check_echoes(const Subject& subject);

CheckResult check_ids(const Subject& subject);
void cover_ids(const Subject& subject, const CheckResult& result, Coverage& coverage);

CheckResult check_bank(const Subject& subject);
void cover_bank(const Subject& subject, const CheckResult& result, Coverage& coverage);

CheckResult check_mutex(const Subject& subject);
void cover_mutex(const Subject& subject, const CheckResult& result, Coverage& coverage);

CheckResult check_queue(const Subject& subject);
void cover_queue(const Subject& subject, const CheckResult& result, Coverage& coverage);

}  // namespace bruit::workbench::rows
