aerolith_library(replication DEPENDS aerolith_backup aerolith_ddl
  PCH executor)
# For the sinks of changefeeds.
aerolith_package(rdkafka HEADER librdkafka/rdkafka.h LIBRARIES rdkafka)
target_link_libraries(aerolith_replication PRIVATE pkg_rdkafka)
