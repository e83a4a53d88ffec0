# Programs in virtual time. Each test is skipped, with the reason, where the sandbox does not work.
find_program(BRUIT_VIRTUAL_TIME_PYTHON NAMES python3 HINTS /usr/bin DOC "The Python of the tests of virtual time")
if(NOT BRUIT_VIRTUAL_TIME_PYTHON)
  return()
endif()
add_executable(raft ../wrong_nodes/raft.cpp)
foreach(suite languages limits faults hunt raft skipped_work stale_cause diagnosis sockets)
  add_test(NAME virtual_time.${suite} COMMAND "${BRUIT_VIRTUAL_TIME_PYTHON}" -m unittest -v ${suite}_test
           WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}")
  set_tests_properties(virtual_time.${suite} PROPERTIES LABELS slow TIMEOUT 900 PROCESSORS 2 COST 20
                       ENVIRONMENT "BRUIT=$<TARGET_FILE:bruit>;CXX=${CMAKE_CXX_COMPILER};PYTHONDONTWRITEBYTECODE=1")
endforeach()

if(BRUIT_PLATFORM STREQUAL "linux" AND BRUIT_TARGETS_X86_64)
  add_executable(run_in_sandbox run_in_sandbox.cpp)
  target_include_directories(run_in_sandbox PRIVATE "${PROJECT_SOURCE_DIR}/src")
  target_link_libraries(run_in_sandbox PRIVATE bruit_workbench)
  set_target_properties(run_in_sandbox PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}")
  add_test(NAME virtual_time.calls COMMAND "${BRUIT_VIRTUAL_TIME_PYTHON}" -m unittest -v calls_test
           WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}")
  set_tests_properties(virtual_time.calls PROPERTIES LABELS slow TIMEOUT 900 ENVIRONMENT
    "BRUIT=$<TARGET_FILE:bruit>;RUN_IN_SANDBOX=$<TARGET_FILE:run_in_sandbox>;PYTHONDONTWRITEBYTECODE=1")
endif()
