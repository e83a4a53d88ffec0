# Installs the libraries, and builds projects against them with CMake's package and with pkg-config. The example of
# docs/library/embedding.md needs no package but bruit's own.
cmake_minimum_required(VERSION 4.4)
include("${CMAKE_CURRENT_LIST_DIR}/outside_project.cmake")

# The workbench finds nothing wrong with the program.
function(test_echo program)
  run("${BUILD}/bin/bruit" test -w echo --bin "${program}" --node-count 1 --time-limit 2 --rate 50
      --availability total --store "${WORK}/store")
endfunction()

set(consumer "${SOURCE}/tests/package/consumer")
run("${CMAKE_COMMAND}" --install "${BUILD}" --prefix "${prefix}" --component library)

run("${CMAKE_COMMAND}" -G "${GENERATOR}" -S "${consumer}" -B "${WORK}/package"
    "-DCMAKE_PREFIX_PATH=${prefix}" "-DCMAKE_CXX_COMPILER=${CXX}" ${plain})
run("${CMAKE_COMMAND}" --build "${WORK}/package")
check_echo("${WORK}/package/echo")
test_echo("${WORK}/package/echo")

# Every earlier release is accepted, and no later one.
foreach(version 0.1 0.3)
  run("${CMAKE_COMMAND}" "-DBRUIT_REQUESTED_VERSION=${version}" "${WORK}/package")
  run("${CMAKE_COMMAND}" --build "${WORK}/package")
  check_echo("${WORK}/package/echo")
endforeach()
execute_process(COMMAND "${CMAKE_COMMAND}" -DBRUIT_REQUESTED_VERSION=99 "${WORK}/package" OUTPUT_QUIET ERROR_VARIABLE error)
if(NOT error MATCHES "requested[ \n]+version[ \n]+\"99\"")
  message(FATAL_ERROR "find_package(bruit 99) was not refused for its version:\n${error}")
endif()

# The installed command has its reference nodes with it.
run("${CMAKE_COMMAND}" --install "${BUILD}" --prefix "${prefix}" --component programs)
run("${CMAKE_COMMAND}" -E chdir "${WORK}" "${prefix}/bin/bruit" challenge 1)
foreach(solution classic-broadcast broadcast-3a)
  run("${CMAKE_COMMAND}" -E chdir "${WORK}" "${prefix}/bin/bruit" test --bin "${prefix}/bin/${solution}" --node-count 1
      --time-limit 1 --rate 50 --recovery 0 --seed 1)
endforeach()

run("${CMAKE_COMMAND}" -G "${GENERATOR}" -S "${SOURCE}/tests/package/every_library" -B "${WORK}/every_library"
    "-DCMAKE_PREFIX_PATH=${prefix}" "-DCMAKE_CXX_COMPILER=${CXX}" ${plain})
run("${CMAKE_COMMAND}" --build "${WORK}/every_library")
run("${CMAKE_COMMAND}" -E chdir "${WORK}" "${WORK}/every_library/every-library")

# What is installed needs nothing that is not. (That each header compiles alone is another test.)
file(GLOB_RECURSE headers RELATIVE "${prefix}/include" "${prefix}/include/*.h")
list(TRANSFORM headers REPLACE "(.+)" "#include \"\\1\"\n")
string(JOIN "" all ${headers})
file(WRITE "${WORK}/all.cpp" "${all}")
run("${CXX}" -std=c++23 -fsyntax-only "-I${prefix}/include" "${WORK}/all.cpp")

run("${CMAKE_COMMAND}" -G "${GENERATOR}" -S "${SOURCE}/tests/package/embedding" -B "${WORK}/embedding"
    "-DCMAKE_PREFIX_PATH=${prefix}" "-DCMAKE_CXX_COMPILER=${CXX}" ${plain}
    "-DEXAMPLES=${SOURCE}/examples" -DCMAKE_DISABLE_FIND_PACKAGE_Boost=ON)
run("${CMAKE_COMMAND}" --build "${WORK}/embedding")
run("${WORK}/embedding/core-alone")
execute_process(COMMAND "${WORK}/embedding/udp-broadcast" --journal "${WORK}/n0.journal" 0 600 400 127.0.0.1:0
                INPUT_FILE "${consumer}/values.txt" OUTPUT_VARIABLE output RESULT_VARIABLE result)
if(NOT result EQUAL 0 OR NOT output STREQUAL "n0 #0: one\nn0 #1: two\n")
  message(FATAL_ERROR "udp-broadcast ended with ${result} and said:\n${output}")
endif()

find_program(PKG_CONFIG NAMES pkg-config pkgconf)
if(PKG_CONFIG)
  file(GLOB_RECURSE pc "${prefix}/bruit.pc")
  get_filename_component(folder "${pc}" DIRECTORY)
  set(ENV{PKG_CONFIG_PATH} "${folder}")
  execute_process(COMMAND "${PKG_CONFIG}" --cflags --libs bruit OUTPUT_VARIABLE flags
                  OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  separate_arguments(flags UNIX_COMMAND "${flags}")
  run("${CXX}" "${consumer}/echo.cpp" -o "${WORK}/echo-pkg-config" ${flags})
  execute_process(COMMAND "${PKG_CONFIG}" --cflags --libs bruit-core OUTPUT_VARIABLE flags
                  OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  separate_arguments(flags UNIX_COMMAND "${flags}")
  run("${CXX}" "${SOURCE}/tests/package/embedding/core_alone.cpp" -o "${WORK}/core-pkg-config" ${flags})
  check_echo("${WORK}/echo-pkg-config")
else()
  message(STATUS "no pkg-config here: that way was not tested")
endif()
