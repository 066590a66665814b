#pragma once

#include "api/collections/arguments.h"
#include "api/collections/index_conditions.h"

namespace aerolith::api::collections {

/// The clauses of the SELECT statement for a Query.
class QuerySql {
  public:
    /// Validates all parts of `query` except its limit.
    static Result<QuerySql> build(SqlSession& session, const CollectionName& name,
                                  const Query& query);

    /// Returns the expression `document` with the projection applied.
    Sql projected(SqlText document) const;
    /// Returns the FROM, WHERE and ORDER BY clauses.
    const Sql& clauses() const { return clauses_; }
    /// Returns the sort fields. The last one is "_id".
    const std::vector<SortField>& order() const { return order_; }
    /// Returns the expression by which a field is sorted.
    Sql sort_key(const SortField& field) const;

  private:
    explicit QuerySql(const RelationDescriptor& table) : indexed_(table) {}

    Status set_order(const std::string& sort);
    Result<Sql> conditions(const Query& query) const;
    Sql after_keys(const std::vector<std::string>& keys, FieldBounds& bounds) const;
    bool has_ordered_index(const SortField& field) const;

    IndexedFields indexed_;
    std::vector<SortField> order_;
    std::string projection_;
    Sql clauses_;
};

}  // namespace aerolith::api::collections
