# The libraries and the generated data of this extension. Included by src/extensions/CMakeLists.txt.
aerolith_package(geos HEADER geos_c.h LIBRARIES geos_c)
aerolith_package(proj HEADER proj.h LIBRARIES proj)
aerolith_package(protozero HEADER protozero/pbf_writer.hpp)

add_executable(list_systems ${CMAKE_CURRENT_LIST_DIR}/libraries/list_systems.cc)
target_link_libraries(list_systems PRIVATE pkg_proj)
set(systems ${CMAKE_CURRENT_BINARY_DIR}/generated/postgis_systems.cpp)
file(MAKE_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/generated)
add_custom_command(OUTPUT ${systems} COMMAND list_systems ${systems} DEPENDS list_systems VERBATIM
  COMMENT "Listing the reference systems of PROJ")
add_library(postgis_systems STATIC ${systems})

target_link_libraries(aerolith_extensions PRIVATE postgis_systems pkg_geos pkg_proj pkg_protozero LibXml2::LibXml2)
