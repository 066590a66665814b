#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "functions/json/path/methods.h"
#include "functions/regex/regex.h"
#include "parser/jsonpath/json_path.h"

namespace aerolith {

/// One node of a compiled jsonpath. `next`, `left` and `right` are as in JsonPathNode.
struct PathStep {
    JsonPathKind kind = JsonPathKind::kNull;
    std::uint32_t next = 0, left = 0, right = 0;
    std::string text;  // key or variable name
    std::string literal;  // a constant, encoded as jsonb
    bool is_plain = false;  // True for a lone constant, or for $ or @ followed only by keys.
    // True if the step compares a constant or a simple key chain (see `is_plain`) with a constant or a regular
    // expression.
    bool is_test = false;
    const PathMethod* method = nullptr;
    std::shared_ptr<const Regex> regex;
};

/// A jsonpath prepared for PathEvaluator, with its constants encoded and its regular expressions compiled.
struct CompiledPath {
    bool lax = true;
    std::uint32_t root = 0;
    std::vector<PathStep> steps;

    /// Compiles a stored jsonpath value, or returns it from a thread-local LRU cache.
    static Result<std::shared_ptr<const CompiledPath>> of(std::string_view bytes);
};

}  // namespace aerolith
