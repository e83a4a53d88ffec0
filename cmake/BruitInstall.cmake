# cmake --install: the libraries with their CMake package and pkg-config files. See docs/embedding.md and
# docs/node-library.md.
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

set(package_folder "${CMAKE_INSTALL_LIBDIR}/cmake/bruit")

# Installs bruit_LIBRARY as bruit::LIBRARY.
function(bruit_install_library library)
  add_library(bruit::${library} ALIAS bruit_${library})
  set_target_properties(bruit_${library} PROPERTIES EXPORT_NAME ${library})
  install(TARGETS bruit_${library}
    EXPORT bruit-${library}
    ARCHIVE DESTINATION "${CMAKE_INSTALL_LIBDIR}" COMPONENT library
    FILE_SET HEADERS DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}" COMPONENT library)
  install(EXPORT bruit-${library} FILE bruit-${library}-targets.cmake NAMESPACE bruit::
    DESTINATION "${package_folder}" COMPONENT library)
endfunction()
bruit_install_library(core)
bruit_install_library(maelstrom)

configure_package_config_file("${CMAKE_CURRENT_LIST_DIR}/bruitConfig.cmake.in"
  "${PROJECT_BINARY_DIR}/bruitConfig.cmake" INSTALL_DESTINATION "${package_folder}")
write_basic_package_version_file("${PROJECT_BINARY_DIR}/bruitConfigVersion.cmake"
  COMPATIBILITY AnyNewerVersion)
install(FILES "${PROJECT_BINARY_DIR}/bruitConfig.cmake" "${PROJECT_BINARY_DIR}/bruitConfigVersion.cmake"
  DESTINATION "${package_folder}" COMPONENT library)

# From lib/pkgconfig, or lib/TRIPLET/pkgconfig, up to the prefix.
file(RELATIVE_PATH BRUIT_PC_PREFIX "/${CMAKE_INSTALL_LIBDIR}/pkgconfig" "/")
set(BRUIT_PC_PREFIX "\${pcfiledir}/${BRUIT_PC_PREFIX}")
foreach(package bruit bruit-core)
  configure_file("${CMAKE_CURRENT_LIST_DIR}/${package}.pc.in" "${PROJECT_BINARY_DIR}/${package}.pc" @ONLY)
  install(FILES "${PROJECT_BINARY_DIR}/${package}.pc" DESTINATION "${CMAKE_INSTALL_LIBDIR}/pkgconfig"
    COMPONENT library)
endforeach()
