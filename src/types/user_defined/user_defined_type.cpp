#include "types/user_defined/user_defined_type.h"

#include <algorithm>

#include "types/behaviours.h"
#include "types/text/collation.h"
#include "types/type_parts.h"
#include "types/user_defined/alias_type.h"

namespace aerolith {
namespace {

std::string quoted_if_needed(const std::string& name) {
    const bool plain = !name.empty() && !std::isdigit(static_cast<unsigned char>(name[0])) &&
                       std::ranges::all_of(name, [](char c) {
                           return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_';
                       });
    if (plain) return name;
    std::string quoted = "\"";
    for (char c : name) quoted += c == '"' ? "\"\"" : std::string(1, c);
    return quoted + '"';
}

struct EnumType final : UserDefinedType {
    using UserDefinedType::UserDefinedType;

    const EnumLabelValue* named(std::string_view text) const {
        const auto found = std::ranges::lower_bound(by_name, text, {}, &EnumLabelValue::name);
        return found != by_name.end() && found->name == text ? &*found : nullptr;
    }
    const EnumLabelValue* at(std::int64_t place) const {
        const auto found = std::ranges::lower_bound(labels, place, {}, &EnumLabelValue::place);
        return found != labels.end() && found->place == place ? &*found : nullptr;
    }

    std::vector<EnumLabelValue> labels, by_name;
};

Result<Datum> parse_enum(const TypeInfo& type, std::string_view text, std::int32_t,
                         const FormatSettings&, std::string&) {
    if (const EnumLabelValue* label = static_cast<const EnumType&>(type).named(text)) {
        TRY(check_enum_label_usable(type, *label));
        return Datum::of(label->place);
    }
    return error(SqlState::kInvalidTextRepresentation, "invalid input value for enum {}: \"{}\"",
                 type.sql_name, text);
}

void append_label(const TypeInfo& type, Datum value, std::string& out) {
    if (const EnumLabelValue* label =
            static_cast<const EnumType&>(type).at(value.as<std::int64_t>()))
        out += label->name;
}

void print_enum(const TypeInfo& type, Datum value, const FormatSettings&, std::string& out) {
    append_label(type, value, out);
}

Result<Datum> receive_enum(const TypeInfo& type, std::string_view wire, std::int32_t,
                           std::string& bytes) {
    return parse_enum(type, wire, -1, {}, bytes);
}

struct RowType final : UserDefinedType {
    using UserDefinedType::UserDefinedType;
    std::vector<RowTypeField> fields;
};

struct DomainType final : UserDefinedType {
    using UserDefinedType::UserDefinedType;
    Type base;
    const Collation* own_collation = nullptr;
};

}  // namespace

UserDefinedType::UserDefinedType(Oid own_oid, std::string type_name, Oid array_oid)
    : unquoted_name(std::move(type_name)), quoted_name(quoted_if_needed(unquoted_name)) {
    oid = own_oid;
    name = unquoted_name;
    sql_name = quoted_name;
    array = array_oid;
}

std::unique_ptr<TypeInfo> make_enum_type(Oid oid, std::string name, Oid array,
                                         std::vector<EnumLabelValue> labels) {
    auto type = std::make_unique<EnumType>(oid, std::move(name), array);
    type->kind = 'e';
    type->category = 'E';
    type->length = 4;
    type->by_value = true;
    type->labels = labels;
    type->by_name = std::move(labels);
    std::ranges::sort(type->by_name, {}, &EnumLabelValue::name);
    describe_int8(*type);
    type->parse = parse_enum;
    type->print = print_enum;
    type->receive = receive_enum;
    type->send = append_label;
    return type;
}

Status check_enum_label_usable(const TypeInfo& type, const EnumLabelValue& label) {
    if (!label.is_uncommitted) return {};
    return error(SqlState::kUnsafeNewEnumValueUsage,
                 "unsafe use of new value \"{}\" of enum type {}", label.name, type.sql_name)
        .hint("New enum values must be committed before they can be used.");
}

std::vector<EnumLabelValue> enum_labels(const TypeInfo& type) {
    return type.kind == 'e' ? static_cast<const EnumType&>(type).labels
                            : std::vector<EnumLabelValue>();
}

std::unique_ptr<TypeInfo> make_row_type(Oid oid, std::string name, Oid array,
                                        std::vector<RowTypeField> fields) {
    auto type = std::make_unique<RowType>(oid, std::move(name), array);
    describe_row(*type);
    type->kind = 'c';
    type->category = 'C';
    type->alignment = 'd';
    type->storage = 'x';
    type->fields = std::move(fields);
    return type;
}

const std::vector<RowTypeField>& row_type_fields(const TypeInfo& type) {
    static const std::vector<RowTypeField> kNoFields;
    return type.kind == 'c' ? static_cast<const RowType&>(type).fields : kNoFields;
}

std::unique_ptr<TypeInfo> make_domain_type(Oid oid, std::string name, Oid array, Type base,
                                           const Collation* collation) {
    const TypeInfo& of = type_info(base.oid);
    auto type = std::make_unique<DomainType>(oid, std::move(name), array);
    type->base = base;
    type->kind = 'd';
    type->category = of.category;
    type->length = of.length;
    type->by_value = of.by_value;
    type->alignment = of.alignment;
    type->storage = of.storage;
    type->collation = collation ? collation->oid : of.collation;
    type->own_collation = collation;
    type->physical = of.physical;
    if (of.parse)
        type->parse = [](const TypeInfo& domain, std::string_view text, std::int32_t,
                         const FormatSettings& settings, std::string& bytes) {
            const Type made_of = static_cast<const DomainType&>(domain).base;
            return type_info(made_of.oid).parse(text, made_of.typmod, settings, bytes);
        };
    if (of.print)
        type->print = [](const TypeInfo& domain, Datum value, const FormatSettings& settings,
                         std::string& out) {
            type_info(static_cast<const DomainType&>(domain).base.oid).print(value, settings, out);
        };
    if (of.receive)
        type->receive = [](const TypeInfo& domain, std::string_view wire, std::int32_t,
                           std::string& bytes) {
            const Type made_of = static_cast<const DomainType&>(domain).base;
            return type_info(made_of.oid).receive(wire, made_of.typmod, bytes);
        };
    if (of.send)
        type->send = [](const TypeInfo& domain, Datum value, std::string& out) {
            type_info(static_cast<const DomainType&>(domain).base.oid).send(value, out);
        };
    type->compare = of.compare;
    type->hash = of.hash;
    type->encode_key = of.encode_key;
    return type;
}

const Collation* domain_collation(Oid type) {
    const TypeInfo* info = type < kFirstUserOid ? nullptr : find_type(type);
    if (info && info->is_array()) return domain_collation(info->element);
    return info && info->kind == 'd' ? static_cast<const DomainType&>(*info).own_collation
                                     : nullptr;
}

Type base_type(Type type) {
    for (const TypeInfo* info = find_type(type.oid); info && info->kind == 'd';
         info = find_type(type.oid))
        type = static_cast<const DomainType&>(*info).base;
    return type;
}

Type storage_type(Type type) {
    type = base_type(type);
    if (type.oid < kFirstCatalogType) return type;
    if (const Oid built_in = representation_of(type.oid); built_in != type.oid) return {built_in};
    return {type_info(type.oid).physical == Physical::kInt64 ? type_oid::kInt8 : type_oid::kBytea};
}

std::unique_ptr<TypeInfo> make_array_type(Oid oid, const TypeInfo& element) {
    auto type =
        std::make_unique<UserDefinedType>(oid, "_" + std::string(element.name), kInvalidOid);
    type->category = 'A';
    type->element = element.oid;
    type->storage = 'x';
    type->collation = element.collation;
    describe_array(*type, element);
    return type;
}

}  // namespace aerolith
