#include "types/user_defined/alias_type.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

struct AliasType final : UserDefinedType {
    using UserDefinedType::UserDefinedType;
    const TypeInfo* built_in = nullptr;
};

const TypeInfo& aliased(const TypeInfo& alias) {
    return *static_cast<const AliasType&>(alias).built_in;
}

}  // namespace

std::unique_ptr<TypeInfo> make_alias_type(Oid oid, std::string name, Oid array,
                                          Oid representation) {
    if (representation == kInvalidOid) {
        auto shell = std::make_unique<UserDefinedType>(oid, std::move(name), array);
        shell->kind = 'p';
        shell->category = 'P';
        return shell;
    }
    auto type = std::make_unique<AliasType>(oid, std::move(name), array);
    const TypeInfo& of = type_info(representation);
    type->built_in = &of;
    type->length = of.length;
    type->by_value = of.by_value;
    type->alignment = of.alignment;
    type->storage = of.storage;
    type->physical = of.physical;
    type->parse = [](const TypeInfo& alias, std::string_view text, std::int32_t,
                     const FormatSettings& settings, std::string& bytes) {
        return aliased(alias).parse(text, -1, settings, bytes);
    };
    type->print = [](const TypeInfo& alias, Datum value, const FormatSettings& settings,
                     std::string& out) { aliased(alias).print(value, settings, out); };
    type->receive = [](const TypeInfo& alias, std::string_view wire, std::int32_t,
                       std::string& bytes) { return aliased(alias).receive(wire, -1, bytes); };
    type->send = [](const TypeInfo& alias, Datum value, std::string& out) {
        aliased(alias).send(value, out);
    };
    return type;
}

Oid representation_of(Oid type) {
    const auto* alias = dynamic_cast<const AliasType*>(find_type(type));
    return alias ? alias->built_in->oid : type;
}

}  // namespace aerolith
