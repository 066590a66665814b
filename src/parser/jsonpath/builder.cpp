#include "parser/jsonpath/builder.h"

#include <charconv>

#include "jsonpath_symbols.h"
#include "parser/antlr/tokenizer.h"
#include "parser/jsonpath/methods.h"
#include "types/type_parts.h"

namespace aerolith::jsonpath {

using antlr_glue::ParseFailure;

namespace {

struct Operator {
    std::uint32_t token;
    JsonPathKind kind;
    int level;
};
constexpr int kOrLevel = 0, kAndLevel = 1, kComparisonLevel = 2, kSumLevel = 3, kProductLevel = 4;
constexpr Operator kOperators[] = {
    {OR, JsonPathKind::kOr, kOrLevel},
    {AND, JsonPathKind::kAnd, kAndLevel},
    {EQ, JsonPathKind::kEqual, kComparisonLevel},
    {NE, JsonPathKind::kNotEqual, kComparisonLevel},
    {LT, JsonPathKind::kLess, kComparisonLevel},
    {LE, JsonPathKind::kLessEqual, kComparisonLevel},
    {GT, JsonPathKind::kGreater, kComparisonLevel},
    {GE, JsonPathKind::kGreaterEqual, kComparisonLevel},
    {PLUS, JsonPathKind::kAdd, kSumLevel},
    {MINUS, JsonPathKind::kSubtract, kSumLevel},
    {STAR, JsonPathKind::kMultiply, kProductLevel},
    {SLASH, JsonPathKind::kDivide, kProductLevel},
    {PERCENT, JsonPathKind::kModulo, kProductLevel},
};

const Operator* find_operator(std::uint32_t token) {
    for (const Operator& op : kOperators)
        if (op.token == token) return &op;
    return nullptr;  // STARTS WITH, LIKE_REGEX and IS UNKNOWN have comparison precedence
}

ParseFailure misplaced_item_error(std::string_view message) {
    return {Error(SqlState::kSyntaxError, std::string(message))};
}
ParseFailure invalid_arguments(std::string detail) {
    return {Error(SqlState::kSyntaxError, "invalid input syntax for type jsonpath")
                .detail(std::move(detail))};
}

}  // namespace

JsonPathTree Builder::path() {
    Cursor at(nodes_.data(), 0);
    tree_.lax = !at.accept(K_STRICT);
    at.accept(K_LAX);
    Cursor inside = at.enter();
    tree_.root = expression(inside).node;
    check(tree_.root, false, false);
    return std::move(tree_);
}

std::uint32_t Builder::add(JsonPathNode node) {
    tree_.nodes.push_back(std::move(node));
    return static_cast<std::uint32_t>(tree_.nodes.size() - 1);
}

void Builder::fail(std::uint32_t token) {
    throw ParseFailure{tokenizer_.unexpected(token)};
}

Builder::Part Builder::expression(Cursor& at) {
    if (guard_.exceeded()) guard_.fail();
    return climb(at, kOrLevel);
}

/// Returns the node of `part`. Raises a syntax error if `part` is a predicate instead of a value.
std::uint32_t Builder::value(const Part& part) {
    if (part.is_condition) fail(part.is_enclosed ? part.end : part.first);
    return part.node;
}
std::uint32_t Builder::condition(const Part& part) {
    if (!part.is_condition) fail(part.end);
    return part.node;
}

Builder::Part Builder::climb(Cursor& at, int level) {
    Part left = operand(at);
    while (!at.done()) {
        const Operator* op = find_operator(at.symbol());
        if ((op ? op->level : kComparisonLevel) < level) return left;
        if (!op) {
            left = postfix_predicate(left, at);
            continue;
        }
        bool joins_conditions = op->level <= kAndLevel;
        if (left.is_condition != joins_conditions) fail(at.token());
        at.skip();
        Part right = climb(at, op->level + 1);
        std::uint32_t node =
            add(op->kind, left.node, joins_conditions ? condition(right) : value(right));
        left = {node, op->level <= kComparisonLevel, false, left.first, right.end};
    }
    return left;
}

/// Parses the postfix predicate `starts with`, `like_regex` or `is unknown` that follows `left`.
Builder::Part Builder::postfix_predicate(const Part& left, Cursor& at) {
    std::uint32_t word = at.token();
    bool is_unknown = at.is(K_IS);
    if (left.is_condition != is_unknown || (is_unknown && !left.is_enclosed)) fail(word);
    at.skip();
    std::uint32_t node = 0;
    if (is_unknown) {
        node = add(Kind::kIsUnknown, left.node);
        at.skip();
    } else if (tokens_[word].type == K_STARTS) {
        at.skip();
        Kind kind = at.is(STRING) ? Kind::kString : Kind::kVariable;
        node = add(Kind::kStartsWith, left.node,
                   add({.kind = kind, .text = tokenizer_.value(at.token())}));
        at.skip();
    } else {
        std::string pattern = tokenizer_.value(at.token());
        at.skip();
        std::uint32_t options = 0;
        if (at.accept(K_FLAG)) {
            options = flags(at.token());
            at.skip();
        }
        node = add({.kind = Kind::kLikeRegex,
                    .left = left.node,
                    .right = options,
                    .text = std::move(pattern)});
    }
    return {node, true, false, left.first, at.token()};
}

std::uint32_t Builder::flags(std::uint32_t token) {
    constexpr std::string_view kLetters = "ismxq";
    const std::string& letters = tokenizer_.value(token);
    std::uint32_t result = 0;
    for (std::size_t i = 0; i < letters.size(); ++i) {
        std::size_t place = kLetters.find(letters[i]);
        if (place != kLetters.npos) {
            result |= 1u << place;
            continue;
        }
        std::size_t end = i + 1;
        while (end < letters.size() && (letters[end] & 0xC0) == 0x80) ++end;
        throw invalid_arguments(
            fmt::format("Unrecognized flag character \"{}\" in LIKE_REGEX predicate.",
                        letters.substr(i, end - i)));
    }
    return result;
}

Builder::Part Builder::operand(Cursor& outside) {
    Cursor at = outside.enter();
    std::vector<std::uint32_t> signs;
    for (; !at.is_rule(); at.skip()) signs.push_back(at.token());
    std::uint32_t first = at.token();
    Part part = primary(at.enter());
    part.first = first;
    part.end = at.token();
    std::uint32_t last = part.node;
    while (tree_.nodes[last].next) last = tree_.nodes[last].next;
    while (!at.done()) {
        // A predicate followed by accessors must be parenthesized. The result is a value.
        bool is_negated = !signs.empty() && tokens_[signs.back()].type == NOT;
        if (part.is_condition && (!part.is_enclosed || is_negated)) fail(at.token());
        part.is_condition = false;
        std::uint32_t next = accessor(at.enter());
        tree_.nodes[last].next = next;
        last = next;
        part.end = at.token();
    }
    for (auto sign = signs.rbegin(); sign != signs.rend(); ++sign) part = negated(part, *sign);
    return part;
}

Builder::Part Builder::negated(Part part, std::uint32_t sign) {
    if (tokens_[sign].type == NOT) {
        if (!part.is_condition) fail(part.is_enclosed ? part.end - 1 : part.first);
        if (tokens_[part.first].type == NOT) fail(part.first);
        return {add(Kind::kNot, part.node), true, false, sign, part.end};
    }
    value(part);
    bool minus = tokens_[sign].type == MINUS;
    JsonPathNode& node = tree_.nodes[part.node];
    if (node.kind == Kind::kNumber && !node.next) {
        if (minus) node.text = node.text[0] == '-' ? node.text.substr(1) : '-' + node.text;
        part.first = sign;
        return part;
    }
    return {add(minus ? Kind::kMinus : Kind::kPlus, part.node), false, false, sign, part.end};
}

Builder::Part Builder::primary(Cursor at) {
    std::uint32_t token = at.token();
    auto plain = [&](Kind kind) { return Part{.node = add(kind)}; };
    switch (at.symbol()) {
        case STRING:
            return {.node = add({.kind = Kind::kString, .text = tokenizer_.value(token)})};
        case VARIABLE:
            return {.node = add({.kind = Kind::kVariable, .text = tokenizer_.value(token)})};
        case NUMBER:
        case INTEGER:
            return {.node = add({.kind = Kind::kNumber, .text = source(token)})};
        case K_NULL:
            return plain(Kind::kNull);
        case K_TRUE:
            return plain(Kind::kTrue);
        case K_FALSE:
            return plain(Kind::kFalse);
        case ROOT:
            return plain(Kind::kRoot);
        case CURRENT:
            return plain(Kind::kCurrent);
        case K_LAST:
            return plain(Kind::kLast);
        default:
            break;
    }
    bool exists = at.accept(K_EXISTS);
    at.accept(LP);
    Cursor inside = at.enter();
    Part part = expression(inside);
    if (exists) return {.node = add(Kind::kExists, value(part)), .is_condition = true};
    part.is_enclosed = true;
    return part;
}

std::uint32_t Builder::accessor(Cursor at) {
    if (at.accept(DOT)) {
        if (at.accept(STAR)) return add(Kind::kAnyKey);
        return at.accept(ANY) ? levels(at) : member(at.enter());
    }
    if (at.accept(LB)) return at.accept(STAR) ? add(Kind::kAnyElement) : subscripts(at);
    at.accept(QUESTION);
    at.accept(LP);
    Cursor inside = at.enter();
    return add(Kind::kFilter, condition(expression(inside)));
}

std::uint32_t Builder::levels(Cursor at) {
    if (!at.accept(LC)) return add(Kind::kLevels, 0, kLastLevel);
    std::uint32_t from = level(at.enter()), to = from;
    if (at.accept(K_TO)) to = level(at.enter());
    return add(Kind::kLevels, from, to);
}

std::uint32_t Builder::level(Cursor at) {
    if (at.is(K_LAST)) return kLastLevel;
    std::string text = source(at.token());
    std::string digits = text;
    std::erase(digits, '_');
    const int prefix = digits.size() > 2 ? digits[1] | 0x20 : 0;
    const int base = prefix == 'x' ? 16 : prefix == 'o' ? 8 : prefix == 'b' ? 2 : 10;
    if (base != 10) digits.erase(0, 2);
    std::int32_t number = 0;
    if (std::from_chars(digits.data(), digits.data() + digits.size(), number, base).ec !=
        std::errc()) {
        throw ParseFailure{error(SqlState::kNumericValueOutOfRange,
                                 "value \"{}\" is out of range for type integer", text)};
    }
    return static_cast<std::uint32_t>(number);
}

std::uint32_t Builder::subscripts(Cursor& at) {
    std::uint32_t first = 0, last = 0;
    for (; !at.is(RB); at.accept(COMMA)) {
        Cursor subscript = at.enter();
        Cursor from = subscript.enter();
        std::uint32_t left = value(expression(from)), right = 0;
        if (subscript.accept(K_TO)) {
            Cursor to = subscript.enter();
            right = value(expression(to));
        }
        std::uint32_t node = add(Kind::kSubscript, left, right);
        (first ? tree_.nodes[last].next : first) = node;
        last = node;
    }
    return add(Kind::kElements, first);
}

std::uint32_t Builder::member(Cursor at) {
    std::uint32_t name = at.token();
    bool quoted = at.is(STRING);
    at.skip();
    if (at.done()) return add({.kind = Kind::kKey, .text = tokenizer_.value(name)});
    JsonPathNode method{.kind = Kind::kMethod, .text = with_ascii_lower(tokenizer_.value(name))};
    if (quoted || !find_json_path_method(method.text)) fail(at.token());
    arguments(at.enter(), method);
    return add(std::move(method));
}

/// Parses the arguments of `method`. Reports invalid arguments at the same token as PostgreSQL's grammar.
void Builder::arguments(Cursor at, JsonPathNode& method) {
    using enum JsonPathArguments;
    JsonPathArguments wanted = find_json_path_method(method.text)->arguments;
    at.accept(LP);
    std::vector<std::uint32_t> given;
    for (; !at.is(RP); at.accept(COMMA)) {
        bool text_wanted = wanted == kTemplate || wanted == kTwoTexts ||
                           (wanted == kTextAndNumber && given.empty());
        std::size_t most = wanted == kNone                               ? 0
                           : wanted == kTemplate || wanted == kPrecision ? 1
                           : wanted == kDecimal                          ? SIZE_MAX
                                                                         : 2;
        if (given.size() == most) fail(given.empty() ? at.token() : at.token() - 1);
        Cursor argument = at.enter();
        bool is_text = argument.is(STRING), is_signed = !is_text && !argument.is(INTEGER);
        if (is_text != text_wanted || (is_signed && wanted == kPrecision)) fail(argument.token());
        if (is_text) {
            given.push_back(
                add({.kind = Kind::kString, .text = tokenizer_.value(argument.token())}));
            continue;
        }
        std::string sign = argument.is(MINUS) ? "-" : "";
        if (is_signed) argument.skip();
        given.push_back(add({.kind = Kind::kNumber, .text = sign + source(argument.token())}));
    }
    bool needs_two = wanted == kTwoTexts || wanted == kTextAndNumber;
    if (needs_two && given.size() < 2) fail(at.token());
    if (wanted == kDecimal && given.size() > 2)
        throw invalid_arguments(".decimal() can only have an optional precision[,scale].");
    if (!given.empty()) method.left = given[0];
    if (given.size() > 1) method.right = given[1];
}

void Builder::check(std::uint32_t number, bool in_filter, bool in_subscript) {
    if (guard_.exceeded()) guard_.fail();
    for (; number; number = tree_.nodes[number].next) {
        const JsonPathNode& node = tree_.nodes[number];
        if (node.kind == Kind::kCurrent && !in_filter)
            throw misplaced_item_error("@ is not allowed in root expressions");
        if (node.kind == Kind::kLast && !in_subscript)
            throw misplaced_item_error("LAST is allowed only in array subscripts");
        if (node.kind == Kind::kLevels) continue;
        check(node.left, in_filter || node.kind == Kind::kFilter,
              in_subscript || node.kind == Kind::kElements);
        if (node.kind != Kind::kLikeRegex) check(node.right, in_filter, in_subscript);
    }
}

}  // namespace aerolith::jsonpath
