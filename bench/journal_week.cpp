// Runs the schedule of journal_week.h and prints the sizes by day.
//
//     journal_week [DIRECTORY [DAYS [MINUTES_PER_DAY [SEED]]]]
//
// The journals are in DIRECTORY while it runs. It exits with status 1 if a claim does not hold.
#include "journal_week.h"

#include <sys/resource.h>
#include <unistd.h>

#include <exception>
#include <iomanip>
#include <iostream>

namespace {

std::uint64_t peak_memory_kb() {
  rusage usage{};
  ::getrusage(RUSAGE_SELF, &usage);
#ifdef __APPLE__
  usage.ru_maxrss /= 1024;  // macOS counts bytes
#endif
  return static_cast<std::uint64_t>(usage.ru_maxrss);
}

template <typename... Cells>
void print_row(const Cells&... cells) {
  ((std::cout << std::setw(12) << cells), ...) << std::endl;
}

}  // namespace

int main(int argc, char** argv) {
  const std::filesystem::path directory =
      std::filesystem::path(argc > 1 ? argv[1] : ".") / ("week-" + std::to_string(::getpid()));
  int status = 0;
  try {
    bruit::bench::JournalWeek::Options options{.directory = directory};
    if (argc > 2) options.days = std::max(3, std::stoi(argv[2]));
    if (argc > 3) options.day = std::chrono::minutes(std::max(24, std::stoi(argv[3])));
    if (argc > 4) options.seed = std::stoull(argv[4]);
    print_row("day", "values", "gaps", "log kB", "origins", "file kB", "WAL kB", "message B",
              "mean B", "process kB");
    options.on_day = [number = 0](const bruit::bench::Day& day) mutable {
      print_row(++number, day.values, day.gaps, day.log_bytes / 1000, day.origins,
                day.file_bytes / 1000, day.wal_bytes / 1000, day.message_bytes,
                day.sent_bytes / day.messages, peak_memory_kb());
    };
    bruit::bench::JournalWeek(options).run();
    std::cout << "Every value was delivered once or lies in a gap, short cuts caused no gap, and "
                 "the sizes levelled off but for the origins' rows.\n";
  } catch (const std::exception& error) {
    std::cerr << "journal_week: " << error.what() << "\n";
    status = 1;
  }
  std::filesystem::remove_all(directory);
  return status;
}
