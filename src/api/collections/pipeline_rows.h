#pragma once

#include <map>
#include "api/collections/collection.h"
#include "functions/json/pipelines/expression.h"

namespace aerolith::api::collections {

/// SQL expressions of type jsonb by member name. SQL's NULL is a missing member.
using MemberSql = std::map<std::string, Sql, pipelines::JsonbKeyOrder>;

/// Returns an expression for `object` with these members replaced.
Sql with_members(const Sql& object, const MemberSql& members);

/// The documents between two stages of a pipeline, as a FROM and a WHERE clause and expressions over them.
///
/// A document is a base value and the top-level fields that replace members of it, such as "_id" or an unwound element.
/// Their order is a list of sort keys. A stage asks only for the fields that it reads, and the planner drops the unused
/// columns, so most pipelines neither assemble nor sort the documents that they group.
class PipelineRows {
  public:
    struct OrderKey {
        Sql value;  ///< of a type that aerolith.document_order_key() accepts
        bool descending = false;
    };

    /// Starts with the documents of a collection, ordered by id.
    static PipelineRows of_collection(const CollectionName& name, const RelationDescriptor& table);
    /// Starts with the elements of a jsonb array.
    static PipelineRows of_array(const Sql& array);
    /// Starts with a document for each row of `query`, over whose columns `fields` are computed.
    static PipelineRows of_query(const Sql& query, MemberSql fields);

    /// Returns the collection's indexes while expressions still refer to its table, and otherwise nullptr.
    const IndexedFields* indexes() const { return indexes_.get(); }
    /// Returns the value of a top-level field.
    Sql field(std::string_view name) const;
    /// Returns the value at `path`, which does not lead into arrays.
    Sql value_at(FieldSteps path) const;
    /// Returns a document that has at least the fields in `used`.
    Sql document(const pipelines::Dependencies& used) const;
    /// Returns a bytea that sorts like the documents.
    Sql order_key() const;

    /// Sets the value at `path`. Values on the way that are not objects are replaced.
    void set(FieldSteps path, Sql value);
    void replace_document(Sql document);
    void filter(const Sql& condition) { where_.separate(" AND ").add(condition); }
    /// Sorts by `keys`. The previous order breaks ties.
    void sort(const std::vector<OrderKey>& keys);
    /// Appends a key to the order. Unless `is_promised`, result() does not sort by it.
    void break_ties(Sql key, bool is_promised);
    /// Keeps at most `limit` documents after the first `skip`.
    void slice(std::int64_t skip, std::optional<std::int64_t> limit);

    /// Makes `value` the column `name` from the next nest() until drop_columns().
    void add_column(Sql name, Sql value) {
        columns_.emplace_back(std::move(name), std::move(value));
    }
    void drop_columns() { columns_.clear(); }
    /// Moves the query into a subquery, after which all expressions are columns of it.
    void nest();
    /// Appends to the FROM clause. REQUIRES: nest() was the last change.
    void join(const Sql& clause) { from_.add(clause); }
    /// Nests one row for each `key`, with the additional column `aggregate`. Rows with one key must have one document.
    void merge_by(const Sql& key, const Sql& aggregate);
    /// Moves the query into a WITH clause, which is returned, so that copies of this object share its rows.
    Sql share(const Sql& name);

    /// Returns a query with the select list `list`, without an order.
    Sql select(const Sql& list) const;
    /// Returns a query for the documents in their order.
    Sql result() const;
    /// Returns a scalar subquery for an array of the documents in their order.
    Sql array() const;

    /// The member names of "_id" in the order of the last $group, as a JSON array, or an empty string.
    std::string id_members;

  private:
    PipelineRows(Sql from, Sql document) : from_(std::move(from)), document_(std::move(document)) {}

    Sql rename_expressions(SqlText pattern);
    void read_from(const Sql& query);
    Sql order_by() const;

    Sql from_, where_, document_;
    MemberSql fields_;
    std::vector<OrderKey> order_;
    bool promises_order_ = false;
    std::vector<std::pair<Sql, Sql>> columns_;
    std::shared_ptr<const IndexedFields> indexes_;
};

}  // namespace aerolith::api::collections
