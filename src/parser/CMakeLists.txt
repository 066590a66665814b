file(GLOB grammar_imports CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/grammar/*.g4 ${CMAKE_SOURCE_DIR}/grammar/statements/*.g4)
list(FILTER grammar_imports EXCLUDE REGEX "/(Sql(Lexer|Parser)|(JsonPath|GraphQl)(Lexer|Parser)|PlPgSqlParser)\\.g4$")
aerolith_antlr(aerolith_sql_grammar NAMESPACE aerolith::sql
  LEXER ${CMAKE_SOURCE_DIR}/grammar/SqlLexer.g4
  PARSER ${CMAKE_SOURCE_DIR}/grammar/SqlParser.g4
  IMPORTS ${grammar_imports})
aerolith_antlr(aerolith_jsonpath_grammar NAMESPACE aerolith::jsonpath
  LEXER ${CMAKE_SOURCE_DIR}/grammar/JsonPathLexer.g4
  PARSER ${CMAKE_SOURCE_DIR}/grammar/JsonPathParser.g4)
aerolith_antlr(aerolith_plpgsql_grammar NAMESPACE aerolith::plpgsql
  TOKENS_OF aerolith_sql_grammar
  PARSER ${CMAKE_SOURCE_DIR}/grammar/PlPgSqlParser.g4)
aerolith_library(parser DEPENDS aerolith_common aerolith_sql_grammar aerolith_jsonpath_grammar aerolith_plpgsql_grammar
  COLD build/administration build/alter build/backup build/constraints build/create_ build/definitions build/foreign
    build/grants build/objects build/operator_classes build/policies build/property_graphs build/publications
    build/resource_groups build/routines build/rules build/statistics build/subscriptions build/tablespaces build/text_search build/user_types)
target_link_libraries(aerolith_parser PRIVATE aerolith_types)
