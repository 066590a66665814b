#pragma once

#include <map>
#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "planner/logical/operators.h"

namespace aerolith {

struct RowField {
    std::string name;
    Type type;
    const Collation* collation = nullptr;  ///< null is the default
};

class StatementUses;

/// Which fields a row has: its type says so, or, of a record, what it was made of.
class RowTypes {
  public:
    RowTypes(const Catalog& catalog, StatementUses& uses) : catalog_(catalog), uses_(uses) {}

    /// Of a composite type, or the row type of a table; none: it is no such type.
    std::vector<RowField> fields_of_type(Oid type) const;
    bool has_columns(Oid type) const;
    /// Of a record whose columns are known: a function's, or a column that was made of one.
    std::vector<RowField> fields_of_row(const Expr& record) const;
    /// So that (x).field works of the column x that the target becomes.
    void remember_fields(const ProjectItem& target);

  private:
    const Catalog& catalog_;
    StatementUses& uses_;
    std::map<ColumnId, std::vector<RowField>> row_fields_;
};

}  // namespace aerolith
