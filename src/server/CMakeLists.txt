aerolith_library(server DEPENDS aerolith_api aerolith_wire aerolith_sysviews aerolith_session pkg_spdlog
  PCH session
  COLD backup certificate cli cluster completion decrypt demo doc first local migrate program re server sql sta ver)
aerolith_package(cli11 HEADER CLI/CLI.hpp)
aerolith_package(bson HEADER bson/bson.h SUFFIXES libbson-1.0 LIBRARIES bson-1.0)
target_link_libraries(aerolith_server PRIVATE pkg_bson pkg_cli11 pkg_pq pkg_sodium pkg_zlib)
target_compile_definitions(aerolith_server PRIVATE AEROLITH_VERSION="${PROJECT_VERSION}")

set(build_info ${CMAKE_CURRENT_BINARY_DIR}/generated/build_info.cpp)
add_custom_target(build_info BYPRODUCTS ${build_info} COMMENT "Reading the commit" VERBATIM
  COMMAND ${CMAKE_COMMAND} -DSOURCE=${CMAKE_SOURCE_DIR} -DBUILD=${AEROLITH_BUILD_NAME} -DOUT=${build_info}
          -P ${CMAKE_SOURCE_DIR}/cmake/BuildInfo.cmake)
add_library(aerolith_build_info STATIC ${build_info})
target_link_libraries(aerolith_server PRIVATE aerolith_build_info)

add_executable(aerolith main.cpp)
set_target_properties(aerolith PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
aerolith_link_layers(aerolith)
if(NOT AEROLITH_SANITIZE)  # sanitizers bring an allocator of their own
  target_link_libraries(aerolith PRIVATE pkg_jemalloc)
endif()
