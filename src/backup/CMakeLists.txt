aerolith_library(backup DEPENDS aerolith_executor aerolith_security pkg_zstd pkg_curl
  PCH catalog)
