# How sources are given to the compiler, so that a first build is quick. See docs/internals/building.md.

# With BRUIT_QUICK_BUILD, the options of the sources that are not hot, and of those that run once for each command. The
# two analyses of aliases take a tenth of the time of a unit at -O1.
set(bruit_quick "$<AND:$<CONFIG:Release>,$<BOOL:${BRUIT_QUICK_BUILD}>>")
set(bruit_light_options "$<${bruit_quick}:-O1>")
set(bruit_cold_options "$<${bruit_quick}:-Og>")
if(CMAKE_UNITY_BUILD AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  list(APPEND bruit_light_options "$<${bruit_quick}:-fno-tree-pta>" "$<${bruit_quick}:-fno-ipa-modref>")
endif()

# bruit_unite(TARGET [UNIT FOLDER...]): with CMAKE_UNITY_BUILD, the sources of a target are compiled as one unit. With
# UNIT, those below these folders are a unit of their own.
#
# Most of a compiler's time goes into headers and their templates, which a unit needs only once. In return a name in an
# anonymous namespace must be the only one of its kind in its unit.
#
# The sources of BRUIT_EDITED stay outside their units, so that a further edit compiles only that source.
function(bruit_unite target)
  if(ARGN)
    list(POP_FRONT ARGN unit)
    list(TRANSFORM ARGN APPEND "/*.cpp")
    file(GLOB_RECURSE sources ${ARGN})
  else()
    set(unit ${target})
    get_target_property(sources ${target} SOURCES)
  endif()
  set_source_files_properties(${sources} PROPERTIES UNITY_GROUP ${unit})
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
  foreach(edited IN LISTS BRUIT_EDITED)
    set_source_files_properties("${PROJECT_SOURCE_DIR}/${edited}" PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
  endforeach()
endfunction()

# bruit_hot(LIBRARY SOURCE...): with BRUIT_QUICK_BUILD, only these sources of the library are fully optimised, as the object
# library LIBRARY_hot. The others get -O1, which takes a third less time to compile and up to twice as long to run.
# To be called after the library has its units and what it links.
function(bruit_hot library)
  list(TRANSFORM ARGN PREPEND "${CMAKE_CURRENT_SOURCE_DIR}/" OUTPUT_VARIABLE hot)
  add_library(${library}_hot OBJECT ${hot})
  bruit_unite(${library}_hot)
  get_target_property(libraries ${library} LINK_LIBRARIES)
  target_link_libraries(${library}_hot PRIVATE ${libraries})

  get_target_property(others ${library} SOURCES)
  list(REMOVE_ITEM others ${hot})
  set_target_properties(${library} PROPERTIES SOURCES "$<TARGET_OBJECTS:${library}_hot>;${others}")
  target_compile_options(${library} PRIVATE ${bruit_light_options})
endfunction()

# bruit_optimised_first(PROGRAM): for one that has units at -Og, and simulates. Of an inline function that several units
# have the linker takes the first, so the optimised units stand before the others.
function(bruit_optimised_first program)
  foreach(library bruit_core bruit_maelstrom bruit_broadcast_node bruit_workbench_hot bruit_simulator_hot
          bruit_checkers_hot bruit_checkers bruit_workbench bruit_simulator)
    target_link_options(${program} PRIVATE "$<TARGET_OBJECTS:${library}>")
  endforeach()
endfunction()

# bruit_precompile(NAME HEADERS <header>... LIBRARIES library...): headers that are read once for many small units. A target
# that links these libraries, and has the options of the calling folder, says bruit_reuse(TARGET NAME).
#
# Only for g++ with large units: a source that is compiled by itself should show what it forgets to include. And not
# with a compiler cache, which would keep nothing.
function(bruit_precompile name)
  if(NOT CMAKE_UNITY_BUILD OR NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU" OR CMAKE_CXX_COMPILER_LAUNCHER)
    return()
  endif()
  cmake_parse_arguments(PARSE_ARGV 1 argument "" "" "HEADERS;LIBRARIES")
  file(CONFIGURE OUTPUT "${name}.cpp" CONTENT "")
  add_library(${name} OBJECT EXCLUDE_FROM_ALL "${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp")
  target_link_libraries(${name} PRIVATE ${argument_LIBRARIES})
  target_precompile_headers(${name} PRIVATE ${argument_HEADERS})
endfunction()

function(bruit_reuse target name)
  if(TARGET ${name})
    target_precompile_headers(${target} REUSE_FROM ${name})
  endif()
endfunction()
