#include "bruit/mesh/name_lookup.h"

#include <pthread.h>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <csignal>
#include <map>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>

namespace bruit::mesh::detail {
namespace {

// Blocks. The endpoints have port 0.
NameLookup::Result resolve_host(const std::string& host) {
  using Resolver = boost::asio::ip::tcp::resolver;
  boost::asio::io_context context;
  boost::system::error_code error;
  NameLookup::Result result;
  for (const auto& found : Resolver(context).resolve(host, "0", Resolver::numeric_service, error)) {
    result.endpoints.push_back(found.endpoint());
  }
  result.error = error.message();
  return result;
}

// A thread that starts meanwhile inherits the mask, so it takes none of the program's signals.
class BlockedSignals {
 public:
  BlockedSignals() {
    sigset_t all;
    sigfillset(&all);
    pthread_sigmask(SIG_BLOCK, &all, &previous_);
  }
  ~BlockedSignals() { pthread_sigmask(SIG_SETMASK, &previous_, nullptr); }
  BlockedSignals(const BlockedSignals&) = delete;
  BlockedSignals& operator=(const BlockedSignals&) = delete;

 private:
  sigset_t previous_{};
};

}  // namespace

// Only its NameLookup and the event loop own it, so it is destroyed on the loop's thread.
struct NameLookup::Waiter : std::enable_shared_from_this<Waiter> {
  Waiter(boost::asio::io_context& context, Address wanted, Done callback)
      : work(context.get_executor()), address(std::move(wanted)), done(std::move(callback)) {}

  void post(Result result) {
    for (auto& endpoint : result.endpoints) {
      if (endpoint.port() == 0) endpoint.port(address.port);
    }
    boost::asio::post(work.get_executor(),
                      [weak = weak_from_this(), result = std::move(result)]() mutable {
                        if (const auto self = weak.lock()) self->done(std::move(result));
                      });
  }

  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work;
  Address address;
  Done done;
};

// The threads share its ownership, since they may outlive main().
class NameLookup::Registry : public std::enable_shared_from_this<Registry> {
 public:
  static std::shared_ptr<Registry> of_process() {
    static const auto registry = std::make_shared<Registry>();
    return registry;
  }

  void add(Waiter& waiter) {
    const std::lock_guard lock(mutex_);
    const std::string& host = waiter.address.host;
    const auto [lookup, is_new] = running_.try_emplace(host);
    lookup->second.push_back(&waiter);
    if (!is_new) return;
    try {
      const BlockedSignals blocked;
      std::thread([self = shared_from_this(), host] {
        self->finish(host, resolve_host(host));
      }).detach();
    } catch (const std::system_error& error) {
      running_.erase(lookup);
      waiter.post(
          {{}, "no thread could be started for the name lookup (" + error.code().message() + ")"});
    }
  }

  void remove(Waiter& waiter) {
    const std::lock_guard lock(mutex_);
    const auto lookup = running_.find(waiter.address.host);
    if (lookup != running_.end()) std::erase(lookup->second, &waiter);
  }

 private:
  // Posts under the lock, so that remove() returns only when the context is no longer in use.
  void finish(const std::string& host, const Result& result) {
    const std::lock_guard lock(mutex_);
    const auto lookup = running_.extract(host);
    for (Waiter* waiter : lookup.mapped()) waiter->post(result);
  }

  std::mutex mutex_;
  std::map<std::string, std::vector<Waiter*>> running_;  // by host; each has one thread
};

NameLookup::NameLookup(boost::asio::io_context& context, const Address& address, Done done)
    : registry_(Registry::of_process()),
      waiter_(std::make_shared<Waiter>(context, address, std::move(done))) {
  registry_->add(*waiter_);
}

NameLookup::~NameLookup() { registry_->remove(*waiter_); }

}  // namespace bruit::mesh::detail
