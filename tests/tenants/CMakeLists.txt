# Adds the suite tenants.<name>, which runs <name>_test.py.
function(tenant_suite name)
  aerolith_suite(tenants.${name} /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py ${server} ${ARGN})
endfunction()

tenant_suite(clones LABELS sanitize)
tenant_suite(disclosure LABELS sanitize)
tenant_suite(catalog LABELS sanitize)
tenant_suite(log LABELS sanitize)
if(NOT AEROLITH_SANITIZE)  # It measures resident memory.
  tenant_suite(memory)
endif()
tenant_suite(quotas LABELS sanitize)
tenant_suite(resource_groups LABELS sanitize)
tenant_suite(scheduler LABELS sanitize)
tenant_suite(advisory_locks LABELS sanitize)
tenant_suite(stoppable)
