#include "parser/antlr/tokenizer.h"
#include "parser/plpgsql/builder.h"
#include "plpgsql_symbols.h"

/// Builds simple statements, which contain no nested statements.
namespace aerolith::plpgsql {

namespace {

constexpr std::string_view kLevels[] = {"debug", "log", "info", "notice", "warning", "exception"};

}  // namespace

Statement Builder::simple(Range range) {
    const std::uint32_t first = range.at;
    // name := value
    if (type(first) == PARAM || is_name(first)) {
        Range rest = range;
        ++rest.at;
        while (is(rest, LB) || (is(rest, DOT) && rest.at + 1 < rest.end)) {
            if (!accept(rest, DOT))
                inside(rest);
            else
                ++rest.at;
        }
        if (is(rest, COLON_EQ) || is(rest, EQ)) {
            Assign assign{target(range), {}};
            ++range.at;
            assign.value = needed_sql(range, range.end);
            return made(first, std::move(assign));
        }
    }
    const std::string word = word_at(first);
    Range rest{first + 1, range.end};
    if (word == "null" && rest.empty()) return made(first, Nothing{});
    if (word == "exit" || word == "continue") {
        Exit exit;
        exit.continues = word == "continue";
        if (!rest.empty() && !is(rest, K_WHEN)) exit.label = name_at(rest.at++);
        if (accept(rest, K_WHEN)) {
            exit.condition = needed_sql(rest, rest.end);
            rest.at = rest.end;
        }
        if (!rest.empty()) fail(rest.at);
        return made(first, std::move(exit));
    }
    if (word == "return") return return_statement(range);
    if (word == "raise") return raise(range);
    if (word == "assert") {
        Sql condition = needed_sql(take_until(rest, {COMMA}), rest.end);
        return made(first, Assert{std::move(condition), sql_of(rest)});
    }
    if (word == "perform") {
        Sql query = needed_sql(rest, rest.end);
        query.text = "SELECT " + query.text;
        query.position -= 7;
        return made(first, Perform{std::move(query)});
    }
    if (word == "execute") return execute(range);
    if (word == "get") return get_diagnostics(range);
    if (word == "open") return open(range);
    if (word == "fetch" || word == "move") return fetch(range, word == "move");
    if (word == "close") return made(first, Close{target(rest)});
    if (word == "commit" || word == "rollback") return end_transaction(range, word == "commit");
    return sql(range);
}

Statement Builder::sql(Range range) {
    Execute statement;
    int depth = 0;
    std::string text = sql_of(range).text;
    const std::uint32_t begin = tokens_[range.at].begin;
    for (std::uint32_t at = range.at + 1; at < range.end && type(range.at) != K_IMPORT; ++at) {
        const std::uint32_t found = type(at);
        depth += (found == LP) - (found == RP);
        const std::uint32_t before = type(at - 1);
        if (found != K_INTO || depth != 0 || before == K_INSERT || before == K_MERGE) continue;
        Range rest{at + 1, range.end};
        statement.strict = accept(rest, K_STRICT);
        statement.into = targets(rest);
        // Blank out the INTO clause so that the remaining text keeps its positions.
        for (std::uint32_t i = tokens_[at].begin; i < tokens_[rest.at - 1].end(); ++i)
            if (text[i - begin] != '\n') text[i - begin] = ' ';
        break;
    }
    statement.query.text = {std::move(text), line_of(range.at), static_cast<int>(begin)};
    return made(range.at, std::move(statement));
}

Statement Builder::execute(Range range) {
    const std::uint32_t first = range.at++;
    Execute statement;
    statement.query.is_dynamic = true;
    const std::uint32_t end = find(range, {K_INTO, K_USING});
    statement.query.text = needed_sql({range.at, end}, end);
    range.at = end;
    while (!range.empty()) {
        if (accept(range, K_INTO)) {
            statement.strict = accept(range, K_STRICT);
            statement.into = targets(range);
        } else if (accept(range, K_USING)) {
            const std::uint32_t last = find(range, {K_INTO});
            statement.query.arguments = list({range.at, last});
            range.at = last;
        } else {
            fail(range.at);
        }
    }
    return made(first, std::move(statement));
}

Statement Builder::return_statement(Range range) {
    const std::uint32_t first = range.at++;
    Return statement;
    if (accept(range, K_NEXT)) {
        statement.kind = Return::Kind::kNext;
        statement.value = sql_of(range);
    } else if (accept_word(range, "query")) {
        statement.kind = Return::Kind::kQuery;
        statement.query = query(range);
    } else {
        statement.value = sql_of(range);
    }
    return made(first, std::move(statement));
}

Statement Builder::raise(Range range) {
    const std::uint32_t first = range.at++;
    Raise raise;
    if (!range.empty() && std::ranges::find(kLevels, word_at(range.at)) != std::end(kLevels))
        raise.level = word_at(range.at++);
    else if (range.empty())
        raise.level.clear();  // a bare RAISE rethrows the current error
    if (is(range, STRING)) {
        raise.format = string_at(range.at++);
        const std::uint32_t end = find(range, {K_USING});
        if (range.at != end) {
            if (!accept(range, COMMA)) fail(range.at);
            raise.arguments = list({range.at, end});
        }
        range.at = end;
        std::size_t places = 0;
        for (std::size_t i = 0; i < raise.format->size(); ++i) {
            if ((*raise.format)[i] != '%') continue;
            if (i + 1 < raise.format->size() && (*raise.format)[i + 1] == '%')
                ++i;
            else
                ++places;
        }
        if (places != raise.arguments.size())
            fail(first, error(SqlState::kSyntaxError, "too {} parameters specified for RAISE",
                              places > raise.arguments.size() ? "few" : "many"));
    } else if (!range.empty() && !is(range, K_USING)) {
        raise.condition =
            accept_word(range, "sqlstate") ? string_at(range.at++) : name_at(range.at++);
    }
    if (!range.empty() && !accept(range, K_USING)) fail(range.at);
    for (Range option : split(range)) {
        static constexpr std::string_view kOptions[] = {"errcode",  "message", "detail",
                                                        "hint",     "column",  "constraint",
                                                        "datatype", "table",   "schema"};
        const std::string name = word_at(option.at);
        if (std::ranges::find(kOptions, name) == std::end(kOptions))
            fail(option.at, Error(SqlState::kSyntaxError, "unrecognized RAISE statement option"));
        ++option.at;
        if (!accept(option, EQ) && !accept(option, COLON_EQ)) fail(option.at);
        raise.options.push_back({name, needed_sql(option, option.end)});
    }
    return made(first, std::move(raise));
}

Statement Builder::get_diagnostics(Range range) {
    const std::uint32_t first = range.at++;
    GetDiagnostics statement;
    statement.stacked = accept_word(range, "stacked");
    if (!statement.stacked) accept(range, K_CURRENT);
    if (!accept_word(range, "diagnostics")) fail(range.at);
    for (Range item : split(range)) {
        Target variable = target(item);
        if (!accept(item, EQ) && !accept(item, COLON_EQ)) fail(item.at);
        statement.items.push_back({std::move(variable), word_at(item.at)});
    }
    return made(first, std::move(statement));
}

Statement Builder::open(Range range) {
    const std::uint32_t first = range.at++;
    Open statement;
    statement.cursor = target(range);
    statement.scroll = scroll(range);
    if (accept(range, K_FOR))
        statement.query = query(range);
    else if (is(range, LP))
        statement.arguments = list(inside(range));
    else if (!range.empty())
        fail(range.at);
    return made(first, std::move(statement));
}

Statement Builder::fetch(Range range, bool moves) {
    const std::uint32_t first = range.at++;
    Fetch statement;
    statement.moves = moves;
    Range head = take_until(range, {K_INTO});
    // The cursor is the last, possibly qualified, name before INTO.
    std::uint32_t cursor = head.end;
    while (cursor > head.at &&
           (cursor == head.end || type(cursor) == DOT || type(cursor - 1) == DOT))
        --cursor;
    if (cursor == head.end) fail(head.end);
    Range name{cursor, head.end};
    statement.cursor = target(name);
    if (cursor > head.at && (type(cursor - 1) == K_FROM || type(cursor - 1) == K_IN)) --cursor;
    Range count{head.at, cursor};
    for (const char* word :
         {"next", "prior", "first", "last", "absolute", "relative", "forward", "backward"})
        if (!count.empty() && accept_word(count, word)) break;
    accept(count, K_ALL);
    statement.direction = sql_of({head.at, count.at}).text;
    statement.count = sql_of(count);
    if (!moves) {
        if (range.empty()) fail(range.end);
        statement.into = targets(range);
    }
    return made(first, std::move(statement));
}

Statement Builder::end_transaction(Range range, bool commits) {
    const std::uint32_t first = range.at++;
    EndTransaction statement{commits, false};
    if (accept(range, K_AND)) {
        statement.chain = !accept(range, K_NO);
        if (!accept(range, K_CHAIN)) fail(range.at);
    }
    if (!range.empty()) fail(range.at);
    return made(first, statement);
}

}  // namespace aerolith::plpgsql
