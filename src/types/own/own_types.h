#pragma once

#include <memory>
#include <string>
#include <vector>

#include "types/type_info.h"

namespace aerolith {

struct Collation;

/// Types that somebody has made, in the form of the built-in ones: to be given to publish_type().
struct OwnType : TypeInfo {
    /// `type_name`: as pg_type has it.
    OwnType(Oid own_oid, std::string type_name, Oid array_oid);

    const std::string own_name, quoted_name;
};

/// The pseudo type of functions that take any enum.
inline constexpr Oid kAnyEnum = 3500;

struct EnumLabelPlace {
    std::string name;
    std::int64_t place = 0;
};
/// A value is its label's place: kInt64, in the order of the labels.
std::unique_ptr<TypeInfo> make_enum_type(Oid oid, std::string name, Oid array,
                                         std::vector<EnumLabelPlace> labels);
/// Labels in their order; empty: the type is no enum.
std::vector<EnumLabelPlace> enum_labels(const TypeInfo& type);

struct RowTypeField {
    std::string name;
    Type type;
    const Collation* collation = nullptr;  ///< null is the default
    bool operator==(const RowTypeField&) const = default;
};
/// Values are records (types/record), whose fields have these names and types.
std::unique_ptr<TypeInfo> make_row_type(Oid oid, std::string name, Oid array,
                                        std::vector<RowTypeField> fields);
/// Returns no fields for another type. The result lives as long as `type`.
const std::vector<RowTypeField>& row_type_fields(const TypeInfo& type);

/// Values are those of `base`; who converts to it checks them.
std::unique_ptr<TypeInfo> make_domain_type(Oid oid, std::string name, Oid array, Type base);
/// What a domain is made of, through domains of domains; another type itself.
Type base_type(Type type);

/// The built-in type whose values are stored as this one's.
Type storage_type(Type type);

std::unique_ptr<TypeInfo> make_array_type(Oid oid, const TypeInfo& element);

}  // namespace aerolith
