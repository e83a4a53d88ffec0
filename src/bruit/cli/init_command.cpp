// `bruit init`: writes an application file for a project.
#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <memory>
#include <ranges>
#include <stdexcept>
#include <string>
#include <vector>

#include "bruit/application/file/application_file.h"
#include "bruit/application/images/images.h"
#include "bruit/application/init/compose_project.h"
#include "bruit/application/init/sources.h"
#include "bruit/basics/excerpt.h"
#include "bruit/basics/input_file.h"
#include "bruit/basics/phrases.h"
#include "bruit/cli/commands.h"
#include "bruit/cli/output/command_line.h"
#include "bruit/cli/output/exit_codes.h"
#include "bruit/cli/output/verdict_text.h"
#include "bruit/platform/descriptor.h"
#include "bruit/text/typed_text.h"

namespace bruit::cli {
namespace {

// Empty if the directory has none.
std::vector<std::filesystem::path> find_init_sources(const std::filesystem::path& directory) {
  if (auto files = application::find_compose_files(directory); !files.empty()) return files;
  for (const char* const name : {"Procfile", "Procfile.dev"}) {
    if (std::error_code ignored; std::filesystem::exists(directory / name, ignored))
      return {directory / name};
  }
  return {};
}

[[noreturn]] void refuse_to_overwrite(const std::string& file) {
  throw std::invalid_argument(fmt::format(
      "{} exists, and `bruit init` never overwrites it. Edit it, or move it away first", file));
}

void write_new_file(const std::string& path, const std::string& text) {
  constexpr mode_t for_all = 0666;
  const platform::Descriptor file(
      ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, for_all));
  if (!file.is_open() && errno == EEXIST) refuse_to_overwrite(path);
  errno = file.is_open() ? ENOSPC : errno;  // A short write sets none.
  if (file.is_open() && ::write(file.get(), text.data(), text.size()) == std::ssize(text)) return;
  const std::string why = std::strerror(errno);
  if (file.is_open()) ::unlink(path.c_str());
  throw std::runtime_error(fmt::format("{} could not be written: {}", path, why));
}

// bruit never pulls or builds an image.
std::string describe_images(const application::ApplicationDraft& draft) {
  if (draft.lacks_an_image) {
    return "\nTo run each service in its image instead, remove the file, and run `bruit init "
           "--images`.\n";
  }
  if (draft.built_images.empty() && draft.pulled_images.empty()) return {};
  std::string text =
      "\nImages are experimental. Get them first, and build again after each change:\n\n";
  if (!draft.built_images.empty()) {
    std::vector<std::string> words{"docker", "compose"};
    for (const std::filesystem::path& source : draft.sources) {
      words.insert(words.end(), {"--file", source.lexically_normal().string()});
    }
    words.emplace_back("build");
    text += fmt::format("  {}\n", shell_line(words));
  }
  for (const std::string& image : draft.pulled_images) {
    if (!draft.built_images.contains(image)) text += fmt::format("  docker pull {}\n", image);
  }
  const std::string project = std::filesystem::canonical(draft.directory);
  if (const auto obstacle = application::obstacle_to_images(project)) {
    text += fmt::format("\nImages cannot run here, because {}.\n", *obstacle);
  }
  return text;
}

std::string describe_draft(const application::ApplicationDraft& draft, const std::string& file) {
  const std::string source = application::names_of_sources(draft);
  std::vector<std::string> names(
      std::from_range, std::views::transform(draft.services, &application::ServiceDraft::name));
  std::string text = fmt::format("Wrote {} from {}, with {} {}.\n", file, source,
                                 names.size() == 1 ? "the service" : "the services",
                                 workbench::enumerate(names, names.size()));
  if (names.empty()) {
    text = fmt::format("Wrote {} as a template, because {}.\n", file,
                       source.empty() ? "the directory has no Compose file and no Procfile"
                                      : "no service of " + source + " has a command");
  }
  std::vector<std::string> ports;
  for (const application::ServiceDraft& service : draft.services) {
    for (const workbench::PortMapping& port : service.ports) {
      ports.push_back(fmt::format("{} ({})", port.published, service.name));
    }
  }
  if (!ports.empty()) text += fmt::format("On localhost: {}.\n", workbench::enumerate(ports, 10));
  if (!draft.guesses.empty())
    text += fmt::format("\nCheck these guesses:\n  {}\n", fmt::join(draft.guesses, "\n  "));
  if (!draft.left_out.empty())
    text += fmt::format("\nLeft out:\n  {}\n", fmt::join(draft.left_out, "\n  "));
  if (!draft.missing_programs.empty()) {
    text += fmt::format("\nInstall these programs, which this machine lacks: {}\n",
                        fmt::join(draft.missing_programs, ", "));
  }
  text += describe_images(draft);
  const std::string guess = guess_check(draft);
  const std::string first =
      names.empty()          ? "Name your services and your test in the file, and then run"
      : !draft.check.empty() ? "Read the file, and then run"
      : guess.empty()
          ? "Name your test as `check` in the file, and then run"
          : fmt::format("`check` runs `{}`, which is a guess. Correct it if needed, and then run",
                        guess);
  return text + fmt::format("\n{}:\n\n  {}\n\nOnce that passes, search for bugs:\n\n  {}\n", first,
                            shell_line({"bruit", "test", "--app", file}),
                            shell_line({"bruit", "hunt", "--app", file}));
}

int init_application(const std::string& given, bool uses_images) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  if (!fs::exists(given, ignored)) {
    throw std::invalid_argument(
        fmt::format("{} does not exist. Name a Compose file, a Procfile or a directory", given));
  }
  const bool is_directory = fs::is_directory(given, ignored);
  const fs::path named = "." / fs::path(given);
  const fs::path directory = is_directory ? fs::path(given) : named.parent_path();
  const std::string file = (directory / application::usual_application_file).lexically_normal();
  if (fs::exists(fs::symlink_status(file, ignored))) refuse_to_overwrite(file);
  const std::vector<fs::path> sources =
      is_directory ? find_init_sources(given) : std::vector<fs::path>{named};
  const std::string name = sources.empty() ? "" : sources.front().filename();
  application::ApplicationDraft draft{.directory = directory};
  const bool is_procfile = ascii_lower(name).find("procfile") < name.size();
  if (uses_images && (name.empty() || is_procfile)) {
    throw std::invalid_argument(
        "--images needs a Compose file, which names the images. Name one, or remove the flag");
  }
  if (!name.empty()) {
    draft = is_procfile ? application::read_procfile(sources.front())
                        : application::read_compose_files(sources, uses_images);
  }
  if (draft.check.empty() && !draft.steps) draft.expect_programs_of(guess_check(draft));
  const std::string text = to_toml(draft);
  try {
    if (text.size() > workbench::application_limit.mebibytes << 20U)
      throw std::invalid_argument("it exceeds the limit of its size");
    application::parse_application(text);
  } catch (const std::invalid_argument& error) {
    // The line is one of a draft that the user never sees.
    const auto* const in_line = dynamic_cast<const application::LineError*>(&error);
    throw std::invalid_argument(
        fmt::format("{} gives no valid application file: {}", name,
                    in_line != nullptr ? in_line->reason.what() : error.what()));
  }
  write_new_file(file, text);
  print_fitted(stdout, describe_draft(draft, file));
  return exit_valid;
}

}  // namespace

void add_init_command(CLI::App& app, int& exit_code) {
  auto* command = app.add_subcommand(
      "init", "Write a bruit.toml for your application, from a Compose file or a Procfile");
  const auto source = std::make_shared<std::string>(".");
  command
      ->add_option("source", *source,
                   "Read this Compose file or Procfile, or the one in this directory, and write "
                   "bruit.toml next to it. Default: the current directory")
      ->type_name("PATH");
  const auto uses_images = std::make_shared<bool>(false);
  command->add_flag(
      "--images", *uses_images,
      "Run each service of the Compose file in its container image, instead of with this machine's "
      "programs (experimental; see docs/workbench/images.md)");
  command->footer(
      "Without such a file, it writes a template. It never overwrites a bruit.toml. See "
      "docs/workbench/applications.md.\n"
      "Exit status: 0 the file was written, 254 it exists or the source is invalid, 255 it could "
      "not be written.");
  command->callback(
      [source, uses_images, &exit_code] { exit_code = init_application(*source, *uses_images); });
}

}  // namespace bruit::cli
