// bruit serve: the store and live simulations in a browser.
#include <fmt/format.h>

#include <CLI/App.hpp>
#include <CLI/Validators.hpp>
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <set>
#include <stdexcept>
#include <string>
#include <thread>

#include "bruit/cli/commands.h"
#include "bruit/cli/output/exit_codes.h"
#include "bruit/serve/server.h"
#include "bruit/serve/site.h"
#include "bruit/serve/token.h"
#include "bruit/terminal/flags/number_check.h"
#include "bruit/terminal/screen.h"

namespace bruit::cli {
namespace {

struct ServeCommand {
  serve::ServerOptions server{.address = "127.0.0.1", .port = 8080, .workers = 2};
  std::string store = "store";
  std::vector<std::string> hosts;

  int run() {
    if (std::filesystem::exists(store) && !std::filesystem::is_directory(store)) {
      throw std::invalid_argument(
          fmt::format("--store {}: is a file; expected a directory of runs", store));
    }
    if (server.address == "localhost") server.address = "127.0.0.1";
    const bool on_loopback = server.address.starts_with("127.") || server.address == "::1";
    std::set<std::string> allowed(hosts.begin(), hosts.end());
    if (on_loopback || !hosts.empty()) {
      const bool is_v6 = server.address.find(':') != std::string::npos;
      allowed.insert(
          {"localhost", "127.0.0.1", "[::1]", is_v6 ? "[" + server.address + "]" : server.address});
    }
    server.workers = std::max(2U, std::thread::hardware_concurrency());
    server.slow_workers = server.workers;
    const std::string token = serve::draw_token();
    const serve::Site site(
        {.store = store, .hosts = {allowed.begin(), allowed.end()}, .token = token});
    serve::Server listening(
        server, [&](const serve::Request& request) { return site.respond(request); },
        &serve::Site::takes_long);
    listening.stop_at_signals();
    if (!std::filesystem::is_directory(store)) {
      terminal::warn("note: {} does not exist yet. Runs will appear once `bruit test` creates it\n",
                     store);
    }
    if (!on_loopback) {
      terminal::warn(
          "warning: {} is reachable from other machines, and the token travels unencrypted\n",
          server.address);
    }
    fmt::print(
        "http://{0}/?token={1}  runs in {2}\nhttp://{0}/live  live simulation\n"
        "Press Ctrl-C to stop.\n",
        listening.address(), token, store);
    std::fflush(stdout);
    listening.run();
    return exit_valid;
  }
};

}  // namespace

void add_serve_command(CLI::App& app, int& exit_code) {
  auto* command = app.add_subcommand("serve", "Show stored runs and live simulations in a browser");
  const auto state = std::make_shared<ServeCommand>();
  command->add_option("--store", state->store, "Serve the runs in this directory")
      ->type_name("DIR")
      ->capture_default_str();
  command->add_option("-p,--port", state->server.port, "Listen on this port (0: any free port)")
      ->check(whole_number(0, 65535))
      ->capture_default_str();
  command
      ->add_option("-b,--listen", state->server.address,
                   "Listen on this address. Any address but loopback is reachable from other "
                   "machines, without encryption")
      ->type_name("ADDRESS")
      ->capture_default_str();
  command
      ->add_option("--host", state->hosts,
                   "Accept requests for this host name too. By default, loopback accepts only "
                   "localhost and 127.0.0.1, and other addresses accept any name")
      ->type_name("NAME");
  command->callback([state, &exit_code] { exit_code = state->run(); });
}

}  // namespace bruit::cli
