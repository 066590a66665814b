# What those need who run it: see README.md.
set(names
  access archive_faults archive_gap archive_handover archive_places backup_faults backup_files bad_day database_copy
  database_restore disk_space election_log fast_paths formats jobs large_transactions monitoring point_in_time
  progress removed_nodes retention row_expiry server_log slow_scrub stalled_commits traces)
aerolith_test_target(operations *.cpp DEPENDS test_harness pkg_curl)
target_compile_definitions(operations PRIVATE AEROLITH_TESTS="${CMAKE_SOURCE_DIR}/tests")
foreach(name ${names})
  aerolith_suite(operations.${name} operations ${server} ${name})
endforeach()
aerolith_suite(operations.every_function operations ${server} every_function LABELS sanitize)
aerolith_suite(operations.destructive /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/destructive_test.py ${server})
aerolith_suite(operations.encryption /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/encryption_test.py ${server})
foreach(name cluster_configuration drain history models tuning)
  aerolith_suite(operations.${name} /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py ${server})
endforeach()
set_property(TEST operations.history APPEND PROPERTY ENVIRONMENT AEROLITH_SKEW_LIBRARY=$<TARGET_FILE:skewed_clock>)
aerolith_suite(operations.full_disk ${CMAKE_CURRENT_SOURCE_DIR}/full_disk.sh ${server})
aerolith_suite(operations.connection_limits
  with_server --binary ${server} -- ${CMAKE_CURRENT_SOURCE_DIR}/connection_limits.sh)
