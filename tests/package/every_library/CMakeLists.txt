# A project of somebody else that uses what not every package of bruit has: the journal, and tests in virtual time.
cmake_minimum_required(VERSION 4.4)
project(every_library LANGUAGES CXX)
find_package(bruit 0.2 REQUIRED COMPONENTS core journal simulation)
add_executable(every-library every_library.cpp)
target_link_libraries(every-library PRIVATE bruit::journal bruit::simulation)
