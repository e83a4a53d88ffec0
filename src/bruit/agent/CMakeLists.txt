# The daemon and its clients. It links the mesh, and nothing of the workbench or of cli/.
foreach(part protocol client server)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/${part}/*.cpp")
  add_library(bruit_agent_${part} STATIC ${sources})
  bruit_unite(bruit_agent_${part})
endforeach()
target_include_directories(bruit_agent_protocol PUBLIC "${PROJECT_SOURCE_DIR}/src")
target_link_libraries(bruit_agent_protocol PUBLIC fmt::fmt PRIVATE Boost::headers)
target_link_libraries(bruit_agent_client PUBLIC bruit_agent_protocol PRIVATE bruit_terminal Boost::json OpenSSL::Crypto)
target_compile_options(bruit_agent_client PRIVATE ${bruit_light_options})
target_link_libraries(bruit_agent_server PUBLIC bruit_agent_protocol bruit_mesh)
target_compile_definitions(bruit_agent_server PUBLIC BRUIT_VERSION="${PROJECT_VERSION}")

file(GLOB sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/program/*.cpp")
add_executable(bruit-agent ${sources})
bruit_unite(bruit-agent)
# CLI11 and toml++ are slow to optimise, and run once.
target_compile_options(bruit-agent PRIVATE ${bruit_cold_options})
# The linker keeps the first copy of an inline function, so the optimised objects come first.
foreach(library bruit_agent_server bruit_agent_protocol bruit_core bruit_journal bruit_mesh)
  target_link_options(bruit-agent PRIVATE "$<TARGET_OBJECTS:${library}>")
endforeach()
target_include_directories(bruit-agent SYSTEM PRIVATE "${BRUIT_TOML_INCLUDE_DIR}")
target_link_libraries(bruit-agent PRIVATE bruit_agent_client bruit_agent_server bruit_terminal)

# With glibc's allocator, a sync of the keys takes about 30 % more CPU time. The libraries choose no allocator. A
# sanitizer brings its own, and Debian has no static mimalloc.
if(CMAKE_SYSTEM_NAME STREQUAL "Linux" AND NOT BRUIT_SANITIZE AND NOT BRUIT_STATIC)
  find_package(mimalloc QUIET)
endif()
if(TARGET mimalloc)
  target_link_libraries(bruit-agent PRIVATE mimalloc)
  target_compile_definitions(bruit-agent PRIVATE BRUIT_HAS_MIMALLOC)
else()
  message(STATUS "bruit-agent uses the system's allocator instead of mimalloc")
endif()

add_dependencies(agent bruit-agent)
install(TARGETS bruit-agent RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}" COMPONENT agent)
bruit_install_runtime(agent bruit-agent bruit-agent)
add_subdirectory(package)
