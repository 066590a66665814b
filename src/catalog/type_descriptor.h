#pragma once

#include "catalog/descriptors.h"

namespace aerolith {

struct EnumLabel {
    Oid oid = kInvalidOid;  // pg_enum.oid
    std::string name;
    /// Its place among the others, which is also how a value is stored: it never changes.
    std::int64_t place = 0;
};

struct DomainCheck {
    Oid oid = kInvalidOid;
    std::string name;
    StoredTree condition;  // over VALUE
    bool validated = true;
    std::string comment;
};

/// An enum, composite type, domain, or the type of an extension.
struct TypeDescriptor : ObjectHead {
    static constexpr char kClass = 'y';    // on disk: never change
    static constexpr Oid kCatalog = 1247;  // pg_type

    char kind = 'e';          // pg_type.typtype: e, c, d, b
    Oid array = kInvalidOid;  // the type of arrays of it
    // Of an enum:
    std::vector<EnumLabel> labels;  // in their order
    // Of a composite type:
    Oid relation = kInvalidOid;  // pg_type.typrelid, for pg_class and pg_attribute
    std::vector<ColumnDescriptor> attributes;
    // Of a domain:
    Type base;
    bool not_null = false;
    StoredTree default_value;
    std::vector<DomainCheck> checks;
    /// Of a base type: which code it has, whatever it is called. "citext" or "hstore".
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
