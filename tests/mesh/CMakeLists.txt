# Tests of bruit::mesh on loopback. They need none of the workbench.
file(GLOB sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*_test.cpp")
add_executable(mesh_test ${sources})
target_link_libraries(mesh_test PRIVATE bruit_mesh GTest::gmock GTest::gtest_main ${CMAKE_DL_LIBS})
target_include_directories(mesh_test PRIVATE "${PROJECT_SOURCE_DIR}/tests")
gtest_discover_tests(mesh_test TEST_PREFIX "mesh." DISCOVERY_TIMEOUT 60 PROPERTIES TIMEOUT 300)

# The process that tests/mesh/mesh_chaos.py and bench/mesh_wan.py drive.
add_executable(mesh-member member.cpp)
target_link_libraries(mesh-member PRIVATE bruit_mesh)

find_package(Python3 COMPONENTS Interpreter)
if(Python3_FOUND)
  add_test(NAME mesh.processes_lose_nothing_under_faults
    COMMAND "${Python3_EXECUTABLE}" -B "${PROJECT_SOURCE_DIR}/tests/mesh/mesh_chaos.py" $<TARGET_FILE:mesh-member> --seconds 10)
  set_tests_properties(mesh.processes_lose_nothing_under_faults PROPERTIES LABELS slow TIMEOUT 600 COST 25)
endif()
if(Python3_FOUND AND NOT BRUIT_SANITIZE)
  add_test(NAME mesh.the_documented_program_runs_against_the_installed_package
    COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/package/package_test.py" "${PROJECT_SOURCE_DIR}"
            "${PROJECT_BINARY_DIR}" "${CMAKE_COMMAND}" "${CMAKE_CXX_COMPILER}")
  # CMake's default generator needs make, which the set-up does not install.
  set_tests_properties(mesh.the_documented_program_runs_against_the_installed_package PROPERTIES LABELS slow TIMEOUT 600
    ENVIRONMENT "CMAKE_GENERATOR=${CMAKE_GENERATOR}")
endif()
