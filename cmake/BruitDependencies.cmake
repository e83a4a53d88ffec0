# How libraries are found, in an ordinary build and in a fully static one.

# From CMake 3.30 on, Boost is found through its own package files.
if(POLICY CMP0167)
  cmake_policy(SET CMP0167 NEW)
endif()

if(BRUIT_STATIC)
  set(CMAKE_FIND_LIBRARY_SUFFIXES .a)
  set(Boost_USE_STATIC_LIBS ON)
  set(OPENSSL_USE_STATIC_LIBS ON)
  add_link_options(-static)
endif()

# bruit_find_boost(RESULT): sets RESULT to whether bruit::maelstrom is built. A project that includes bruit only for
# bruit::core needs no Boost.
macro(bruit_find_boost result)
  set(${result} FALSE)
  if(BRUIT_MAELSTROM STREQUAL "AUTO" AND NOT PROJECT_IS_TOP_LEVEL AND NOT BRUIT_PROGRAMS AND NOT BRUIT_SIMULATION)
    find_package(Boost 1.81 QUIET COMPONENTS json)
    set(${result} ${Boost_FOUND})
    if(NOT Boost_FOUND)
      message(STATUS "bruit::maelstrom is not built, because Boost.JSON 1.81 or newer was not found")
    endif()
  elseif(BRUIT_MAELSTROM OR BRUIT_PROGRAMS OR BRUIT_SIMULATION)
    find_package(Boost 1.81 REQUIRED COMPONENTS json)
    set(${result} TRUE)
  endif()
endmacro()

# bruit_find_openssl(RESULT): sets RESULT to whether bruit::mesh is built. Nothing else needs OpenSSL.
macro(bruit_find_openssl result)
  set(${result} FALSE)
  if(NOT BRUIT_MESH STREQUAL "AUTO" AND BRUIT_MESH)
    find_package(OpenSSL 3.0 REQUIRED)
    set(${result} TRUE)
  elseif(BRUIT_MESH AND BRUIT_PROGRAMS)
    find_package(OpenSSL 3.0 QUIET)
    set(${result} ${OpenSSL_FOUND})
    if(NOT OpenSSL_FOUND)
      message(STATUS "bruit::mesh is not built, because OpenSSL 3.0 or newer was not found")
    endif()
  endif()
endmacro()

# Defines fmt::fmt. Debian has no static fmt library, so a static build uses the headers alone.
macro(bruit_find_fmt)
  if(BRUIT_STATIC)
    find_path(BRUIT_FMT_INCLUDE_DIR fmt/format.h REQUIRED)
    add_library(fmt::fmt INTERFACE IMPORTED)
    target_include_directories(fmt::fmt INTERFACE "${BRUIT_FMT_INCLUDE_DIR}")
    target_compile_definitions(fmt::fmt INTERFACE FMT_HEADER_ONLY)
  else()
    find_package(fmt 9 REQUIRED)
  endif()
endmacro()
