aerolith_library(server DEPENDS aerolith_wire aerolith_sysviews aerolith_session pkg_spdlog)
aerolith_package(cli11 HEADER CLI/CLI.hpp)
# For the subcommands that ask a running node, and for tests.
aerolith_package(pq HEADER libpq-fe.h SUFFIXES postgresql LIBRARIES pq)
target_link_libraries(aerolith_server PRIVATE pkg_cli11 pkg_pq)
target_compile_definitions(aerolith_server PRIVATE AEROLITH_VERSION="${PROJECT_VERSION}")

# The console is one page in the program.
file(READ http/console.html console_page)
file(CONFIGURE OUTPUT generated/console_page.inc CONTENT "R\"page(@console_page@)page\"\n" @ONLY)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS http/console.html)
target_include_directories(aerolith_server PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/generated)

add_executable(aerolith main.cpp)
set_target_properties(aerolith PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})

# What is packaged and measured: the same objects, with a RocksDB that does not check its assertions. Tests are better off with them.
set(packaged ${CMAKE_BINARY_DIR}/packaged)
add_custom_command(OUTPUT ${packaged}/librocksdb.a COMMAND ${CMAKE_SOURCE_DIR}/packaging/rocksdb.sh ${packaged}/librocksdb.a
                   DEPENDS ${CMAKE_SOURCE_DIR}/packaging/rocksdb.sh ${AEROLITH_LIB_rocksdb} USES_TERMINAL
                   COMMENT "Building RocksDB from Debian's source, once: some minutes")
add_custom_target(packaged_rocksdb DEPENDS ${packaged}/librocksdb.a)
add_executable(packaged_aerolith EXCLUDE_FROM_ALL main.cpp)
add_dependencies(packaged_aerolith packaged_rocksdb)
set_target_properties(packaged_aerolith PROPERTIES OUTPUT_NAME aerolith RUNTIME_OUTPUT_DIRECTORY ${packaged}
                      ROCKSDB_ARCHIVE ${packaged}/librocksdb.a)

foreach(program aerolith packaged_aerolith)
  target_link_libraries(${program} PRIVATE aerolith_server)
  if(NOT AEROLITH_SANITIZE)  # sanitizers bring an allocator of their own
    target_link_libraries(${program} PRIVATE pkg_jemalloc)
  endif()
endforeach()
