#pragma once

#include <set>

#include "session/system_view_context.h"
#include "sysviews/pg_catalog/class_oids.h"
#include "sysviews/row_builder.h"

namespace aerolith {

/// Emits the rows of pg_depend. Dependencies on built-in objects are omitted, except for objects that can be dropped in
/// PostgreSQL.
class DependencyRows {
  public:
    /// One side of a dependency: an object, or a column of it if `column` is not 0.
    struct End {
        Oid class_oid, object;
        std::int16_t column = 0;
    };

    DependencyRows(CatalogView& view, RowBuilder& row)
        : session(view), catalog(view.catalog()), row_(row) {}

    /// Emits a row for the dependency of `dependent` on `on`. `kind` is the value of pg_depend.deptype.
    Status add(End dependent, End on, char kind = 'n');
    Status on_type(End dependent, Oid type);
    Status on_collation(End dependent, std::string_view name);
    /// Emits dependencies on every object that `trees` use, skipping null trees. Columns of the expressions' own table
    /// are included only if `own_table` is given.
    Status on_trees(End dependent, const std::vector<StoredTree>& trees,
                    Oid own_table = kInvalidOid);

    CatalogView& session;
    const Catalog& catalog;

  private:
    Oid class_of(const ObjectUse& use) const;

    RowBuilder& row_;
};

/// Emits the dependencies of a relation and of its columns, constraints, indexes, triggers, rules and policies.
Status add_dependencies(DependencyRows& rows, const RelationPtr& relation);
/// Emits the dependencies of the rows of pg_amop and pg_amproc that belong to user-defined operator families.
Status add_family_members(DependencyRows& rows);

}  // namespace aerolith
