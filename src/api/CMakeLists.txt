aerolith_package(jwt HEADER jwt/algorithm.hpp)
aerolith_library(api DEPENDS aerolith_wire aerolith_session pkg_jwt
  PCH session
  SPLIT_AT graphql/ rest/
  COLD rest/openapi/ schema/lineage schema/model_builder)

aerolith_antlr(aerolith_graphql_grammar NAMESPACE aerolith::graphql_syntax
  LEXER ${CMAKE_SOURCE_DIR}/grammar/GraphQlLexer.g4
  PARSER ${CMAKE_SOURCE_DIR}/grammar/GraphQlParser.g4)
target_link_libraries(aerolith_api PRIVATE aerolith_graphql_grammar)

# Embeds the files of the console in the binary.
file(GLOB console_paths CONFIGURE_DEPENDS console/page/*)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${console_paths})
set(console_files "")
foreach(path IN LISTS console_paths)
  get_filename_component(file_name ${path} NAME)
  file(READ ${path} content)
  string(APPEND console_files "{\"${file_name}\", R\"file(${content})file\"},\n")
endforeach()
file(CONFIGURE OUTPUT generated/console_files.inc CONTENT "@console_files@" @ONLY)
target_include_directories(aerolith_api PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/generated)

aerolith_package(grpc HEADER grpcpp/server.h LIBRARIES grpc++_reflection grpc++ grpc gpr absl_synchronization)
aerolith_protobuf(aerolith_api_proto ${CMAKE_CURRENT_SOURCE_DIR}/grpc/collections.proto)
target_link_libraries(aerolith_api PRIVATE aerolith_api_proto pkg_grpc)
