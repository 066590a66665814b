#include "common/assert.h"

#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "common/statement_boundary.h"

namespace aerolith {

namespace {

/// Strips the build location from `file`, so that the path starts at "src/".
const char* in_tree(const char* file) {
    const char* source = std::strstr(file, "/src/");
    return source ? source + 1 : file;
}

bool is_set(const char* variable) {
    const char* value = std::getenv(variable);
    return value && std::strcmp(value, "1") == 0;
}

}  // namespace

const bool detail::kDebugAsserts = is_set("AEROLITH_DEBUG_ASSERTS");

void assertion_failed(const char* condition, const char* file, int line) {
    if (can_end_statement()) {
        throw StatementFailure{
            error(SqlState::kInternalError, "assertion failed: {} ({}:{})", condition,
                  in_tree(file), line)
                .hint(
                    "This is a bug in the server. Please report it together with the statement.")};
    }
    std::fprintf(stderr, "PANIC: assertion failed: %s (%s:%d)\n", condition, file, line);
    std::abort();
}

}  // namespace aerolith
