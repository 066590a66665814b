aerolith_library(plpgsql TIGHT_LOOPS DEPENDS aerolith_ddl aerolith_portal
  PCH executor
  SEPARATE scalar_tree.cpp)
# A few branches that are foreseen cost less than a jump through a table.
set_source_files_properties(scalar_tree.cpp PROPERTIES COMPILE_OPTIONS -fno-jump-tables)
