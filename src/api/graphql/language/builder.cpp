#include "api/graphql/language/builder.h"

#include <set>

#include "api/graphql/language/strings.h"
#include "graphql_syntax_symbols.h"

namespace aerolith::api::graphql {
namespace {

namespace syntax = graphql_syntax;

Error duplicate(std::string_view what, std::string_view name, int position) {
    return error(SqlState::kSyntaxError, "There can be only one {} named \"{}\".", what, name)
        .at(position);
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
