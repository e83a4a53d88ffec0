# The solutions of Gossip Glomers. See README.md.

add_custom_target(challenges)

# All five run `rounds`, each with the latency budget of its challenge.
foreach(challenge 3a 3b 3c 3d 3e)
  add_executable(broadcast-${challenge} broadcast/rounds/broadcast_${challenge}.cpp)
  target_link_libraries(broadcast-${challenge} PRIVATE bruit_node_program)
  list(APPEND broadcast_solutions broadcast-${challenge})
endforeach()

# The others need only the installed node library, and each is a few lines on top of the same headers.
add_compile_options(${bruit_cold_options})
bruit_precompile(node_headers HEADERS <bruit/maelstrom.h> LIBRARIES bruit_maelstrom)

# bruit_solution(PROGRAM SOURCE)
function(bruit_solution program source)
  add_executable(${program} ${source})
  target_link_libraries(${program} PRIVATE bruit_maelstrom)
  # The linker keeps the first copy of an inline function, so the optimised objects come first.
  target_link_options(${program} PRIVATE "$<TARGET_OBJECTS:bruit_maelstrom>")
  # ./run builds only this one, and precompiling the headers for one source would cost more than it saves.
  if(NOT program STREQUAL classic-broadcast)
    bruit_reuse(${program} node_headers)
  endif()
  add_dependencies(challenges ${program})
endfunction()

bruit_solution(echo echo/echo.cpp)
bruit_solution(unique-ids unique_ids/unique_ids.cpp)
foreach(challenge 3a 3b 3c)
  bruit_solution(simple-broadcast-${challenge} broadcast/steps/broadcast_${challenge}.cpp)
endforeach()
bruit_solution(classic-broadcast broadcast/classic_broadcast.cpp)
bruit_solution(counter-4 counter/counter_4.cpp)
foreach(challenge 5a 5b 5c)
  bruit_solution(kafka-${challenge} kafka/kafka_${challenge}.cpp)
endforeach()
foreach(challenge 6a 6c)
  bruit_solution(txn-${challenge} transactions/txn_${challenge}.cpp)
endforeach()

add_custom_target(maelstrom_nodes)  # for ./run nodes
add_dependencies(maelstrom_nodes classic-broadcast ${broadcast_solutions})
add_dependencies(challenges maelstrom_nodes)
bruit_install_programs(classic-broadcast ${broadcast_solutions})
