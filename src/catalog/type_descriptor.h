#pragma once

#include "catalog/descriptors.h"

namespace aerolith {

struct EnumLabel {
    Oid oid = kInvalidOid;  // pg_enum.oid
    std::string name;
    /// The label's sort position, which is also the stored form of the value. It never changes.
    std::int64_t place = 0;
};

struct DomainCheck {
    Oid oid = kInvalidOid;
    std::string name;
    StoredTree condition;  // over VALUE
    bool validated = true;
    std::string comment;
};

/// A user-defined type: an enum, a composite type, a domain or an extension's base type.
struct TypeDescriptor : ObjectHead {
    static constexpr char kClass = 'y';    // on disk: never change
    static constexpr Oid kCatalog = 1247;  // pg_type

    char kind = 'e';          // pg_type.typtype: e, c, d, b
    Oid array = kInvalidOid;  // its array type
    // Enums only:
    std::vector<EnumLabel> labels;  // in sort order
    // Composite types only:
    Oid relation = kInvalidOid;  // pg_type.typrelid, for pg_class and pg_attribute
    std::vector<ColumnDescriptor> attributes;
    // Domains only:
    Type base;
    bool not_null = false;
    StoredTree default_value;
    std::vector<DomainCheck> checks;
    /// For a base type, the code that implements it regardless of the type's name: "citext" or "hstore".
    std::string implementation;

    std::vector<Oid> needs() const { return {}; }
    /// Returns a domain's default, which may be null, and its checks.
    std::vector<StoredTree> trees() const {
        std::vector<StoredTree> all{default_value};
        for (const DomainCheck& check : checks) all.push_back(check.condition);
        return all;
    }
};

using TypePtr = std::shared_ptr<const TypeDescriptor>;

}  // namespace aerolith
