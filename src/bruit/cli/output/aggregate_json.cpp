#include "bruit/cli/output/aggregate_json.h"

#include <fmt/format.h>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <utility>

#include "bruit/workbench/simulator/simulation.h"

namespace bruit::cli {

boost::json::value aggregate_json(const std::optional<workbench::Aggregate>& aggregate) {
  namespace json = boost::json;
  if (!aggregate) return nullptr;
  return json::object{{"mean", aggregate->mean},
                      {"median", aggregate->median},
                      {"worst", aggregate->worst},
                      {"best", aggregate->best},
                      {"ci95", json::array{aggregate->ci95_low, aggregate->ci95_high}}};
}

boost::json::object with_quantile_aliases(boost::json::object quantiles) {
  for (std::size_t point = 0; point < workbench::simulation_points.size(); ++point) {
    boost::json::value copy = quantiles.at(workbench::simulation_point_names[point]);
    quantiles[fmt::format("{}", workbench::simulation_points[point])] = std::move(copy);
  }
  return quantiles;
}

}  // namespace bruit::cli
