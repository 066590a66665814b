#pragma once

#include <memory>
#include <string>
#include <vector>

#include "types/type_info.h"

namespace aerolith {

struct Collation;

/// The TypeInfo of a user-defined type, which owns its name strings. Register it with publish_type().
struct UserDefinedType : TypeInfo {
    /// Creates the type `own_oid`, whose array type is `array_oid`. `type_name` is the unquoted name, as in
    /// pg_type.typname.
    UserDefinedType(Oid own_oid, std::string type_name, Oid array_oid);

    const std::string unquoted_name, quoted_name;
};

/// The OID of the pseudo-type anyenum.
inline constexpr Oid kAnyEnum = 3500;

/// An enum label and the integer that represents it. `place` increases in the enum's sort order.
struct EnumLabelValue {
    std::string name;
    std::int64_t place = 0;
    bool is_uncommitted = false;  ///< the current transaction added the label to a committed type
};
/// Creates an enum type whose array type is `array`. A value is stored as its label's `place` (kInt64).
/// REQUIRES: `labels` is sorted by `place`.
std::unique_ptr<TypeInfo> make_enum_type(Oid oid, std::string name, Oid array,
                                         std::vector<EnumLabelValue> labels);
/// Fails with 55P04 if `label` is uncommitted.
Status check_enum_label_usable(const TypeInfo& type, const EnumLabelValue& label);
/// Returns an enum's labels in sort order, or an empty vector if `type` is not an enum.
std::vector<EnumLabelValue> enum_labels(const TypeInfo& type);

struct RowTypeField {
    std::string name;
    Type type;
    const Collation* collation = nullptr;  ///< nullptr means the default collation
    bool operator==(const RowTypeField&) const = default;
};
/// Creates a composite type. Its values are records (see types/record) with the given field names and types.
std::unique_ptr<TypeInfo> make_row_type(Oid oid, std::string name, Oid array,
                                        std::vector<RowTypeField> fields);
/// Returns the fields of a composite type, or an empty vector for any other type. The result lives as long as `type`.
const std::vector<RowTypeField>& row_type_fields(const TypeInfo& type);

/// Creates a domain with the same representation as `base`. The type does not check the domain's constraints; code that
/// converts a value to the domain must do so.
std::unique_ptr<TypeInfo> make_domain_type(Oid oid, std::string name, Oid array, Type base,
                                           const Collation* collation);
/// Returns the collation of a domain, or of the elements of an array of domain values. Returns nullptr for other types,
/// and if the domain has the collation of its base type.
const Collation* domain_collation(Oid type);
/// Returns the base type of a domain, resolving nested domains. Returns any other type unchanged.
Type base_type(Type type);

/// Returns a built-in type that has the same storage representation as `type`.
Type storage_type(Type type);

std::unique_ptr<TypeInfo> make_array_type(Oid oid, const TypeInfo& element);

}  // namespace aerolith
