# What earlier releases offered and stored still works. See README.md.
find_package(Python3 COMPONENTS Interpreter)
if(Python3_FOUND)
  add_test(NAME released.flags_routes_and_keys_remain
    COMMAND "${Python3_EXECUTABLE}" -B "${CMAKE_CURRENT_SOURCE_DIR}/surface.py" $<TARGET_FILE:bruit> --check)
  set_tests_properties(released.flags_routes_and_keys_remain PROPERTIES LABELS slow TIMEOUT 600 COST 20
                       ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
  add_test(NAME released.old_names_have_the_right_values
    COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/values_test.py" $<TARGET_FILE:bruit>)
  if(TARGET bruit-agent)
    add_test(NAME released.agent_flags_settings_keys_and_metrics_remain
      COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/agent_surface.py" $<TARGET_FILE:bruit-agent> --check)
  endif()
endif()

file(GLOB checks CONFIGURE_DEPENDS "*/check.sh")
foreach(check ${checks})
  cmake_path(GET check PARENT_PATH release)
  cmake_path(GET release FILENAME version)
  add_test(NAME released.${version}.stored_data_opens COMMAND "${check}" "${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")
  set_tests_properties(released.${version}.stored_data_opens PROPERTIES LABELS slow TIMEOUT 600 SKIP_RETURN_CODE 77)

  # The sanitizer would have to be in both projects. Since 0.3.0 the headers and programs include the mesh.
  if(EXISTS "${release}/programs.tar.gz" AND NOT BRUIT_SANITIZE AND (version VERSION_LESS 0.3.0 OR TARGET bruit_mesh))
    add_test(NAME released.${version}.programs_build_and_run
      COMMAND "${CMAKE_COMMAND}" "-DRELEASE=${release}" "-DBUILD=${PROJECT_BINARY_DIR}"
              "-DWORK=${CMAKE_CURRENT_BINARY_DIR}/${version}" "-DCXX=${CMAKE_CXX_COMPILER}"
              "-DCXX_FLAGS=${CMAKE_CXX_FLAGS}" "-DGENERATOR=${CMAKE_GENERATOR}"
              -P "${CMAKE_CURRENT_SOURCE_DIR}/programs.cmake")
    set_tests_properties(released.${version}.programs_build_and_run PROPERTIES LABELS slow TIMEOUT 1800 COST 100
                         PROCESSORS 2 ENVIRONMENT CMAKE_BUILD_PARALLEL_LEVEL=1)
  endif()
endforeach()
