#include "bruit/workbench/nodes/processes/foreign_program.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <optional>
#include <stdexcept>
#include <string_view>

#include "bruit/platform/files.h"

namespace bruit::workbench {
namespace {

struct Processor {
  unsigned elf_machine = 0;
  std::string_view name = "another processor";
  std::string_view in_go{};
};

struct Target {
  std::string_view system;
  std::optional<Processor> processor{};  // only for Linux

  std::string describe() const {
    return processor ? fmt::format("{} on {}", system, processor->name) : std::string(system);
  }
};

Processor processor_of(unsigned elf_machine) {
  constexpr std::array known{Processor{62, "x86-64", "amd64"}, Processor{183, "arm64", "arm64"},
                             Processor{3, "32-bit x86"}, Processor{40, "32-bit ARM"}};
  const auto found = std::ranges::find(known, elf_machine, &Processor::elf_machine);
  return found == known.end() ? Processor{} : *found;
}

std::optional<Target> target_of(const std::string& path) {
  constexpr std::size_t elf_machine_offset = 18;
  std::array<char, elf_machine_offset + 2> bytes{};
  if (!std::ifstream(path, std::ios::binary).read(bytes.data(), bytes.size())) return std::nullopt;
  const std::string_view start(bytes.data(), bytes.size());
  if (start.starts_with("\177ELF")) {
    const auto byte = [&](std::size_t at) { return static_cast<unsigned char>(start[at]); };
    return Target{"Linux",
                  processor_of(byte(elf_machine_offset) + 256U * byte(elf_machine_offset + 1))};
  }
  // A universal program of macOS starts as a class file of Java does. Then follows the number of
  // its parts, where a class file has its version, which is at least 45.
  constexpr std::string_view universal("\xca\xfe\xba\xbe\0\0\0", 7);
  constexpr unsigned char java_version_min = 45;
  if (start.starts_with("\xcf\xfa\xed\xfe") ||
      (start.starts_with(universal) &&
       static_cast<unsigned char>(start[universal.size()]) < java_version_min)) {
    return Target{"macOS"};
  }
  if (start.starts_with("MZ") && start.contains('\0')) {
    return Target{"Windows"};
  }
  return std::nullopt;
}

std::string remedy_on(const Target& own) {
  if (!own.processor || own.processor->in_go.empty()) return "Build it for this system";
  return fmt::format(
      "Build it for this system, in Go with `GOOS=linux GOARCH={} go build`. "
      "docs/workbench/mac-and-windows.md has the steps for other languages",
      own.processor->in_go);
}

// bruit may be unable to locate its own file. That must not hide why a node did not start.
std::optional<Target> own_target() {
  try {
    return target_of(platform::executable_path().string());
  } catch (const std::runtime_error&) {
    return std::nullopt;
  }
}

}  // namespace

std::string describe_foreign_program(const std::string& path) {
  const std::optional<Target> target = target_of(path);
  if (!target) return {};
  const std::optional<Target> own = own_target();
  if (!own || target->describe() == own->describe()) return {};
  return fmt::format("It is a program for {}, but bruit runs on {}. {}", target->describe(),
                     own->describe(), remedy_on(*own));
}

std::string foreign_program_words(const std::string& path) {
  const std::string text = describe_foreign_program(path);
  return text.empty() ? text : "\n  " + text;
}

}  // namespace bruit::workbench
