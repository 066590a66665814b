#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/array/array.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

/// Removes a quoted identifier from the start of `rest`, and returns its name, or nullopt if it is not closed.
std::optional<std::string> take_quoted_identifier(std::string_view& rest) {
    for (std::string name;; name += '"') {
        const std::size_t close = rest.find('"', 1);
        if (close == rest.npos) return std::nullopt;
        name += rest.substr(1, close - 1);
        rest.remove_prefix(close + 1);
        if (!rest.starts_with('"')) return name;
    }
}

/// Removes an unquoted identifier from the start of `rest`, and returns it in lower case; empty if there is none.
std::string take_plain_identifier(std::string_view& rest) {
    std::string name;
    for (const char c : rest) {
        const bool is_letter = (c | 0x20) >= 'a' && (c | 0x20) <= 'z';
        const bool may_start = is_letter || c == '_' || (c & 0x80) != 0;
        if (!may_start && (name.empty() || (c != '$' && (c < '0' || c > '9')))) break;
        name += is_letter ? static_cast<char>(c | 0x20) : c;
    }
    rest.remove_prefix(name.size());
    return name;
}

Status split_qualified_identifier(std::string_view text, bool is_strict, std::string& out) {
    const auto invalid = [&](const char* detail) -> Error {
        return error(SqlState::kInvalidParameterValue, "string is not a valid identifier: \"{}\"",
                     text)
            .detail(detail);
    };
    ArrayBuilder names(type_oid::kText);
    std::string_view rest = text;
    for (;; rest.remove_prefix(1)) {
        rest = trim_spaces(rest);
        const bool is_quoted = rest.starts_with('"');
        const std::optional<std::string> name =
            is_quoted ? take_quoted_identifier(rest) : take_plain_identifier(rest);
        if (!name) return invalid("String has unclosed double quotes.");
        if (name->empty())
            return invalid(is_quoted               ? "Quoted identifier must not be empty."
                           : rest.starts_with('.') ? "No valid identifier before \".\"."
                           : names.size() > 0      ? "No valid identifier after \".\"."
                                                   : "");
        names.add(Datum::of<std::string_view>(*name));
        if (names.bytes() > kMaxArrayBytes) return array_too_large();
        rest = trim_spaces(rest);
        if (!rest.starts_with('.')) break;
    }
    if (is_strict && !rest.empty()) return invalid("");
    names.finish(out);
    return {};
}

constexpr FunctionSpec kIdentifierFunctions[] = {
    function(1268, "parse_ident(text, boolean = true) -> text[]",
             vectorise<split_qualified_identifier>,
             "Splits a qualified name; ignores trailing text if the second argument is false.",
             {"SELECT parse_ident('Shop.\"Items\"')", "{shop,Items}"}),
};

}  // namespace

std::span<const FunctionSpec> identifier_functions() {
    return kIdentifierFunctions;
}

}  // namespace aerolith
