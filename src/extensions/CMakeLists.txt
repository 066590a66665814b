aerolith_library(extensions DEPENDS aerolith_catalog pkg_crypt pkg_murmurhash pkg_zlib OpenSSL::Crypto
  PCH functions
  SPLIT_AT postgis/ postgis/functions/ postgis/functions/g postgis/functions/op postgis/i spi/
  SEPARATE vector/code_distances.cpp pgrouting/pgrouting.cpp)
include(postgis/postgis.cmake)
aerolith_multiversioned(vector/code_distances.cpp)
target_link_libraries(aerolith_extensions PRIVATE postgresql_facts)

# list.cpp defines the functions that the two extension_points.h headers declare, so a program that links
# aerolith_functions or aerolith_catalog needs this library too. CMake repeats static libraries that form a cycle.
target_link_libraries(aerolith_functions INTERFACE $<LINK_ONLY:aerolith_extensions>)
set_property(TARGET aerolith_extensions PROPERTY LINK_INTERFACE_MULTIPLICITY 3)
