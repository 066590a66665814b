aerolith_library(session
  DEPENDS aerolith_replication aerolith_backup aerolith_monitoring aerolith_plpgsql aerolith_copy aerolith_portal aerolith_ddl OpenSSL::Crypto
  PCH catalog
  SPLIT_AT database_copy/ revival/ s)
# For dblink and postgres_fdw, for the subcommands that query a running node, and for tests.
aerolith_package(pq HEADER libpq-fe.h SUFFIXES postgresql LIBRARIES pq)
target_link_libraries(aerolith_session PRIVATE postgresql_facts pkg_pq)
