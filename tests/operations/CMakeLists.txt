# What those need who run it: see README.md.
set(names access archive_faults backup_faults backup_files bad_day database_copy formats jobs monitoring point_in_time retention row_expiry server_log traces)
aerolith_test_target(operations *.cpp DEPENDS test_harness pkg_curl)
target_compile_definitions(operations PRIVATE AEROLITH_TESTS="${CMAKE_SOURCE_DIR}/tests")
foreach(name ${names} archive_places archive_handover database_restore removed_nodes stalled_commits large_transactions disk_space fast_paths archive_gap slow_scrub progress election_log)
  aerolith_suite(operations.${name} operations ${server} ${name} COST 50)
endforeach()
aerolith_suite(operations.every_function operations ${server} every_function LABELS sanitize)
aerolith_suite(operations.full_disk ${CMAKE_CURRENT_SOURCE_DIR}/full_disk.sh ${server})
