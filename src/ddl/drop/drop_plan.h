#pragma once

#include <set>

#include "ddl/drop/mention_index.h"
#include "ddl/objects/objects.h"
#include "ddl/statement_context.h"

namespace aerolith {

struct OwnedTree;

/// Collects and removes the objects that a DROP statement affects, including their dependents. Reports them in
/// PostgreSQL's order: each object before its dependents, older objects first.
class DropPlan {
  public:
    explicit DropPlan(StatementContext& context) : context_(context) {}

    /// The add_* methods add an object named by the statement, and its dependents recursively.
    void add_relation(const RelationPtr& relation);
    void add_schema(const SchemaDescriptor& schema);
    void add_column(const RelationPtr& table, std::int16_t column);
    void add_object(const SchemaObject& object);
    /// `on` describes the dropped object that the extension depends on, and is empty if the statement names it.
    void add_extension(const ExtensionDescriptor& extension, const std::string& on = {});
    /// Adds every object whose stored expressions or queries use `used`. `on` is the description of `used` for the
    /// message "... depends on ...".
    void add_readers(ObjectUse used, const std::string& on);
    bool is_empty() const { return items_.empty(); }

    /// Checks whether the plan contains objects that the statement did not name. If so, fails with 2BP01 unless
    /// `cascade` is set, in which case a notice lists them. `what` describes the dropped object in the message, and is
    /// empty if the statement names several objects.
    Status check_dependents(bool cascade, std::string_view what);
    /// Drops everything in the plan. The caller drops the schema or column passed to add_schema() or add_column().
    Status execute();

    /// Describes a relation for messages, e.g. "table t" or "view s.v". The name is qualified if the search path would
    /// not find it.
    std::string describe(const RelationDescriptor& relation) const;

  private:
    struct Item {
        RelationPtr relation;
        // If positive, the item is the default of this column. If negative, it is a foreign key; see
        // foreign_key_part().
        std::int16_t column = 0;
        Oid oid = kInvalidOid;
        bool named = false;  // named by the statement, or part of such an object
        std::string text, on;
        std::optional<SchemaObject> object = {};  // set for non-relations, e.g. a function or type
        /// The SQL statement that drops this item, if the item belongs to a relation that is not necessarily dropped
        /// itself.
        std::string removal = {};
        Oid owner = kInvalidOid;  ///< the role that runs `removal` if `relation` is null

        /// Returns whether the item is an object with a catalog row of its own, unlike a trigger, policy or rule.
        bool is_standalone() const { return object && !relation; }
    };
    /// Returns the index of the catalog as of the first call. REQUIRES: execute() has not begun.
    const MentionIndex& mentions() const {
        return mentions_ ? *mentions_ : mentions_.emplace(context_.catalog());
    }
    /// Like Catalog::for_each_object(), but skips objects that cannot refer to `used`.
    void for_each_mentioning(Oid used, auto&& visit) const {
        for (const Oid oid : mentions().objects(used)) context_.catalog().with_object(oid, visit);
    }
    Item object_item(const SchemaObject& object, std::string on) const;
    /// Finds the objects that are dropped automatically with a table or column; see AttachedDescriptor.
    void find_attached(ObjectUse owner, std::vector<Item>& found) const;
    /// Finds the objects that are dropped automatically with a schema or object; see SubordinateDescriptor.
    void find_subordinates(Oid whole, std::vector<Item>& found) const;
    /// Finds the publication entries whose column list or row filter has the column.
    void find_publishing(ObjectUse column, const std::string& on, std::vector<Item>& found) const;
    /// Finds the parts of a range type, or the range type of such a part; see creating_type().
    void find_type_parts(const SchemaObject& object, std::vector<Item>& found) const;
    /// Adds an object that DEPENDS ON EXTENSION, if it still exists.
    void add_extension_dependent(Oid object);
    void find_users(const SchemaObject& object, std::vector<Item>& found);
    void find_parts(const RelationPtr& relation, const SchemaObject& object,
                    std::vector<Item>& found);
    /// Finds the columns and indexes of `relation` that have a collation.
    void find_collated(const RelationPtr& relation, const SchemaObject& collation,
                       std::vector<Item>& found) const;
    void find_needing(Oid needed, const std::string& on, std::vector<Item>& found) const;
    void find_users_of_type(Oid type, Oid array, const std::string& on,
                            std::vector<Item>& found) const;
    Item column_item(const RelationPtr& relation, const ColumnDescriptor& column,
                     std::string on) const;
    void find_column_users(const RelationPtr& table, std::int16_t column,
                           std::vector<Item>& found) const;
    /// Returns whether the item is a mask that loses only its expression, because the masked column may remain.
    bool is_kept_mask(const Item& item) const;
    void add_extensions_of_members();
    Status erase_extensions();
    Status check_no_new_children();
    Status execute_parts();
    /// Finds the views, routines, domains and table components (such as indexes) whose stored expressions or queries
    /// use `used`.
    void find_readers(ObjectUse used, const std::string& on, std::vector<Item>& found) const;
    std::optional<Item> reader_item(const RelationPtr& relation, const OwnedTree& owned,
                                    ObjectUse used, const std::string& on) const;
    Item index_item(const RelationPtr& relation, const IndexDescriptor& index,
                    std::string on) const;
    void find_owned_sequences(const RelationDescriptor& table, std::int16_t column,
                              std::vector<Item>& found) const;
    /// Visits items depth first, newest first. The resulting list is reported in reverse.
    void visit_all(std::vector<Item> items);
    void visit(Item item);

    StatementContext& context_;
    mutable std::optional<MentionIndex> mentions_;
    std::vector<Item> items_;
    std::set<std::pair<Oid, std::int16_t>> seen_;
    std::map<std::string, std::string> extensions_;  // by name: the `on` of add_extension()
    std::vector<SchemaDescriptor> member_schemas_;
};

/// Removes a relation's descriptor, names, statistics and rows, but not its dependents. `store` must belong to the
/// relation's database.
Status erase_relation(const RelationDescriptor& relation, CatalogStore& store,
                      StatementContext& context);

/// Removes a schema from the catalog. REQUIRES: the schema is empty.
Status erase_schema(const SchemaDescriptor& schema, StatementContext& context);

/// Reports the dependents of the dropped object `what`, one line for each. Sends a notice if `cascade` is set, and
/// otherwise fails with 2BP01. Does nothing if there are no lines. `what` is empty if several objects are dropped.
Status report_dependents(const std::vector<std::string>& lines, bool cascade, std::string_view what,
                         StatementContext& context);
/// Joins `lines` into the DETAIL of a dependency message, truncated to 100 lines.
std::string dependency_lines(const std::vector<std::string>& lines);

}  // namespace aerolith
