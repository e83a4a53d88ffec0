# A node's log on disk. A library of its own, so that nobody else needs SQLite.
find_package(SQLite3 3.37 REQUIRED)
bruit_library(bruit_journal INSTALLED
  journal/data_directory.h
  journal/journal_file.h
  journal/journal_folder.h
  journal/journal_writer.h
  journal/transaction.h)
target_sources(bruit_journal PRIVATE $<TARGET_OBJECTS:bruit_platform>)
target_link_libraries(bruit_journal PUBLIC bruit_core Threads::Threads SQLite3::SQLite3)

# xxHash is used as a header only, so users of the installed library do not need it.
find_path(BRUIT_XXHASH_INCLUDE_DIR xxhash.h)
if(NOT BRUIT_XXHASH_INCLUDE_DIR)
  message(FATAL_ERROR "xxhash.h was not found. Install xxHash 0.8 or newer (Debian: libxxhash-dev), "
                      "or set BRUIT_XXHASH_INCLUDE_DIR.")
endif()
target_include_directories(bruit_journal SYSTEM PRIVATE "${BRUIT_XXHASH_INCLUDE_DIR}")
