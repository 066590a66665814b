# Adds the suite tenants.<name>, which runs <name>_test.py.
function(tenant_suite name)
  aerolith_suite(tenants.${name} /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py ${server} ${ARGN} LABELS sanitize)
endfunction()

tenant_suite(clones)
tenant_suite(disclosure)
tenant_suite(catalog)
tenant_suite(log)
if(NOT AEROLITH_SANITIZE)  # It measures resident memory.
  tenant_suite(memory)
endif()
tenant_suite(quotas)
tenant_suite(resource_groups)
tenant_suite(scheduler)
tenant_suite(advisory_locks)
tenant_suite(stoppable)
