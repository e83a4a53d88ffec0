# Language level, warnings and sanitizers, the same for every target of the project.
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # bruit has no modules, and CMake would not unite the sources that it scans.
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

# Older compilers fail somewhere inside; say it here instead.
if(NOT DEFINED BRUIT_OLDEST_COMPILERS)  # scripts/portability/macos.sh sets it.
  set(BRUIT_OLDEST_COMPILERS "GNU 16" "Clang 22")
endif()
foreach(minimum IN LISTS BRUIT_OLDEST_COMPILERS)
  separate_arguments(minimum)
  list(GET minimum 0 compiler)
  list(GET minimum 1 version)
  if(CMAKE_CXX_COMPILER_ID STREQUAL compiler AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS version)
    message(FATAL_ERROR "bruit needs g++ 16 or clang 22, or newer. ${CMAKE_CXX_COMPILER} is "
                        "${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}; choose another with CXX=...")
  endif()
endforeach()

if(PROJECT_IS_TOP_LEVEL AND NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "Build type" FORCE)
endif()

find_program(BRUIT_CCACHE ccache)
if(BRUIT_CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  set(CMAKE_CXX_COMPILER_LAUNCHER "${BRUIT_CCACHE}")
endif()

add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wnon-virtual-dtor -Wold-style-cast
                    -Woverloaded-virtual -Wconversion -Wno-sign-conversion)
# Fused multiply-add rounds differently, so a seed would give another simulation on arm64.
add_compile_options(-ffp-contract=off)
if(BRUIT_WERROR)
  add_compile_options(-Werror)
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # g++ reports these inside the standard library and Boost when it inlines them.
  add_compile_options(-Wno-maybe-uninitialized -Wno-restrict -Wno-array-bounds
                      -Wno-stringop-overflow -Wno-stringop-overread -Wno-mismatched-new-delete)
endif()

# Also as a part of another project, whose own targets this does not reach.
if(NOT DEFINED CMAKE_UNITY_BUILD)
  set(CMAKE_UNITY_BUILD ON)
endif()
include("${CMAKE_CURRENT_LIST_DIR}/BruitUnite.cmake")

if(CMAKE_UNITY_BUILD AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # g++ collects its garbage from 128 MB on. A large unit needs much more in any case. With the larger heap, it takes a
  # tenth less time and a quarter more memory.
  cmake_host_system_information(RESULT bruit_memory_mib QUERY TOTAL_PHYSICAL_MEMORY)
  cmake_host_system_information(RESULT bruit_cores QUERY NUMBER_OF_LOGICAL_CORES)
  math(EXPR bruit_roomy_mib "3500 * ${bruit_cores}")
  if(bruit_memory_mib GREATER bruit_roomy_mib)
    add_compile_options(--param=ggc-min-heapsize=1200000)
  else()
    add_compile_options(--param=ggc-min-heapsize=450000)
  endif()
  # A type of a source's own is seen as one of a header.
  add_compile_options(-Wno-subobject-linkage)
endif()

if(BRUIT_SANITIZE)
  add_compile_options(-fsanitize=${BRUIT_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${BRUIT_SANITIZE})
  if(BRUIT_SANITIZE MATCHES thread AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    add_compile_options(-Wno-tsan)  # Boost.Asio's fences, which the sanitizer does not see
  endif()
endif()

if(BRUIT_FUZZ)
  # Coverage in the libraries as well; only the fuzz targets link libFuzzer's main().
  add_compile_options(-fsanitize=fuzzer-no-link)
endif()

# bruit_library(NAME [EXCLUDED FOLDER] [INSTALLED HEADER...]): a static library of every .cpp below the calling folder,
# apart from those below FOLDER.
#
# INSTALLED are the headers that users see, relative to src/bruit; each may include only others of them. Without,
# the library is not installed. The target all_verify_interface_header_sets compiles each installed header alone.
function(bruit_library name)
  cmake_parse_arguments(PARSE_ARGV 1 argument "" EXCLUDED INSTALLED)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*.cpp")
  if(argument_EXCLUDED)
    file(GLOB_RECURSE excluded "${CMAKE_CURRENT_SOURCE_DIR}/${argument_EXCLUDED}/*.cpp")
    list(REMOVE_ITEM sources ${excluded})
  endif()
  set(folder "${PROJECT_SOURCE_DIR}/src")
  list(TRANSFORM argument_INSTALLED PREPEND "${folder}/bruit/")
  add_library(${name} STATIC ${sources})
  target_sources(${name} PUBLIC FILE_SET HEADERS BASE_DIRS "${folder}" FILES ${argument_INSTALLED})
  target_compile_features(${name} PUBLIC cxx_std_23)
  bruit_unite(${name})
  if(argument_INSTALLED AND PROJECT_IS_TOP_LEVEL)
    set_target_properties(${name} PROPERTIES VERIFY_INTERFACE_HEADER_SETS ON)
  endif()
endfunction()
