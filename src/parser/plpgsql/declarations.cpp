#include "parser/plpgsql/builder.h"
#include "plpgsql_symbols.h"

namespace aerolith::plpgsql {

Declaration Builder::declaration(Range range) {
    Declaration declared;
    declared.line = line_of(range.at);
    declared.position = static_cast<int>(tokens_[range.at].begin);
    declared.name = name_at(range.at++);
    if (accept_word(range, "alias")) {
        if (!accept(range, K_FOR)) fail(range.at);
        declared.alias_of = target(range).name;
        if (!range.empty()) fail(range.at);
        return declared;
    }
    const bool scrolls = is(range, K_NO) || is(range, K_SCROLL);
    if (scrolls || (is(range, K_CURSOR) && range.at + 1 < range.end)) {
        cursor_declaration(range, declared);
        return declared;
    }
    declared.is_constant = accept_word(range, "constant");
    const std::uint32_t end = find(range, {K_COLLATE, K_NOT, K_DEFAULT, COLON_EQ, EQ});
    declared.type = needed_sql({range.at, end}, end);
    range.at = end;
    if (accept(range, K_COLLATE)) declared.collation = target(range).name;
    if (accept(range, K_NOT)) {
        if (!accept(range, K_NULL)) fail(range.at);
        declared.not_null = true;
    }
    if (range.empty()) return declared;
    ++range.at;
    declared.value = needed_sql(range, range.end);
    return declared;
}

void Builder::cursor_declaration(Range range, Declaration& declared) {
    declared.is_cursor = true;
    declared.scroll = scroll(range);
    if (!accept(range, K_CURSOR)) fail(range.at);
    if (is(range, LP)) {
        for (Range argument : split(inside(range))) {
            std::string name = name_at(argument.at++);
            declared.arguments.push_back({std::move(name), needed_sql(argument, argument.end)});
        }
    }
    if (!accept(range, K_FOR) && !accept(range, K_IS)) fail(range.at);
    declared.query = needed_sql(range, range.end);
}

}  // namespace aerolith::plpgsql
