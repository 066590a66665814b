#include "catalog/operator_classes/operator_class.h"

#include <boost/container/static_vector.hpp>

#include "catalog/extension_points.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

constexpr const OperatorClass* kOperatorClasses[] = {&kArrayOps, &kJsonbOps, &kJsonbPathOps,
                                                     &kTextOps, &kTsVectorOps};

/// Returns the built-in operator classes, followed by those of extensions.
std::span<const OperatorClass* const> all_operator_classes() {
    static const auto all = [] {
        boost::container::static_vector<const OperatorClass*, 32> list;
        for (const OperatorClass* built_in : kOperatorClasses) list.push_back(built_in);
        for (const OperatorClass* added : extension_operator_classes()) list.push_back(added);
        return list;
    }();
    return {all.data(), all.size()};
}

bool takes_type(const OperatorClass& candidate, const TypeInfo& type) {
    if (candidate.type == type_oid::kText && type.oid == type_oid::kVarchar) return true;
    if (candidate.type != type_oid::kAnyArray) return candidate.type == type.oid;
    return type.category == 'A' && type.element != kInvalidOid;
}

Error no_such_class(std::string_view name, std::string_view method = "gin") {
    return error(SqlState::kUndefinedObject,
                 "operator class \"{}\" does not exist for access method \"{}\"", name, method);
}

Error no_default_class(const IndexColumn& column) {
    return error(SqlState::kUndefinedObject,
                 "data type {} has no default operator class for access method \"gin\"",
                 format_type({column.type.oid}))
        .hint(
            "You must specify an operator class for the index or define a default operator class "
            "for the data type.");
}

}  // namespace

Result<const OperatorClass*> operator_class_of(const IndexColumn& column) {
    const TypeInfo& type = type_info(base_type(column.type).oid);
    const std::string_view name = column.operator_class;
    for (const OperatorClass* candidate : all_operator_classes()) {
        if (name.empty() ? !candidate->is_default || !takes_type(*candidate, type)
                         : candidate->name != name)
            continue;
        if (!takes_type(*candidate, type))
            return error(SqlState::kDatatypeMismatch,
                         "operator class \"{}\" does not accept data type {}", name,
                         format_type({column.type.oid}));
        if (candidate == &kArrayOps && !type_info(type.element).encode_key)
            return error(SqlState::kUndefinedFunction,
                         "could not identify a comparison function for type {}",
                         format_type({type.element}));
        return candidate;
    }
    return name.empty() ? no_default_class(column) : no_such_class(name);
}

const ExtensionDescriptor* extension_of_class(const IndexColumn& column,
                                              const DatabaseDescriptor& database) {
    const auto named =
        std::ranges::find(all_operator_classes(), column.operator_class, &OperatorClass::name);
    if (named == all_operator_classes().end()) return nullptr;
    const auto found =
        std::ranges::find(database.extensions, (*named)->extension, &ExtensionDescriptor::name);
    return found == database.extensions.end() ? nullptr : &*found;
}

Result<const OperatorClass*> operator_class_in(const DatabaseDescriptor& database,
                                               const IndexColumn& column, std::string_view method) {
    const OperatorClass* found = TRY(operator_class_of(column));
    if (found->method != method) return no_such_class(found->name, method);
    if (found->extension.empty() ||
        std::ranges::count(database.extensions, found->extension, &ExtensionDescriptor::name) > 0)
        return found;
    return column.operator_class.empty() ? no_default_class(column)
                                         : no_such_class(found->name, method);
}

}  // namespace aerolith
