# The generated tables and pictures of the manual. They need only the programs that ./run builds.

# cmake --build build/release --target pictures draws the pictures of docs/broadcast/rounds.md again, from runs of the simulator.
find_package(Python3 COMPONENTS Interpreter)
if(Python3_FOUND)
  add_custom_target(pictures
    COMMAND "${Python3_EXECUTABLE}" pictures.py $<TARGET_FILE:bruit> "${PROJECT_SOURCE_DIR}/docs/pictures"
    WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}"
    VERBATIM USES_TERMINAL)

  # Each of these targets rewrites its section of docs/benchmarks.md. The plots need gnuplot.
  foreach(section frontier batch-timeout faults)
    add_custom_target(${section}
      COMMAND "${Python3_EXECUTABLE}" measure.py ${section} --bin $<TARGET_FILE_DIR:bruit>
      WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}"
      VERBATIM USES_TERMINAL)
    add_dependencies(${section} bruit)
  endforeach()
endif()

# cmake --build build/release --target reference makes build/release/reference/: the headers that are installed, and these
# pages, for any static host. Needs doxygen.
set(public_headers "")
foreach(library core maelstrom simulation journal mesh)
  if(NOT TARGET bruit_${library})
    continue()
  endif()
  get_target_property(headers bruit_${library} HEADER_SET)
  list(APPEND public_headers ${headers})
endforeach()
list(JOIN public_headers " " public_headers)
file(CONFIGURE OUTPUT Doxyfile @ONLY CONTENT
"@INCLUDE = ${CMAKE_CURRENT_SOURCE_DIR}/Doxyfile
INPUT = ${public_headers} docs
OUTPUT_DIRECTORY = ${PROJECT_BINARY_DIR}/reference
")
add_custom_target(reference
  COMMAND doxygen "${CMAKE_CURRENT_BINARY_DIR}/Doxyfile"
  COMMENT "The reference: ${PROJECT_BINARY_DIR}/reference"
  WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}" VERBATIM USES_TERMINAL)
