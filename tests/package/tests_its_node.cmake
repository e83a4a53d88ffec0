# The example of docs/workbench/cpp/testing-nodes.md builds against the installed libraries, and passes its tests.
cmake_minimum_required(VERSION 4.4)
include("${CMAKE_CURRENT_LIST_DIR}/outside_project.cmake")

run("${CMAKE_COMMAND}" --install "${BUILD}" --prefix "${prefix}" --component library)
run("${CMAKE_COMMAND}" -G "${GENERATOR}" -S "${SOURCE}/examples/tested_node" -B "${WORK}/tested_node"
    "-DCMAKE_PREFIX_PATH=${prefix}" "-DCMAKE_CXX_COMPILER=${CXX}" ${plain} -DCMAKE_CXX_FLAGS_DEBUG=-Og)  # it runs 1,000 seeds
run("${CMAKE_COMMAND}" --build "${WORK}/tested_node")
run("${CMAKE_CTEST_COMMAND}" --test-dir "${WORK}/tested_node" --output-on-failure)
