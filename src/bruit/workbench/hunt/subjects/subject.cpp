#include "bruit/workbench/hunt/subjects/subject.h"

#include "bruit/workbench/hunt/subjects/application_subject.h"
#include "bruit/workbench/hunt/subjects/cluster_subject.h"

namespace bruit::workbench {

std::unique_ptr<SearchSubject> make_subject(const HuntPlan& plan) {
  return plan.application ? make_application_subject(plan) : make_cluster_subject(plan);
}

}  // namespace bruit::workbench
