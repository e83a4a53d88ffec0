# The programs that Maelstrom (or `bruit test --bin`) starts.

# The broadcast challenges: all five run `rounds`, each with the budget of its challenge.
foreach(challenge 3a 3b 3c 3d 3e)
  add_executable(broadcast-${challenge} broadcast_${challenge}.cpp)
  target_link_libraries(broadcast-${challenge} PRIVATE bruit_cli_shared)
endforeach()
