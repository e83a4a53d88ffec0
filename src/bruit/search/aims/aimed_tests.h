// The three ways in which a search chooses among the moments of its pilots: each site once, the
// sites in turn, and the site of a finding again.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "bruit/search/subjects/subject.h"

namespace bruit::workbench {

// Selects the sites of a stage, by their place and their first moment.
using SiteFilter = bool (*)(StrikePlace, const StrikeMoment&);

// The moments that the rounds so far have struck, by their positions in their sites. The pilots of
// an application differ only in their seeds, so these mean much the same in each.
class StruckMoments {
 public:
  struct Count {
    std::uint64_t struck = 0;
    std::uint64_t all = 0;  // that some kind of the plan can strike
  };

  bool has(FaultKind kind, const Site& site, std::size_t position) const;
  void add(FaultKind kind, const Site& site, std::size_t position);
  void forget(FaultKind kind, const Site& site) { of_kinds_.erase({kind, site}); }
  // Returns true only at the first call for the kind and the site, which a later round then
  // strikes.
  bool defer(FaultKind kind, const Site& site) { return deferred_.emplace(kind, site).second; }
  // With any kind.
  Count count(const HuntPlan& plan, const Pilot& pilot, StrikePlace place) const;

 private:
  std::map<std::pair<FaultKind, Site>, std::set<std::size_t>> of_kinds_;
  std::map<Site, std::set<std::size_t>> of_all_;
  std::set<std::pair<FaultKind, Site>> deferred_;
};

// One test for each kind at each site, in a random order. Then follows one for each moment at which
// that alone may show a bug: one sync among many alike may be the one at which a file holds the
// only copy of its data. The moments that promise most precede all others. A later round
// continues with the moments that the earlier ones have left out, and adds the kinds for which
// another one has stood in at a packet.
std::vector<HuntCase> aim_at_each_site(const SearchSubject& subject, const Pilot& pilot,
                                       SiteFilter filter, StruckMoments& struck, Random& random);
// A test at a uniform moment of the load, which reaches the intervals between packets. Nothing if
// the pilot has no place for the kind.
std::optional<HuntCase> aim_uniformly(const SearchSubject& subject, const Pilot& pilot,
                                      FaultKind kind, Random& random);
// Tests that repeat the HuntCase::aims of another run. A change of the program may have changed its
// sites, so some strike at neighbouring ones.
std::vector<HuntCase> aim_like(const SearchSubject& subject, const Pilot& pilot,
                               std::span<const Aim> aims, Random& random);

// The sites of all pilots so far, and how much each kind has struck each of them.
class Corpus {
 public:
  // A site stays with the youngest pilot that has it, and of equals with the latest.
  void add(const HuntPlan& plan, const Pilot& pilot, Random& random);
  // A test of the next kind, at the site on which that kind has spent least. Nothing if no kind has
  // such a site.
  std::optional<HuntCase> aim_next(const SearchSubject& subject, SiteFilter filter, Random& random);

 private:
  struct Entry {
    std::shared_ptr<const Pilot> pilot;  // without its moments
    std::vector<StrikeMoment> samples;   // not empty
    std::uint64_t spent = 0;             // in units of a test of a young pilot
    std::size_t strikes = 0;
  };

  std::map<FaultKind, std::map<Site, Entry>> entries_;
  std::map<SiteFilter, std::size_t> turns_;  // among the kinds
};

}  // namespace bruit::workbench
