#pragma once

#include <map>
#include <string>

#include "catalog/authority.h"
#include "executor/statements/catalog_view.h"
#include "sysviews/row_builder.h"

namespace aerolith {

/// Tables and indexes of the session's database by the prefix of their keys.
std::map<std::string, Oid> relations_by_prefix(const Catalog& catalog);

/// Fills the columns of system views that show storage keys, which contain values of rows.
class ShownKeys {
  public:
    explicit ShownKeys(CatalogView& session);

    /// Sets the column "relation" if the key is in a table or an index of the session's database.
    void set_relation(RowBuilder& row, const std::string& key) const;
    /// Sets the column only if the key is a bare prefix, or the current role may read the whole table.
    void set_key(RowBuilder& row, std::string_view column, const std::string& key) const;

  private:
    Oid relation_of(const std::string& key) const;
    bool may_show(const std::string& key) const;

    const Catalog& catalog_;
    const Authority authority_;
    const Oid role_;
    const std::map<std::string, Oid> relations_;
};

}  // namespace aerolith
