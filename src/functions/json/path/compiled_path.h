#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "functions/json/path/methods.h"
#include "functions/regex/regex.h"
#include "parser/jsonpath/json_path.h"

namespace aerolith {

/// A node of a path, ready to be followed.
struct PathStep {
    JsonPathKind kind = JsonPathKind::kNull;
    std::uint32_t next = 0, left = 0, right = 0;
    std::string text;       // of a key or a variable
    std::string literal;    // a constant as jsonb
    bool is_plain = false;  // a constant, or $ or @ and keys: nothing else follows
    bool is_test = false;   // compares what is plain with a constant, or a pattern
    const PathMethod* method = nullptr;
    std::shared_ptr<const Regex> regex;
};

struct CompiledPath {
    bool lax = true;
    std::uint32_t root = 0;
    std::vector<PathStep> steps;

    /// Of a jsonpath value's bytes; from this thread's cache of recent ones, if it is there.
    static Result<std::shared_ptr<const CompiledPath>> of(std::string_view bytes);
};

}  // namespace aerolith
