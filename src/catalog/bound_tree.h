#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/oid.h"
#include "types/type.h"

/// Stored expressions and queries: defaults, checks, views, policies, rules and the like.
/// docs/guides/stored-expressions.md describes the design.
namespace aerolith {

struct RelationDescriptor;

/// A dependency on a column of a relation or composite type, or, with column 0, on any object.
struct ObjectUse {
    Oid object = kInvalidOid;
    std::int16_t column = 0;
    auto operator<=>(const ObjectUse&) const = default;
};

/// Placeholder OID for the table that an expression belongs to (its "own table"). Child tables and partitions share
/// such expressions, so the tree does not contain the table's OID.
inline constexpr Oid kOwnRow = kInvalidOid;

/// A column referenced by a BoundTree: its number, and its name when the tree was bound.
struct BoundColumn {
    std::int16_t number = 0;
    std::string name;
};

/// A user-defined cast that existed when the tree was bound.
struct BoundCast {
    Oid source = kInvalidOid, target = kInvalidOid;
    char context = 0, method = 0;  // as in pg_cast
    Oid function = kInvalidOid;
};

/// A parameter of the routine whose body contains the tree.
struct BoundParameter {
    std::string name;
    Oid type = kInvalidOid;
};

/// A syntax tree with a symbol table that maps each name and literal in it to an OID, a column
/// number or a typed constant. The names are only symbols: they are never looked up in the catalog
/// again, so no rename, setting or later object changes the tree's meaning.
struct BoundTree {
    /// These values are persisted and must never change.
    enum class Kind : std::uint8_t {
        kDefault,
        kIdentity,  ///< the default of an identity column
        kGenerated,
        kCheck,
        kKey,  ///< a key expression of an index or a partitioned table
        kIndexPredicate,
        kPolicy,
        kTriggerCondition,
        kRuleCondition,
        // The root of the following kinds is a statement.
        kQuery,
        kRuleAction,
        kRoutineStatement,
        // The root of the following kinds is an expression again.
        kExpiry,
    };

    Kind kind = Kind::kDefault;
    std::string nodes;  ///< see tree_codec.h
    /// The symbol for the own table or the routine, in qualified column and parameter references.
    std::string label;
    /// The type that the expression is assigned to; invalid if there is none.
    Oid target = kInvalidOid;
    std::vector<BoundParameter> parameters;
    /// Relations, types, functions and operators, by the keys of planner/bind/context/symbols.h.
    std::map<std::string, Oid> objects;
    /// The name that the schema of each relation had, for references such as s.t.a.
    std::map<Oid, std::string> schemas;
    /// The columns that each relation and composite type had, in their order.
    std::map<Oid, std::vector<BoundColumn>> rows;
    /// Literals as values of their types (value_bytes.h).
    std::map<std::string, std::string> constants;
    std::vector<BoundCast> casts;
    /// Sorted and distinct. Columns of the own table have the object kOwnRow.
    std::vector<ObjectUse> uses;
    /// Sorted and distinct. Collations are stored by name because their OIDs depend on ICU.
    std::vector<std::string> collations;

    bool is_statement() const { return kind >= Kind::kQuery && kind <= Kind::kRoutineStatement; }
};

/// Immutable and safe to share between threads. Null means that there is no expression.
using StoredTree = std::shared_ptr<const BoundTree>;

/// Returns whether `tree` (which may be null) depends on `used`. `own_table` is the table that
/// kOwnRow stands for; by default, columns of the own table do not match.
bool depends_on(const StoredTree& tree, ObjectUse used, Oid own_table = kInvalidOid);

/// Returns the numbers of the own table's columns that `tree` (which may be null) names.
std::vector<std::int16_t> own_columns(const StoredTree& tree);

/// Converts an expression of table `from` into one of table `to`, whose columns have the same names and types but may
/// have different numbers. Returns null if `tree` is null.
StoredTree renumbered(const StoredTree& tree, const RelationDescriptor& from,
                      const RelationDescriptor& to);

/// Returns the tree of an expression that names only built-in objects. Asserts that `sql` parses.
StoredTree built_in_expression(std::string_view sql, BoundTree::Kind kind,
                               Oid target = kInvalidOid);

}  // namespace aerolith
