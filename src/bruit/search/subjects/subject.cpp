#include "bruit/search/subjects/subject.h"

#include "bruit/search/subjects/application_subject.h"
#include "bruit/search/subjects/cluster_subject.h"

namespace bruit::workbench {

std::unique_ptr<SearchSubject> make_subject(const HuntPlan& plan) {
  return plan.application ? make_application_subject(plan) : make_cluster_subject(plan);
}

}  // namespace bruit::workbench
