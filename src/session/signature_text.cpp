#include "session/signature_text.h"

#include "types/type_parts.h"

namespace aerolith {
namespace {

/// Returns the position of the first `wanted` outside of quotes and brackets, or the size of `text`.
std::size_t find_at_top_level(std::string_view text, char wanted) {
    bool is_quoted = false;
    int depth = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char c = text[at];
        if (c == '"') is_quoted = !is_quoted;
        if (is_quoted) continue;
        if (c == wanted && depth == 0) return at;
        depth += (c == '(' || c == '[') - (c == ')' || c == ']');
    }
    return text.size();
}

}  // namespace

Result<SignatureText> split_signature(std::string_view text) {
    constexpr std::size_t kMaxArguments = 100;
    const auto expected = [](std::string_view part) {
        return error(SqlState::kInvalidTextRepresentation, "expected a {}", part);
    };
    text = trim_spaces(text);
    const std::size_t open = find_at_top_level(text, '(');
    if (open == text.size()) return expected("left parenthesis");
    if (!text.ends_with(')')) return expected("right parenthesis");
    SignatureText signature{text.substr(0, open), {}};
    std::string_view list = trim_spaces(text.substr(open + 1, text.size() - open - 2));
    if (list.ends_with(',')) return expected("type name");
    while (!list.empty()) {
        if (signature.types.size() == kMaxArguments)
            return Error(SqlState::kTooManyArguments, "too many arguments");
        const std::size_t comma = find_at_top_level(list, ',');
        signature.types.push_back(trim_spaces(list.substr(0, comma)));
        list.remove_prefix(std::min(list.size(), comma + 1));
    }
    return signature;
}

}  // namespace aerolith
