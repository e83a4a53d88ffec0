# Helpers for the tests that build a project outside the tree. Each test empties WORK, and runs as:
#
#     cmake -DBUILD=... -DSOURCE=... -DWORK=... -DCXX=... -DGENERATOR=... -P TEST.cmake

function(run)
  execute_process(COMMAND ${ARGN} RESULT_VARIABLE result OUTPUT_VARIABLE output ERROR_VARIABLE output)
  if(NOT result EQUAL 0)
    list(JOIN ARGN " " command)
    message(FATAL_ERROR "${command}\nended with ${result}:\n${output}")
  endif()
endfunction()

# Gives the program two lines and compares what it says.
function(check_echo program)
  file(WRITE "${WORK}/in" [[
{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}
{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":2,"echo":[1.0,"x"]}}
]])
  set(expected [[
{"src":"n1","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}
{"src":"n1","dest":"c1","body":{"type":"echo_ok","echo":[1.0,"x"],"in_reply_to":2}}
]])
  execute_process(COMMAND "${program}" INPUT_FILE "${WORK}/in" OUTPUT_VARIABLE output RESULT_VARIABLE result)
  if(NOT result EQUAL 0 OR NOT output STREQUAL expected)
    message(FATAL_ERROR "${program} ended with ${result} and said:\n${output}")
  endif()
endfunction()

# Nobody debugs these programs, and nobody waits for them to compute.
set(plain -DCMAKE_BUILD_TYPE=Debug -DCMAKE_CXX_FLAGS_DEBUG=-O0)

file(REMOVE_RECURSE "${WORK}")
set(prefix "${WORK}/prefix")
