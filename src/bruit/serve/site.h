// Site: what `bruit serve` answers, request by request, without a socket.
//
//     /                                  the runs of the store
//     /run/<workload>/<time>             one run: verdict, figures, files
//     /compare?a=<run>&b=<run>           two runs side by side; a run is <workload>/<time>
//     /live                              a simulation to play with
//     /store/<workload>/<time>/<file>    a file of a run, as it is
//     /report/<workload>/<time>          the page of `bruit report`, made from the run's history
//     /api/check/<run>                   the reasons of `bruit check` as JSON
//     /api/runs, /api/run/<run>          the same as JSON
//     POST /api/simulate                 live_run.h
//     POST /api/frontier                 frontier.h
//
// Only the live page, its simulations and the files of /web need no token. A file of a run and
// its report also open with their own keys, which /api/run lists (token.h).
//
// Files of the store come with a policy that keeps them from acting as a page of this site: they
// hold what the nodes under test wrote.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "bruit/serve/http.h"
#include "bruit/serve/run_store.h"
#include "bruit/serve/token.h"

namespace bruit::serve {

struct SiteOptions {
  std::filesystem::path store;
  // Names under which the site may be asked for, without port; empty: any. A page of another site
  // that has its name point to this machine (DNS rebinding) so gets nothing.
  std::vector<std::string> hosts;
  std::string token{};  // If it is empty, no request gets a stored run.
};

class Site {
 public:
  explicit Site(SiteOptions options) : options_(std::move(options)), store_(options_.store) {}

  // For requests of any kind, from several threads at once.
  Response respond(const Request& request) const;
  // Whether the answer may take seconds of processor time: a simulation or a check.
  static bool takes_long(const Request& request);

 private:
  Response route(const Target& target, const Request& request) const;
  Response get(const Target& target) const;
  Response post(const Target& target, const Request& request) const;
  Response show_run(const RunName& run) const;
  Response list_runs() const;
  Response describe_run(const RunName& run) const;
  enum class CheckAs : std::uint8_t { reasons, report };
  Response check_run(const RunName& run, CheckAs form) const;
  Response send_file(const RunName& run, const std::vector<std::string>& name) const;

  SiteOptions options_;
  RunStore store_;
  mutable FileKeys keys_;
};

}  // namespace bruit::serve
