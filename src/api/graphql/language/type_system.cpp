#include "api/graphql/language/type_system.h"

#include <fmt/format.h>

#include <sstream>

#include "types/text/utf8.h"

namespace aerolith::api::graphql {
namespace {

/// The schema of section 4.2 of the specification. "()" stands for the argument includeDeprecated.
constexpr std::pair<std::string_view, std::string_view> kIntrospectionTypes[] = {
    {"__Schema",
     "description:String types:[__Type!]! queryType:__Type! mutationType:__Type "
     "subscriptionType:__Type directives:[__Directive!]!"},
    {"__Type",
     "kind:__TypeKind! name:String description:String specifiedByURL:String fields():[__Field!] "
     "interfaces:[__Type!] possibleTypes:[__Type!] enumValues():[__EnumValue!] "
     "inputFields():[__InputValue!] ofType:__Type isOneOf:Boolean"},
    {"__Field",
     "name:String! description:String args():[__InputValue!]! type:__Type! isDeprecated:Boolean! "
     "deprecationReason:String"},
    {"__InputValue",
     "name:String! description:String type:__Type! defaultValue:String isDeprecated:Boolean! "
     "deprecationReason:String"},
    {"__EnumValue",
     "name:String! description:String isDeprecated:Boolean! deprecationReason:String"},
    {"__Directive",
     "name:String! description:String isRepeatable:Boolean! locations:[__DirectiveLocation!]! "
     "args():[__InputValue!]!"},
    {"__TypeKind", "SCALAR OBJECT INTERFACE UNION ENUM INPUT_OBJECT LIST NON_NULL"},
    {"__DirectiveLocation",
     "QUERY MUTATION SUBSCRIPTION FIELD FRAGMENT_DEFINITION FRAGMENT_SPREAD INLINE_FRAGMENT "
     "VARIABLE_DEFINITION SCHEMA SCALAR OBJECT FIELD_DEFINITION ARGUMENT_DEFINITION INTERFACE "
     "UNION ENUM ENUM_VALUE INPUT_OBJECT INPUT_FIELD_DEFINITION"},
};

std::string escaped_name(std::string_view name) {
    std::string out;
    for (std::size_t at = 0; at < name.size();) {
        const auto code = static_cast<int>(next_character(name, at));
        if (code < 0x80)
            out += std::isalnum(code) ? static_cast<char>(code) : '_';
        else
            out += fmt::format("u{:04x}", code);
    }
    return out.empty() || std::isdigit(out[0]) || out == "_" || out.starts_with("__") ? "x" + out
                                                                                      : out;
}

std::string unused_name(std::string_view wanted, const auto& taken) {
    const std::string base = escaped_name(wanted);
    std::string name = base;
    for (int suffix = 2; taken.contains(name); ++suffix) name = fmt::format("{}_{}", base, suffix);
    return name;
}

bool is_defined(const NamedType& type) {
    return type.kind == NamedType::Kind::kScalar || !type.fields.empty();
}

std::string_view innermost_name(std::string_view type) {
    type = type.substr(0, type.find_first_of("]!"));
    return type.substr(type.find_first_not_of('['));
}

std::string wrappers_of(std::string_view type) {
    std::string wrappers;
    for (; type.back() == '!' || type.back() == ']'; type.remove_suffix(1))
        wrappers += type.back() == '!' ? '!' : '[';
    return wrappers;
}

}  // namespace

bool is_valid_name(std::string_view name) {
    return escaped_name(name) == name;
}

std::string TypeRef::text() const {
    if (wrappers.empty()) return named->name;
    return is_non_null() ? unwrapped().text() + '!' : fmt::format("[{}]", unwrapped().text());
}

void NamedType::add(Field field) {
    field.name = unused_name(field.name, positions);
    positions.emplace(field.name, fields.size());
    fields.push_back(std::move(field));
}

const Field* NamedType::find(std::string_view field) const {
    const auto found = positions.find(field);
    return found == positions.end() ? nullptr : &fields[found->second];
}

TypeSystem::TypeSystem() {
    using enum NamedType::Format;
    add_scalar("Boolean", kBoolean, "true or false.");
    add_scalar("Int", kInt, "A signed 32-bit integer.");
    add_scalar("Float", kFloat, "A finite double-precision number.");
    add_scalar("String", kString, "Unicode text.");
    types_
        ["ID"];  // Unused, but clients would replace a type of this name with the built-in scalar.
    roots_ = {&add(NamedType::Kind::kObject, "Query"), &add(NamedType::Kind::kObject, "Mutation"),
              &add(NamedType::Kind::kObject, "Subscription")};
    add_introspection_types();
    meta_fields_ = {{"__typename", ref("String!"), "", Source::kTypeName},
                    {"__schema", ref("__Schema!"), "", Source::kIntrospection},
                    {"__type", ref("__Type"), "", Source::kIntrospection,
                     &add_arguments({{"name", ref("String!")}})}};
    const std::vector<std::string> locations{"FIELD", "FRAGMENT_SPREAD", "INLINE_FRAGMENT"};
    const NamedType* condition = &add_arguments({{"if", ref("Boolean!")}});
    directives_ = {
        {"include", "Omits the selection unless the condition is true.", locations, condition},
        {"skip", "Omits the selection if the condition is true.", locations, condition}};
}

void TypeSystem::add_introspection_types() {
    const NamedType& deprecated = add_arguments(
        {{.name = "includeDeprecated", .type = ref("Boolean"), .defaults_to_false = true}});
    for (const auto& [name, members] : kIntrospectionTypes) {
        NamedType& type = types_[std::string(name)];
        type.name = name;
        type.kind =
            members.find(':') == members.npos ? NamedType::Kind::kEnum : NamedType::Kind::kObject;
        std::istringstream words{std::string(members)};
        for (std::string word; words >> word;) {
            Field field{word.substr(0, word.find_first_of("(:"))};
            if (word.find('(') != word.npos) field.arguments = &deprecated;
            if (const std::size_t colon = word.find(':'); colon != word.npos)
                field.type = {&types_[std::string(innermost_name(word.substr(colon + 1)))],
                              wrappers_of(word)};
            type.add(std::move(field));
        }
    }
}

NamedType& TypeSystem::add(NamedType::Kind kind, std::string_view name, std::string description) {
    const std::string unique = unused_name(name, types_);
    return types_[unique] = NamedType{kind, unique, std::move(description)};
}

const NamedType& TypeSystem::add_scalar(std::string_view name, NamedType::Format format,
                                        std::string description) {
    NamedType& type = add(NamedType::Kind::kScalar, name, std::move(description));
    type.format = format;
    return type;
}

NamedType& TypeSystem::add_arguments(std::vector<Field> arguments) {
    NamedType& list = argument_lists_.emplace_back();
    for (Field& argument : arguments) list.add(std::move(argument));
    return list;
}

const NamedType* TypeSystem::find_root(OperationKind kind) const {
    const NamedType* type = roots_[static_cast<std::size_t>(kind)];
    return is_defined(*type) ? type : nullptr;
}

const NamedType* TypeSystem::find(std::string_view name) const {
    const auto found = types_.find(name);
    return found != types_.end() && is_defined(found->second) ? &found->second : nullptr;
}

const Field* TypeSystem::find_field(const NamedType& parent, std::string_view name) const {
    for (const Field& field : meta_fields_) {
        if (field.name == name && (field.source == Source::kTypeName || &parent == roots_[0]))
            return &field;
    }
    return parent.find(name);
}

TypeRef TypeSystem::ref(std::string_view text) const {
    return {find(innermost_name(text)), wrappers_of(text)};
}

std::vector<const NamedType*> TypeSystem::types() const {
    std::vector<const NamedType*> defined;
    for (const auto& [name, type] : types_)
        if (is_defined(type)) defined.push_back(&type);
    return defined;
}

}  // namespace aerolith::api::graphql
