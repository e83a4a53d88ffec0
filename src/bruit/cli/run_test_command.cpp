#include "bruit/cli/run_test_command.h"

#include <CLI/Error.hpp>
#include <cstdio>
#include <exception>
#include <iostream>
#include <memory>
#include <stdexcept>
#include <string>
#include <utility>

#include "bruit/application/file/application_file.h"
#include "bruit/basics/say.h"
#include "bruit/cli/application_flags.h"
#include "bruit/cli/flags/fault_flags.h"
#include "bruit/cli/flags/socket_flags.h"
#include "bruit/cli/interrupt.h"
#include "bruit/cli/output/exit_codes.h"
#include "bruit/cli/output/run_report.h"
#include "bruit/workbench/record/record_file.h"
#include "bruit/workbench/runs/test_run.h"

namespace bruit::cli {
namespace {

// The reply must have a line of its own, whatever a tool has written to stdout before.
void reply_to_search(const std::string& line) { workbench::say_to(stdout, "\n{}", line); }

int reply_with_error(const std::exception& error, int status) {
  workbench::say("bruit: {}\n", error.what());
  reply_to_search(workbench::to_error_reply(error.what()));
  return status;
}

int run_and_reply(const workbench::TestRequest& request) {
  const workbench::TestOptions test = options_of_request(request);
  const workbench::Program program(test.environment.application ? "/bin/sh" : request.path,
                                   request.arguments);
  const workbench::TestRun run =
      run_test(test, program, request.store, {}, &heed_interrupts(),
               {.command_line = request.command_line, .completes_record = true});
  if (!run.store_error.empty()) {
    workbench::say("bruit: {}; some files of this run are missing\n", run.store_error);
  }
  reply_to_search(to_complete_json(run.record));
  return exit_code_of(run);
}

}  // namespace

workbench::TestOptions options_of_request(const workbench::TestRequest& request) {
  workbench::TestOptions test = request.options;
  const bool has_application = test.load.workload == workbench::Workload::application;
  if (has_application) {
    auto application = std::make_shared<workbench::Application>(
        application::read_application(request.path, request.cache));
    application->flags = request.application;
    application->keeps_files_if_passed = false;
    apply_application(std::move(application), test);
  }
  if (!request.schedule.empty()) apply_schedule_of_search(request.schedule, test);
  check_faults_of_servers(test);
  if (has_application) finish_application_test(test);
  return test;
}

int run_requested_test() {
  try {
    std::string line;
    std::getline(std::cin, line);
    return run_and_reply(workbench::parse_test_request(line));
  } catch (const CLI::ParseError& error) {
    return reply_with_error(error, exit_bad_arguments);
  } catch (const std::invalid_argument& error) {
    return reply_with_error(error, exit_bad_arguments);
  } catch (const std::exception& error) {
    return reply_with_error(error, exit_crash);
  }
}

}  // namespace bruit::cli
