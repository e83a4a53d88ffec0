# What earlier releases have stored still opens. See README.md.
find_package(Python3 COMPONENTS Interpreter)
if(Python3_FOUND)
  add_test(NAME released.sweep_parts_keep_their_figures
    COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/sweep_parts_test.py" $<TARGET_FILE:bruit>)
endif()

file(GLOB versions RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" CONFIGURE_DEPENDS "*.*.*")
foreach(version ${versions})
  add_test(NAME released.${version}.stored_data_opens
    COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/check.sh" "${CMAKE_RUNTIME_OUTPUT_DIRECTORY}" ${version})
  set_tests_properties(released.${version}.stored_data_opens PROPERTIES LABELS slow TIMEOUT 600 SKIP_RETURN_CODE 77)
endforeach()
