aerolith_library(storage TIGHT_LOOPS DEPENDS aerolith_types aerolith_security aerolith_runtime pkg_rocksdb pkg_absl pkg_lz4 pkg_isal pkg_xxhash
  SPLIT_AT rocksdb/
  SEPARATE segments/packed_integers.cpp)
aerolith_multiversioned(segments/packed_integers.cpp)
aerolith_vital(storage)
