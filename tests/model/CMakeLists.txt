# One test for each quick configuration of the models. The tests are skipped if Spin is missing.
set(lines "")
foreach(module anti_entropy keys)
  set(configurations "${PROJECT_SOURCE_DIR}/src/bruit/core/${module}/model/configurations.txt")
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${configurations}")
  file(STRINGS "${configurations}" quick REGEX "^[a-z-]+ +[a-z]+ +quick ")
  list(APPEND lines ${quick})
endforeach()
foreach(line IN LISTS lines)
  string(REGEX MATCH "^[a-z-]+" name "${line}")
  add_test(NAME model.${name} COMMAND "${PROJECT_SOURCE_DIR}/scripts/check-model" "^${name}$")
  set_tests_properties(model.${name} PROPERTIES LABELS slow TIMEOUT 600 ENVIRONMENT BRUIT_INSTALL=no
                       SKIP_REGULAR_EXPRESSION "Spin [0-9.]+ or newer was not found")
endforeach()
