#include "parser/antlr/tokenizer.h"

#include "common/number_spelling.h"
#include "parser/antlr/bare_labels.h"
#include "parser/antlr/graph_tokens.h"
#include "parser/antlr/keyword_names.h"
#include "parser/antlr/lexer_tables.h"
#include "sql_symbols.h"

namespace aerolith::antlr_glue {

namespace {

bool is_space(char c) {
    return c == ' ' || c == '\t' || c == '\n' || c == '\r' || c == '\f';
}

/// Returns 0A000 if the unexpected token at `index` belongs to syntax for models that only BigQuery or Redshift have.
std::optional<Error> refuse_model_syntax(std::string_view text, std::span<const SqlToken> tokens,
                                         std::size_t index) {
    const auto has = [&](std::size_t back, std::string_view word) {
        return back <= index && is_spelled(text, tokens[index - back], word);
    };
    const auto location = static_cast<int>(tokens[index].begin);
    if (has(0, "(") && (has(1, "hparam_range") || has(1, "hparam_candidates")))
        return not_supported("hyperparameter tuning", location);
    constexpr std::size_t kMaxNameTokens = 8;  // `project.dataset.name`
    for (std::size_t back = 1; back <= kMaxNameTokens; ++back) {
        if (!has(back, "model")) continue;
        if (has(0, "from") && has(back + 1, "create"))
            return not_supported("CREATE MODEL ... FROM", location)
                .hint("Use CREATE MODEL name OPTIONS (model_type = ...) AS query.");
        if (has(back + 4, "ml") && has(back + 3, ".") && has(back + 1, "(") &&
            !has(back - 1, ",") && !has(back - 1, ")")) {
            const SqlToken& name = tokens[index - back - 2];
            return not_supported(fmt::format("ML.{}", text.substr(name.begin, name.length)),
                                 location)
                .hint("Use predict('model', table.*), and the view aerolith.models.");
        }
    }
    return std::nullopt;
}

bool fits_int4(std::string_view digits) {
    const std::optional<std::string> plain = plain_decimal(digits);
    if (plain) digits = *plain;
    return exact_number<int>(digits).has_value();
}

std::uint32_t operator_type(std::string_view op) {
    if (op.size() > 2) return sql::OP;
    if (op.size() == 2) {
        if (op == "<=") return sql::LE;
        if (op == ">=") return sql::GE;
        if (op == "<>" || op == "!=") return sql::NE;
        if (op == "=>") return sql::EQ_GT;
        return sql::OP;
    }
    constexpr std::pair<char, std::uint32_t> kTypes[] = {
        {'+', sql::PLUS},  {'-', sql::MINUS},   {'*', sql::STAR},
        {'/', sql::SLASH}, {'%', sql::PERCENT}, {'^', sql::CARET},
        {'=', sql::EQ},    {'<', sql::LT},      {'>', sql::GT}};
    for (const auto& [symbol, type] : kTypes)
        if (symbol == op.front()) return type;
    return sql::OP;
}

/// Returns whether the tokens after `OPERATOR(` are an operator and a parenthesis. Otherwise they are arguments or
/// columns, as in `INSERT INTO operator(id)`.
bool begins_operator_name(std::span<const SqlToken> tokens) {
    while (tokens.size() > 2 && tokens[1].type == sql::DOT) tokens = tokens.subspan(2);
    constexpr std::uint32_t kSymbols[] = {
        sql::OP, sql::PLUS, sql::MINUS, sql::STAR, sql::SLASH, sql::PERCENT, sql::CARET,
        sql::EQ, sql::LT,   sql::GT,    sql::LE,   sql::GE,    sql::NE};
    return tokens.size() > 1 && std::ranges::count(kSymbols, tokens[0].type) > 0 &&
           tokens[1].type == sql::RP;
}

/// Returns true for keywords that start special syntax when a parenthesis follows, and may be names otherwise.
bool begins_construct(std::uint32_t type) {
    switch (type) {
        case sql::K_COALESCE:
        case sql::K_EXTRACT:
        case sql::K_GREATEST:
        case sql::K_LEAST:
        case sql::K_NORMALIZE:
        case sql::K_NULLIF:
        case sql::K_OVERLAY:
        case sql::K_POSITION:
        case sql::K_SUBSTRING:
        case sql::K_TREAT:
        case sql::K_TRIM:
        case sql::K_VALUES:
            return true;
        default:
            return false;
    }
}

/// `words` points to the identifier after FOR, and continues to the end token.
bool is_system_time_clause(std::string_view text, const SqlToken* words) {
    const auto lower = [](unsigned char c) { return std::tolower(c); };
    return std::ranges::equal(text.substr(words[0].begin, words[0].length),
                              std::string_view("system_time"), {}, lower) &&
           (words[1].type == sql::K_ALL || words[1].type == sql::K_BETWEEN ||
            (words[1].type == sql::K_AS && words[2].type == sql::K_OF));
}

/// `asof` stays a name where the grammar needs one: as a table, after AS, or as an operand.
bool begins_asof_join(std::string_view text, const SqlToken* words) {
    const auto lower = [](unsigned char c) { return std::tolower(c); };
    const std::uint32_t before = words[-1].type, next = words[1].type;
    return (next == sql::K_JOIN || next == sql::K_LEFT || next == sql::K_INNER) &&
           std::ranges::equal(text.substr(words[0].begin, words[0].length),
                              std::string_view("asof"), {}, lower) &&
           before != sql::K_AS && before != sql::DOT && before != sql::K_ONLY &&
           before != sql::K_ON;
}

Error error_near(std::string_view what, std::string_view text, std::size_t begin, std::size_t end) {
    if (begin == text.size())
        return error(SqlState::kSyntaxError, "{} at end of input", what)
            .at(static_cast<int>(begin));
    return error(SqlState::kSyntaxError, "{} at or near \"{}\"", what,
                 text.substr(begin, end - begin))
        .at(static_cast<int>(begin));
}

}  // namespace

Error syntax_error_at(std::string_view text, const SqlToken& token) {
    return error_near("syntax error", text, token.begin, token.end());
}

Error Tokenizer::unexpected(std::uint32_t index) {
    if (tokens_[index].type == sql::BAD) return std::move(*error_);
    if (const std::string_view clause = unsupported_graph_clause(text_, tokens_, index);
        !clause.empty())
        return not_supported(clause, static_cast<int>(tokens_[index].begin));
    if (std::optional<Error> refusal = refuse_model_syntax(text_, tokens_, index))
        return *std::move(refusal);
    return syntax_error_at(text_, tokens_[index]);
}

void Tokenizer::run(std::string_view text, bool escapes) {
    text_ = text;
    escapes_ = escapes;
    warnings_.clear();
    tokens_.clear();
    needs_look_ahead_ = false;
    std::size_t at = 0;
    try {
        while (at < text.size()) {
            if (is_space(text[at])) {
                ++at;
            } else {
                at = one_token(at);
            }
        }
    } catch (ParseFailure& failure) {
        error_ = std::move(failure.error);
        if (!tokens_.empty()) at = std::max<std::size_t>(at, tokens_.back().end());
        push(sql::BAD, at, text.size());
    }
    push(SqlToken::kEnd, text.size(), text.size());
    if (needs_look_ahead_) look_ahead();
}

std::size_t Tokenizer::one_token(std::size_t at) {
    auto [type, end] = tables_.match(text_, at);
    needs_look_ahead_ |= begins_construct(type);
    switch (type) {
        case sql::LINE_COMMENT:
            return end;
        case sql::BLOCK_COMMENT:
            return block_comment(at);
        case sql::OP:
            return operator_token(at, end);
        case sql::K_AS:
        case sql::K_FOR:
        case sql::K_NULLS:
        case sql::K_WITH:
        case sql::K_GROUPING:
        case sql::K_ROWS:
        case sql::K_AT:
        case sql::K_OPERATOR:
        case sql::K_IS:
        case sql::K_ISNULL:
        case sql::K_NOTNULL:
        case sql::K_WITHOUT:
        case sql::K_JOIN:
        case sql::K_JSON:
        case sql::K_MATCH:
        case sql::K_PROPERTY:
            needs_look_ahead_ = true;
            break;
        case sql::INTEGER:
            if (end - at >= 10 && !fits_int4(text_.substr(at, end - at))) {
                push(sql::NUMERIC, at, end);
                return end;
            }
            break;
        case sql::NUMERIC:
            if (text_[end - 1] == '.' && end < text_.size() && text_[end] == '.') {  // 1..2
                push(sql::INTEGER, at, --end);
            } else {
                push(sql::NUMERIC, at, end);
            }
            return end;
        case sql::NUMBER_JUNK:
            if (const std::string_view number = text_.substr(at, end - at);
                number.size() == 2 && number[0] == '0')
                for (const auto& [letter, problem] :
                     {std::pair('b', "invalid binary integer"),
                      std::pair('o', "invalid octal integer"),
                      std::pair('x', "invalid hexadecimal integer")})
                    if ((number[1] | 0x20) == letter) fail(problem, at, end);
            fail("trailing junk after numeric literal", at, end);
        case sql::PARAM_JUNK:
            fail("trailing junk after parameter", at, end);
        case sql::QUOTED_IDENT:
            if (end - at == 2) fail("zero-length delimited identifier", at, end);
            type = sql::IDENT;
            break;
        case sql::UNICODE_IDENT:
            if (end - at == 4) fail("zero-length delimited identifier", at, end);
            type = sql::IDENT;
            needs_look_ahead_ = true;
            break;
        case sql::UNICODE_STRING:
            if (escapes_) {
                throw ParseFailure{
                    Error(SqlState::kFeatureNotSupported,
                          "unsafe use of string constant with Unicode escapes")
                        .detail("String constants with Unicode escapes cannot be used when "
                                "\"standard_conforming_strings\" is off.")
                        .at(static_cast<int>(at))};
            }
            needs_look_ahead_ = true;
            return string_token(sql::STRING, at, end);
        case sql::STRING:
            if (escapes_ && text_[at] == '\'') end = escaped_string(at);
            [[fallthrough]];
        case sql::ESCAPE_STRING:
            return string_token(sql::STRING, at, end);
        case sql::BIT_STRING:
        case sql::HEX_STRING:
            return string_token(sql::BIT_STRING, at, end);
        case sql::NATIONAL_STRING:
            type = sql::K_NCHAR, end = at + 1;
            break;  // N'x' is NCHAR 'x'
        case sql::DOLLAR_QUOTE:
            return dollar_quote(at, end);
        case sql::OPEN_IDENT:
            fail("unterminated quoted identifier", at, text_.size());
        case sql::OPEN_STRING:
            if (escapes_ && text_[at] == '\'')
                return string_token(sql::STRING, at, escaped_string(at));
            [[fallthrough]];
        case sql::OPEN_ESCAPE_STRING:
            fail("unterminated quoted string", at, text_.size());
        case sql::OPEN_BIT_STRING:
            fail("unterminated bit string literal", at, text_.size());
        case sql::OPEN_HEX_STRING:
            fail("unterminated hexadecimal string literal", at, text_.size());
        case 0:
        case sql::BAD:
            fail("syntax error", at, at + 1);
        default:
            break;
    }
    push(static_cast<std::uint32_t>(type), at, end);
    return end;
}

/// Returns the end offset of the plain string at `at`, treating backslashes as escapes.
std::size_t Tokenizer::escaped_string(std::size_t at) {
    bool warned = false;
    for (std::size_t i = at + 1; i < text_.size(); ++i) {
        if (text_[i] == '\\' && i + 1 < text_.size()) {
            if (!std::exchange(warned, true)) warn_of_escape(at, text_[i + 1]);
            ++i;
        } else if (text_[i] == '\'') {
            if (i + 1 == text_.size() || text_[i + 1] != '\'') return i + 1;
            ++i;
        }
    }
    fail("unterminated quoted string", at, text_.size());
}

void Tokenizer::warn_of_escape(std::size_t string, char escaped) {
    const bool is_quote = escaped == '\'', is_backslash = escaped == '\\';
    Error warning = error(SqlState::kNonstandardUseOfEscapeCharacter,
                          "nonstandard use of {} in a string literal",
                          is_quote       ? "\\'"
                          : is_backslash ? "\\\\"
                                         : "escape");
    warnings_.push_back(
        std::move(warning)
            .severity(Severity::kWarning)
            .hint(is_quote ? "Use '' to write quotes in strings, or use the escape string syntax "
                             "(E'...')."
                  : is_backslash ? "Use the escape string syntax for backslashes, e.g., E'\\\\'."
                                 : "Use the escape string syntax for escapes, e.g., E'\\r\\n'.")
            .at(static_cast<int>(string)));
}

void Tokenizer::push(std::uint32_t type, std::size_t begin, std::size_t end) {
    needs_look_ahead_ |= may_have_keyword_as_name(type);
    tokens_.push_back(
        {type, static_cast<std::uint32_t>(begin), static_cast<std::uint32_t>(end - begin)});
}

// String constants separated by whitespace that includes a newline are one constant: 'a' <newline> 'b'.
std::size_t Tokenizer::string_token(std::uint32_t type, std::size_t at, std::size_t end) {
    char first = text_[at] | 0x20;
    for (std::size_t next = continuation(end); next != 0; next = continuation(end)) {
        std::size_t i = next + 1;
        bool closed = false;
        for (; i < text_.size() && !closed; ++i) {
            if (text_[i] == '\\' && (first == 'e' || (escapes_ && first == '\''))) {
                ++i;
            } else if (text_[i] == '\'') {
                if (i + 1 < text_.size() && text_[i + 1] == '\'' && type == sql::STRING)
                    ++i;
                else
                    closed = true;
            }
        }
        if (!closed) fail("unterminated quoted string", at, text_.size());
        end = i;
    }
    push(type, at, end);
    return end;
}

// Returns the offset of the quote that continues the string ending at `end`, or 0 if there is none.
std::size_t Tokenizer::continuation(std::size_t end) const {
    bool new_line = false;
    for (std::size_t i = end; i < text_.size(); ++i) {
        char c = text_[i];
        if (c == '\n' || c == '\r') {
            new_line = true;
        } else if (c == '\'') {
            return new_line ? i : 0;
        } else if (c == '-' && new_line && text_.substr(i, 2) == "--") {
            i = text_.find_first_of("\r\n", i);
            if (i == std::string_view::npos) return 0;
        } else if (!is_space(c)) {
            return 0;
        }
    }
    return 0;
}

std::size_t Tokenizer::dollar_quote(std::size_t at, std::size_t tag_end) {
    std::string_view tag = text_.substr(at, tag_end - at);
    std::size_t close = text_.find(tag, tag_end);
    if (close == std::string_view::npos)
        fail("unterminated dollar-quoted string", at, text_.size());
    push(sql::STRING, at, close + tag.size());
    return close + tag.size();
}

std::size_t Tokenizer::block_comment(std::size_t at) {
    int depth = 0;
    for (std::size_t i = at; i + 1 < text_.size(); ++i) {
        if (text_[i] == '/' && text_[i + 1] == '*') {
            ++depth;
            ++i;
        } else if (text_[i] == '*' && text_[i + 1] == '/') {
            ++i;
            if (--depth == 0) return i + 1;
        }
    }
    fail("unterminated /* comment", at, text_.size());
}

// PostgreSQL's rules: the start of a comment ends an operator, and a multi-character operator may end in + or - only if
// it contains one of ~!@#^&|`?%.
// The whole run of operator characters is consumed, because matching it again for each token would take quadratic time.
std::size_t Tokenizer::operator_token(std::size_t at, std::size_t end) {
    while (at < end) {
        std::size_t size = 0;
        while (at + size < end && text_.substr(at + size, 2) != "--" &&
               text_.substr(at + size, 2) != "/*")
            ++size;
        if (size == 0) {
            at = text_[at] == '/' ? block_comment(at)
                                  : std::min(text_.find_first_of("\r\n", at), text_.size());
            continue;
        }
        std::string_view op = text_.substr(at, size);
        if (op.find_first_of("~!@#^&|`?%") == std::string_view::npos) {
            while (op.size() > 1 && (op.back() == '+' || op.back() == '-')) op.remove_suffix(1);
        }
        if (op.size() > 63) fail("operator too long", at, at + op.size());
        push(operator_type(op), at, at + op.size());
        for (std::size_t sign = at + op.size(); sign < at + size; ++sign)
            push(operator_type(text_.substr(sign, 1)), sign, sign + 1);
        at += size;
    }
    return at;
}

// Changes the type of keywords whose meaning depends on the neighboring tokens.
void Tokenizer::look_ahead() {
    bool has_graph_pattern = false;  // in the current statement
    for (std::size_t i = 0; i + 1 < tokens_.size(); ++i) {
        SqlToken& token = tokens_[i];
        std::uint32_t next = tokens_[i + 1].type;
        if ((begins_construct(token.type) && names_table(i)) || is_keyword_as_name(tokens_, i))
            token.type = sql::IDENT;
        if (token.type == sql::IDENT && i > 0 && begins_asof_join(text_, &token) &&
            !names_table(i) && !requires_operand(tokens_[i - 1].type))
            token.type = sql::ASOF_LA;
        switch (token.type) {
            case sql::K_AS:
                if (next == sql::K_OF && tokens_[i + 2].type == sql::K_SYSTEM)
                    token.type = sql::AS_OF;
                break;
            case sql::K_FOR:
                if (next == sql::IDENT && is_system_time_clause(text_, &tokens_[i + 1]))
                    token.type = sql::FOR_LA;
                break;
            case sql::K_NULLS:
                if (next == sql::K_FIRST || next == sql::K_LAST) token.type = sql::NULLS_LA;
                break;
            case sql::K_WITH:
                if (next == sql::K_TIME || next == sql::K_ORDINALITY) token.type = sql::WITH_LA;
                break;
            case sql::K_GROUPING:
                if (next == sql::K_SETS) token.type = sql::GROUPING_LA;
                break;
            case sql::K_ROWS:
                // ROWS may also be a column name at the end of the select list, directly before FROM.
                if (next == sql::K_FROM && tokens_[i + 2].type == sql::LP &&
                    !(i > 0 && tokens_[i - 1].type == sql::K_AS) &&
                    tokens_[i + 3].type != sql::K_SELECT)
                    token.type = sql::ROWS_LA;
                break;
            case sql::K_AT:
                if (next == sql::K_TIME) token.type = sql::AT_LA;
                if (next == sql::K_LOCAL && i > 0 && !requires_operand(tokens_[i - 1].type) &&
                    tokens_[i - 1].type != sql::DOT)
                    token.type = sql::AT_LOCAL;
                break;
            case sql::K_OPERATOR:
                if (next == sql::LP && begins_operator_name(std::span(tokens_).subspan(i + 2)))
                    token.type = sql::OPERATOR_LA;
                break;
            case sql::K_IS:
            case sql::K_ISNULL:
            case sql::K_NOTNULL:
                // Before a parenthesis this is a function name, except in a PL/pgSQL cursor declaration with IS
                // (query), and before a label expression.
                if (next == sql::LP && i > 0 && !has_graph_pattern &&
                    tokens_[i - 1].type != sql::RP && tokens_[i - 1].type != sql::K_CURSOR)
                    token.type = sql::IDENT;
                break;
            case sql::K_MATCH:
                has_graph_pattern |= mark_graph_table(text_, tokens_, i);
                break;
            case sql::SEMI:
                has_graph_pattern = false;
                break;
            case sql::K_PROPERTY:
                if (begins_graph_definition(&token)) token.type = sql::PROPERTY_LA;
                break;
            case sql::K_WITHOUT:
                if (next == sql::K_TIME) token.type = sql::WITHOUT_LA;
                break;
            case sql::K_FORMAT:
                if (next == sql::K_JSON) token.type = sql::FORMAT_LA;
                break;
            case sql::K_JSON:
                if (i > 0 && follows_is(i))
                    mark_json_test(i);
                else if (next == sql::LP)
                    token.type = sql::JSON_LA;
                break;
            case sql::IDENT:
            case sql::STRING:
                if (next == sql::K_UESCAPE) join_uescape(i);
                break;
            default:
                break;
        }
    }
}

bool Tokenizer::names_table(std::size_t index) const {
    const std::uint32_t next = tokens_[index + 1].type;
    if (next == sql::DOT) return true;
    if (next == sql::LP || index == 0) return false;
    const std::uint32_t before = tokens_[index - 1].type;
    return before == sql::K_FROM || before == sql::K_JOIN || before == sql::K_USING ||
           before == sql::COMMA || before == sql::LP;
}

bool Tokenizer::follows_is(std::size_t index) const {
    if (tokens_[index - 1].type == sql::K_NOT && index > 1) --index;
    return tokens_[index - 1].type == sql::K_IS;
}

// Gives the keywords of an IS JSON predicate their own token types, because elsewhere the same keywords may follow an
// expression with another meaning.
void Tokenizer::mark_json_test(std::size_t index) {
    constexpr std::pair<std::uint32_t, std::uint32_t> kKinds[] = {
        {sql::K_VALUE, sql::JSON_TEST_VALUE},
        {sql::K_SCALAR, sql::JSON_TEST_SCALAR},
        {sql::K_OBJECT, sql::JSON_TEST_OBJECT},
        {sql::K_ARRAY, sql::JSON_TEST_ARRAY}};
    tokens_[index].type = sql::JSON_TEST;
    std::size_t at = index + 1;
    for (auto [word, kind] : kKinds) {
        if (tokens_[at].type != word) continue;
        tokens_[at++].type = kind;
        break;
    }
    if (at + 1 >= tokens_.size() || tokens_[at + 1].type != sql::K_UNIQUE) return;
    if (tokens_[at].type == sql::K_WITH)
        tokens_[at].type = sql::JSON_TEST_WITH;
    else if (tokens_[at].type == sql::K_WITHOUT)
        tokens_[at].type = sql::JSON_TEST_WITHOUT;
    else
        return;
    if (tokens_[at + 2].type == sql::K_KEYS) tokens_[at + 2].type = sql::JSON_TEST_KEYS;
}

// Merges U&'...' UESCAPE 'c' into one token that records the escape character.
void Tokenizer::join_uescape(std::size_t index) {
    SqlToken& token = tokens_[index];
    if ((text_[token.begin] | 0x20) != 'u' || token.length < 2 || text_[token.begin + 1] != '&')
        return;
    const SqlToken& escape = tokens_[index + 2];
    if (escape.type != sql::STRING) {
        fail("UESCAPE must be followed by a simple string literal", escape.begin, escape.end());
    }
    char c = text_[escape.begin + 1];
    bool valid = escape.length == 3 && !std::isxdigit(static_cast<unsigned char>(c)) && c != '+' &&
                 c != '\'' && c != '"' && !is_space(c);
    if (!valid) fail("invalid Unicode escape character", escape.begin, escape.end());
    token.unicode_escape = c;
    tokens_.erase(tokens_.begin() + static_cast<std::ptrdiff_t>(index) + 1,
                  tokens_.begin() + static_cast<std::ptrdiff_t>(index) + 3);
}

void Tokenizer::fail(std::string_view what, std::size_t begin, std::size_t end) const {
    throw ParseFailure{error_near(what, text_, begin, end)};
}

}  // namespace aerolith::antlr_glue
