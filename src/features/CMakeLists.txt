# The files that run neither for each row nor for each query. A deleted feature needs no change here.
set(cold "")
foreach(prefix api_tokens/ backups/ catalog_functions/address_names catalog_functions/built_in_ catalog_functions/catalog_updates
    catalog_functions/index_properties changefeeds/create_changefeed changefeeds/define_feed cluster_admin/ cron/
    cluster_configuration/
    database_copy/ endorsement/definitions event_triggers/event_rows hypothetical_indexes/ monitoring_history/index_advice plan_tuning/ server_files/ statistics/restored_statistics
    subscriptions/publisher subscriptions/sequence_copy subscriptions/subscription_ support/databases/ support/past_tables/ undrop/ xml_mapping/xml_schema)
  file(GLOB found ${prefix}*)
  if(found)
    list(APPEND cold ${prefix})
  endif()
endforeach()
file(GLOB kernels RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ivfflat/kernels.cpp)

aerolith_library(features DEPENDS aerolith_session
  PCH session
  SPLIT_AT bm c cl iv l mod mon pr q
  COLD ${cold}
  HOT support/databases/data_copier
  SEPARATE ${kernels})
if(kernels)
  aerolith_multiversioned(${kernels})
endif()
# Only the headers: CREATE MODEL loads these libraries.
aerolith_package(liblinear HEADER linear.h)
aerolith_package(xgboost HEADER xgboost/c_api.h)
target_link_libraries(aerolith_features PRIVATE pkg_liblinear pkg_xgboost ${CMAKE_DL_LIBS})
# For dblink and postgres_fdw, for the subcommands that query a running node, and for tests.
aerolith_package(pq HEADER libpq-fe.h SUFFIXES postgresql LIBRARIES pq)
target_link_libraries(aerolith_features PRIVATE postgresql_facts pkg_pq)
