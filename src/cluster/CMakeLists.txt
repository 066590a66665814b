aerolith_library(cluster DEPENDS aerolith_storage aerolith_security Boost::headers aerolith_peer_proto pkg_raft pkg_simdjson
  SPLIT_AT replica/ signing/)
aerolith_vital(cluster)
aerolith_protobuf(aerolith_peer_proto ${CMAKE_CURRENT_SOURCE_DIR}/rpc/envelope.proto)
