aerolith_library(storage DEPENDS aerolith_types aerolith_security aerolith_runtime pkg_rocksdb pkg_absl pkg_lz4 pkg_isal pkg_xxhash)
aerolith_vital(storage)
# Loops over plain numbers: GCC vectorises them fully from -O3 on.
set_source_files_properties(segments/packed_integers.cpp PROPERTIES COMPILE_OPTIONS "$<$<CONFIG:Release>:-O3>")
