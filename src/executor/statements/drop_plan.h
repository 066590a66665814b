#pragma once

#include <set>

#include "executor/statements/objects.h"
#include "executor/statements/statement_context.h"

namespace aerolith {

struct OwnedTree;

/// What a DROP takes with it, in the order PostgreSQL reports it: each object before what depends
/// on it, older objects first.
class DropPlan {
  public:
    explicit DropPlan(StatementContext& context) : context_(context) {}

    /// An object the statement names; its dependents follow by themselves.
    void add_relation(const RelationPtr& relation);
    void add_schema(const SchemaDescriptor& schema);
    void add_column(const RelationPtr& table, std::int16_t column);
    void add_object(const SchemaObject& object);
    /// Adds everything whose stored trees use `used`, which messages call `on`.
    void add_readers(ObjectUse used, const std::string& on);
    bool is_empty() const { return items_.empty(); }

    /// Refuses without CASCADE when there are dependents (2BP01), with it tells of them. `what`:
    /// the object as the message names it; empty when the statement names several.
    Status settle(bool cascade, std::string_view what);
    /// Removes everything in the plan but the schema or column itself.
    Status execute();

    /// "table t", "view s.v", qualified where the search path would not find it.
    std::string describe(const RelationDescriptor& relation) const;

  private:
    struct Item {
        RelationPtr relation;
        std::int16_t column =
            0;  // the default of this column, not the relation; below zero: see foreign_key_part
        Oid oid = kInvalidOid;
        bool named = false;  // by the statement, or a part of what it names
        std::string text, on;
        std::optional<SchemaObject> object = {};  // a function or type instead
        /// Of a part of a relation that may stay: the statement that drops it.
        std::string removal = {};
        Oid owner = kInvalidOid;  ///< runs `removal` if there is no relation
    };
    void find_users(const SchemaObject& object, std::vector<Item>& found);
    void find_parts(const RelationPtr& relation, const SchemaObject& object,
                    std::vector<Item>& found);
    void find_needing(Oid needed, const std::string& on, std::vector<Item>& found) const;
    void find_users_of_type(Oid type, Oid array, const std::string& on,
                            std::vector<Item>& found) const;
    Item column_item(const RelationPtr& relation, const ColumnDescriptor& column,
                     std::string on) const;
    void find_column_users(const RelationPtr& table, std::int16_t column,
                           std::vector<Item>& found) const;
    Status check_no_new_children();
    Status execute_parts();
    /// Finds the views, routines, domains and parts of relations whose stored trees use `used`.
    void find_readers(ObjectUse used, const std::string& on, std::vector<Item>& found) const;
    std::optional<Item> reader_item(const RelationPtr& relation, const OwnedTree& owned,
                                    ObjectUse used, const std::string& on) const;
    Item index_item(const RelationPtr& relation, const IndexDescriptor& index,
                    std::string on) const;
    void find_owned_sequences(const RelationDescriptor& table, std::int16_t column,
                              std::vector<Item>& found) const;
    /// Depth first, newer objects first: reported back to front.
    void visit_all(std::vector<Item> items);
    void visit(Item item);

    StatementContext& context_;
    std::vector<Item> items_;
    std::set<std::pair<Oid, std::int16_t>> seen_;
};

/// Takes the relation, its names and its rows away, and nothing that depends on it. `store`: of its
/// database.
Status erase_relation(const RelationDescriptor& relation, CatalogStore& store,
                      StatementContext& context);

/// REQUIRES: it is empty.
Status erase_schema(const SchemaDescriptor& schema, StatementContext& context);

/// DETAIL of up to a hundred lines.
std::string dependency_lines(const std::vector<std::string>& lines);

}  // namespace aerolith
