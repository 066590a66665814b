# Adds the suite tenants.<name>, which runs <name>_test.py.
function(tenant_suite name)
  aerolith_suite(tenants.${name} /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py ${server} ${ARGN})
endfunction()

tenant_suite(log)
tenant_suite(resource_groups)
