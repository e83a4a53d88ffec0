# The broadcast between machines. It is the only library that needs OpenSSL.
bruit_library(bruit_mesh INSTALLED
  mesh.h
  mesh/batch.h
  mesh/executor.h
  mesh/key_value.h
  mesh/mesh.h
  mesh/options.h
  mesh/status.h)
target_link_libraries(bruit_mesh PUBLIC bruit_journal Boost::headers OpenSSL::SSL OpenSSL::Crypto Threads::Threads)
target_compile_options(bruit_mesh PRIVATE $<${bruit_quick}:-O1>)  # The time goes into the core, TLS and the kernel.
