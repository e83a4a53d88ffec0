# A project of its own, to begin with: a node and its tests, against an installed bruit.
cmake_minimum_required(VERSION 4.4)
project(notes LANGUAGES CXX)

find_package(bruit 0.2 REQUIRED COMPONENTS simulation)
find_package(GTest REQUIRED)

add_executable(notes notes.cpp)
target_link_libraries(notes PRIVATE bruit::maelstrom)

enable_testing()
add_executable(notes_test notes_test.cpp)
target_link_libraries(notes_test PRIVATE bruit::simulation GTest::gtest_main)
add_test(NAME notes COMMAND notes_test)
