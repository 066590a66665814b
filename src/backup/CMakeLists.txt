aerolith_library(backup DEPENDS aerolith_ddl aerolith_security pkg_zstd pkg_curl LibXml2::LibXml2
  PCH catalog)
