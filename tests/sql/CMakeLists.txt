# sql_runner runs .slt files; every folder of them is one test, and the PostgreSQL ones also run there.
add_executable(sql_runner runner/main.cpp runner/runner.cpp runner/results.cpp runner/script.cpp)
target_link_libraries(sql_runner PRIVATE test_harness OpenSSL::Crypto)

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
  if(TARGET aerolith)
    add_test(NAME sql.${name} COMMAND sql_runner --binary $<TARGET_FILE:aerolith> ${files})
  endif()
  if(folder MATCHES "^pg")
    add_test(NAME oracle.${name} COMMAND sql_runner --server postgres ${files})
  endif()
endforeach()

# The examples that functions document, too.
add_executable(function_examples function_examples.cpp)
target_link_libraries(function_examples PRIVATE aerolith_functions)
set(examples ${CMAKE_CURRENT_BINARY_DIR}/function_examples.slt)
add_custom_command(OUTPUT ${examples} COMMAND function_examples > ${examples} DEPENDS function_examples)
add_custom_target(function_examples_script ALL DEPENDS ${examples})
if(TARGET aerolith)
  add_test(NAME sql.function_examples COMMAND sql_runner --binary $<TARGET_FILE:aerolith> ${examples})
endif()
add_test(NAME oracle.function_examples COMMAND sql_runner --server postgres ${examples})

# All of it once more with hardly any memory, so that every sort and hash that can goes to disk; and with several
# threads wherever the planner may use them. With --tiny-segments every scan builds and reads column segments of 100 rows.
file(GLOB_RECURSE everything CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/pg/*.slt)
if(TARGET aerolith)
  add_test(NAME sql.small_memory COMMAND sql_runner --binary $<TARGET_FILE:aerolith> ${everything} --option=--work-mem=65536
           --option=--tiny-segments)
  add_test(NAME sql.parallel COMMAND sql_runner --binary $<TARGET_FILE:aerolith> ${everything} --option=--tiny-segments)
  set_tests_properties(sql.parallel PROPERTIES ENVIRONMENT
    "PGOPTIONS=-c aerolith.min_online_alter_size=0 -c min_parallel_table_scan_size=0 -c parallel_setup_cost=0 -c parallel_tuple_cost=0")
  # And without the rules that only make plans faster.
  add_test(NAME sql.as_written COMMAND sql_runner --binary $<TARGET_FILE:aerolith> ${everything})
  set_tests_properties(sql.as_written PROPERTIES ENVIRONMENT
    "PGOPTIONS=-c aerolith.disabled_rules=all")
  # And on three nodes, but for what only a node on its own says.
  file(GLOB_RECURSE replicated CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.slt)
  list(FILTER replicated EXCLUDE REGEX "/(administration|alter_system|cluster_functions|digests|packed_indexes|segments|counts|io_counts|statement_counts).slt$")
  add_test(NAME cluster.sql COMMAND sql_runner --server cluster --binary $<TARGET_FILE:aerolith> ${replicated})
  # And with tables cut into many shards, whose rows lie at one node each and are written to logs of their own.
  add_test(NAME cluster.sql.tiny_shards COMMAND sql_runner --option=--shard-size --option=64KB --option=--commit-record-size --option=0
           --option=--tiny-segments --server cluster --binary $<TARGET_FILE:aerolith> ${everything})
  set_tests_properties(cluster.sql.tiny_shards PROPERTIES ENVIRONMENT
    "PGOPTIONS=-c aerolith.default_replicas=1 -c aerolith.min_online_alter_size=0")
  # And with whatever several nodes can run being run by all.
  add_test(NAME cluster.scattered COMMAND sql_runner --server cluster --binary $<TARGET_FILE:aerolith> ${everything}
           --option=--tiny-segments)
  set_tests_properties(cluster.scattered PROPERTIES ENVIRONMENT
    "PGOPTIONS=-c aerolith.min_distributed_scan_size=0 -c aerolith.distributed_setup_cost=0 -c aerolith.distributed_tuple_cost=0")
  # And while the leader is killed again and again, seen from the other nodes.
  add_test(NAME cluster.sql.kill_leader COMMAND sql_runner --server cluster --kill-leader 2
           --binary $<TARGET_FILE:aerolith> ${replicated})
endif()
