# A project of somebody else that uses bruit's node library. With BRUIT_SOURCE it takes the sources
# instead of the installed package.
cmake_minimum_required(VERSION 3.25)
project(consumer LANGUAGES CXX)

set(BRUIT_REQUESTED_VERSION 0.2 CACHE STRING "The release of bruit that this project was written for")
if(BRUIT_SOURCE)
  include(FetchContent)
  FetchContent_Declare(bruit SOURCE_DIR "${BRUIT_SOURCE}")
  FetchContent_MakeAvailable(bruit)
else()
  find_package(bruit ${BRUIT_REQUESTED_VERSION} REQUIRED)
endif()

add_executable(echo echo.cpp)
target_link_libraries(echo PRIVATE bruit::maelstrom)
