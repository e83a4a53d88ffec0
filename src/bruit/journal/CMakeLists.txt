# A node's log on disk. A library of its own, so that nobody else needs SQLite.
find_package(SQLite3 REQUIRED)
bruit_library(bruit_journal INSTALLED
  journal/journal_file.h
  journal/journal_folder.h
  journal/journal_writer.h)
target_sources(bruit_journal PRIVATE $<TARGET_OBJECTS:bruit_platform>)
target_link_libraries(bruit_journal PUBLIC bruit_core Threads::Threads SQLite::SQLite3)
