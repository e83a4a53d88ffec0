// ComposeOrder: which services of a Compose file start, what each waits for, and which are meant to
// end.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bruit/application/file/dependencies.h"
#include "bruit/application/init/compose_values.h"

namespace bruit::application {

// Services have their names in the Compose file here. It throws as ComposeValues does.
class ComposeOrder {
 public:
  // Both arguments outlive the object.
  ComposeOrder(ComposeValues& values, const Yaml& services)
      : values_(values), services_(services) {}

  bool has_active_profile(const Yaml& service);
  // Compose starts the service, and so those that it needs. With `may_lack_services`, one that the
  // file does not have may be in another file.
  void enable(const std::string& name, bool may_lack_services);

  // The rest needs all calls of enable(). This has the services that Compose starts.
  const Dependencies& dependencies() const { return dependencies_; }
  bool is_completion_awaited(const std::string& name) const { return one_shots_.contains(name); }
  bool is_health_awaited(const std::string& name) const { return health_checks_.contains(name); }
  // `other` is one of its dependencies.
  bool needs_only_start(const std::string& name, const std::string& other) const {
    return !conditions_.contains({name, other});
  }
  // The names that the `links` of other services give it.
  std::vector<std::string> linked_names(const std::string& name) const;
  // Returns why the service is taken for a job, or an empty text.
  std::string_view why_job(const std::string& name);

 private:
  // Those that it needs because of other keys than `depends_on`.
  std::vector<std::string> read_implied_dependencies(const Yaml& service);
  bool serves(const std::string& name) const;

  ComposeValues& values_;
  const Yaml& services_;
  Dependencies dependencies_;
  std::set<std::string> one_shots_;      // Another service waits for their end.
  std::set<std::string> health_checks_;  // Another service waits for their health.
  std::set<std::pair<std::string, std::string>> conditions_;  // The first waits so for the second.
  std::multimap<std::string, std::string> linked_names_;      // by service
};

}  // namespace bruit::application
