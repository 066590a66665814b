# What the stock psql shows of a schema; the expectation comes from PostgreSQL 15.
file(GLOB scripts CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.sql)
list(FILTER scripts EXCLUDE REGEX "/schema.sql$")
set(psql_run ${CMAKE_CURRENT_SOURCE_DIR}/run.sh ${scripts})
file(GLOB own_scripts CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/aerolith/*.sql)
aerolith_suite(psql with_server --binary ${server} -- ${psql_run} ${own_scripts})
aerolith_suite(oracle.psql with_server --server postgres -- ${psql_run})
set(missing_functions ${CMAKE_CURRENT_SOURCE_DIR}/missing_functions.sh)
aerolith_suite(psql.missing_functions with_server --binary ${server} --
               ${missing_functions} ${CMAKE_SOURCE_DIR}/docs/reference/missing-functions.md)
aerolith_suite(oracle.psql.missing_functions with_server --server postgres -- ${missing_functions})
