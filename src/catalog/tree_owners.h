#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "catalog/descriptors.h"

/// Enumerates the stored trees of a relation, and defines how the system catalogs refer to them.
namespace aerolith {

/// Identifies a stored tree, or the list of an index's expressions or a routine's defaults.
struct TreeAddress {
    Oid object = kInvalidOid;  ///< the relation, routine or domain
    /// The default, constraint, index, trigger, policy or rule; invalid for the object's own trees.
    Oid part = kInvalidOid;
    /// Selects the second of two slots. True for an index predicate, a policy's WITH CHECK, a rule's actions, a
    /// routine's body and a table's expiration expression.
    bool is_second = false;

    bool operator==(const TreeAddress&) const = default;
    /// Returns the value of a pg_node_tree column, which pg_get_expr() turns into SQL.
    std::string text() const;
    /// The inverse of text(); nullopt for any other string.
    static std::optional<TreeAddress> parse(std::string_view text);
};

struct OwnedTree {
    TreeAddress address;
    std::string_view
        name;         ///< of the part, or of the column for a default; points into the relation
    StoredTree tree;  ///< never null
};

/// Returns all stored trees of the relation, including those of its columns, constraints, indexes, triggers, policies
/// and rules.
std::vector<OwnedTree> trees_of(const RelationDescriptor& relation);

}  // namespace aerolith
