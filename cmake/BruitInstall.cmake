# cmake --install: the libraries with their CMake package and pkg-config files. See docs/library/embedding.md and
# docs/workbench/cpp/node-library.md.
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)
include("${CMAKE_CURRENT_LIST_DIR}/BruitRuntime.cmake")

set(package_folder "${CMAKE_INSTALL_LIBDIR}/cmake/bruit")

# `programs` builds everything that `cmake --install` installs. `executables`, for ./run, omits the libraries that no
# program links.
if(BRUIT_PROGRAMS)
  add_custom_target(programs)
  add_custom_target(executables)
  add_custom_target(agent)  # It is empty if bruit-agent cannot be built.
  add_dependencies(programs executables)
  add_dependencies(executables agent)
endif()

# bruit_install_programs(TARGET...): installs the programs, and adds them to the target `executables`.
function(bruit_install_programs)
  add_dependencies(executables ${ARGN})
  install(TARGETS ${ARGN} RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}" COMPONENT programs)
  bruit_install_runtime(programs bruit ${ARGN})
endfunction()

# bruit_install_library(NAME [USES COMPONENT...] [PACKAGES "ARGUMENTS"...])
#
# Installs the target bruit_NAME as bruit::NAME, the component NAME of the CMake package. USES lists the components that
# it links. Each item of PACKAGES holds the arguments of a find_package() call that its users need.
function(bruit_install_library library)
  cmake_parse_arguments(PARSE_ARGV 1 argument "" "" "USES;PACKAGES")
  add_library(bruit::${library} ALIAS bruit_${library})
  set_target_properties(bruit_${library} PROPERTIES EXPORT_NAME ${library})
  if(BRUIT_PROGRAMS)
    add_dependencies(programs bruit_${library})
  endif()
  install(TARGETS bruit_${library}
    EXPORT bruit-${library}
    ARCHIVE DESTINATION "${CMAKE_INSTALL_LIBDIR}" COMPONENT library
    FILE_SET HEADERS DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}" COMPONENT library)
  install(EXPORT bruit-${library} FILE bruit-${library}-targets.cmake NAMESPACE bruit::
    DESTINATION "${package_folder}" COMPONENT library)

  # bruitConfig.cmake includes this file if the component is requested.
  list(TRANSFORM argument_USES REPLACE "(.+)" "include(\"\${CMAKE_CURRENT_LIST_DIR}/bruit-\\1.cmake\")\n")
  list(TRANSFORM argument_PACKAGES REPLACE "(.+)" "find_dependency(\\1)\n")
  string(JOIN "" prerequisites ${argument_USES} ${argument_PACKAGES})
  set(loader "${PROJECT_BINARY_DIR}/bruit-${library}.cmake")
  configure_file("${CMAKE_CURRENT_FUNCTION_LIST_DIR}/bruit-component.cmake.in" "${loader}" @ONLY)
  install(FILES "${loader}" DESTINATION "${package_folder}" COMPONENT library)
endfunction()

configure_package_config_file("${CMAKE_CURRENT_LIST_DIR}/bruitConfig.cmake.in"
  "${PROJECT_BINARY_DIR}/bruitConfig.cmake" INSTALL_DESTINATION "${package_folder}")
# A program written for one release works with every later one.
write_basic_package_version_file("${PROJECT_BINARY_DIR}/bruitConfigVersion.cmake"
  COMPATIBILITY AnyNewerVersion)
install(FILES "${PROJECT_BINARY_DIR}/bruitConfig.cmake" "${PROJECT_BINARY_DIR}/bruitConfigVersion.cmake"
  DESTINATION "${package_folder}" COMPONENT library)

# From lib/pkgconfig, or lib/TRIPLET/pkgconfig, up to the prefix.
file(RELATIVE_PATH BRUIT_PC_PREFIX "/${CMAKE_INSTALL_LIBDIR}/pkgconfig" "/")
set(BRUIT_PC_PREFIX "\${pcfiledir}/${BRUIT_PC_PREFIX}")
function(bruit_install_pkg_config package)
  configure_file("${CMAKE_CURRENT_FUNCTION_LIST_DIR}/${package}.pc.in" "${PROJECT_BINARY_DIR}/${package}.pc" @ONLY)
  install(FILES "${PROJECT_BINARY_DIR}/${package}.pc" DESTINATION "${CMAKE_INSTALL_LIBDIR}/pkgconfig"
    COMPONENT library)
endfunction()
bruit_install_pkg_config(bruit)
bruit_install_pkg_config(bruit-core)
