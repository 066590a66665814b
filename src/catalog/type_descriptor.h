#pragma once

#include "catalog/descriptors.h"
#include "catalog/stored_field.h"
#include "types/text/collation.h"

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
    StoredTree condition;  // the CHECK expression, in terms of VALUE
    bool validated = true;
    std::string comment;
};

/// A user-defined type: an enum, a composite type, a domain or an extension's base type.
struct TypeDescriptor : ObjectHead {
    // Identifies this kind of object in storage keys; never change it
    static constexpr char kClass = 'y';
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
    /// For an extension's base type, the name of its NativeType. Renaming the type does not change it.
    std::string implementation;
    std::string
        collation;  // a domain's Collation::name; empty means that of its built-in base type

    std::vector<Oid> needs() const {
        const Oid own = user_collation_oid(collation);
        return own == kInvalidOid ? std::vector<Oid>() : std::vector{own};
    }
    /// Returns a domain's default, which may be null, and its checks.
    std::vector<StoredTree> trees() const {
        std::vector<StoredTree> all{default_value};
        for (const DomainCheck& check : checks) all.push_back(check.condition);
        return all;
    }
    void visit_oids(auto&& visit) {
        visit(array, labels, relation, attributes, base, default_value, checks);
    }
    void map_fields(auto& mapper) {
        STORED_FIELD(kind), STORED_FIELD(array), STORED_FIELD(labels);
        STORED_FIELD(relation), STORED_FIELD(attributes), STORED_FIELD(base);
        STORED_FIELD(not_null), STORED_FIELD(default_value), STORED_FIELD(checks);
        STORED_FIELD(implementation), STORED_FIELD(collation);
    }
};

using TypePtr = std::shared_ptr<const TypeDescriptor>;

}  // namespace aerolith
