# How libraries are found, in an ordinary build and in a fully static one.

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

# Defines bruit_image_libraries if libarchive, zstd and OpenSSL's libcrypto are found. A search starts the command for
# each test, and the shared libarchive loads a dozen further libraries. So they are linked statically where that works,
# which takes only the code for tar, gzip, zstd and SHA-256.
function(bruit_find_image_libraries)
  include(CheckCXXSourceCompiles)
  find_path(BRUIT_ARCHIVE_INCLUDE_DIR archive.h)
  find_path(BRUIT_CRYPTO_INCLUDE_DIR openssl/sha.h)
  set(CMAKE_REQUIRED_INCLUDES "${BRUIT_ARCHIVE_INCLUDE_DIR}" "${BRUIT_CRYPTO_INCLUDE_DIR}")
  set(CMAKE_REQUIRED_QUIET ON)
  foreach(kind STATIC ANY)
    set(CMAKE_REQUIRED_LIBRARIES "")
    foreach(name archive zstd crypto)
      if(kind STREQUAL STATIC)
        find_library(BRUIT_${kind}_${name} lib${name}.a)
      else()
        find_library(BRUIT_${kind}_${name} ${name})
      endif()
      list(APPEND CMAKE_REQUIRED_LIBRARIES "${BRUIT_${kind}_${name}}")
    endforeach()
    if("${CMAKE_REQUIRED_INCLUDES};${CMAKE_REQUIRED_LIBRARIES}" MATCHES NOTFOUND)
      continue()
    endif()
    list(APPEND CMAKE_REQUIRED_LIBRARIES ZLIB::ZLIB)
    check_cxx_source_compiles([[
      #define OPENSSL_SUPPRESS_DEPRECATED
      #include <archive.h>
      #include <openssl/sha.h>
      int main() {
        archive* const reader = archive_read_new();
        return archive_read_support_format_tar(reader) + archive_read_support_filter_gzip(reader) +
               archive_read_support_filter_zstd(reader) + SHA256_Init(nullptr);
      }]] BRUIT_LINKS_${kind}_IMAGE_LIBRARIES)
    if(BRUIT_LINKS_${kind}_IMAGE_LIBRARIES)
      add_library(bruit_image_libraries INTERFACE IMPORTED GLOBAL)
      target_include_directories(bruit_image_libraries INTERFACE ${CMAKE_REQUIRED_INCLUDES})
      target_link_libraries(bruit_image_libraries INTERFACE ${CMAKE_REQUIRED_LIBRARIES})
      return()
    endif()
  endforeach()
  if(BRUIT_STATIC)
    message(FATAL_ERROR "A static build needs the static libraries of libarchive, zstd and OpenSSL")
  endif()
  message(STATUS "bruit cannot run images, because libarchive, zstd or OpenSSL was not found")
endfunction()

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
