aerolith_library(session DEPENDS aerolith_replication aerolith_monitoring aerolith_plpgsql aerolith_copy
    aerolith_portal aerolith_ddl OpenSSL::Crypto
  PCH session
  SPLIT_AT monitor/ se
  COLD jobs/ monitor/node_metrics settings/setting_files statements/job)
target_link_libraries(aerolith_session PRIVATE postgresql_facts)
