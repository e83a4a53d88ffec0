# The programs that release 0.4.0 added or rewrote, as a project outside the tree. PROGRAMS is programs.tar.gz, unpacked.
cmake_minimum_required(VERSION 3.25)
project(release_0_4 LANGUAGES CXX)
enable_testing()

find_package(bruit 0.4 REQUIRED COMPONENTS core journal mesh)

add_executable(udp_broadcast "${PROGRAMS}/examples/embedding/udp_broadcast.cpp")
target_link_libraries(udp_broadcast PRIVATE bruit::core bruit::journal)

# It uses the keys, batches, spaces and subscriber counts of the mesh, and the keys of a journal.
add_executable(keys "${PROGRAMS}/keys.cpp")
target_link_libraries(keys PRIVATE bruit::journal bruit::mesh)
add_test(NAME keys COMMAND keys)
set_tests_properties(keys PROPERTIES TIMEOUT 120)
