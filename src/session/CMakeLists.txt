aerolith_library(session DEPENDS aerolith_backup aerolith_executor OpenSSL::Crypto
  PCH catalog
  SPLIT_AT catalog_functions/p e routines/ run/
  SEPARATE routines/scalar_code.cpp)
# A few branches that are foreseen cost less than a jump through a table.
set_source_files_properties(routines/scalar_code.cpp PROPERTIES COMPILE_OPTIONS -fno-jump-tables)
target_link_libraries(aerolith_session PRIVATE postgresql_facts)
