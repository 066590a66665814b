cmake_minimum_required(VERSION 3.25)
project(aerolith VERSION 0.1.0 LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS ON)  # statement expressions (TRY) and __int128
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

# CI runs on Debian 12. Newer library headers add warnings, which must not stop a build elsewhere.
cmake_host_system_information(RESULT distribution QUERY DISTRIB_VERSION_CODENAME)
string(COMPARE EQUAL "${distribution}" bookworm is_tested_distribution)
option(AEROLITH_WERROR "Treat warnings as errors" ${is_tested_distribution})
option(AEROLITH_FUZZ "Build the libFuzzer targets (clang only)" OFF)
option(AEROLITH_COVERAGE "Count executed lines, for gcov" OFF)
set(AEROLITH_BUILD_NAME custom CACHE STRING "The build type that `aerolith version` reports")

include(cmake/Toolchain.cmake)
include(cmake/Packages.cmake)
include(cmake/PrecompiledHeaders.cmake)
include(cmake/UnityBatches.cmake)
include(cmake/AerolithLibrary.cmake)
include(cmake/Antlr.cmake)
include(cmake/PostgresFacts.cmake)
include(cmake/Protobuf.cmake)

enable_testing()
# Lowest layer first: a folder links only folders above it in this list (tests/tidy checks the includes).
foreach(folder common runtime security types parser functions catalog extensions storage cluster txn jobs
               planner executor ddl portal backup copy plpgsql monitoring replication session features sysviews wire api server)
  if(EXISTS ${CMAKE_SOURCE_DIR}/src/${folder}/CMakeLists.txt)
    add_subdirectory(src/${folder})
  endif()
endforeach()
add_subdirectory(tests)
include(cmake/Profile.cmake)
