#pragma once

#include <set>

#include "parser/ast/graph.h"
#include "planner/bind/context/bind_context.h"

namespace aerolith {

/// Positions in GraphSchema::elements.
using ElementTables = std::set<std::size_t>;

/// A column of the keys of several tables. It is NULL for the tables whose keys have no such column.
struct KeySlot {
    Oid type = kInvalidOid;
    std::size_t position = 0;  // among the columns of the key that have this type
    std::string collation = {};
    auto operator<=>(const KeySlot&) const = default;
};

/// A vertex table or an edge table.
struct GraphElement {
    const ast::GraphElementTable* syntax = nullptr;
    std::vector<KeySlot> key;                 // empty for an edge table without a key
    std::size_t source = 0, destination = 0;  // the vertex tables of an edge table
    std::vector<std::pair<const ast::Target*, Type>> properties;  // of all labels, each name once

    /// Returns null if there is no such property.
    const ast::Target* find_property(std::string_view name) const;
};

/// A property of a graph variable, which may stand for the elements of several tables.
struct VariableProperty {
    OutputColumn column;
    bool has_conflict = false;  // the tables give it types that cannot be matched

    /// Fails with 42804 if the property has a conflict.
    Status check_usable() const;
};

/// The element tables of a property graph, with their types.
struct GraphSchema {
    RelationPtr view;
    std::shared_ptr<const ast::PropertyGraph> definition;
    std::vector<GraphElement> elements;

    /// Looks up the graph of `item`, and records that the statement needs SELECT on it but nothing on its tables. Fails with 42809
    /// for another relation, and with 0A000 if FOR UPDATE or FOR SHARE applies to the item.
    static Result<GraphSchema> open(BindContext& context, const ast::RelationName& name,
                                    const ast::TableRef& item, const Scope& scope);

    /// Returns the tables of one kind that satisfy `labels`, which may be null. Fails with 42704 for a label that no table
    /// of that kind has.
    Result<ElementTables> matching(const ast::LabelExpr* labels, bool is_edge) const;
    /// Returns new columns for the properties of `tables`.
    std::vector<VariableProperty> new_properties(BindContext& context,
                                                 const ElementTables& tables) const;
};

/// A scan of an element table with the privileges, policies and masks of the statement's reader.
/// REQUIRES: the names of the definition can be resolved while it is used, as with InsideTree.
struct ElementScan {
    static Result<ElementScan> open(BindContext& context, const ast::GraphElementTable& element);

    /// Returns references to columns of the table. Fails with 42703 if one does not exist.
    Result<std::vector<ExprPtr>> columns(BindContext& context,
                                         ast::List<ast::Identifier> names) const;
    Result<ExprPtr> property(BindContext& context, const ast::Target& property) const;

    LogicalPtr plan;
    const Scope* scope = nullptr;
};

}  // namespace aerolith
