# A cluster of three processes on this machine, as `aerolith demo` runs it, through psql.
aerolith_suite(demo ${CMAKE_CURRENT_SOURCE_DIR}/demo_test.sh ${server})
aerolith_suite(demo.certificates ${CMAKE_CURRENT_SOURCE_DIR}/certificate_test.sh ${server})
aerolith_suite(demo.first_steps /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/first_steps_test.py ${server})
aerolith_suite(demo.byzantine ${CMAKE_CURRENT_SOURCE_DIR}/byzantine_test.sh ${server})
aerolith_suite(demo.cluster ${CMAKE_CURRENT_SOURCE_DIR}/cluster_test.sh ${server} ENVIRONMENT AEROLITH_TIMEOUT_SCALE=5)
