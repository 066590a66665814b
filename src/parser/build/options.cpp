#include "parser/build/options.h"

#include "parser/build/names.h"

namespace aerolith::build {

namespace {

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
        option.type = Type::kName;
        std::vector<ast::Identifier> words;
        do {
            std::uint32_t token = c.token();
            words.push_back(
                {b.type(token) == sql::STRING ? string_value(b, token) : identifier(b, token),
                 b.place(token)});
            c.skip();
        } while (c.accept(sql::COMMA));
        option.names = b.list(words);
    } else {
        option.type = Type::kString;
        option.text = ident(b, c);
        if (c.is(sql::DOT)) {
            std::string text(option.text);
            while (c.accept(sql::DOT)) text.append(".").append(ident(b, c));
            option.text = b.arena().copy(text);
        }
    }
}

ast::Option option_item(BuildContext& b, Cursor c, bool needs_equals = false) {
    ast::Option option;
    option.location = b.place(c.token());
    option.name = ident(b, c);
    if (c.accept(sql::DOT)) option.name_space = std::exchange(option.name, ident(b, c));
    bool has_equals = c.accept(sql::EQ);
    if (!c.done()) {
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
    Cursor with = c.enter();
    with.accept(sql::K_WITH);
    return storage_options(b, with.enter());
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
    ast::Option option;
    option.name = name;
    option.location = location;
    return option;
}

}  // namespace aerolith::build
