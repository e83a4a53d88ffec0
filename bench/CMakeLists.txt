# Benchmarks. Each prints what it measured; none is a test. They are built on demand: all by the target `benchmarks`.
set(CMAKE_UNITY_BUILD OFF)  # programs of one source
find_package(benchmark REQUIRED)

add_executable(codec_bench codec_bench.cpp)
target_link_libraries(codec_bench PRIVATE bruit_maelstrom benchmark::benchmark)

# cmake --build build/release --target bench_json builds it and runs it.
add_executable(json_bench json_bench.cpp)
target_link_libraries(json_bench PRIVATE bruit_maelstrom benchmark::benchmark)
add_custom_target(bench_json COMMAND json_bench --benchmark_counters_tabular=true USES_TERMINAL)

add_executable(node_bench node_bench.cpp pipes.cpp)
target_link_libraries(node_bench PRIVATE fmt::fmt)
target_compile_definitions(node_bench PRIVATE BRUIT_BIN_DIR="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")
add_dependencies(node_bench programs echo)

# cmake --build build/release --target bench_node_library builds both and runs them.
add_custom_target(bench_node_library
  COMMAND node_bench
  COMMAND codec_bench --benchmark_counters_tabular=true
  USES_TERMINAL)

# cmake --build build/release --target bench_rounds builds it and runs it.
add_executable(rounds_bench rounds_bench.cpp)
target_link_libraries(rounds_bench PRIVATE bruit_broadcast_node benchmark::benchmark)
add_custom_target(bench_rounds COMMAND rounds_bench --benchmark_min_time=2 USES_TERMINAL)

# cmake --build build/release --target bench_set_full builds it and runs it.
add_executable(set_full_bench set_full_bench.cpp)
target_link_libraries(set_full_bench PRIVATE bruit_workbench fmt::fmt)
add_custom_target(bench_set_full COMMAND set_full_bench USES_TERMINAL)

# cmake --build build/release --target bench_simulator builds it and runs it.
add_executable(simulator_bench simulator_bench.cpp)
target_link_libraries(simulator_bench PRIVATE bruit_workbench fmt::fmt)
add_custom_target(bench_simulator COMMAND simulator_bench USES_TERMINAL)

# cmake --build build/release --target bench_report builds it and runs it.
add_executable(report_bench report_bench.cpp)
target_link_libraries(report_bench PRIVATE bruit_workbench fmt::fmt)
add_custom_target(bench_report COMMAND report_bench USES_TERMINAL)

# cmake --build build/release --target bench_linearizability builds it and runs it.
add_executable(linearizability_bench linearizability_bench.cpp)
target_link_libraries(linearizability_bench PRIVATE bruit_workbench fmt::fmt)
add_custom_target(bench_linearizability COMMAND linearizability_bench USES_TERMINAL)

# Virtual time against real processes: 25 minutes. By hand, as it takes options.
add_executable(bench_reality bench_reality.cpp)
target_link_libraries(bench_reality PRIVATE bruit_workbench CLI11::CLI11 Boost::json fmt::fmt)
target_compile_definitions(bench_reality PRIVATE BRUIT_BIN_DIR="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")
target_compile_options(bench_reality PRIVATE $<$<CONFIG:Release>:-Og>)  # it only starts runs, and CLI11 is large
add_dependencies(bench_reality programs)

add_executable(slow_host slow_host.cpp)
target_link_libraries(slow_host PRIVATE bruit_workbench fmt::fmt)

# cmake --build build/release --target bench_workbench_speed builds it and runs it.
add_executable(relay-node relay_node.cpp)
target_link_libraries(relay-node PRIVATE bruit_maelstrom)
add_executable(workbench_speed workbench_speed.cpp)
target_link_libraries(workbench_speed PRIVATE Boost::json fmt::fmt)
target_compile_definitions(workbench_speed PRIVATE BRUIT_BIN_DIR="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")
add_dependencies(workbench_speed bruit echo relay-node)
add_custom_target(bench_workbench_speed COMMAND workbench_speed USES_TERMINAL)

# cmake --build build/release --target spread prints what nodes of many kinds cost, in five minutes.
add_executable(slow-node slow_node.cpp)
add_executable(chatty-node chatty_node.cpp)
foreach(node slow-node chatty-node)
  target_link_libraries(${node} PRIVATE bruit_maelstrom)
  target_include_directories(${node} PRIVATE "${PROJECT_SOURCE_DIR}")
endforeach()
add_custom_target(spread
  COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/spread.sh" "${CMAKE_RUNTIME_OUTPUT_DIRECTORY}"
  DEPENDS programs examples slow-node chatty-node VERBATIM USES_TERMINAL)

# cmake --build build/release --target bench_txn builds it and runs it.
add_executable(txn_bench txn_bench.cpp)
target_link_libraries(txn_bench PRIVATE bruit_workbench fmt::fmt)
add_custom_target(bench_txn COMMAND txn_bench USES_TERMINAL)

# The same of the checker of logs (kafka).
add_executable(kafka_bench kafka_bench.cpp)
target_link_libraries(kafka_bench PRIVATE bruit_workbench fmt::fmt)
add_custom_target(bench_kafka COMMAND kafka_bench USES_TERMINAL)

# cmake --build build/release --target bench_journal builds it and runs it, on the disk of the build.
add_executable(journal_bench journal_bench.cpp pipes.cpp)
target_link_libraries(journal_bench PRIVATE bruit_journal fmt::fmt)
target_compile_definitions(journal_bench PRIVATE BRUIT_BIN_DIR="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")
add_dependencies(journal_bench programs)
add_custom_target(bench_journal COMMAND journal_bench USES_TERMINAL)

# cmake --build build/release --target bench_journal_week builds it and runs it, for some minutes.
add_executable(journal_week journal_week.cpp)
target_link_libraries(journal_week PRIVATE bruit_journal)
add_custom_target(bench_journal_week COMMAND journal_week USES_TERMINAL)

add_custom_target(benchmarks)
get_property(targets DIRECTORY PROPERTY BUILDSYSTEM_TARGETS)
foreach(target ${targets})
  get_target_property(type ${target} TYPE)
  if(type STREQUAL EXECUTABLE)
    add_dependencies(benchmarks ${target})
  endif()
endforeach()
