# Configures bruit as a part of another project, with FetchContent. Only ./check --exhaustive also builds it.
cmake_minimum_required(VERSION 4.4)
include("${CMAKE_CURRENT_LIST_DIR}/outside_project.cmake")

# From a git URL, bruit::core needs only a compiler. The repository holds the working tree, with uncommitted changes.
find_program(GIT git)
if(GIT)
  set(repository "${WORK}/repository")
  file(COPY "${SOURCE}/CMakeLists.txt" "${SOURCE}/cmake" "${SOURCE}/src" DESTINATION "${repository}")
  run("${GIT}" init --quiet --initial-branch=main "${repository}")
  run("${GIT}" -C "${repository}" add .)
  run("${GIT}" -C "${repository}" -c user.name=test -c user.email=test@localhost -c commit.gpgsign=false
      commit --quiet --message=test)
  set(origin "-DBRUIT_URL=file://${repository}")
else()
  message(STATUS "git was not found, so FetchContent from a URL was not tested")
  set(origin "-DFETCHCONTENT_SOURCE_DIR_BRUIT=${SOURCE}" -DBRUIT_URL=unused)
endif()
set(disabled Boost fmt ZLIB SQLite3 OpenSSL CLI11 Threads)
list(TRANSFORM disabled REPLACE "(.+)" "-DCMAKE_DISABLE_FIND_PACKAGE_\\1=ON")
run("${CMAKE_COMMAND}" -G "${GENERATOR}" -S "${SOURCE}/tests/package/fetched_core" -B "${WORK}/fetched_core"
    ${origin} "-DCMAKE_CXX_COMPILER=${CXX}" ${disabled})
if(DEFINED ENV{BRUIT_EXHAUSTIVE})
  run("${CMAKE_COMMAND}" --build "${WORK}/fetched_core")
  run("${WORK}/fetched_core/core-alone")
endif()

# With Boost, the same project also gets bruit::maelstrom from the sources. The core is not compiled again.
run("${CMAKE_COMMAND}" "-UCMAKE_DISABLE_FIND_PACKAGE_*" -DWITH_NODE=ON "${WORK}/fetched_core")
if(DEFINED ENV{BRUIT_EXHAUSTIVE})
  run("${CMAKE_COMMAND}" --build "${WORK}/fetched_core" --target echo)
  check_echo("${WORK}/fetched_core/echo")
endif()
