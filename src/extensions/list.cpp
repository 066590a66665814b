// Collects the extensions, and the code that they add to the layers below.
#include "catalog/extension_points.h"
#include "extensions/extensions.h"
#include "functions/extension_points.h"

namespace aerolith {

std::vector<BuiltInExtension (*)()>& added_extensions() {
    static auto* const added = new std::vector<BuiltInExtension (*)()>;
    return *added;
}

std::span<const BuiltInExtension> built_in_extensions() {
    static const auto* const all = [] {
        std::vector<BuiltInExtension> list{
#define AEROLITH_EXTENSION(name) name##_extension(),
#include "extensions/list.def"
#undef AEROLITH_EXTENSION
        };
        for (const auto define : added_extensions()) list.push_back(define());
        // These OIDs appear only in system views, and are never stored.
        Oid next_class = 14000;
        for (BuiltInExtension& extension : list) {
            for (OperatorClass& each : extension.operator_classes) {
                each.extension = extension.name;
                each.oid = next_class;
                next_class = each.family() + 1;
            }
        }
        return new std::vector<BuiltInExtension>(std::move(list));
    }();
    return *all;
}

std::vector<const NativeFunction*> extension_functions() {
    std::vector<const NativeFunction*> all;
    for (const BuiltInExtension& extension : built_in_extensions())
        for (const NativeFunction& function : extension.functions) all.push_back(&function);
    return all;
}

std::span<const fts::Template* const> extension_templates() {
    static constexpr const fts::Template* kAll[] = {&fts::kIntegerTemplate,
                                                    &fts::kUnaccentTemplate};
    return kAll;
}

std::span<const OperatorClass* const> extension_operator_classes() {
    static const auto* const all = [] {
        auto list = std::make_unique<std::vector<const OperatorClass*>>();
        for (const BuiltInExtension& extension : built_in_extensions())
            for (const OperatorClass& each : extension.operator_classes) list->push_back(&each);
        return list.release();
    }();
    return *all;
}

bool is_stored_as_jsonb(Oid type) {
    if (type < kFirstUserOid) return type == type_oid::kJsonb;
    const NativeType* native = native_type_of(type_info(type));
    return native && native->is_jsonb;
}

const NativeType* find_extension_type(std::string_view name) {
    for (const BuiltInExtension& extension : built_in_extensions())
        for (const NativeType& type : extension.types)
            if (type.name == name) return &type;
    return nullptr;
}

}  // namespace aerolith
