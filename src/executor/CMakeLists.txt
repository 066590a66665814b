aerolith_library(executor TIGHT_LOOPS DEPENDS aerolith_planner aerolith_jobs pkg_hnswlib pkg_lz4 pkg_zstd
  PCH executor
  SPLIT_AT foreign_keys/ operators/ parallel/
  SEPARATE inverted/posting_block.cpp vectors/graph.cpp)
aerolith_multiversioned(inverted/posting_block.cpp)
aerolith_always_optimize(vectors/graph.cpp)
