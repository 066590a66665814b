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
    const Collation* collation = nullptr;  ///< null for the default collation
};

class StatementUses;

/// Determines the fields of a row value: from its composite type, or, for an anonymous record, from the expression that
/// produced it.
class RowTypes {
  public:
    RowTypes(const Catalog& catalog, StatementUses& uses) : catalog_(catalog), uses_(uses) {}

    /// Returns the fields of a user-defined composite type or table row type, or an empty list for any other type.
    std::vector<RowField> fields_of_type(Oid type) const;
    /// Returns whether `type`, or the base type of a domain, is a user-defined composite type or table row type with
    /// fields.
    bool has_columns(Oid type) const;
    /// Returns the fields of a composite or record expression, such as a function call, a ROW(...) or a column derived
    /// from one. Returns an empty list if they are unknown.
    std::vector<RowField> fields_of_row(const Expr& record) const;
    /// Records the fields of a record-typed select list item, so that (x).field works on its output column x.
    void remember_fields(const ProjectItem& target);

  private:
    const Catalog& catalog_;
    StatementUses& uses_;
    std::map<ColumnId, std::vector<RowField>> row_fields_;
};

}  // namespace aerolith
