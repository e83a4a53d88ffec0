# The programs that release 0.3.0 added or rewrote, as a project outside the tree. PROGRAMS is programs.tar.gz, unpacked.
cmake_minimum_required(VERSION 3.25)
project(release_0_3 LANGUAGES CXX)
enable_testing()

find_package(bruit 0.3 REQUIRED COMPONENTS core journal mesh)
find_package(Python3 REQUIRED COMPONENTS Interpreter)

add_executable(udp_broadcast "${PROGRAMS}/examples/embedding/udp_broadcast.cpp")
target_link_libraries(udp_broadcast PRIVATE bruit::core bruit::journal)

add_executable(chat "${PROGRAMS}/chat.cpp")
target_link_libraries(chat PRIVATE bruit::mesh)
add_test(NAME chat COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/chat_test.py" $<TARGET_FILE:chat>)
