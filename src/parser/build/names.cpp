#include "parser/build/names.h"

#include <fmt/ranges.h>

#include "common/number_spelling.h"
#include "parser/literals.h"

namespace aerolith::build {

namespace {

std::string_view unicode_text(BuildContext& b, std::string_view body, char escape,
                              std::uint32_t token) {
    char quote = b.raw(token)[2];
    Result<std::string> value = unescape_unicode(
        quote == '"' ? unquote(body, '"') : std::string(body), escape, b.place(token) + 3);
    if (!value.ok()) refuse(value.take_error());
    return b.arena().copy(*value);
}

}  // namespace

std::string_view identifier(BuildContext& b, std::uint32_t token) {
    std::string_view text = b.raw(token);
    if (text.front() == '"')
        return b.arena().copy(truncate_identifier(unquote(text.substr(1, text.size() - 2), '"')));
    if (text.size() > 3 && text[1] == '&' && text[2] == '"') {
        std::string_view body =
            unicode_text(b, text.substr(3, text.size() - 4), b.token(token).unicode_escape, token);
        return truncate_identifier(body);
    }
    text = truncate_identifier(text);
    char* folded = static_cast<char*>(b.arena().allocate(text.size(), 1));
    for (std::size_t i = 0; i < text.size(); ++i) {
        folded[i] = text[i] >= 'A' && text[i] <= 'Z' ? static_cast<char>(text[i] | 0x20) : text[i];
    }
    return {folded, text.size()};
}

std::string_view string_value(BuildContext& b, std::uint32_t token) {
    std::string_view text = b.raw(token);
    if (text.front() == '$') {
        std::size_t tag = text.find('$', 1) + 1;
        return b.arena().copy(text.substr(tag, text.size() - 2 * tag));
    }
    const bool has_escapes =
        b.backslash_escapes() && text.front() == '\'' && text.find('\\') != text.npos;
    if (text.front() == '\'' && !has_escapes) {
        std::string_view body = text.substr(1, text.size() - 2);
        return body.find('\'') == std::string_view::npos ? b.arena().copy(body)
                                                         : b.arena().copy(joined_string(text));
    }
    if (text[1] == '&' && !has_escapes) {
        return unicode_text(b, joined_string(text.substr(2)), b.token(token).unicode_escape, token);
    }
    const std::size_t letter = has_escapes ? 0 : 1;  // the E
    Result<std::string> value =
        unescape(text.substr(letter), b.place(token) + static_cast<int>(letter));
    if (!value.ok()) refuse(value.take_error());
    return b.arena().copy(*value);
}

std::string_view ident(BuildContext& b, Cursor& c) {
    return identifier(b, c.take_token());
}

std::string_view string_next(BuildContext& b, Cursor& c) {
    return string_value(b, c.take_token());
}

std::string_view string_or_ident(BuildContext& b, Cursor& c) {
    return b.type(c.token()) == sql::STRING ? string_next(b, c) : ident(b, c);
}

std::int64_t integer_next(BuildContext& b, Cursor& c) {
    return integer_value(b, c.take_token());
}

ast::Identifier identifier_at(BuildContext& b, Cursor& c) {
    int location = b.place(c.token());
    return {ident(b, c), location};
}

void dotted_tail(BuildContext& b, Cursor& c, std::vector<std::string_view>& parts) {
    while (c.accept(sql::DOT)) parts.push_back(ident(b, c));
}

ast::ObjectName object_name(BuildContext& b, Cursor c) {
    int location = b.place(c.token());
    std::vector<std::string_view> parts{ident(b, c)};
    dotted_tail(b, c, parts);
    return {b.list(parts), location};
}

ast::RelationName relation_name(const ast::ObjectName& name) {
    ast::List<std::string_view> parts = name.parts;
    switch (parts.size()) {
        case 1:
            return {{}, {}, parts[0], name.location};
        case 2:
            return {{}, parts[0], parts[1], name.location};
        case 3:
            return {parts[0], parts[1], parts[2], name.location};
        default:
            break;
    }
    refuse(error(SqlState::kSyntaxError, "improper qualified name (too many dotted names): {}",
                 fmt::join(parts, "."))
               .at(name.location));
}

ast::List<ast::RelationName> relation_names(BuildContext& b, Cursor c) {
    return comma_list<ast::RelationName>(b, c, relation_name);
}

// Accepts a colIdList, or a columnList including its parentheses.
ast::List<ast::Identifier> identifiers(BuildContext& b, Cursor c) {
    if (c.accept(sql::LP)) return identifiers(b, c.enter());
    std::vector<ast::Identifier> names;
    do {
        names.push_back(identifier_at(b, c));
    } while (c.accept(sql::COMMA));
    return b.list(names);
}

// anyOperator: (colId DOT)* operatorSymbol
ast::ObjectName operator_name(BuildContext& b, Cursor c) {
    int location = b.place(c.token());
    std::vector<std::string_view> parts;
    while (!c.is_rule(sql::RuleOperatorSymbol)) {
        parts.push_back(ident(b, c));
        c.accept(sql::DOT);
    }
    std::string_view symbol = b.raw(c.token());
    parts.push_back(symbol == "!=" ? "<>" : b.arena().copy(symbol));
    return {b.list(parts), location};
}

ast::ObjectName operator_or_qualified(BuildContext& b, Cursor& c) {
    if (c.is_rule(sql::RuleAnyOperator)) return operator_name(b, c.enter());
    Cursor qualified = c.enter();
    int location = b.place(qualified.token());
    qualified.accept(sql::OPERATOR_LA);
    qualified.accept(sql::LP);
    ast::ObjectName name = operator_name(b, qualified.enter());
    name.location = location;
    return name;
}

ast::ObjectName system_name(BuildContext& b, std::string_view name) {
    return {b.list(std::vector<std::string_view>{"pg_catalog", name}), -1};
}

ast::ObjectName plain_name(BuildContext& b, std::string_view name, int location) {
    return {b.one(name), location};
}

std::string number_text(BuildContext& b, std::uint32_t token) {
    return plain_decimal(b.raw(token)).value_or(std::string(b.raw(token)));
}

std::int64_t integer_value(BuildContext& b, std::uint32_t token) {
    return number_or_zero<std::int64_t>(number_text(b, token));
}

// Accepts a signedInteger, or a signedNumber in a place that requires an integer.
std::int64_t signed_integer(BuildContext& b, Cursor c) {
    bool negative = c.accept(sql::MINUS);
    c.accept(sql::PLUS);
    std::int64_t value = integer_value(b, c.token());
    return negative ? -value : value;
}

ast::RoleSpec role_spec(BuildContext& b, Cursor c) {
    using Type = ast::RoleSpec::Type;
    ast::RoleSpec role;
    role.location = b.place(c.token());
    if (c.is(sql::K_CURRENT_USER)) {
        role.type = Type::kCurrentUser;
    } else if (c.is(sql::K_CURRENT_ROLE)) {
        role.type = Type::kCurrentRole;
    } else if (c.is(sql::K_SESSION_USER)) {
        role.type = Type::kSessionUser;
    } else {
        role.name = identifier(b, c.token());
        if (role.name == "public") {
            role.type = Type::kPublic;
        } else if (role.name == "none") {
            refuse(
                error(SqlState::kReservedName, "role name \"none\" is reserved").at(role.location));
        }
    }
    return role;
}

ast::List<ast::RoleSpec> role_list(BuildContext& b, Cursor c) {
    return comma_list(b, c, role_spec);
}

ast::DropBehavior drop_behavior(Cursor& c) {
    if (!c.is_rule(sql::RuleDropBehavior)) return ast::DropBehavior::kRestrict;
    return c.enter().is(sql::K_CASCADE) ? ast::DropBehavior::kCascade
                                        : ast::DropBehavior::kRestrict;
}

bool flag(Cursor& c, std::uint32_t rule) {
    if (!c.is_rule(rule)) return false;
    c.skip();
    return true;
}

ast::RelationName relation_name(BuildContext& b, Cursor c) {
    return relation_name(object_name(b, c));
}

}  // namespace aerolith::build
