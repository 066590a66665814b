# Copies the token and rule enums from a generated parser's header to a separate header.
file(READ ${PARSER} text)
string(REGEX MATCHALL "enum {[^}]*}" enums "${text}")
string(REPLACE ";" "\n" enums "${enums}")
string(REGEX REPLACE "}\n" "};\n" enums "${enums};")
file(WRITE ${OUT} "#pragma once\n\nnamespace ${NAMESPACE} {\n${enums}\n}  // namespace ${NAMESPACE}\n")
