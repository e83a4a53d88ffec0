# Fuzz targets: one per parser of outside bytes. See README.md.

# bruit_fuzz(NAME LIBRARY...): NAME_fuzz.cpp, with its corpus in corpus/NAME.
function(bruit_fuzz name)
  add_executable(${name}_fuzz ${name}_fuzz.cpp)
  target_link_libraries(${name}_fuzz PRIVATE ${ARGN})
  target_link_options(${name}_fuzz PRIVATE -fsanitize=fuzzer)
  target_include_directories(${name}_fuzz PRIVATE ${PROJECT_SOURCE_DIR})
endfunction()

bruit_fuzz(message bruit_maelstrom)
bruit_fuzz(rounds bruit_core)
bruit_fuzz(binary_codec bruit_core)
bruit_fuzz(keys bruit_core)
target_include_directories(keys_fuzz PRIVATE ${PROJECT_SOURCE_DIR}/tests)
bruit_fuzz(broadcast bruit_broadcast_node)
bruit_fuzz(edn bruit_workbench)
bruit_fuzz(history bruit_workbench)
bruit_fuzz(latency_matrix bruit_workbench)
bruit_fuzz(latency_replay bruit_workbench)
bruit_fuzz(scenario bruit_workbench)
bruit_fuzz(sweep_part bruit_workbench)
bruit_fuzz(finding bruit_workbench)
bruit_fuzz(hunt_part bruit_workbench)
bruit_fuzz(workload bruit_workbench)
bruit_fuzz(serve bruit_serve)
bruit_fuzz(trace bruit_workbench)
bruit_fuzz(txn_history bruit_workbench)
bruit_fuzz(kafka bruit_workbench)
bruit_fuzz(resp bruit_agent_protocol)
bruit_fuzz(journal bruit_journal)
bruit_fuzz(key_rows bruit_journal)
if(TARGET bruit_mesh)
  bruit_fuzz(mesh_frames bruit_mesh)
endif()

# The language of the protocol's transcripts is part of the tests; its corpus is the transcripts.
set(tests_of_core ${PROJECT_SOURCE_DIR}/tests/core/transcript)
bruit_fuzz(transcript bruit_cli_shared bruit_core fmt::fmt)
target_sources(transcript_fuzz PRIVATE
  ${tests_of_core}/describe.cpp ${tests_of_core}/journal.cpp ${tests_of_core}/network.cpp
  ${tests_of_core}/runner.cpp ${tests_of_core}/script.cpp)
target_include_directories(transcript_fuzz PRIVATE ${PROJECT_SOURCE_DIR}/tests)
