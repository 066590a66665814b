aerolith_library(txn DEPENDS aerolith_cluster pkg_absl
  SPLIT_AT locks/ prepared/
  SEPARATE writes/write_buffer.cpp)
aerolith_vital(txn)
# Abseil's assertions compare every key three times.
set_source_files_properties(writes/write_buffer.cpp PROPERTIES COMPILE_DEFINITIONS NDEBUG SKIP_PRECOMPILE_HEADERS ON)
