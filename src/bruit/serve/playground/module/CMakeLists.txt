# The simulator as a WebAssembly module: a project of its own, since a CMake build has one compiler.
# The target `playground` of the main build configures and builds it.
cmake_minimum_required(VERSION 4.4)
project(bruit_playground LANGUAGES CXX)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_FLAGS_RELEASE -DNDEBUG)  # clang gives what is linked with -O to wasm-opt, and Debian's is too old

# The rooms that a simulation of broadcasts takes, without what needs threads, files and the checkers
# of other workloads.
get_filename_component(source ../../.. ABSOLUTE)
file(GLOB_RECURSE core CONFIGURE_DEPENDS "${source}/core/*.cpp")
file(GLOB rooms CONFIGURE_DEPENDS
  "${source}/basics/*.cpp" "${source}/workbench/options/*.cpp" "${source}/checkers/history/*.cpp"
  "${source}/workbench/network/*.cpp" "${source}/workbench/faults/*.cpp" "${source}/workbench/nodes/*.cpp"
  "${source}/workbench/engine/*.cpp" "${source}/workbench/warnings/*.cpp" "${source}/workbench/trace/*.cpp"
  "${source}/workbench/record/*.cpp" "${source}/workbench/judge/*.cpp")
file(GLOB_RECURSE invariants CONFIGURE_DEPENDS "${source}/simulator/invariants/*.cpp")
list(FILTER rooms EXCLUDE REGEX
  "/(library_host|file_hashes|lines|parallel|store|run_settings|compressed_input|txn_.*|trace_detection|trace_reader|trace_writer|body_writer|packet_printer|timed_log|headline|stale_cause|record_file|sandbox_request|input_file|suggestion)\\.cpp$")
list(FILTER rooms EXCLUDE REGEX "/judge/(application_.*|segment_.*|service_rules|fault_story|disk_events)\\.cpp$")
add_executable(bruit ${core} ${rooms} ${invariants}
  module.cpp members.cpp workloads.cpp boost_json.cpp "${source}/simulator/members/cluster_options.cpp"
  "${source}/maelstrom/numbers/decimal.cpp" "${source}/maelstrom/errors.cpp" "${source}/maelstrom/json.cpp"
  "${source}/maelstrom/numbers/long_exponents.cpp" "${source}/maelstrom/message.cpp" "${source}/maelstrom/services.cpp"
  "${source}/serve/frontier.cpp" "${source}/serve/live_request.cpp" "${source}/serve/live_run.cpp"
  "${source}/serve/own_faults.cpp"
  "${source}/simulator/simulation.cpp" "${source}/simulator/time_needed.cpp"
  "${source}/simulator/in_process_host.cpp" "${source}/simulator/sweep/lower_bound.cpp"
  "${source}/checkers/reasons.cpp" "${source}/checkers/availability.cpp"
  "${source}/checkers/validity.cpp" "${source}/checkers/stats.cpp" "${source}/checkers/set/set_full.cpp"
  "${source}/checkers/set/set_reasons.cpp" "${source}/checkers/set/mistaken_kind.cpp"
  "${source}/checkers/objects/echo.cpp" "${source}/checkers/objects/unique_ids.cpp"
  "${source}/workbench/warnings/programs/client_calls.cpp"
  "${source}/workbench/workloads/challenge.cpp"
  "${source}/workbench/workloads/broadcast.cpp" "${source}/workbench/workloads/workload_rules.cpp")
set_target_properties(bruit PROPERTIES SUFFIX .wasm UNITY_BUILD ON)
include("${source}/../../cmake/BruitUnite.cmake")
bruit_unite(bruit)
bruit_unite(bruit core "${source}/core")
bruit_unite(bruit invariants "${source}/simulator/invariants")
set_source_files_properties(boost_json.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
target_include_directories(bruit PRIVATE "${source}/..")
target_compile_definitions(bruit PRIVATE FMT_HEADER_ONLY BOOST_JSON_STATIC_LINK BOOST_JSON_NO_LIB
                           BOOST_NO_CXX11_HDR_MUTEX BOOST_SYSTEM_DISABLE_THREADS _WASI_EMULATED_SIGNAL)
target_compile_options(bruit PRIVATE -Oz -fexceptions -ffunction-sections)
target_link_options(bruit PRIVATE -Wno-unused-command-line-argument -mexec-model=reactor -Wl,--gc-sections -Wl,--strip-all
                    -Wl,--compress-relocations -Wl,-z,stack-size=1048576)
