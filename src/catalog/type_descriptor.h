#pragma once

#include "catalog/descriptors.h"
#include "catalog/stored_field.h"
#include "types/text/collation.h"

namespace aerolith {

/// The gap between the sort keys of adjacent enum labels, which leaves space to insert more.
inline constexpr std::int64_t kLabelStep = std::int64_t{1} << 40;

struct EnumLabel {
    Oid oid = kInvalidOid;  // pg_enum.oid
    std::string name;
    /// The label's sort position, which is also the stored form of the value. It never changes.
    std::int64_t place = 0;
};

/// A CHECK or NOT NULL constraint of a domain.
struct DomainCheck {
    Oid oid = kInvalidOid;
    std::string name;
    StoredTree condition;  // the CHECK expression, in terms of VALUE; null for NOT NULL
    bool validated = true;
    std::string comment;
};

/// The definition of a range type. Its multirange type has a copy without `parts`.
struct RangeDefinition {
    Oid range = kInvalidOid, subtype = kInvalidOid, multirange = kInvalidOid;
    Oid collation = kInvalidOid;   // of the bounds, if they are strings
    Oid difference = kInvalidOid;  // subtype_diff; only shown and dumped
    /// The multirange type, the constructor functions and the cast, which exist exactly as long as the range type.
    std::vector<Oid> parts;
    Oid operator_class = kInvalidOid;  // subtype_opclass; kInvalidOid: the subtype's default
};

/// The TypeDescriptor::implementation of a range type whose operator class lacks the built-in order of its subtype.
inline constexpr std::string_view kUserDefinedOrder = "user-defined order";

/// A user-defined type: an enum, a composite type, a domain, a range, a multirange, a base type or a shell type.
struct TypeDescriptor : ObjectHead {
    // Identifies this kind of object in storage keys; never change it
    static constexpr char kClass = 'y';
    static constexpr Oid kCatalog = 1247;  // pg_type

    char kind = 'e';          // pg_type.typtype: e, c, d, b, r, m, p (shell)
    Oid array = kInvalidOid;  // its array type
    // Enums only:
    std::vector<EnumLabel> labels;  // in sort order
    // Composite types only:
    Oid relation = kInvalidOid;  // pg_type.typrelid, for pg_class and pg_attribute
    std::vector<ColumnDescriptor> attributes;
    // Domains only:
    Type base;
    bool not_null = false;  // `checks` has a NOT NULL constraint
    StoredTree default_value;
    std::vector<DomainCheck> checks;
    /// For an extension's base type, the name of its NativeType. Renaming the type does not change it.
    /// For a range or multirange type, kUserDefinedOrder or empty.
    std::string implementation;
    /// The Collation::name of a domain or range; empty means that of its built-in base type.
    std::string collation;
    std::optional<RangeDefinition> range;

    /// For a base type of CREATE TYPE: the input, output, receive and send functions. The last two may be kInvalidOid.
    /// `base` is the built-in type that they belong to.
    std::vector<Oid> io_functions;
    std::optional<std::string> default_text;  ///< of such a type

    bool is_shell() const { return kind == 'p'; }
    std::vector<Oid> needs() const {
        if (kind == 'b') return io_functions;
        if (kind == 'r') return {range->subtype, range->difference, range->operator_class};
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
        visit(array, labels, relation, attributes, base, default_value, checks, io_functions);
        if (range)
            visit(range->range, range->subtype, range->multirange, range->difference, range->parts,
                  range->operator_class);
    }
    void map_fields(auto& mapper) {
        STORED_FIELD(kind), STORED_FIELD(array), STORED_FIELD(labels);
        STORED_FIELD(relation), STORED_FIELD(attributes), STORED_FIELD(base);
        STORED_FIELD(not_null), STORED_FIELD(default_value), STORED_FIELD(checks);
        STORED_FIELD(implementation), STORED_FIELD(collation), STORED_FIELD(range);
        STORED_FIELD(io_functions), STORED_FIELD(default_text);
    }
};

using TypePtr = std::shared_ptr<const TypeDescriptor>;

}  // namespace aerolith
