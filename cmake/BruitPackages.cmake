# cpack in the build folder makes bruit_*.deb (the command) and libbruit-dev_*.deb (the node library), and an
# archive of both for other systems. docs/install.md says what is where.
include(GNUInstallDirs)

# Written by the command itself after each link (src/bruit/cli/CMakeLists.txt).
set(reference "${CMAKE_BINARY_DIR}/share")
install(FILES "${reference}/man/man1/bruit.1" DESTINATION "${CMAKE_INSTALL_MANDIR}/man1" COMPONENT programs)
install(FILES "${reference}/bruit.bash" RENAME bruit COMPONENT programs
  DESTINATION "${CMAKE_INSTALL_DATADIR}/bash-completion/completions")
install(FILES "${reference}/_bruit" COMPONENT programs
  DESTINATION "${CMAKE_INSTALL_DATADIR}/zsh/vendor-completions")
# Messages name these by their paths in the source tree (src/bruit/cli/command_line.cpp).
install(DIRECTORY challenges docs examples DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/bruit" COMPONENT programs
  USE_SOURCE_PERMISSIONS REGEX "/(store|__pycache__|\\.pytest_cache|node_modules|test-results)$" EXCLUDE)
install(FILES README.md CHANGELOG.md DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/bruit" COMPONENT programs)
install(FILES src/bruit/cli/package/apparmor-profile DESTINATION "${CMAKE_INSTALL_DATADIR}/bruit" COMPONENT programs)
install(FILES LICENSE RENAME copyright DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/bruit" COMPONENT programs)
install(FILES LICENSE RENAME copyright DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/libbruit-dev" COMPONENT library)

# install_licences(COMPONENT PACKAGE DEPENDENCY...): the package contains these dependencies, so their notices must
# accompany it. Debian's files are copied where they exist.
function(install_licences component package)
  foreach(dependency IN LISTS ARGN)
    install(FILES "/usr/share/doc/${dependency}/copyright" RENAME ${dependency} OPTIONAL COMPONENT ${component}
      DESTINATION "${CMAKE_INSTALL_DATADIR}/doc/${package}/licenses")
  endforeach()
endfunction()
install_licences(programs bruit libarchive-dev libcli11-dev libjs-chart.js libssl-dev libtomlplusplus-dev libxxhash-dev
  libstdc++6 libyaml-cpp-dev libzstd-dev)
install_licences(library libbruit-dev libjs-chart.js libxxhash-dev)
if(TARGET bruit-agent)
  install_licences(agent bruit-agent libcli11-dev libstdc++6 libtomlplusplus-dev libxxhash-dev)
endif()

set(CPACK_PACKAGE_VENDOR "the bruit authors")
set(CPACK_PACKAGE_CONTACT "the bruit authors <bruit@localhost>" CACHE STRING "Who maintains the packages")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "${PROJECT_DESCRIPTION}")
set(CPACK_RESOURCE_FILE_LICENSE "${PROJECT_SOURCE_DIR}/LICENSE")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_COMPONENTS_ALL programs library)
set(CPACK_GENERATOR DEB TGZ CACHE STRING "What cpack makes")
set(CPACK_VERBATIM_VARIABLES ON)

set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_RELEASE 1)
set(CPACK_DEBIAN_PROGRAMS_PACKAGE_NAME bruit)
set(CPACK_DEBIAN_PROGRAMS_PACKAGE_SECTION devel)
set(CPACK_DEBIAN_PROGRAMS_PACKAGE_SHLIBDEPS ON)
set(scripts "${PROJECT_SOURCE_DIR}/src/bruit/cli/package")
set(CPACK_DEBIAN_PROGRAMS_PACKAGE_CONTROL_EXTRA "${scripts}/postinst" "${scripts}/prerm")
set(CPACK_COMPONENT_PROGRAMS_DESCRIPTION "Test nodes of distributed systems
Does the job of Maelstrom, Jepsen's workbench, as one native program: real node
processes in any language, latencies, partitions, checkers, and reports that say
why. Simulates clusters in virtual time, too.")
set(CPACK_DEBIAN_LIBRARY_PACKAGE_NAME libbruit-dev)
set(CPACK_DEBIAN_LIBRARY_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_LIBRARY_PACKAGE_DEPENDS
  "libboost1.81-dev | libboost1.83-dev, libboost-json1.81-dev | libboost-json1.83-dev")
# For bruit::simulation the first two, for bruit::journal the last.
set(CPACK_DEBIAN_LIBRARY_PACKAGE_RECOMMENDS "libfmt-dev, zlib1g-dev, libsqlite3-dev")
set(CPACK_COMPONENT_LIBRARY_DESCRIPTION "C++ library for nodes that speak Maelstrom's protocol
Handlers, typed messages, calls with a timeout, clients of the services, and a
simulation that runs a cluster of one's own nodes in virtual time. Fault-tolerant
broadcast for other programs, with a journal on disk.")
if(TARGET bruit-agent)
  list(APPEND CPACK_COMPONENTS_ALL agent)
  set(CPACK_DEBIAN_AGENT_PACKAGE_NAME bruit-agent)
  set(CPACK_DEBIAN_AGENT_PACKAGE_SECTION net)
  set(CPACK_DEBIAN_AGENT_PACKAGE_SHLIBDEPS ON)
  set(CPACK_DEBIAN_AGENT_PACKAGE_DEPENDS "passwd, procps")  # useradd, and kill for the unit's reload
  set(CPACK_DEBIAN_AGENT_PACKAGE_RECOMMENDS redis-tools)
  set(scripts "${PROJECT_SOURCE_DIR}/src/bruit/agent/package")
  set(CPACK_DEBIAN_AGENT_PACKAGE_CONTROL_EXTRA "${scripts}/postinst" "${scripts}/prerm")
  set(CPACK_COMPONENT_AGENT_DESCRIPTION "Reliable broadcast between hosts, without a broker
One daemon per host, used from a shell or from any Redis client. Every agent
gets every value, or reports a gap, and holds every shared key.")
endif()
include(CPack)
