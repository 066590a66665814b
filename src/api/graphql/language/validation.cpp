#include "api/graphql/language/validation.h"

#include "api/graphql/language/expansion.h"

namespace aerolith::api::graphql {
namespace {

/// Rejects spreads of unknown fragments, and cycles, by depth-first search.
Status check_spreads(const Document& document, const Selection& selection,
                     std::map<std::string_view, bool>& is_finished, int depth) {
    TRY(check_nesting(depth, selection.position));
    for (const Selection& child : selection.selections)
        TRY(check_spreads(document, child, is_finished, depth + 1));
    if (selection.kind != Selection::Kind::kSpread) return {};
    const auto fragment = document.fragments.find(selection.name);
    if (fragment == document.fragments.end())
        return error(SqlState::kUndefinedObject, "Unknown fragment \"{}\".", selection.name)
            .at(selection.position);
    const auto [entry, is_new] = is_finished.emplace(selection.name, false);
    if (entry->second) return {};
    if (!is_new)
        return error(SqlState::kInvalidRecursion, "Cannot spread fragment \"{}\" within itself.",
                     selection.name)
            .at(selection.position);
    TRY(check_spreads(document, fragment->second, is_finished, depth));
    entry->second = true;
    return {};
}

bool is_subtype(const TypeRef& given, const TypeRef& expected) {
    if (expected.is_non_null() && !given.is_non_null()) return false;
    if (given.is_list() != expected.is_list()) return false;
    return given.is_list() ? is_subtype(given.element(), expected.element())
                           : given.named == expected.named;
}

Status check_variable_definition(const TypeSystem& types, const VariableDefinition& variable,
                                 WorkBudget& budget) {
    const TypeRef type = types.ref(variable.type);
    if (!type.named || type.named->kind == NamedType::Kind::kObject)
        return error(SqlState::kUndefinedObject, "Unknown input type \"{}\".", variable.type)
            .at(variable.position);
    if (variable.default_value) TRY(InputCoercion{budget}.coerce(*variable.default_value, type));
    return {};
}

Status check_variable_use(const TypeSystem& types, const Operation& operation, const Value& use,
                          const TypeRef* expected) {
    const auto found = operation.variables.find(use.text);
    if (found == operation.variables.end())
        return error(SqlState::kUndefinedParameter, "Variable \"${}\" is not defined.", use.text)
            .at(use.position);
    const VariableDefinition& variable = found->second;
    const bool has_default = variable.default_value && !variable.default_value->is_null();
    if (!expected ||
        is_subtype(types.ref(variable.type), has_default ? expected->nullable() : *expected))
        return {};
    return error(SqlState::kDatatypeMismatch,
                 "Variable \"${}\" of type \"{}\" is used in a position of type \"{}\".", use.text,
                 variable.type, expected->text())
        .at(use.position);
}

}  // namespace

Status validate_document(const TypeSystem& types, const Document& document) {
    WorkBudget budget;
    InputCoercion coercion{budget};
    Expansion expansion(types, document, coercion, Expansion::Mode::kValidate);
    std::map<std::string_view, bool> is_finished;
    for (const Operation& operation : document.operations) {
        if (operation.root.name.empty() && document.operations.size() > 1)
            return Error(SqlState::kSyntaxError,
                         "An anonymous operation must be the only operation.")
                .at(operation.root.position);
        TRY(check_spreads(document, operation.root, is_finished, 0));
        for (const auto& [name, variable] : operation.variables)
            TRY(check_variable_definition(types, variable, budget));
        std::set<std::string> used;
        coercion.lookup = [&](const Value& use, const TypeRef* expected,
                              bool) -> Result<std::optional<Value>> {
            TRY(check_variable_use(types, operation, use, expected));
            used.insert(use.text);
            return use;
        };
        TRY(expansion.expand(operation));
        for (const auto& [name, variable] : operation.variables) {
            if (!used.contains(name))
                return error(SqlState::kSyntaxError, "Variable \"${}\" is never used.", name)
                    .at(variable.position);
        }
    }
    for (const auto& [name, fragment] : document.fragments) {
        if (!expansion.has_used(fragment))
            return error(SqlState::kSyntaxError, "Fragment \"{}\" is never used.", name)
                .at(fragment.position);
    }
    return {};
}

}  // namespace aerolith::api::graphql
