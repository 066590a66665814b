#pragma once

#include <fmt/ranges.h>

#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "types/text/text.h"

namespace aerolith {

/// The kind of object that a name refers to: a relation, another object in a schema, or (kAlone) a role or schema,
/// whose name cannot be qualified.
enum class NameKind : std::uint8_t { kRelation, kInSchema, kAlone };

inline Error invalid_name_syntax() {
    return Error(SqlState::kInvalidName, "invalid name syntax");
}

/// Removes one identifier and its surrounding whitespace from the front of `text` and appends it to `name`, lowercased
/// unless it is quoted, and truncated as in a statement. Returns false if there is no valid identifier.
inline bool take_identifier(std::string_view& text, std::string& name) {
    constexpr std::string_view kDotOrSpace = ". \t\n\r\f";
    const auto skip_space = [&] {
        text.remove_prefix(std::min(text.size(), text.find_first_not_of(kDotOrSpace.substr(1))));
    };
    skip_space();
    const bool is_quoted = text.starts_with('"');
    for (bool is_first = true; is_quoted && text.starts_with('"'); is_first = false) {
        const std::size_t end = text.find('"', 1);
        if (end == text.npos) return false;
        name += text.substr(is_first, end - is_first);
        text.remove_prefix(end + 1);
    }
    for (; !is_quoted && !text.empty() && kDotOrSpace.find(text[0]) == text.npos;
         text.remove_prefix(1))
        name += text[0] >= 'A' && text[0] <= 'Z' ? static_cast<char>(text[0] - 'A' + 'a') : text[0];
    name.resize(truncate_name(name).size());
    skip_space();
    return is_quoted || !name.empty();
}

/// Splits a qualified name into its identifiers: `a."B"` yields a and B. Drops the first of three parts if it is the
/// current `database`. Fails like PostgreSQL with 42602 (invalid syntax), 42601 (too many parts) or 0A000 (another
/// database).
inline Result<std::vector<std::string>> split_name(std::string_view text, NameKind what,
                                                   std::string_view database) {
    std::vector<std::string> parts;
    for (;; text.remove_prefix(1)) {
        if (!take_identifier(text, parts.emplace_back())) return invalid_name_syntax();
        if (text.empty()) break;
        if (text[0] != '.' || what == NameKind::kAlone) return invalid_name_syntax();
    }
    if (parts.size() < 3) return parts;
    const bool is_relation = what == NameKind::kRelation;
    if (parts.size() > 3)
        return error(SqlState::kSyntaxError, "improper {} name (too many dotted names): {}",
                     is_relation ? "relation" : "qualified", fmt::join(parts, "."));
    if (parts[0] != database)
        return error(SqlState::kFeatureNotSupported,
                     "cross-database references are not implemented: {0}{1}{0}",
                     is_relation ? "\"" : "", fmt::join(parts, "."));
    parts.erase(parts.begin());
    return parts;
}

}  // namespace aerolith
