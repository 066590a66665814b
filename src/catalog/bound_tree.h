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

// Stored expressions and queries: defaults, checks, views, policies, rules and the like.
// docs/guides/stored-expressions.md describes the design.
namespace aerolith {

struct RelationDescriptor;

/// An object that a stored expression depends on: a column of a relation or composite type or, if `column` is 0, a
/// whole object of any kind.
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

/// A user-defined cast that existed when a stored expression (BoundTree) was defined.
struct BoundCast {
    Oid source = kInvalidOid, target = kInvalidOid;
    char context = 0, method = 0;  // as in pg_cast
    Oid function = kInvalidOid;
};

/// A parameter of the function or procedure whose body contains a BoundTree.
struct BoundParameter {
    std::string name;
    Oid type = kInvalidOid;
};

/// A syntax tree with a symbol table that maps each name and literal in it to an OID, a column
/// number or a typed constant. The names are only symbols: they are never looked up in the catalog
/// again, so no rename, setting or later object changes the tree's meaning.
struct BoundTree {
    /// What the tree is used for. These values are persisted and must never change.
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
    std::string nodes;  ///< the syntax tree, serialized by encode_tree()
    /// The name that the owning table or routine had when the tree was bound. Qualified column and parameter references
    /// in the tree use it.
    std::string label;
    /// The type that the expression is assigned to; invalid if there is none.
    Oid target = kInvalidOid;
    std::vector<BoundParameter> parameters;
    /// The OID that each relation, type, function and operator name resolved to. planner/bind/context/symbols.h defines
    /// the keys.
    std::map<std::string, Oid> objects;
    /// Maps each relation's OID to the name that its schema had when the tree was bound, for references such as s.t.a.
    std::map<Oid, std::string> schemas;
    /// Maps the OID of each relation and composite type to the columns that it had when the tree was bound, in order.
    std::map<Oid, std::vector<BoundColumn>> rows;
    /// The tree's literals, converted to their types when the tree was bound and encoded by value_bytes().
    std::map<std::string, std::string> constants;
    std::vector<BoundCast> casts;
    /// The objects and columns that the tree depends on, sorted and distinct. Columns of the table that the expression
    /// belongs to have the object kOwnRow.
    std::vector<ObjectUse> uses;
    /// The built-in collations that the tree uses, sorted and distinct. They are stored by name because their OIDs
    /// depend on ICU.
    std::vector<std::string> collations;

    bool is_statement() const { return kind >= Kind::kQuery && kind <= Kind::kRoutineStatement; }
};

/// A stored expression or query. Immutable and safe to share between threads. Null means that there is none.
using StoredTree = std::shared_ptr<const BoundTree>;

/// Returns whether `tree` (which may be null) depends on `used`. `own_table` is the table that the expression belongs
/// to; if it is omitted, that table's columns never match.
bool depends_on(const StoredTree& tree, ObjectUse used, Oid own_table = kInvalidOid);

/// Returns the attnums of the columns that `tree` (which may be null) references in the table that it belongs to.
std::vector<std::int16_t> own_columns(const StoredTree& tree);

/// Converts an expression of table `from` into one of table `to`, whose columns have the same names and types but may
/// have different numbers. Returns null if `tree` is null.
StoredTree renumbered(const StoredTree& tree, const RelationDescriptor& from,
                      const RelationDescriptor& to);

/// Builds a StoredTree from the expression `sql`, which may name only built-in objects. `target` is the type that the
/// result is assigned to, if any. Asserts that `sql` parses.
StoredTree built_in_expression(std::string_view sql, BoundTree::Kind kind,
                               Oid target = kInvalidOid);

}  // namespace aerolith
