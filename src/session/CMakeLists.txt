aerolith_library(session DEPENDS aerolith_replication aerolith_backup aerolith_monitoring aerolith_plpgsql aerolith_copy
    aerolith_portal aerolith_ddl OpenSSL::Crypto
  PCH session
  SPLIT_AT catalog_functions/l monitor/ statements/
  COLD catalog_functions/api_token_calls catalog_functions/built_in_ catalog_functions/catalog_updates
    catalog_functions/cluster catalog_functions/digests catalog_functions/encryption catalog_functions/file_changes
    catalog_functions/index_properties catalog_functions/restored_statistics catalog_functions/server_files
    catalog_functions/xml_schema changefeeds/create_changefeed changefeeds/define_feed cron/ database_copy/
    event_triggers/address event_triggers/event_rows jobs/ ledger/ledger_drop
    monitor/node_metrics revival/ settings/setting_files statements/backup statements/create_database statements/job
    statements/undrop subscriptions/publisher subscriptions/subscription_
  HOT database_copy/data_copier)
# For dblink and postgres_fdw, for the subcommands that query a running node, and for tests.
aerolith_package(pq HEADER libpq-fe.h SUFFIXES postgresql LIBRARIES pq)
target_link_libraries(aerolith_session PRIVATE postgresql_facts pkg_pq)
