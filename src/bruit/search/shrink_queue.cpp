#include "bruit/search/shrink_queue.h"

#include <utility>

#include "bruit/basics/sort_by.h"
#include "bruit/search/smaller_cases.h"

namespace bruit::workbench {

void ShrinkQueue::restart_from(const HuntCase& test) {
  likely_ = smaller_cases(test);
  unlikely_.clear();
  for (const HuntCase& passed : std::exchange(passed_, {})) note_passed(passed);
}

void ShrinkQueue::note_passed(const HuntCase& test) {
  if (!test.scenario.operations) return;
  passed_.push_back(test);
  for (HuntCase& next : std::exchange(likely_, {})) {
    (is_part_of(next, test) ? unlikely_ : likely_).push_back(std::move(next));
  }
  std::erase(unlikely_, test);
}

std::vector<HuntCase> ShrinkQueue::take(std::size_t count) {
  std::vector<HuntCase>& left = likely_.empty() ? unlikely_ : likely_;
  std::vector<HuntCase> all = std::exchange(left, {});
  sort_by(all, weight_of);
  std::vector<HuntCase> taken;
  for (std::size_t i = 0; i < all.size(); ++i) {
    const bool chosen = i * count / all.size() != (i + 1) * count / all.size();
    (chosen ? taken : left).push_back(std::move(all[i]));
  }
  return taken;
}

}  // namespace bruit::workbench
