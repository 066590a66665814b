#pragma once

#include <vector>

#include "catalog/catalog.h"
#include "types/text/collation.h"

// The collation derivation rules of SQL (PostgreSQL manual, 24.2.1).
namespace aerolith {

/// The collation of an expression, and the strength with which it prevails over those of other operands.
struct DerivedCollation {
    enum class Strength : std::uint8_t {
        kNone,     ///< the type has no strings
        kDefault,  ///< the database's collation
        /// Byte order, for the text in system tables and for constants of type name. Unlike kImplicit, it never
        /// conflicts.
        kSystem,
        kImplicit,  ///< declared for a column, a type or a variable
        kExplicit,  ///< written with COLLATE
    };
    Strength strength = Strength::kNone;
    const Collation* collation = nullptr;  ///< null for the database's collation
    /// Set if the collation is indeterminate: the other implicit collation, or `collation` again if the conflict arose
    /// in UNION ALL.
    const Collation* conflict = nullptr;
    /// For a record or an array of records: the collation of each field. If empty, `collation` applies to all.
    std::vector<DerivedCollation> fields = {};

    /// Returns the collation of a value of `type` that no operand or declaration gives another.
    static DerivedCollation of_type(Oid type);
    /// Returns the collation of a column or variable. `declared` is null if it has no COLLATE clause.
    static DerivedCollation of_declaration(const Collation* declared, Oid type);

    /// Returns the collation as seen from outside a subquery, where it is no longer explicit.
    DerivedCollation implicit() const;
    /// Adds the collation of another operand. Fails with 42P21 if both are explicit and differ.
    Status combine(const DerivedCollation& other, const Catalog& catalog, int location = -1);
    /// Fails with 42P21 if implicit collations conflict. For sort keys, grouping keys and set operations.
    Status check_no_conflict(const Catalog& catalog) const;
};

/// Returns whether `type` is a record, a composite type, or an array of or a domain over one of them.
bool has_record_values(Oid type);
/// Returns whether values of `type` can contain strings that a collation applies to.
bool has_collatable_values(Oid type);
/// Returns whether `type`, or a type that it consists of, is declared with a collation.
bool has_declared_collation(Oid type);
/// Returns the current SQL name of a collation; null means "default".
std::string collation_sql_name(const Collation* collation, const Catalog& catalog);

}  // namespace aerolith
