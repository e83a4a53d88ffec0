# One test for each quick configuration of the kernel's model. The tests are skipped if Spin is missing.
set(configurations "${PROJECT_SOURCE_DIR}/src/bruit/core/anti_entropy/model/configurations.txt")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${configurations}")
file(STRINGS "${configurations}" lines REGEX "^[a-z-]+ +[a-z]+ +quick ")
foreach(line IN LISTS lines)
  string(REGEX MATCH "^[a-z-]+" name "${line}")
  add_test(NAME model.${name} COMMAND "${PROJECT_SOURCE_DIR}/scripts/check-model" "^${name}$")
  set_tests_properties(model.${name} PROPERTIES LABELS slow TIMEOUT 600 ENVIRONMENT BRUIT_INSTALL=no
                       SKIP_REGULAR_EXPRESSION "Spin [0-9.]+ or newer was not found")
endforeach()
