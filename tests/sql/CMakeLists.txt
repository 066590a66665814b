# sql_runner runs .slt files; every folder of them is one test, and the PostgreSQL ones also run there.
aerolith_test_target(sql_scripts runner/*.cpp EXCLUDE "main[.]cpp" LIBRARY DEPENDS test_harness OpenSSL::Crypto)
aerolith_test_target(sql_runner runner/main.cpp DEPENDS sql_scripts)

file(GLOB_RECURSE scripts CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.slt)
set(folders "")
foreach(script ${scripts})
  get_filename_component(folder ${script} DIRECTORY)
  list(APPEND folders ${folder})
endforeach()
list(REMOVE_DUPLICATES folders)
foreach(folder ${folders})
  file(GLOB files CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/*.slt)
  string(REPLACE "/" "." name ${folder})
  aerolith_suite(sql.${name} sql_runner --binary ${server} ${files} LABELS quick sanitize package)
  if(folder MATCHES "^pg")
    aerolith_suite(oracle.${name} sql_runner --server postgres ${files})
  endif()
endforeach()

# The locks of hnswlib's vertices fill TSan's table of stacks, and tests/tsan.supp cannot match reports without one.
set_property(TEST sql.aerolith APPEND PROPERTY ENVIRONMENT TSAN_OPTIONS=detect_deadlocks=0)

# The examples that functions document, too.
aerolith_test_target(function_examples function_examples.cpp)
aerolith_link_layers(function_examples)
set(examples ${CMAKE_CURRENT_BINARY_DIR}/function_examples.slt)
add_custom_command(OUTPUT ${examples} COMMAND function_examples > ${examples} DEPENDS function_examples)
add_custom_target(function_examples_script DEPENDS ${examples})
add_dependencies(sql_runner function_examples_script)
aerolith_suite(sql.function_examples sql_runner --binary ${server} ${examples} LABELS quick sanitize package)
aerolith_suite(oracle.function_examples sql_runner --server postgres ${examples})

# The whole corpus on three nodes, except the files whose results hold only in single-node mode.
file(GLOB_RECURSE replicated CONFIGURE_DEPENDS *.slt)
list(FILTER replicated EXCLUDE REGEX "/(administration|alter_system|cluster_functions|digests|packed_indexes|segments|counts|io_counts|statement_counts|transaction_counts|transaction_status|vector_search).slt$")
# These files activate commit groups, which would change the cluster for all later files. cluster.shared.scripts runs them.
set(placed ${CMAKE_CURRENT_SOURCE_DIR}/aerolith/replicas.slt ${CMAKE_CURRENT_SOURCE_DIR}/aerolith/vector_placement.slt)
list(REMOVE_ITEM replicated ${placed})

# Writes, locks and queued events on disk, in each way of committing.
foreach(kind aerolith cluster byzantine)
  aerolith_suite(sql.spilling.${kind} sql_runner --server ${kind} --binary ${server} ${CMAKE_CURRENT_SOURCE_DIR}/pg/large_transactions.slt
    --option=--write-memory=16KB --option=--work-mem=65536 LABELS sanitize ENVIRONMENT AEROLITH_TIMEOUT_SCALE=5)
endforeach()

# Each configuration is divided into six suites, which take turns (tests/costs.txt).
set(slices 6)
function(configuration name)
  foreach(slice RANGE 5)
    aerolith_suite(${name}.${slice} sql_runner --binary ${server} --sample ${slice}/${slices} ${ARGN})
  endforeach()
endfunction()
# Three nodes. An unplanned election would skip sequence values.
configuration(cluster.sql --server cluster ${replicated} LABELS package ENVIRONMENT AEROLITH_TIMEOUT_SCALE=10)
set(corpus ${CMAKE_CURRENT_SOURCE_DIR}/pg)
# Every sort and hash spills to disk, and so do the writes and locks of all but small transactions.
# With --tiny-segments every scan builds and reads column segments of 100 rows.
configuration(sql.small_memory ${corpus} --option=--work-mem=65536 --option=--write-memory=16KB --option=--tiny-segments)
# Parallel plans wherever they are possible.
configuration(sql.parallel ${corpus} --option=--tiny-segments ENVIRONMENT
  "PGOPTIONS=-c aerolith.min_online_alter_size=0 -c min_parallel_table_scan_size=0 -c parallel_setup_cost=0 -c parallel_tuple_cost=0")
# No optional rewrite rules and no fast paths.
configuration(sql.as_written ${corpus} --option=--set=aerolith.disabled_fast_paths=all
  ENVIRONMENT "PGOPTIONS=-c aerolith.disabled_rules=all")
# Many shards, each with one replica, in a commit group for each node.
configuration(cluster.sql.tiny_shards --server cluster ${corpus}
  --option=--shard-size=64KB --option=--tiny-segments
  ENVIRONMENT AEROLITH_TIMEOUT_SCALE=5 "PGOPTIONS=-c aerolith.default_replicas=1 -c aerolith.min_online_alter_size=0")
# Distributed plans wherever they are possible, over keys in three commit groups. Each new table moves keys, which is
# slow, so the six suites cover half of the files.
set(slices 12)
configuration(cluster.scattered --server cluster ${corpus} --option=--tiny-segments ENVIRONMENT AEROLITH_TIMEOUT_SCALE=5
  AEROLITH_COMMIT_GROUPS=3 AEROLITH_SCATTER_KEYS=1
  "PGOPTIONS=-c aerolith.min_distributed_scan_size=0 -c aerolith.distributed_setup_cost=0 -c aerolith.distributed_tuple_cost=0")
set(slices 6)
# Repeated failover, with clients on the other nodes. A node that registers late with the new leader loses its locks.
configuration(cluster.sql.kill_leader --server cluster --kill-leader 2 ${replicated} ENVIRONMENT AEROLITH_TIMEOUT_SCALE=3)
