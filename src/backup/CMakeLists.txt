aerolith_library(backup DEPENDS aerolith_ddl aerolith_security pkg_zstd LibXml2::LibXml2
  PCH executor
  COLD backup_scheduler cluster_contents copy_target decrypt_node point_catalog recover_node repository restore_point
    s3_response verify_and_prune)
