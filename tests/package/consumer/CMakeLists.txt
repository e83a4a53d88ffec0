# A project of somebody else that uses bruit's node library.
cmake_minimum_required(VERSION 4.4)
project(consumer LANGUAGES CXX)

set(BRUIT_REQUESTED_VERSION 0.2 CACHE STRING "The release of bruit that this project was written for")
find_package(bruit ${BRUIT_REQUESTED_VERSION} REQUIRED)

add_executable(echo echo.cpp)
target_link_libraries(echo PRIVATE bruit::maelstrom)
