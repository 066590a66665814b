# What the stock pg_dump writes, and reads again; the expectation comes from PostgreSQL 15.
set(dump_run ${CMAKE_CURRENT_SOURCE_DIR}/run.sh ${CMAKE_CURRENT_SOURCE_DIR}/dump.out)
aerolith_suite(pg_dump with_server --binary ${server} -- ${dump_run})
aerolith_suite(oracle.pg_dump with_server --server postgres -- ${dump_run})
aerolith_suite(pg_dump.extension_files with_server --binary ${server} -- ${CMAKE_CURRENT_SOURCE_DIR}/extension_files.sh)
aerolith_suite(pg_dump.roles_and_jobs with_server --binary ${server} -- ${CMAKE_CURRENT_SOURCE_DIR}/roles_and_jobs.sh)
aerolith_suite(pg_dump.sharding with_server --server cluster --binary ${server} -- ${CMAKE_CURRENT_SOURCE_DIR}/sharding.sh)
aerolith_suite(pg_dump.foreign_data with_server --binary ${server} -- ${CMAKE_CURRENT_SOURCE_DIR}/foreign_data.sh)
aerolith_suite(oracle.pg_dump.foreign_data with_server --server postgres -- ${CMAKE_CURRENT_SOURCE_DIR}/foreign_data.sh)
