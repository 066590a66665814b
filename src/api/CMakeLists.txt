aerolith_package(jwt HEADER jwt/algorithm.hpp)
aerolith_library(api DEPENDS aerolith_wire aerolith_session pkg_jwt
  PCH session
  SPLIT_AT graphql/ rest/
  COLD rest/openapi/ schema/lineage schema/model_builder)

aerolith_antlr(aerolith_graphql_grammar NAMESPACE aerolith::graphql_syntax
  LEXER ${CMAKE_SOURCE_DIR}/grammar/GraphQlLexer.g4
  PARSER ${CMAKE_SOURCE_DIR}/grammar/GraphQlParser.g4)
target_link_libraries(aerolith_api PRIVATE aerolith_graphql_grammar)

include(console/Embed.cmake)
target_link_libraries(aerolith_api PRIVATE aerolith_console_files)

aerolith_package(grpc HEADER grpcpp/server.h LIBRARIES grpc++_reflection grpc++ grpc gpr absl_synchronization)
aerolith_protobuf(aerolith_api_proto ${CMAKE_CURRENT_SOURCE_DIR}/grpc/collections.proto)
target_link_libraries(aerolith_api PRIVATE aerolith_api_proto pkg_grpc)
