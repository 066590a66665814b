# aerolith_antlr(<target> NAMESPACE <ns> LEXER <file> PARSER <file> [IMPORTS <files>])
#
# Generates a lexer and a parser, and builds them as one static library. With TOKENS_OF <target> instead of LEXER, the
# parser uses the tokens of that target's lexer.
#
# Debian's ANTLR tool 4.7.2 is compatible with its runtime 4.9, which has the same serialized ATN format. The packaged
# CMake files are unusable: they lack an include directory and run a jar that is not self-contained.
find_package(Java 11 REQUIRED COMPONENTS Runtime)
set(antlr_jars "")
foreach(jar antlr4 antlr4-runtime antlr3-runtime stringtemplate4 treelayout)
  find_file(ANTLR_JAR_${jar} ${jar}.jar PATHS /usr/share/java NO_DEFAULT_PATH REQUIRED)
  list(APPEND antlr_jars ${ANTLR_JAR_${jar}})
endforeach()
list(JOIN antlr_jars ":" ANTLR_CLASSPATH)
find_path(ANTLR4_INCLUDE antlr4-runtime.h PATH_SUFFIXES antlr4-runtime REQUIRED)
find_library(ANTLR4_LIBRARY antlr4-runtime REQUIRED)
add_library(pkg_antlr INTERFACE)
if(CMAKE_CXX_COMPILER_ID MATCHES "Clang")
  # Clang rejects one runtime header, which is not needed here. Use a copy of antlr4-runtime.h that omits it.
  file(READ ${ANTLR4_INCLUDE}/antlr4-runtime.h antlr_headers)
  string(REPLACE "#include \"misc/InterpreterDataReader.h\"" "" antlr_headers "${antlr_headers}")
  file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/antlr-headers/antlr4-runtime.h CONTENT "@antlr_headers@" @ONLY)
  target_include_directories(pkg_antlr SYSTEM INTERFACE ${CMAKE_BINARY_DIR}/antlr-headers)
endif()
target_include_directories(pkg_antlr SYSTEM INTERFACE ${ANTLR4_INCLUDE})
target_link_libraries(pkg_antlr INTERFACE ${ANTLR4_LIBRARY})

function(aerolith_antlr target)
  cmake_parse_arguments(A "" "NAMESPACE;LEXER;TOKENS_OF;PARSER" "IMPORTS" ${ARGN})
  set(out ${CMAKE_CURRENT_BINARY_DIR}/antlr/${target})
  if(A_TOKENS_OF)
    get_target_property(lexer ${A_TOKENS_OF} AEROLITH_LEXER)
  else()
    get_filename_component(lexer ${A_LEXER} NAME_WE)
  endif()
  get_filename_component(parser ${A_PARSER} NAME_WE)
  get_filename_component(grammar_folder ${A_PARSER} DIRECTORY)
  # -lib takes one folder for both imports and tokens, so the imported grammars are copied next to the tokens.
  set(tool ${Java_JAVA_EXECUTABLE} -Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "${ANTLR_CLASSPATH}" org.antlr.v4.Tool -Dlanguage=Cpp
      -no-listener -no-visitor -Werror -encoding UTF-8 -package ${A_NAMESPACE} -lib ${out} -Xexact-output-dir -o ${out})
  set(trim ${CMAKE_SOURCE_DIR}/cmake/AntlrTrim.cmake)
  set(lexer_source "")
  if(A_TOKENS_OF)
    set(tokens ${CMAKE_CURRENT_BINARY_DIR}/antlr/${A_TOKENS_OF}/${lexer}.tokens)
    add_custom_command(OUTPUT ${out}/${lexer}.tokens
      COMMAND ${CMAKE_COMMAND} -E make_directory ${out}
      COMMAND ${CMAKE_COMMAND} -E copy ${tokens} ${out}
      DEPENDS ${tokens} VERBATIM)
  else()
    set(lexer_source ${out}/${lexer}.cpp)
    add_custom_command(OUTPUT ${out}/${lexer}.cpp ${out}/${lexer}.h ${out}/${lexer}.tokens
      COMMAND ${CMAKE_COMMAND} -E make_directory ${out}
      COMMAND ${tool} ${A_LEXER}
      COMMAND ${CMAKE_COMMAND} -DSOURCE=${out}/${lexer}.cpp -P ${trim}
      DEPENDS ${A_LEXER} ${trim} COMMENT "ANTLR ${lexer}" VERBATIM)
    # ANTLR 4.7.2 assumes that u8"" literals are char. Warnings are disabled for generated code.
    set_source_files_properties(${lexer_source} PROPERTIES COMPILE_OPTIONS "-w;-fno-char8_t;-O1")
  endif()
  set(copy "")
  if(A_IMPORTS)
    set(copy COMMAND ${CMAKE_COMMAND} -E copy ${A_IMPORTS} ${out})
  endif()
  add_custom_command(OUTPUT ${out}/${parser}.cpp ${out}/${parser}.h
    ${copy}
    COMMAND ${tool} ${A_PARSER}
    COMMAND ${CMAKE_COMMAND} -DSOURCE=${out}/${parser}.cpp -P ${trim}
    DEPENDS ${A_PARSER} ${trim} ${A_IMPORTS} ${out}/${lexer}.tokens COMMENT "ANTLR ${parser}" VERBATIM)
  # Generate token types and rule numbers for code that does not include ANTLR, such as sql_symbols.h for aerolith::sql.
  string(REGEX REPLACE ".*::" "" symbols ${A_NAMESPACE})
  set(symbols ${out}/${symbols}_symbols.h)
  add_custom_command(OUTPUT ${symbols}
    COMMAND ${CMAKE_COMMAND} -DPARSER=${out}/${parser}.h -DNAMESPACE=${A_NAMESPACE} -DOUT=${symbols}
            -P ${CMAKE_SOURCE_DIR}/cmake/AntlrSymbols.cmake
    DEPENDS ${out}/${parser}.h ${CMAKE_SOURCE_DIR}/cmake/AntlrSymbols.cmake VERBATIM)
  add_library(${target} STATIC ${lexer_source} ${out}/${parser}.cpp ${symbols})
  target_include_directories(${target} SYSTEM PUBLIC ${out})
  target_link_libraries(${target} PUBLIC pkg_antlr fmt::fmt)
  set_property(GLOBAL APPEND PROPERTY AEROLITH_LIBRARIES ${target})
  set_target_properties(${target} PROPERTIES AEROLITH_LEXER ${lexer})
  set_source_files_properties(${out}/${parser}.cpp PROPERTIES COMPILE_OPTIONS "-w;-fno-char8_t")
endfunction()
