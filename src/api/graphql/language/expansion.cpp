#include "api/graphql/language/expansion.h"

#include <algorithm>

namespace aerolith::api::graphql {

bool SelectedField::selects(std::string_view name) const {
    return std::any_of(children.begin(), children.end(),
                       [&](const SelectedField& child) { return child.field->name == name; });
}

Result<std::vector<SelectedField>> Expansion::expand(const Operation& operation) {
    constexpr std::string_view kLocations[] = {"QUERY", "MUTATION", "SUBSCRIPTION"};
    const std::string_view location = kLocations[static_cast<std::size_t>(operation.kind)];
    const NamedType* root = types_.find_root(operation.kind);
    if (!root)
        return error(SqlState::kUndefinedObject, "The schema of this role has no {} operations.",
                     location)
            .at(operation.root.position);
    TRY(is_included(operation.root.directives, location));
    for (const auto& [name, variable] : operation.variables)
        TRY(is_included(variable.directives, "VARIABLE_DEFINITION"));
    std::vector<SelectedField> fields = TRY(expand_children(*root, {&operation.root}, 0));
    if (operation.kind == OperationKind::kSubscription &&
        (fields.size() != 1 || fields[0].field->source == Source::kTypeName))
        return Error(SqlState::kSyntaxError,
                     "A subscription must select exactly one field, other than __typename.")
            .at(operation.root.position);
    return fields;
}

Result<bool> Expansion::is_included(const Directives& directives, std::string_view location) const {
    bool included = true;
    std::set<std::string_view> seen;
    for (const Value& directive : directives) {
        const auto rejected = [&](std::string_view problem) {
            return error(SqlState::kSyntaxError, "Directive \"@{}\" {}.", directive.name, problem)
                .at(directive.position);
        };
        const auto definition =
            std::ranges::find(types_.directives(), directive.name, &DirectiveDefinition::name);
        if (definition == types_.directives().end()) return rejected("does not exist");
        if (std::ranges::count(definition->locations, location) == 0)
            return rejected(fmt::format("may not be used on {}", location));
        if (!seen.insert(directive.name).second)
            return rejected("can be used only once at this location");
        const Value arguments =
            TRY(coercion_.coerce_members(directive, definition->arguments, directive.name));
        if ((arguments.find("if")->text == "true") == (directive.name == "skip")) included = false;
    }
    return included || mode_ == Mode::kValidate;
}

Status Expansion::collect(const NamedType& type, const Selection& parent, FieldGroups& found,
                          int depth) {
    TRY(check_nesting(depth, parent.position));
    if (!parent.type_condition.empty() && parent.type_condition != type.name)
        return error(SqlState::kDatatypeMismatch,
                     "A fragment on \"{}\" cannot be spread in type \"{}\".", parent.type_condition,
                     type.name)
            .at(parent.position);
    for (const Selection& selection : parent.selections) {
        TRY(coercion_.budget.charge_selection(selection.key.size()));
        if (selection.kind == Selection::Kind::kField) {
            if (!TRY(is_included(selection.directives, "FIELD"))) continue;
            const auto [entry, is_new] = found.by_key.emplace(selection.key, found.groups.size());
            if (is_new) found.groups.emplace_back();
            found.groups[entry->second].push_back(&selection);
        } else if (selection.kind == Selection::Kind::kFragment) {
            if (TRY(is_included(selection.directives, "INLINE_FRAGMENT")))
                TRY(collect(type, selection, found, depth + 1));
        } else if (TRY(is_included(selection.directives, "FRAGMENT_SPREAD"))) {
            const Selection& fragment = document_.fragments.at(selection.name);
            if (!found.fragments.insert(&fragment).second) continue;
            used_fragments_.insert(&fragment);
            TRY(is_included(fragment.directives, "FRAGMENT_DEFINITION"));
            TRY(collect(type, fragment, found, depth + 1));
        }
    }
    return {};
}

Result<std::vector<SelectedField>> Expansion::expand_children(const NamedType& type,
                                                              const Occurrences& parents,
                                                              int depth) {
    FieldGroups found;
    for (const Selection* parent : parents) TRY(collect(type, *parent, found, depth));
    std::vector<SelectedField> fields;
    for (const Occurrences& group : found.groups) fields.push_back(TRY(merge(type, group, depth)));
    return fields;
}

Result<SelectedField> Expansion::merge(const NamedType& type, const Occurrences& group, int depth) {
    const Selection& first = *group[0];
    const Field* field = types_.find_field(type, first.name);
    if (!field)
        return error(SqlState::kUndefinedColumn, "Cannot query field \"{}\" on type \"{}\".",
                     first.name, type.name)
            .at(first.position);
    const bool is_object = field->type.named->kind == NamedType::Kind::kObject;
    SelectedField merged{.key = first.key, .field = field, .id = field_count_++};
    for (const Selection* other : group) {
        if (other != &first && (other->name != first.name || canonical_text(other->arguments) !=
                                                                 canonical_text(first.arguments)))
            return error(SqlState::kDuplicateAlias,
                         "Fields \"{}\" conflict because their names or arguments differ.",
                         first.key)
                .hint("Use different aliases.")
                .at(other->position);
        if (is_object == other->selections.empty())
            return error(SqlState::kSyntaxError,
                         "Field \"{}\" of type \"{}\" must {} a selection of subfields.",
                         first.name, field->type.text(), is_object ? "have" : "not have")
                .at(other->position);
        // Coercing every occurrence also charges the budget for the comparison above.
        merged.arguments =
            TRY(coercion_.coerce_members(other->arguments, field->arguments, field->name));
    }
    if (is_object) merged.children = TRY(expand_children(*field->type.named, group, depth + 1));
    return merged;
}

}  // namespace aerolith::api::graphql
