# Sessions, steps, permutations: what concurrent transactions see of each other.
aerolith_test_target(isolation_runner runner/*.cpp DEPENDS test_harness)
aerolith_suite(isolation isolation_runner --binary ${server} ${CMAKE_CURRENT_SOURCE_DIR} LABELS sanitize package)
aerolith_suite(isolation.segments isolation_runner --binary ${server} ${CMAKE_CURRENT_SOURCE_DIR} --option=--tiny-segments)
aerolith_suite(isolation.no_fast_paths isolation_runner --binary ${server} ${CMAKE_CURRENT_SOURCE_DIR}
  --option=--set=aerolith.disabled_fast_paths=all)
file(GLOB cluster_specs CONFIGURE_DEPENDS *.spec newer/*.spec)  # without lone_node/
aerolith_suite(cluster.isolation isolation_runner --server cluster
  --binary ${server} ${cluster_specs} LABELS sanitize package
  ENVIRONMENT AEROLITH_TIMEOUT_SCALE=5)
file(GLOB oracle_specs CONFIGURE_DEPENDS *.spec lone_node/*.spec)  # without newer/
aerolith_suite(oracle.isolation isolation_runner --server postgres ${oracle_specs})
# In byzantine mode the replicas must reject no commit that an honest leader has ordered.
set(byzantine_specs lost_update new_indexes own_new_index shifted_keys unique_key_reuse upserts waited_ddl write_skew)
list(TRANSFORM byzantine_specs REPLACE ".+" "${CMAKE_CURRENT_SOURCE_DIR}/\\0.spec")
aerolith_suite(cluster.isolation.byzantine isolation_runner --server byzantine --binary ${server} ${byzantine_specs}
  ENVIRONMENT AEROLITH_TIMEOUT_SCALE=5)
# Row locks that are on disk.
foreach(kind aerolith cluster)
  aerolith_suite(isolation.spilling.${kind} isolation_runner --server ${kind} --binary ${server} ${CMAKE_CURRENT_SOURCE_DIR}/many_row_locks.spec
    --option=--write-memory=16KB LABELS sanitize ENVIRONMENT AEROLITH_TIMEOUT_SCALE=5)
endforeach()
# Neighbouring keys in different commit groups. Each suite runs a sixth of the files, because shard moves slow down
# while the key ranges of dropped tables accumulate.
foreach(slice RANGE 5)
  aerolith_suite(cluster.isolation.groups.${slice} isolation_runner --server cluster --binary ${server}
    ${cluster_specs} --sample ${slice}/6
    ENVIRONMENT AEROLITH_TIMEOUT_SCALE=5 AEROLITH_COMMIT_GROUPS=3 AEROLITH_SCATTER_KEYS=1)
endforeach()
