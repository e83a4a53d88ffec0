#include "bruit/application/images/engine.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <stdexcept>
#include <vector>

#include "bruit/application/images/image_limits.h"
#include "bruit/application/init/draft.h"
#include "bruit/basics/excerpt.h"
#include "bruit/platform/descriptor.h"
#include "bruit/platform/processes.h"
#include "bruit/text/typed_text.h"

extern char** environ;  // NOLINT(readability-redundant-declaration): macOS does not declare it.

namespace bruit::application {
namespace {

using OnOutput = std::function<void(std::string_view)>;

// A client waits without end for a daemon that hangs. Saving a large image is silent for long.
constexpr std::chrono::seconds question_silence_max{60};
constexpr std::chrono::seconds saving_silence_max{1800};

std::vector<std::string> installed_engines() {
  const char* const chosen = std::getenv("CONTAINER_ENGINE");
  if (chosen != nullptr && !trim(chosen).empty()) {
    return {std::string(trim(chosen))};
  }
  std::vector<std::string> engines{"docker", "podman"};
  std::erase_if(engines, [](const std::string& each) { return !is_installed(each); });
  return engines;
}

class EngineProcess {
 public:
  explicit EngineProcess(std::vector<std::string> words) {
    std::vector<char*> arguments;
    arguments.reserve(words.size() + 1);
    for (std::string& word : words) arguments.push_back(word.data());
    arguments.push_back(nullptr);
    std::array<platform::Descriptor, 2> child_ends;
    for (const std::size_t index : {0U, 1U}) {
      std::array<int, 2> ends{};
      if (!platform::open_pipe(ends)) throw std::runtime_error(std::strerror(errno));
      outputs_.at(index) = platform::Descriptor(ends[0]);
      child_ends.at(index) = platform::Descriptor(ends[1]);
    }
    posix_spawn_file_actions_t actions{};
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
    ::posix_spawn_file_actions_adddup2(&actions, child_ends[0].get(), STDOUT_FILENO);
    ::posix_spawn_file_actions_adddup2(&actions, child_ends[1].get(), STDERR_FILENO);
    start_error_ =
        ::posix_spawnp(&pid_, arguments[0], &actions, nullptr, arguments.data(), environ);
    ::posix_spawn_file_actions_destroy(&actions);
    if (start_error_ != 0) pid_ = 0;
  }
  ~EngineProcess() {
    if (pid_ > 0) ::kill(pid_, SIGKILL);
    if (pid_ > 0) await_status();
  }
  EngineProcess(const EngineProcess&) = delete;
  EngineProcess& operator=(const EngineProcess&) = delete;

  // Returns what follows the command in an error, or nothing if it has succeeded.
  std::optional<std::string> finish(const OnOutput& on_output, std::chrono::seconds silence_max) {
    constexpr std::size_t kept_bytes_max = 4096;
    if (start_error_ != 0)
      return fmt::format("could not be started: {}", std::strerror(start_error_));
    std::string errors;
    while (outputs_[0].is_open() || outputs_[1].is_open()) {
      std::array<pollfd, 2> ready{{{outputs_[0].get(), POLLIN, 0}, {outputs_[1].get(), POLLIN, 0}}};
      const auto timeout = static_cast<int>(std::chrono::milliseconds(silence_max).count());
      if (::poll(ready.data(), ready.size(), timeout) == 0) {
        return fmt::format("gave no answer for {} s", silence_max.count());
      }
      if (ready[0].revents != 0) on_output(read_from(outputs_[0]));
      if (ready[1].revents != 0) errors += read_from(outputs_[1]);
      errors.erase(0, errors.size() - std::min(errors.size(), kept_bytes_max));
    }
    if (await_status() == 0) return std::nullopt;
    std::string_view last = trim(errors);
    last.remove_prefix(last.rfind('\n') + 1);
    if (last.ends_with('.')) last.remove_suffix(1);
    return last.empty() ? "failed" : "failed: " + workbench::excerpt(last);
  }

 private:
  std::string_view read_from(platform::Descriptor& pipe) {
    const ssize_t size = ::read(pipe.get(), buffer_.data(), buffer_.size());
    if (size == 0 || (size < 0 && errno != EINTR)) pipe.close();
    return {buffer_.data(), static_cast<std::size_t>(std::max<ssize_t>(size, 0))};
  }

  int await_status() {
    int status = 0;
    while (::waitpid(pid_, &status, 0) < 0 && errno == EINTR) {
    }
    pid_ = 0;
    return status;
  }

  pid_t pid_ = 0;  // 0 unless it has yet to be reaped
  int start_error_ = 0;
  std::array<platform::Descriptor, 2> outputs_;  // its stdout and its stderr
  std::vector<char> buffer_ = std::vector<char>(std::size_t{1} << 16U);
};

constexpr std::string_view no_engine = "neither docker nor podman is on the PATH";

}  // namespace

std::optional<std::string> obstacle_to_engine() {
  std::vector<std::string> failures;
  for (const std::string& engine : installed_engines()) {
    const auto failure = EngineProcess({engine, "image", "ls", "--quiet"})
                             .finish([](std::string_view) {}, question_silence_max);
    if (!failure) return std::nullopt;
    failures.push_back(fmt::format("`{} image ls` {}", workbench::excerpt(engine), *failure));
  }
  return failures.empty() ? std::string(no_engine) : fmt::to_string(fmt::join(failures, ", and "));
}

EngineImage find_engine_image(const std::string& name) {
  constexpr std::size_t digits = 64;
  constexpr std::string_view of_file = "name a file of `docker save`, as in \"./image.tar\"";
  const std::vector<std::string> engines = installed_engines();
  if (engines.empty()) {
    throw std::runtime_error(fmt::format("{}. Install one of them, or {}", no_engine, of_file));
  }
  std::string failures;
  for (const std::string& engine : engines) {
    std::string output;
    const auto keep = [&](std::string_view bytes) {
      if (output.size() < 2 * digits) output += bytes;
    };
    auto failure = EngineProcess({engine, "image", "inspect", "--format", "{{.Id}}", name})
                       .finish(keep, question_silence_max);
    std::string id(trim(output));
    id.erase(0, id.find(':') + 1);
    const bool is_id = id.size() == digits && id.find_first_not_of("0123456789abcdef") > digits;
    if (!failure && is_id) return {engine, id};
    failures += fmt::format("`{} image inspect` {}. ", workbench::excerpt(engine),
                            failure.value_or("printed no id"));
  }
  throw std::runtime_error(
      fmt::format("{0}bruit never pulls or builds an image. Run `{1} pull {2}`, or `{1} compose "
                  "build` if your project builds it, or {3}",
                  failures, workbench::excerpt(engines.front()), name, of_file));
}

// The engine writes to a pipe, because one that is a snap cannot reach the cache.
void save_engine_image(const EngineImage& image, const std::filesystem::path& file,
                       const std::function<void(std::uint64_t)>& on_progress) {
  std::ofstream copy(file, std::ios::binary);
  std::uint64_t size = 0;
  const auto write = [&](std::string_view bytes) {
    size += bytes.size();
    if (size > image_archive_bytes_max) {
      throw std::runtime_error(fmt::format("it exceeds the limit of {} GiB. Use a smaller image",
                                           image_bytes_max >> 30U));
    }
    if (!copy.write(bytes.data(), std::ssize(bytes)).flush()) {
      throw std::runtime_error(
          fmt::format("{} cannot be written: {}", file.string(), std::strerror(errno)));
    }
    on_progress(size);
  };
  const auto failure =
      EngineProcess({image.engine, "image", "save", image.id}).finish(write, saving_silence_max);
  if (failure) {
    throw std::runtime_error(
        fmt::format("`{} image save` {}", workbench::excerpt(image.engine), *failure));
  }
}

}  // namespace bruit::application
