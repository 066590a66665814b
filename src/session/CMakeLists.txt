aerolith_library(session
  DEPENDS aerolith_backup aerolith_monitoring aerolith_plpgsql aerolith_copy aerolith_portal aerolith_ddl OpenSSL::Crypto
  PCH catalog
  SPLIT_AT database_copy/ revival/ s)
target_link_libraries(aerolith_session PRIVATE postgresql_facts)
