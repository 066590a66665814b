#include "catalog/operator_classes/operator_class.h"

#include <boost/container/static_vector.hpp>

#include "catalog/extension_points.h"
#include "catalog/native_code.h"
#include "types/range/user_order.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

constexpr const OperatorClass* kOperatorClasses[] = {&kArrayOps, &kJsonbOps, &kJsonbPathOps,
                                                     &kTsVectorOps};

/// Returns the built-in operator classes, followed by those of extensions.
std::span<const OperatorClass* const> all_operator_classes() {
    static const auto all = [] {
        boost::container::static_vector<const OperatorClass*, 128> list;
        for (const OperatorClass* built_in : kOperatorClasses) list.push_back(built_in);
        for (const OperatorClass* added : extension_operator_classes())
            if (added->terms) list.push_back(added);
        return list;
    }();
    return {all.data(), all.size()};
}

}  // namespace

Error no_such_class(std::string_view name, std::string_view method) {
    return error(SqlState::kUndefinedObject,
                 "operator class \"{}\" does not exist for access method \"{}\"", name, method);
}

Error no_default_class(Oid type, std::string_view method) {
    return error(SqlState::kUndefinedObject,
                 "data type {} has no default operator class for access method \"{}\"",
                 format_type({type}), method)
        .hint(
            "You must specify an operator class for the index or define a default operator class "
            "for the data type.");
}

Error class_rejects_type(std::string_view name, Oid type) {
    return error(SqlState::kDatatypeMismatch, "operator class \"{}\" does not accept data type {}",
                 name, format_type({type}));
}

bool takes_type(const OperatorClass& candidate, const TypeInfo& type) {
    if (std::string_view name = candidate.native_type; !name.empty()) {
        if (name.ends_with("[]") != type.is_array()) return false;
        const NativeType* native = native_type_of(type.is_array() ? type_info(type.element) : type);
        return native && native->name == name.substr(0, name.find('['));
    }
    if (candidate.type == kAnyEnum) return type.kind == 'e';
    if (candidate.type == type_oid::kText && type.oid == type_oid::kVarchar) return true;
    if (candidate.type != type_oid::kAnyArray) return candidate.type == type.oid;
    return type.category == 'A' && type.element != kInvalidOid;
}

Result<const OperatorClass*> operator_class_of(const IndexColumn& column) {
    const TypeInfo& type = type_info(base_type(column.type).oid);
    const std::string_view name = column.operator_class;
    const std::string_view method = column.form == IndexColumn::Form::kTerms ? "gist" : "gin";
    for (const OperatorClass* candidate : all_operator_classes()) {
        const bool is_default =
            candidate->is_default && (candidate->method == method || candidate == &kTsVectorOps);
        if (name.empty() ? !is_default || !takes_type(*candidate, type) : candidate->name != name)
            continue;
        if (!takes_type(*candidate, type)) return class_rejects_type(name, column.type.oid);
        if (candidate == &kArrayOps && !type_info(type.element).encode_key &&
            !contains_user_order(type.oid))
            return error(SqlState::kUndefinedFunction,
                         "could not identify a comparison function for type {}",
                         format_type({type.element}));
        return candidate;
    }
    return name.empty() ? no_default_class(column.type.oid, "gin") : no_such_class(name, "gin");
}

const OperatorClass* find_extension_class(const IndexColumn& column, std::string_view method) {
    if (column.user_class) return nullptr;
    const TypeInfo& type = type_info(base_type(column.type).oid);
    for (const OperatorClass* candidate : extension_operator_classes())
        if (candidate->method == method &&
            (column.operator_class.empty() ? candidate->is_default && takes_type(*candidate, type)
                                           : candidate->name == column.operator_class))
            return candidate;
    return nullptr;
}

std::string_view term_input(bool uses_keys, Oid type, Datum value, std::string& buffer) {
    if (!uses_keys) return value.as<std::string_view>();
    buffer.clear();
    type_info(type).encode_key(value, buffer);
    return buffer;
}

Result<const OperatorClass*> operator_class_in(const DatabaseDescriptor& database,
                                               const IndexColumn& column, std::string_view method) {
    const OperatorClass* found = TRY(operator_class_of(column));
    if (found->method != method) return no_such_class(found->name, method);
    if (found->extension.empty() ||
        std::ranges::count(database.extensions, found->extension, &ExtensionDescriptor::name) > 0)
        return found;
    return column.operator_class.empty() ? no_default_class(column.type.oid, "gin")
                                         : no_such_class(found->name, method);
}

}  // namespace aerolith
