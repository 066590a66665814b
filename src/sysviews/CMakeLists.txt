aerolith_library(sysviews DEPENDS aerolith_session
  PCH catalog
  SPLIT_AT pg_catalog/)
target_link_libraries(aerolith_sysviews PRIVATE postgresql_facts)
