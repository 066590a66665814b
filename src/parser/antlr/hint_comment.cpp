#include "parser/antlr/hint_comment.h"

namespace aerolith::antlr_glue {
namespace {

constexpr std::string_view kHintStart = "/*+";

/// `gap` has only white space and whole comments.
std::string_view hint_between_tokens(std::string_view gap) {
    std::size_t depth = 0, start = 0;
    for (std::size_t at = 0; at + 1 < gap.size(); ++at) {
        const std::string_view pair = gap.substr(at, 2);
        if (depth == 0 && pair == "--") {
            at = std::min(gap.find_first_of("\r\n", at), gap.size());
        } else if (pair == "/*") {
            if (depth++ == 0) start = at;
            ++at;
        } else if (depth > 0 && pair == "*/") {
            if (--depth == 0 && gap.substr(start).starts_with(kHintStart))
                return gap.substr(0, at).substr(start + kHintStart.size());
            ++at;
        }
    }
    return {};
}

}  // namespace

std::string_view hint_comment(std::string_view text, const std::vector<SqlToken>& tokens,
                              std::size_t first, std::size_t end) {
    for (std::size_t i = first; i < end; ++i) {
        const std::size_t from = i == 0 ? 0 : tokens[i - 1].end();
        if (tokens[i].begin <= from + kHintStart.size()) continue;
        if (const auto hints = hint_between_tokens(text.substr(from, tokens[i].begin - from));
            !hints.empty())
            return hints;
    }
    return {};
}

}  // namespace aerolith::antlr_glue
