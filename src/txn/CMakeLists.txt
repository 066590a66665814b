aerolith_library(txn DEPENDS aerolith_cluster pkg_absl
  PCH txn
  SPLIT_AT gateway/ group_leader/ node/ rows/
  SEPARATE writes/write_buffer.cpp)
aerolith_vital(txn)
# Abseil's assertions compare every key three times.
set_source_files_properties(writes/write_buffer.cpp PROPERTIES COMPILE_DEFINITIONS NDEBUG SKIP_PRECOMPILE_HEADERS ON)
