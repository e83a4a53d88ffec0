# A project that fetches bruit from a git URL for bruit::core alone, and sets no build type. WITH_NODE adds a
# program that uses the node library.
cmake_minimum_required(VERSION 4.4)
project(fetched_core LANGUAGES CXX)
set(own_build_type "${CMAKE_BUILD_TYPE}")

include(FetchContent)
FetchContent_Declare(bruit GIT_REPOSITORY "${BRUIT_URL}" GIT_TAG main)
FetchContent_MakeAvailable(bruit)
if(NOT "${CMAKE_BUILD_TYPE}" STREQUAL "${own_build_type}")
  message(FATAL_ERROR "bruit changed the build type to ${CMAKE_BUILD_TYPE}")
endif()

add_executable(core-alone ../embedding/core_alone.cpp)
target_link_libraries(core-alone PRIVATE bruit::core)

if(WITH_NODE)
  add_executable(echo ../consumer/echo.cpp)
  target_link_libraries(echo PRIVATE bruit::maelstrom)
endif()
