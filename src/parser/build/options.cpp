#include "parser/build/options.h"

#include "parser/build/names.h"
#include "parser/build/session_statements.h"

namespace aerolith::build {

namespace {

/// Reads the words that follow an opening parenthesis or bracket.
void option_words(BuildContext& b, Cursor c, ast::Option& option) {
    option.type = ast::Option::Type::kName;
    std::vector<ast::Identifier> words;
    do {
        const int location = b.place(c.token());
        words.push_back({string_or_ident(b, c), location});
    } while (c.accept(sql::COMMA));
    option.names = b.list(words);
}

void option_value(BuildContext& b, Cursor c, ast::Option& option) {
    using Type = ast::Option::Type;
    if (c.is_rule(sql::RuleSignedNumber)) {
        number_option(b, c.enter(), option);
    } else if (c.is(sql::STRING)) {
        option.type = Type::kString;
        option.text = string_value(b, c.token());
    } else if (c.is(sql::STAR)) {
        option.type = Type::kStar;
    } else if (c.accept(sql::LP)) {
        option_words(b, c, option);
    } else {
        option.type = Type::kString;
        option.text = setting_name(b, c);
    }
}

ast::Option option_item(BuildContext& b, Cursor c, bool needs_equals = false) {
    ast::Option option;
    option.location = b.place(c.token());
    option.name = ident(b, c);
    if (c.accept(sql::DOT)) option.name_space = std::exchange(option.name, ident(b, c));
    bool has_equals = c.accept(sql::EQ);
    if (c.accept(sql::LB)) {  // only in a modelOption
        option_words(b, c, option);
    } else if (!c.done()) {
        if (needs_equals && !has_equals) b.syntax_error(c.token());
        option_value(b, c.enter(), option);
    } else if (has_equals) {
        b.syntax_error(c.token());
    }
    return option;
}

}  // namespace

ast::List<ast::Option> option_list(BuildContext& b, Cursor c) {
    std::vector<ast::Option> options;
    while (!c.is(sql::RP)) {
        c.skip();
        options.push_back(option_item(b, c.enter()));
        if (options.back().name == "analyse") options.back().name = "analyze";
    }
    return b.list(options);
}

// Builds storage parameters. Unlike in option_list(), a value must be preceded by '='.
ast::List<ast::Option> storage_options(BuildContext& b, Cursor c) {
    std::vector<ast::Option> options;
    while (!c.is(sql::RP)) {
        c.skip();
        options.push_back(option_item(b, c.enter(), true));
    }
    return b.list(options);
}

ast::List<ast::Option> with_options(BuildContext& b, Cursor& c) {
    if (!c.is_rule(sql::RuleWithOptions)) return {};
    return storage_options(b, c.enter().skipped(sql::K_WITH).peek());
}

void number_option(BuildContext& b, Cursor c, ast::Option& option) {
    bool negative = c.accept(sql::MINUS);
    c.accept(sql::PLUS);
    if (c.is(sql::INTEGER)) {
        option.type = ast::Option::Type::kInteger;
        option.integer = negative ? -integer_value(b, c.token()) : integer_value(b, c.token());
    } else {
        option.type = ast::Option::Type::kNumeric;
        option.text = b.arena().copy((negative ? "-" : "") + number_text(b, c.token()));
    }
}

ast::Option word_option(std::string_view name, int location) {
    return {.name = name, .location = location};
}

ast::Option string_option(std::string_view name, std::string_view text, int location) {
    return {.name = name, .type = ast::Option::Type::kString, .text = text, .location = location};
}

ast::Option integer_option(std::string_view name, std::int64_t value, int location) {
    return {
        .name = name, .type = ast::Option::Type::kInteger, .integer = value, .location = location};
}

ast::Option boolean_option(std::string_view name, bool value, int location) {
    return {
        .name = name, .type = ast::Option::Type::kBoolean, .integer = value, .location = location};
}

}  // namespace aerolith::build
