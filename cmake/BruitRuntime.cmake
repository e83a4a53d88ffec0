# Installed programs carry the run-time libraries of a GCC that is not the system's own, because the system's are too old
# for them. So a package also works on a host without that GCC.
include(GNUInstallDirs)

# bruit_install_runtime(COMPONENT FOLDER PROGRAM...): installs those libraries as lib/FOLDER, where the programs find them.
# The programs must have their install() already.
function(bruit_install_runtime component folder)
  if(NOT LINUX OR NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU" OR BRUIT_STATIC OR BRUIT_SANITIZE OR DEFINED ENV{CONDA_PREFIX})
    return()
  endif()
  foreach(name libstdc++.so.6 libgcc_s.so.1)
    execute_process(COMMAND "${CMAKE_CXX_COMPILER}" -print-file-name=${name} OUTPUT_VARIABLE library
      OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
    file(REAL_PATH "${library}" library)
    if(library MATCHES "^(/usr)?/lib")
      return()
    endif()
    execute_process(COMMAND "${CMAKE_STRIP}" -o "${PROJECT_BINARY_DIR}/${name}.stripped" "${library}"
      COMMAND_ERROR_IS_FATAL ANY)
    install(FILES "${PROJECT_BINARY_DIR}/${name}.stripped" RENAME ${name} DESTINATION lib/${folder} COMPONENT ${component})
  endforeach()
  file(RELATIVE_PATH path "${CMAKE_INSTALL_FULL_BINDIR}" "${CMAKE_INSTALL_PREFIX}/lib/${folder}")
  set_target_properties(${ARGN} PROPERTIES INSTALL_RPATH "$ORIGIN/${path}")
  # conda-forge's GCC appends its own directory, which even INSTALL_REMOVE_ENVIRONMENT_RPATH leaves in place.
  foreach(program IN LISTS ARGN)
    install(CODE "
      cmake_path(APPEND CMAKE_INSTALL_PREFIX [[${CMAKE_INSTALL_BINDIR}]] $<TARGET_FILE_NAME:${program}> OUTPUT_VARIABLE program)
      file(RPATH_SET FILE \"\$ENV{DESTDIR}\${program}\" NEW_RPATH [[$ORIGIN/${path}]])" COMPONENT ${component})
  endforeach()
endfunction()
