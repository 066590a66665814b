aerolith_library(copy TIGHT_LOOPS DEPENDS aerolith_backup aerolith_ddl aerolith_portal pkg_lz4 pkg_snappy pkg_zlib pkg_zstd
  PCH executor)
