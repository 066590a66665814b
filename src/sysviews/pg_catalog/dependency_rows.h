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
    /// On what canonical `sql` names.
    Status on_uses(End dependent, std::set<ObjectUse> uses, std::string_view sql);
    Status on_uses(End dependent, const std::vector<ObjectUse>& uses, std::string_view sql) {
        return on_uses(dependent, std::set(uses.begin(), uses.end()), sql);
    }
    /// The same where that is not stored, without the columns of `table`.
    Status on_objects_in(End dependent, std::string_view sql, const RelationDescriptor* table);
    /// Those that an expression reads.
    std::set<std::int16_t> columns_in(std::string_view sql, const RelationDescriptor& table);

    CatalogView& session;
    const Catalog& catalog;

  private:
    std::set<ObjectUse> uses_in(std::string_view sql, const RelationDescriptor* table);
    Status on_built_ins(End dependent, std::string_view sql);

    RowBuilder row_;
};

/// Of a relation and all its parts.
Status add_dependencies(DependencyRows& rows, const RelationPtr& relation);

}  // namespace aerolith
