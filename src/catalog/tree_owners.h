#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "catalog/descriptors.h"

// Enumerates the stored trees of a relation, and defines how the system catalogs refer to them.
namespace aerolith {

/// Identifies a stored expression or query within the catalog. An index's key expressions share one address, as do a
/// routine's parameter defaults.
struct TreeAddress {
    Oid object = kInvalidOid;  ///< the relation, routine or domain
    /// The OID of the column default, constraint, index, trigger, policy or rule that holds the tree. kInvalidOid if
    /// `object` holds it directly, as a view holds its query. Equal to `object` for the bound of a partition.
    Oid part = kInvalidOid;
    /// Distinguishes the trees of an object that has two kinds of them. True for an index predicate, a policy's WITH
    /// CHECK, a rule's actions, a routine's body and a table's expiration expression.
    bool is_second = false;

    bool operator==(const TreeAddress&) const = default;
    /// Returns this address as the text that pg_node_tree columns show. pg_get_expr() turns that text into SQL.
    std::string text() const;
    /// Parses the output of text(). Returns nullopt for any other string.
    static std::optional<TreeAddress> parse(std::string_view text);
};

struct OwnedTree {
    TreeAddress address;
    /// The name of the constraint, index, trigger, policy, rule or relation that holds the tree, or the column name for
    /// a default. Points into the RelationDescriptor.
    std::string_view name;
    StoredTree tree;  ///< never null
};

/// Returns all stored trees of the relation, including those of its columns, constraints, indexes, triggers, policies
/// and rules.
std::vector<OwnedTree> trees_of(const RelationDescriptor& relation);

}  // namespace aerolith
