# The programs that release 0.2.0 added, as a project outside the tree. PROGRAMS is programs.tar.gz, unpacked.
cmake_minimum_required(VERSION 3.25)
project(release_0_2 LANGUAGES CXX)
enable_testing()

find_package(bruit 0.2 REQUIRED COMPONENTS core journal maelstrom simulation)
find_package(GTest REQUIRED)

foreach(example echo counter_4 kafka_5b txn_6c tested_node/notes)
  cmake_path(GET example STEM name)
  add_executable(${name} "${PROGRAMS}/examples/${example}.cpp")
  target_link_libraries(${name} PRIVATE bruit::maelstrom)
endforeach()

# The tests that run many seeds are only compiled.
add_executable(notes_test "${PROGRAMS}/examples/tested_node/notes_test.cpp")
target_link_libraries(notes_test PRIVATE bruit::simulation GTest::gtest_main)
add_test(NAME notes COMMAND notes_test --gtest_filter=Notes.AreEverywhereSoonAfterAPartition)

add_executable(udp_broadcast "${PROGRAMS}/examples/embedding/udp_broadcast.cpp")
target_link_libraries(udp_broadcast PRIVATE bruit::core bruit::journal)

add_executable(embedder "${PROGRAMS}/embedder.cpp")
target_link_libraries(embedder PRIVATE bruit::core)
add_test(NAME embedder
  COMMAND sh -c [["$0" | diff - "$1"]] $<TARGET_FILE:embedder> "${CMAKE_CURRENT_SOURCE_DIR}/expected/embedder")
