# cmake -DSOURCE=<generated .cpp> -P AntlrTrim.cmake: rewrites the two parts of ANTLR's output that are slow to compile.
file(READ ${SOURCE} text)
# The accessors of context classes, several thousand for SQL. They have no callers: parser/antlr/parser_base.h builds the tree.
string(REGEX REPLACE "\n[^ \n][^\n]*{\n  return get(Token|RuleContext)[^\n]*\n}\n" "" text "${text}")
# Name tables. An initializer list of std::string expands to a constructor call and cleanup code for each element.
string(REGEX REPLACE "(\nstd::vector<std::string> [A-Za-z]+::_[a-z]+Names) = {((\n  [^\n]*)+)\n};"
  "\\1 = [] {\n  static const char* const names[] = {\\2};\n  return std::vector<std::string>(std::begin(names), std::end(names));\n}();"
  text "${text}")
file(WRITE ${SOURCE} "${text}")
