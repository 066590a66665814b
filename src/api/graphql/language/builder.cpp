#include "api/graphql/language/builder.h"

#include <algorithm>
#include <charconv>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "graphql_syntax_symbols.h"
#include "types/text/utf8.h"

namespace aerolith::api::graphql {
namespace {

namespace syntax = graphql_syntax;

Error duplicate(std::string_view what, std::string_view name, int position) {
    return error(SqlState::kSyntaxError, "There can be only one {} named \"{}\".", what, name)
        .at(position);
}

constexpr std::uint32_t kInvalidCode = 0x110000;

std::uint32_t take_hex(std::string_view& rest, std::size_t digits) {
    std::uint32_t code = kInvalidCode;
    if (digits > rest.size()) return code;
    const char* end = rest.data() + digits;
    if (std::from_chars(rest.data(), end, code, 16).ptr != end) return kInvalidCode;
    rest.remove_prefix(digits);
    return code;
}

/// Consumes the text after a backslash and "u": four digits, a surrogate pair, or digits in braces.
std::uint32_t take_code_point(std::string_view& rest) {
    if (rest.starts_with('{')) {
        rest.remove_prefix(1);
        const std::uint32_t code = take_hex(rest, rest.find('}'));
        if (!rest.empty()) rest.remove_prefix(1);
        return code;
    }
    const std::uint32_t high = take_hex(rest, 4);
    if (high < 0xD800 || high > 0xDBFF || !rest.starts_with("\\u")) return high;
    rest.remove_prefix(2);
    const std::uint32_t low = take_hex(rest, 4);
    if (low < 0xDC00 || low > 0xDFFF) return kInvalidCode;
    return 0x10000 + ((high - 0xD800) << 10) + (low - 0xDC00);
}

template <class Visit>
void each_line(std::string_view text, Visit visit) {
    for (bool is_first = true;; is_first = false) {
        const std::size_t end = text.find_first_of("\r\n");
        visit(text.substr(0, end), is_first);
        if (end == text.npos) return;
        text.remove_prefix(end + (text.substr(end, 2) == "\r\n" ? 2 : 1));
    }
}

/// Returns the value of a quoted GraphQL or JSON string. Fails with 42601 at `position` for an invalid escape.
Result<std::string> decode_string(std::string_view token, int position) {
    constexpr std::string_view kEscapes = "\"\\/bfnrt", kMeanings = "\"\\/\b\f\n\r\t";
    std::string_view rest = token.substr(1, token.size() - 2);
    std::string out;
    for (std::size_t at; (at = rest.find('\\')) != rest.npos;) {
        out += rest.substr(0, at);
        const char escape = rest[at + 1];
        rest.remove_prefix(at + 2);
        if (const std::size_t known = kEscapes.find(escape); known != kEscapes.npos) {
            out += kMeanings[known];
            continue;
        }
        const std::uint32_t code = escape == 'u' ? take_code_point(rest) : kInvalidCode;
        if (code >= kInvalidCode || (code >= 0xD800 && code <= 0xDFFF))
            return Error(SqlState::kSyntaxError, "Syntax Error: Invalid escape sequence.")
                .at(position);
        append_character(code, out);
    }
    out += rest;
    return out;
}

/// Returns the value of a block string: without its common indentation and its leading and trailing blank lines.
std::string decode_block_string(std::string_view token) {
    const std::string_view raw = token.substr(3, token.size() - 6);
    std::size_t indent = raw.npos, content_end = 0;
    each_line(raw, [&](std::string_view line, bool is_first) {
        if (!is_first) indent = std::min(indent, line.find_first_not_of(" \t"));
    });
    std::string out;
    each_line(raw, [&](std::string_view line, bool is_first) {
        const bool is_blank = line.find_first_not_of(" \t") == line.npos;
        if (is_blank && out.empty()) return;
        for (std::size_t i = is_first ? 0 : indent; i < line.size(); ++i)
            if (!line.substr(i).starts_with(R"(\""")")) out += line[i];
        if (!is_blank) content_end = out.size();
        out += '\n';
    });
    out.resize(content_end);
    return out;
}

struct DocumentBuilder {
    using Node = std::uint32_t;

    std::string_view text;
    std::span<const SqlToken> tokens;
    std::span<const SyntaxNode> nodes;

    const SqlToken& token(Node node, std::size_t skip = 0) const {
        return tokens[nodes[node].token + skip];
    }
    std::string_view spelling(Node node, std::size_t skip = 0) const {
        return text.substr(token(node, skip).begin, token(node, skip).length);
    }
    int position(Node node) const { return static_cast<int>(token(node).begin); }

    std::vector<Node> children(Node parent, int rule, int other_rule = -1) const {
        std::vector<Node> found;
        for (Node node = parent + 1; node < nodes[parent].end; node = nodes[node].end) {
            if (nodes[node].is_rule &&
                (nodes[node].symbol == rule || nodes[node].symbol == other_rule))
                found.push_back(node);
        }
        return found;
    }

    Result<Value> members(Node parent, std::string_view what) const {
        Value object{.kind = Value::Kind::kObject, .position = position(parent)};
        std::set<std::string_view> names;
        for (Node node : children(parent, syntax::RuleNamedValue)) {
            if (!names.insert(spelling(node)).second)
                return duplicate(what, spelling(node), position(node));
            object.items.push_back(TRY(value(children(node, syntax::RuleValue)[0])));
            object.items.back().name = spelling(node);
        }
        return object;
    }

    Result<Value> value(Node node) const {
        using enum Value::Kind;
        const auto make = [&](Value::Kind kind, std::string_view content) {
            return Value{.kind = kind, .text = std::string(content), .position = position(node)};
        };
        switch (token(node).type) {
            case syntax::DOLLAR:
                return make(kVariable, spelling(node, 1));
            case syntax::INTEGER:
                return make(kInt, spelling(node));
            case syntax::FLOAT:
                return make(kFloat, spelling(node));
            case syntax::K_NULL:
                return make(kNull, "");
            case syntax::K_TRUE:
            case syntax::K_FALSE:
                return make(kBoolean, spelling(node));
            case syntax::STRING:
                return make(kString, TRY(decode_string(spelling(node), position(node))));
            case syntax::BLOCK_STRING:
                return make(kString, decode_block_string(spelling(node)));
            case syntax::LC:
                return members(node, "input field");
            case syntax::LB: {
                Value list = make(kList, "");
                for (Node item : children(node, syntax::RuleValue))
                    list.items.push_back(TRY(value(item)));
                return list;
            }
            default:
                return make(kEnum, spelling(node));
        }
    }

    Result<Directives> directives(Node parent) const {
        Directives found;
        for (Node node : children(parent, syntax::RuleDirective)) {
            found.push_back(TRY(members(node, "argument")));
            found.back().name = spelling(node, 1);
        }
        return found;
    }

    /// Builds a field, a spread, a fragment or the root of an operation, which all consist of the same optional parts.
    Result<Selection> selection(Node node) const {
        Selection made;
        made.position = position(node);
        if (const auto names = children(node, syntax::RuleName, syntax::RuleFragmentName);
            !names.empty()) {
            made.key = spelling(names.front());
            made.name = spelling(names.back());
        }
        for (Node condition : children(node, syntax::RuleTypeCondition))
            made.type_condition = spelling(condition, 1);
        made.arguments = TRY(members(node, "argument"));
        made.directives = TRY(directives(node));
        for (Node set : children(node, syntax::RuleSelectionSet)) {
            for (Node child : children(set, syntax::RuleField, syntax::RuleSpread))
                made.selections.push_back(TRY(selection(child)));
        }
        if (nodes[node].symbol != syntax::RuleField)
            made.kind =
                made.selections.empty() ? Selection::Kind::kSpread : Selection::Kind::kFragment;
        return made;
    }

    Result<VariableDefinition> variable(Node node) const {
        VariableDefinition made;
        made.name = spelling(node, 1);
        made.position = position(node);
        const Node type = children(node, syntax::RuleTypeReference)[0];
        for (Node part = type; part < nodes[type].end; ++part)
            if (!nodes[part].is_rule) made.type += spelling(part);
        for (Node initial : children(node, syntax::RuleValue))
            made.default_value = TRY(value(initial));
        made.directives = TRY(directives(node));
        return made;
    }

    Result<Operation> operation(Node node) const {
        Operation made;
        if (token(node).type == syntax::K_MUTATION) made.kind = OperationKind::kMutation;
        if (token(node).type == syntax::K_SUBSCRIPTION) made.kind = OperationKind::kSubscription;
        for (Node child : children(node, syntax::RuleVariableDefinition)) {
            if (!made.variables.emplace(spelling(child, 1), TRY(variable(child))).second)
                return duplicate("variable", spelling(child, 1), position(child));
        }
        made.root = TRY(selection(node));
        return made;
    }
};

}  // namespace

Result<Document> build_document(std::string_view text, std::span<const SqlToken> tokens,
                                std::span<const SyntaxNode> nodes) {
    const DocumentBuilder builder{text, tokens, nodes};
    Document document;
    std::set<std::string> names;
    for (const auto node : builder.children(0, syntax::RuleOperation)) {
        const Selection& root = document.operations.emplace_back(TRY(builder.operation(node))).root;
        if (!root.name.empty() && !names.insert(root.name).second)
            return duplicate("operation", root.name, root.position);
    }
    for (const auto node : builder.children(0, syntax::RuleFragmentDefinition)) {
        const std::string_view name = builder.spelling(node, 1);
        if (!document.fragments.emplace(name, TRY(builder.selection(node))).second)
            return duplicate("fragment", name, builder.position(node));
    }
    return document;
}

}  // namespace aerolith::api::graphql
