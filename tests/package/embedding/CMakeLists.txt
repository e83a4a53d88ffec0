# A project of somebody else that embeds bruit's core, and has none of what the node library needs. The journal is a part
# of its own: who does without needs no SQLite.
cmake_minimum_required(VERSION 4.4)
project(embedding LANGUAGES CXX)
find_package(bruit 0.2 REQUIRED COMPONENTS core)
add_executable(core-alone core_alone.cpp)
target_link_libraries(core-alone PRIVATE bruit::core)

find_package(bruit 0.2 REQUIRED COMPONENTS core journal)
add_executable(udp-broadcast "${EXAMPLES}/embedding/udp_broadcast.cpp")
target_link_libraries(udp-broadcast PRIVATE bruit::core bruit::journal)
