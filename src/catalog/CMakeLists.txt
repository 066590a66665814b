aerolith_library(catalog DEPENDS aerolith_functions aerolith_runtime
  PCH functions
  SEPARATE descriptor_codec.cpp)

aerolith_protobuf(aerolith_catalog_proto ${CMAKE_CURRENT_SOURCE_DIR}/descriptors.proto)
target_link_libraries(aerolith_catalog PRIVATE aerolith_catalog_proto)
target_link_libraries(aerolith_catalog PRIVATE postgresql_facts)
