aerolith_library(executor DEPENDS aerolith_planner aerolith_jobs pkg_hnswlib pkg_lz4 pkg_zstd
  PCH catalog
  SPLIT_AT expression/ joins/ overflow/ spill/ vectors/
  SEPARATE vectors/graph.cpp)
aerolith_always_optimize(vectors/graph.cpp)
