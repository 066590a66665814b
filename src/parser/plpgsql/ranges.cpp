#include <algorithm>

#include "parser/antlr/tokenizer.h"
#include "parser/ast/expressions.h"
#include "parser/literals.h"
#include "parser/parser.h"
#include "parser/plpgsql/builder.h"
#include "plpgsql_symbols.h"
#include "types/type_parts.h"

/// Builder's helpers for tokens and token ranges.
namespace aerolith::plpgsql {

void Builder::fail(std::uint32_t token) const {
    throw antlr_glue::ParseFailure{antlr_glue::syntax_error_at(text_, tokens_[token])};
}

void Builder::fail(std::uint32_t token, Error error) const {
    throw antlr_glue::ParseFailure{std::move(error).at(static_cast<int>(tokens_[token].begin))};
}

std::string Builder::word_at(std::uint32_t token) const {
    return with_ascii_lower(text_.substr(tokens_[token].begin, tokens_[token].length));
}

bool Builder::is_name(std::uint32_t token) const {
    const char first = text_[tokens_[token].begin];
    return first == '"' || first == '_' || std::isalpha(static_cast<unsigned char>(first)) ||
           static_cast<unsigned char>(first) >= 0x80;
}

std::string Builder::name_at(std::uint32_t token) const {
    const std::string_view raw = text_.substr(tokens_[token].begin, tokens_[token].length);
    if (type(token) == PARAM) return std::string(raw);
    if (tokens_[token].type == SqlToken::kEnd || !is_name(token)) fail(token);
    if (raw.starts_with('"'))
        return std::string(truncate_identifier(unquote(raw.substr(1, raw.size() - 2), '"')));
    return std::string(truncate_identifier(word_at(token)));
}

std::string Builder::string_at(std::uint32_t token) const {
    if (type(token) != STRING) fail(token);
    const auto parsed =
        Parser().parse_expression(text_.substr(tokens_[token].begin, tokens_[token].length));
    if (!parsed.ok()) fail(token);
    return std::string((*parsed)->as<ast::Constant>().text);
}

int Builder::line_of(std::uint32_t token) const {
    if (line_starts_.empty()) {
        std::size_t start = 0;
        do line_starts_.push_back(start);
        while ((start = text_.find('\n', start) + 1) != 0);
    }
    return static_cast<int>(std::ranges::upper_bound(line_starts_, tokens_[token].begin) -
                            line_starts_.begin());
}

Sql Builder::sql_of(Range range) const {
    if (range.empty()) return {};
    const std::uint32_t begin = tokens_[range.at].begin;
    return {std::string(text_.substr(begin, tokens_[range.end - 1].end() - begin)),
            line_of(range.at), static_cast<int>(begin)};
}

Sql Builder::needed_sql(Range range, std::uint32_t next) const {
    if (range.empty()) fail(next, Error(SqlState::kSyntaxError, "missing expression"));
    return sql_of(range);
}

std::uint32_t Builder::find(Range range, std::initializer_list<std::uint32_t> types) const {
    int depth = 0;
    for (std::uint32_t at = range.at; at < range.end; ++at) {
        const std::uint32_t found = type(at);
        if (depth == 0 && std::ranges::find(types, found) != types.end()) return at;
        depth += (found == LP || found == LB) - (found == RP || found == RB);
    }
    return range.end;
}

Builder::Range Builder::take_until(Range& range, std::initializer_list<std::uint32_t> types) const {
    const std::uint32_t end = find(range, types);
    const Range before{range.at, end};
    range.at = end == range.end ? end : end + 1;
    return before;
}

std::vector<Builder::Range> Builder::split(Range range) const {
    std::vector<Range> parts;
    while (!range.empty()) {
        parts.push_back(take_until(range, {COMMA}));
        if (range.empty() && type(range.end - 1) == COMMA) fail(range.end);
    }
    return parts;
}

std::vector<Sql> Builder::list(Range range) const {
    std::vector<Sql> parts;
    for (const Range& part : split(range)) parts.push_back(needed_sql(part, part.end));
    return parts;
}

/// Consumes a parenthesized or bracketed group and returns the tokens inside it.
Builder::Range Builder::inside(Range& range) const {
    int depth = 0;
    const std::uint32_t first = range.at;
    do {
        if (range.empty()) fail(range.end);
        const std::uint32_t found = type(range.at++);
        depth += (found == LP || found == LB) - (found == RP || found == RB);
    } while (depth > 0);
    return {first + 1, range.at - 1};
}

Target Builder::target(Range& range) const {
    if (range.empty()) fail(range.end);
    Target target;
    target.line = line_of(range.at);
    target.position = static_cast<int>(tokens_[range.at].begin);
    do {
        if (range.empty()) fail(range.end);
        target.name.push_back(name_at(range.at++));
    } while (accept(range, DOT));
    const std::uint32_t first = range.at;
    bool is_element = true;  // false for a slice or a field selection
    while (is(range, LB) || is(range, DOT)) {
        if (accept(range, DOT)) {
            name_at(range.at++);
            is_element = false;
            continue;
        }
        const Range subscript = inside(range);
        is_element = is_element && !subscript.empty() && find(subscript, {COLON}) == subscript.end;
        target.subscripts.push_back(sql_of(subscript));
    }
    if (range.at > first) target.part = sql_of({first, range.at});
    if (!is_element) target.subscripts.clear();
    return target;
}

std::vector<Target> Builder::targets(Range& range) const {
    std::vector<Target> found;
    do {
        found.push_back(target(range));
    } while (accept(range, COMMA));
    return found;
}

/// Parses either EXECUTE text [USING values] or a static query.
Query Builder::query(Range range) const {
    Query made;
    if (accept(range, K_EXECUTE)) {
        made.is_dynamic = true;
        made.text = needed_sql(take_until(range, {K_USING}), range.end);
        made.arguments = list(range);
    } else {
        made.text = needed_sql(range, range.end);
    }
    return made;
}

std::optional<bool> Builder::scroll(Range& range) const {
    const bool is_negated = accept(range, K_NO);
    if (accept(range, K_SCROLL)) return !is_negated;
    if (is_negated) fail(range.at);
    return std::nullopt;
}

}  // namespace aerolith::plpgsql
