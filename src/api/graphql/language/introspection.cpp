#include "api/graphql/language/introspection.h"

namespace aerolith::api::graphql {

Introspection::Introspection(const TypeSystem& types, std::string& out) : types_(types), out_(out) {
    constexpr std::size_t kBytesPerField = 1024;
    for (const NamedType* type : types.types()) {
        all_types_.push_back({type});
        remaining_bytes_ += 6 * type->description.size();
        for (const Field& field : type->fields)
            remaining_bytes_ +=
                6 * field.description.size() +
                kBytesPerField * (1 + (field.arguments ? field.arguments->fields.size() : 0));
    }
}

Status Introspection::raw(std::string_view json) {
    if (json.size() > remaining_bytes_)
        return Error(SqlState::kStatementTooComplex,
                     "The introspection query selects too many values.");
    remaining_bytes_ -= json.size();
    out_ += json;
    return {};
}

Status Introspection::string_or_null(std::string_view text) {
    if (text.empty()) return raw("null");
    std::string quoted;
    append_json_string(text, quoted);
    return raw(quoted);
}

template <class Subject>
Status Introspection::object(const SelectedField& selected, const Subject& subject) {
    TRY(raw("{"));
    for (const SelectedField& child : selected.children) {
        if (&child != selected.children.data()) TRY(raw(","));
        TRY(string_or_null(child.key));
        TRY(raw(":"));
        TRY(child.field->source == Source::kTypeName
                ? string_or_null(selected.field->type.named->name)
                : member(child, subject));
    }
    return raw("}");
}

template <class Subject>
Status Introspection::list(const SelectedField& selected, const std::vector<Subject>& subjects) {
    TRY(raw("["));
    for (const Subject& subject : subjects) {
        if (&subject != subjects.data()) TRY(raw(","));
        TRY(object(selected, subject));
    }
    return raw("]");
}

Status Introspection::write(const SelectedField& selected) {
    if (const Value* name = selected.arguments.find("name"))
        return type_or_null(selected, types_.find(name->text));
    return object(selected, types_);
}

Status Introspection::type_or_null(const SelectedField& selected, const NamedType* type) {
    return type ? object(selected, TypeRef{type}) : raw("null");
}

Status Introspection::member(const SelectedField& selected, const TypeSystem& types) {
    const std::string_view name = selected.field->name;
    if (name == "types") return list(selected, all_types_);
    if (name == "directives") return list(selected, types.directives());
    if (name == "queryType") return type_or_null(selected, types.find_root(OperationKind::kQuery));
    if (name == "mutationType")
        return type_or_null(selected, types.find_root(OperationKind::kMutation));
    if (name == "subscriptionType")
        return type_or_null(selected, types.find_root(OperationKind::kSubscription));
    return raw("null");
}

Status Introspection::member(const SelectedField& selected, const TypeRef& type) {
    using enum NamedType::Kind;
    constexpr std::string_view kKinds[] = {"SCALAR", "ENUM", "OBJECT", "INPUT_OBJECT"};
    const std::string_view name = selected.field->name;
    if (!type.wrappers.empty()) {
        if (name == "kind") return string_or_null(type.is_non_null() ? "NON_NULL" : "LIST");
        return name == "ofType" ? object(selected, type.unwrapped()) : raw("null");
    }
    const NamedType& named = *type.named;
    if (name == "kind") return string_or_null(kKinds[static_cast<std::size_t>(named.kind)]);
    if (name == "name") return string_or_null(named.name);
    if (name == "description") return string_or_null(named.description);
    if (name == "interfaces" && named.kind == kObject) return raw("[]");
    if (name == "isOneOf" && named.kind == kInputObject) return raw("false");
    if ((name == "fields" && named.kind == kObject) ||
        (name == "enumValues" && named.kind == kEnum) ||
        (name == "inputFields" && named.kind == kInputObject))
        return list(selected, named.fields);
    return raw("null");
}

Status Introspection::member(const SelectedField& selected, const Field& field) {
    const std::string_view name = selected.field->name;
    if (name == "name") return string_or_null(field.name);
    if (name == "description") return string_or_null(field.description);
    if (name == "type") return object(selected, field.type);
    if (name == "args")
        return field.arguments ? list(selected, field.arguments->fields) : raw("[]");
    if (name == "defaultValue" && field.defaults_to_false) return string_or_null("false");
    return raw(name == "isDeprecated" ? "false" : "null");
}

Status Introspection::member(const SelectedField& selected, const DirectiveDefinition& directive) {
    const std::string_view name = selected.field->name;
    if (name == "name") return string_or_null(directive.name);
    if (name == "description") return string_or_null(directive.description);
    if (name == "args") return list(selected, directive.arguments->fields);
    if (name == "locations")
        return raw(fmt::format("[\"{}\"]", fmt::join(directive.locations, "\",\"")));
    return raw("false");  // isRepeatable
}

}  // namespace aerolith::api::graphql
