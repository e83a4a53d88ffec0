# Tables and pictures of these pages, made again by the programs. They need nothing that ./run does not build.
# A table that is there stays until the new one is whole.

# cmake --build build/release --target frontier draws docs/frontier.svg and its table again: what each
# strategy costs on the load of challenges 3d and 3e against how late its last value is. Needs gnuplot.
add_custom_target(frontier
  COMMAND bruit sweep --challenge 3d --strategy flood,reliable-flood,tree,batched-tree,rounds
          --flush-interval 25ms,50ms,100ms,150ms,200ms,250ms,300ms,350ms
          --max-latency 105ms,250ms,300ms,400ms,500ms,600ms,800ms,1s,1.5s,2s --median-latency 10s
          --seeds 0..9 --lower-bound --plot frontier.svg > "${CMAKE_CURRENT_BINARY_DIR}/frontier.txt"
  COMMAND "${CMAKE_COMMAND}" -E copy "${CMAKE_CURRENT_BINARY_DIR}/frontier.txt" .
  WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}"
  VERBATIM USES_TERMINAL)

# cmake --build build/release --target batch-timeout does the same for docs/batch-timeout.svg: how stable
# latency grows with the flush interval of batched-tree, with the lines that fit. docs/benchmarks.md explains.
add_custom_target(batch-timeout
  COMMAND bruit sweep --challenge 3e --strategy batched-tree --flush-interval 50ms,100ms,...,1s
          --start-spread 0s,5s --seeds 0..99 --fit flush-interval
          --plot batch-timeout.svg --x flush-interval --y stable_max_ms > "${CMAKE_CURRENT_BINARY_DIR}/batch-timeout.txt"
  COMMAND "${CMAKE_COMMAND}" -E copy "${CMAKE_CURRENT_BINARY_DIR}/batch-timeout.txt" .
  WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}"
  VERBATIM USES_TERMINAL)

# cmake --build build/release --target faults makes docs/faults.txt again: what rounds costs under every
# fault, 300 seeds each. Some five minutes on two cores.
add_custom_target(faults
  COMMAND "${PROJECT_SOURCE_DIR}/bench/faults.sh" $<TARGET_FILE:bruit> > "${CMAKE_CURRENT_BINARY_DIR}/faults.txt"
  COMMAND "${CMAKE_COMMAND}" -E copy "${CMAKE_CURRENT_BINARY_DIR}/faults.txt" .
  WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}"
  VERBATIM USES_TERMINAL)

# cmake --build build/release --target pictures draws the pictures of docs/pictures.md again, from runs of the simulator.
find_package(Python3 COMPONENTS Interpreter)
if(Python3_FOUND)
  add_custom_target(pictures
    COMMAND "${Python3_EXECUTABLE}" pictures.py $<TARGET_FILE:bruit> pictures
    WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}"
    VERBATIM USES_TERMINAL)
endif()

# cmake --build build/release --target reference makes build/release/reference/: the headers that are installed, and these
# pages, for any static host. Needs doxygen.
set(public_headers "")
foreach(library core maelstrom simulation journal)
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
