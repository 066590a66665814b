#include <algorithm>

#include "common/scoped_value.h"
#include "functions/json/pipelines/operators.h"

namespace aerolith::pipelines {
namespace {

const OperatorDefinition* find_operator(std::string_view name) {
    for (const auto family : {logic_operators(), number_operators(), string_operators(),
                              array_operators(), date_operators()})
        for (const OperatorDefinition& definition : family)
            if (definition.name == name) return &definition;
    return nullptr;
}

bool names_operator(JsonbView object) {
    return object.size() > 0 && object.key(0).starts_with('$');
}

/// Checks that `object` has only the members `names`, and the first `required` of them.
Status check_members(std::string_view op, JsonbView object, std::span<const std::string_view> names,
                     std::size_t required) {
    if (!object.is_object())
        return error(SqlState::kInvalidParameterValue, "{} needs an object", op);
    for (std::size_t at = 0; at < object.size(); ++at)
        if (object.key(at).empty() || std::ranges::count(names, object.key(at)) == 0)
            return error(SqlState::kFeatureNotSupported, "option \"{}\" of {} is not supported",
                         object.key(at), op);
    for (const std::string_view name : names.first(required))
        if (!object.find(name))
            return error(SqlState::kInvalidParameterValue, "{} needs the option \"{}\"", op, name);
    return {};
}

class ExpressionParser {
  public:
    explicit ExpressionParser(Dependencies& dependencies) : dependencies_(dependencies) {}

    Result<Expression> parse(JsonbView source) {
        frequent_stop_point();
        const ScopedValue deeper(depth_, depth_ + 1);
        if (depth_ > kMaxDocumentQueryDepth)
            return error(SqlState::kStatementTooComplex,
                         "expression is nested more than {} levels deep", kMaxDocumentQueryDepth);
        if (source.kind() == JsonKind::kString && source.text().starts_with('$'))
            return path(source.text().substr(1));
        if (source.is_scalar()) return Expression{Kind::kConstant, source};
        if (source.is_object()) return names_operator(source) ? call(source) : object(source);
        Expression array{Kind::kArray};
        for (const JsonbView item : items_of(source)) array.operands.push_back(TRY(parse(item)));
        // A long list for $in must not be built again for each document.
        const auto is_itself = [&, at = std::size_t{0}](const Expression& item) mutable {
            return item.constant && item.constant->bytes() == source.item(at++).bytes();
        };
        if (std::all_of(array.operands.begin(), array.operands.end(), is_itself))
            return Expression{Kind::kConstant, source};
        return array;
    }

  private:
    using Kind = Expression::Kind;

    /// `text` follows the first dollar sign.
    Result<Expression> path(std::string_view text) {
        const bool is_variable = text.starts_with('$');
        Expression node{.kind = Kind::kPath, .slot = Expression::kDocumentSlot};
        node.path = TRY(parse_plain_field_path(text.substr(is_variable)));
        if (is_variable) {
            const std::string_view name = node.path[0].name;
            if (name == "REMOVE") return Expression{Kind::kConstant};
            if (name != "ROOT" && name != "CURRENT") return variable(std::move(node));
            node.path.erase(node.path.begin());
        }
        if (node.path.empty())
            dependencies_.has_whole_document = true;
        else
            dependencies_.fields.emplace(node.path[0].name);
        return node;
    }

    /// The path of `node` begins with the name of the variable.
    Result<Expression> variable(Expression node) {
        const std::string_view name = node.path[0].name;
        if (name[0] >= 'A' && name[0] <= 'Z')
            return error(SqlState::kFeatureNotSupported, "system variable $${} is not supported",
                         name);
        const auto innermost = std::find(scope_.rbegin(), scope_.rend(), name);
        node.slot =
            Expression::kOuterVariablesSlot + static_cast<std::size_t>(scope_.rend() - innermost);
        if (innermost == scope_.rend())
            dependencies_.variables.emplace(name);
        else
            node.path.erase(node.path.begin());
        return node;
    }

    Result<Expression> object(JsonbView source) {
        Expression node{Kind::kObject};
        for (std::size_t at = 0; at < source.size(); ++at) {
            TRY(check_field_name(source.key(at)));
            node.path.push_back({source.key(at), std::nullopt});
            node.operands.push_back(TRY(parse(source.member(at))));
        }
        return node;
    }

    Result<Expression> call(JsonbView source) {
        const std::string_view name = source.key(0);
        const JsonbView operand = source.member(0);
        if (source.size() > 1)
            return error(SqlState::kInvalidParameterValue,
                         "an object with the operator {} can have no other member", name);
        if (name == "$literal") return Expression{Kind::kConstant, operand};
        Expression node{.kind = Kind::kCall, .definition = find_operator(name)};
        if (!node.definition)
            return error(SqlState::kFeatureNotSupported,
                         "expression operator \"{}\" is not supported", name);
        const OperatorDefinition& op = *node.definition;
        if (op.max_operands > 0 &&
            (op.members[0].empty() || !operand.is_object() || names_operator(operand))) {
            TRY(add_positional(operand, node));
            return node;
        }
        TRY(check_members(name, operand, op.members, op.min_operands));
        TRY(name == "$switch" ? add_branches(operand, node) : add_named(operand, node));
        return node;
    }

    Status add_positional(JsonbView operand, Expression& node) {
        const OperatorDefinition& op = *node.definition;
        const Items operands = operand.is_array() ? items_of(operand) : Items{operand};
        if (operands.size() < op.min_operands || operands.size() > op.max_operands)
            return error(SqlState::kInvalidParameterValue, "{} cannot take {} operand{}", op.name,
                         operands.size(), operands.size() == 1 ? "" : "s");
        for (const JsonbView each : operands) node.operands.push_back(TRY(parse(each)));
        return {};
    }

    Status add_named(JsonbView operands, Expression& node) {
        std::vector<std::string_view> variables = {"this", "value"};
        variables.resize(node.definition->variables);
        if (const DocumentField as = operands.find("as"))
            variables[0] = as->kind() == JsonKind::kString ? as->text() : "";
        for (const std::string_view name : node.definition->members) {
            const DocumentField operand = name == "as" ? std::nullopt : operands.find(name);
            if (!operand)
                node.operands.emplace_back();
            else if (name == "in" || name == "cond")
                node.operands.push_back(TRY(parse_with(variables, *operand)));
            else
                node.operands.push_back(TRY(parse(*operand)));
        }
        return {};
    }

    /// Adds the condition and the result of each branch, and then the default if there is one.
    Status add_branches(JsonbView operands, Expression& node) {
        constexpr std::string_view kBranch[] = {"case", "then"};
        const JsonbView branches = *operands.find("branches");
        if (!branches.is_array() || branches.size() == 0)
            return Error(SqlState::kInvalidParameterValue,
                         "\"branches\" of $switch must be a nonempty array");
        for (const JsonbView branch : items_of(branches)) {
            TRY(check_members("a branch of $switch", branch, kBranch, std::size(kBranch)));
            for (const std::string_view name : kBranch)
                node.operands.push_back(TRY(parse(*branch.find(name))));
        }
        if (const DocumentField otherwise = operands.find("default"))
            node.operands.push_back(TRY(parse(*otherwise)));
        return {};
    }

    Result<Expression> parse_with(const std::vector<std::string_view>& variables, JsonbView body) {
        for (const std::string_view name : variables) TRY(check_variable_name(name));
        scope_.insert(scope_.end(), variables.begin(), variables.end());
        Result<Expression> parsed = parse(body);
        scope_.resize(scope_.size() - variables.size());
        return parsed;
    }

    Dependencies& dependencies_;
    std::vector<std::string_view> scope_;  // the names of the slots after kOuterVariablesSlot
    std::size_t depth_ = 0;
};

}  // namespace

Result<Expression> parse_expression(JsonbView source, Dependencies& dependencies) {
    return ExpressionParser(dependencies).parse(source);
}

Status check_variable_name(std::string_view name) {
    const auto can_begin = [](unsigned char c) { return (c >= 'a' && c <= 'z') || c >= 0x80; };
    const auto can_follow = [](unsigned char c) {
        return c >= 0x80 || std::isalnum(c) || c == '_';
    };
    if (!name.empty() && can_begin(name[0]) && std::ranges::all_of(name, can_follow)) return {};
    return error(SqlState::kInvalidParameterValue, "invalid variable name \"{}\"", name)
        .hint("Begin with a lowercase letter, and use only letters, digits and underscores.");
}

Status check_field_name(std::string_view name) {
    if (!name.empty() && name[0] != '$' && name.find('.') == name.npos) return {};
    return error(SqlState::kInvalidParameterValue, "invalid field name \"{}\"", name)
        .detail("A field name must not be empty, begin with \"$\" or contain \".\".");
}

}  // namespace aerolith::pipelines
