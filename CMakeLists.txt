cmake_minimum_required(VERSION 3.25)
project(bruit VERSION 0.3.0 LANGUAGES CXX
        DESCRIPTION "Fault-tolerant broadcast, and a test bench for nodes in any language")

option(BRUIT_WERROR "Treat compiler warnings as errors" OFF)
option(BRUIT_FUZZ "Build the fuzz targets (needs clang)" OFF)
option(BRUIT_BENCH "Build the benchmarks" ${PROJECT_IS_TOP_LEVEL})
option(BRUIT_PROGRAMS "Build the command and the nodes, not only the libraries core and maelstrom" ${PROJECT_IS_TOP_LEVEL})
option(BRUIT_SIMULATION "Build bruit::simulation, for tests of nodes, in another project" OFF)
option(BRUIT_JOURNAL "Build bruit::journal, for programs that embed the core, in another project" OFF)
set(BRUIT_SANITIZE "" CACHE STRING "Sanitizers to build with, for example address,undefined")

list(APPEND CMAKE_MODULE_PATH "${CMAKE_CURRENT_SOURCE_DIR}/cmake")
include(BruitCompiler)
include(BruitEmbed)

find_package(Threads REQUIRED)
find_package(Boost 1.81 REQUIRED COMPONENTS json)

# Each part is one library. The order here is the order in which they may depend on each other.
add_subdirectory(src/bruit/core)
add_subdirectory(src/bruit/maelstrom)
include(BruitInstall)
if(BRUIT_PROGRAMS OR BRUIT_JOURNAL OR BRUIT_SIMULATION)
  add_subdirectory(src/bruit/platform)
endif()
if(BRUIT_PROGRAMS OR BRUIT_JOURNAL)
  add_subdirectory(src/bruit/journal)
  bruit_install_library(journal)
endif()
if(BRUIT_PROGRAMS OR BRUIT_SIMULATION)
  find_package(fmt REQUIRED)
  find_package(ZLIB REQUIRED)
  add_subdirectory(src/bruit/workbench)
  add_subdirectory(src/bruit/simulation)
  bruit_install_library(simulation)
endif()

# As a part of another project (FetchContent, add_subdirectory), and for package managers, bruit is these libraries.
if(NOT BRUIT_PROGRAMS)
  return()
endif()

include(CTest)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")
find_package(CLI11 REQUIRED)

add_subdirectory(src/bruit/cli)  # ninja keeps this order, and the longer unit should not be the last
add_subdirectory(src/bruit/serve)
add_subdirectory(src/bruit/playground)
add_subdirectory(nodes)

add_subdirectory(examples)

# What ./run needs: the command and the programs that it starts.
get_property(node_programs DIRECTORY nodes PROPERTY BUILDSYSTEM_TARGETS)
add_custom_target(programs)
add_dependencies(programs bruit ${node_programs})
install(TARGETS bruit ${node_programs} RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}" COMPONENT programs)
include(BruitPackages)

add_subdirectory(docs)

include(BruitTestPackages)
if(BUILD_TESTING)
  add_subdirectory(tests)
endif()
if(BRUIT_BENCH)
  add_subdirectory(bench EXCLUDE_FROM_ALL)
endif()
if(BRUIT_FUZZ)
  add_subdirectory(fuzz)
endif()
