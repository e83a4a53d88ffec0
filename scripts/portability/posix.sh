#!/usr/bin/env bash
# posix.sh BUILD: switches a Linux build that has the tests to the POSIX platform module, runs the tests of real
# processes and a hunt, and switches it back. Only that module is compiled again.
set -euo pipefail

readonly build=$1
readonly workbench='Program|ChildProcess|Guardian|Descendants|LastWords|Silence|LateSilence|NodeLog'
readonly tests="^(workbench\.($workbench)\.|search\.ProcessJobsTest\.|cli\..*(BadNode|ReferenceNode|SkipWaiting)|(realtime|verdicts)\..*(Ending|EachInterrupt|TestCommand|Nemesis|Conduct))"

trap 'cmake -DBRUIT_PLATFORM=linux "$build" > /dev/null' EXIT
cmake -DBRUIT_PLATFORM=posix "$build" > /dev/null
cmake --build "$build" --target workbench_test search_test cli_test realtime_test verdicts_test
ctest --test-dir "$build" --tests-regex "$tests" --output-on-failure --no-tests=error --parallel 4
"$(dirname "$0")/hunt-finds-bug.sh" "$build/bin/bruit"
