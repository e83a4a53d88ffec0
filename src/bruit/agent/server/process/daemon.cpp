#include "bruit/agent/server/process/daemon.h"

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <boost/asio/signal_set.hpp>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "bruit/agent/server/log.h"
#include "bruit/agent/server/monitoring/metrics_endpoint.h"
#include "bruit/agent/server/monitoring/supervisor.h"
#include "bruit/agent/server/process/drain.h"
#include "bruit/agent/server/process/handover.h"
#include "bruit/agent/server/process/password_file.h"
#include "bruit/agent/server/server.h"
#include "bruit/mesh/executor.h"

namespace bruit::agent {
namespace {

// A file that cannot be examined gets its error from the attempt to read it.
void require_private(const std::filesystem::path& file) {
  using std::filesystem::perms;
  std::error_code error;
  const perms mode = std::filesystem::status(file, error).permissions();
  if (error || !std::filesystem::is_regular_file(file, error)) return;
  if ((mode & (perms::others_read | perms::others_write)) == perms::none) return;
  throw std::runtime_error(fmt::format(
      "every user can {0} the secret in {1}, which has mode {2:o}. Give the file to the agent's "
      "user or group, and run: chmod o-rwx {1}",
      (mode & perms::others_read) != perms::none ? "read" : "replace", file.string(),
      static_cast<unsigned>(mode)));
}

std::vector<std::string> load_passwords(const std::string& path) {
  if (path.empty()) return {};
  require_private(path);
  return read_passwords(path);
}

// Raises the limit of open files, and returns how many clients fit beside the peers and the
// journal.
std::size_t fit_clients(std::size_t wanted) {
  constexpr rlim_t reserved = 384;
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur >= wanted + reserved) return wanted;
  const rlimit raised{.rlim_cur = std::min<rlim_t>(wanted + reserved, limit.rlim_max),
                      .rlim_max = limit.rlim_max};
  if (::setrlimit(RLIMIT_NOFILE, &raised) == 0) limit = raised;
  if (limit.rlim_cur >= wanted + reserved) return wanted;
  const auto fitting = std::min<std::size_t>(
      wanted, limit.rlim_cur - std::min<rlim_t>(reserved, limit.rlim_cur / 2));
  log_event(LogLevel::warning,
            fmt::format("accepting at most {} clients, because the limit of open files is {}",
                        fitting, limit.rlim_cur));
  return fitting;
}

class Daemon {
 public:
  // The listeners open first, so that an agent with a wrong setting never joins the cluster.
  explicit Daemon(Config config) : config_(std::move(config)) {
    require_private(config_.mesh.key_file);
    const std::vector<std::string> passwords = load_passwords(config_.password_file);
    config_.clients_max = fit_clients(config_.clients_max);
    config_.mesh.log = log_event;
    open_listeners(!passwords.empty());
    mesh_.emplace(mesh::start_on(context_, config_.mesh));
    server_.emplace(context_, *mesh_, config_).set_passwords(passwords);
    metrics_.emplace(*server_);
  }
  Daemon(const Daemon&) = delete;
  Daemon& operator=(const Daemon&) = delete;

  // The mesh completes the pending publishes as it ends, so their replies can still be written.
  ~Daemon() {
    mesh_.reset();
    if (server_) server_->close_sessions();
  }

  void run() {
    await_signal();
    log_start();
    StartReporter start(context_, *mesh_);
    context_.run();
    notify_supervisor(context_, "STOPPING=1");
    drain_subscribers(*server_);
    if (handover_ && handover_->has_given_up()) {
      throw std::runtime_error(
          config_.mesh.data_dir.empty()
              ? "stopped before the handover was confirmed"
              : "stopped before the handover was confirmed. Keep the data directory");
    }
  }

 private:
  void open_listeners(bool has_password) {
    if (!config_.client_listen.empty()) {
      const auto endpoint =
          resolve_listen_address(context_, "--client-listen", config_.client_listen);
      if (!has_password && !endpoint.address().is_loopback()) {
        throw std::runtime_error(
            fmt::format("--client-listen {} is not on loopback, so clients need a password. Add "
                        "--password-file",
                        config_.client_listen));
      }
      tcp_.emplace(context_, endpoint,
                   [this](Socket socket) { server_->accept(std::move(socket), true); });
    }
    if (!config_.metrics_listen.empty()) {
      http_.emplace(context_,
                    resolve_listen_address(context_, "--metrics-listen", config_.metrics_listen),
                    [this](Socket socket) { metrics_->accept(std::move(socket)); });
    }
    // The socket may be inside the data directory, which the mesh has not created yet.
    const auto parent = std::filesystem::path(config_.socket).parent_path();
    if (std::error_code ignored; !parent.empty())
      std::filesystem::create_directories(parent, ignored);
    local_.emplace(context_, config_.socket,
                   [this](Socket socket) { server_->accept(std::move(socket), false); });
  }

  void log_start() const {
    log_event(LogLevel::info, "bruit-agent " BRUIT_VERSION);
    if (config_.mesh.data_dir.empty()) {
      log_event(LogLevel::info,
                "running in memory; --data-dir keeps messages and keys across restarts");
    }
    if (config_.refuses_flushes) log_event(LogLevel::info, "refusing FLUSHDB and FLUSHALL");
    if (http_) log_event(LogLevel::info, "serving metrics on " + http_->name());
    if (tcp_) log_event(LogLevel::info, "accepting TCP clients on " + tcp_->name());
    log_event(LogLevel::info, "accepting clients on " + local_->name());
  }

  void await_signal() {
    signals_.async_wait([this](ErrorCode error, int number) {
      if (error) return;
      if (number == SIGHUP) {
        reload_secrets();
        return await_signal();
      }
      log_event(LogLevel::info, number == SIGTERM ? "stopping on SIGTERM" : "stopping on SIGINT");
      if (std::exchange(is_stopping_, true)) {
        stop();
      } else {
        drain_departed_clients(*server_, [this] {
          if (!handover_) stop();
        });
      }
      await_signal();
    });
  }

  // An agent in memory returns as another member, so its latest values would be lost with it.
  void stop() {
    if (!config_.mesh.data_dir.empty() && !config_.leaves_on_stop) return context_.stop();
    if (handover_) return handover_->give_up();
    handover_.emplace(context_, *mesh_, config_);
  }

  void reload_secrets() {
    const auto attempt = [](std::string_view what, const auto& reload) {
      try {
        reload();
      } catch (const std::exception& error) {
        log_event(LogLevel::error, fmt::format("keeping the previous {}: {}", what, error.what()));
      }
    };
    attempt("keys", [&] {
      require_private(config_.mesh.key_file);
      mesh_->reload_keys();
    });
    if (config_.password_file.empty()) return;
    attempt("password", [&] {
      const std::vector<std::string> passwords = load_passwords(config_.password_file);
      server_->set_passwords(passwords);
      log_event(LogLevel::info,
                fmt::format("reloaded the password file. Passwords: {}", passwords.size()));
    });
  }

  Config config_;
  asio::io_context context_{1};
  asio::signal_set signals_{context_, SIGTERM, SIGINT, SIGHUP};
  std::optional<Listener> local_;
  std::optional<Listener> tcp_;
  std::optional<Listener> http_;
  std::optional<mesh::Mesh> mesh_;
  std::optional<Server> server_;
  std::optional<MetricsEndpoint> metrics_;
  std::optional<Handover> handover_;
  bool is_stopping_ = false;  // A signal has asked for it.
};

}  // namespace

void run_daemon(Config config) {
  // A write beyond the limit of file size then fails like one to a full disk.
  std::signal(SIGXFSZ, SIG_IGN);
  Daemon(std::move(config)).run();
  log_event(LogLevel::info, "stopped");
}

}  // namespace bruit::agent
