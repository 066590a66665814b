#pragma once

#include <set>

#include "session/system_view_context.h"
#include "sysviews/pg_catalog/class_oids.h"
#include "sysviews/row_builder.h"

namespace aerolith {

/// Writes the rows of pg_depend. What is built in needs no mention, unless PostgreSQL could drop it.
class DependencyRows {
  public:
    struct End {
        Oid class_oid, object;
        std::int16_t column = 0;
    };

    DependencyRows(CatalogView& view, const VirtualTable::Emit& emit)
        : session(view), catalog(view.catalog()), row_("pg_catalog", "pg_depend", emit) {}

    /// `kind`: pg_depend.deptype
    Status add(End dependent, End on, char kind = 'n');
    Status on_type(End dependent, Oid type);
    Status on_collation(End dependent, std::string_view name);
    /// On everything that the trees use; some may be null. Columns of their own table count only if
    /// `own_table` is given.
    Status on_trees(End dependent, const std::vector<StoredTree>& trees,
                    Oid own_table = kInvalidOid);

    CatalogView& session;
    const Catalog& catalog;

  private:
    Oid class_of(const ObjectUse& use) const;

    RowBuilder row_;
};

/// Of a relation and all its parts.
Status add_dependencies(DependencyRows& rows, const RelationPtr& relation);

}  // namespace aerolith
