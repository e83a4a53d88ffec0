# A broadcast node as a program. It only parses flags, which is not worth optimising.
add_compile_options(${bruit_light_options})

file(GLOB sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*.cpp")
add_library(bruit_node_program STATIC ${sources})
bruit_unite(bruit_node_program)
target_link_libraries(bruit_node_program PUBLIC bruit_flag_parsers bruit_journal bruit_broadcast_node)
