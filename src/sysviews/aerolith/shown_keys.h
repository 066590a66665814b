#pragma once

#include <map>
#include <string>

#include "catalog/authority.h"
#include "ddl/statement_context.h"
#include "sysviews/row_builder.h"

namespace aerolith {

/// Returns a map from storage key prefix to the OID of the table or index, for all relations in `catalog`.
std::map<std::string, Oid> relations_by_prefix(const Catalog& catalog);
/// Like relations_by_prefix(), and also maps the prefix of each ledger's blocks to its table.
std::map<std::string, Oid> relations_and_ledgers_by_prefix(CatalogView& session);

/// Fills the system view columns that show storage keys. Keys contain row values, so they are subject to a privilege
/// check.
class ShownKeys {
  public:
    explicit ShownKeys(StatementContext& session);

    /// Sets the column "relation" to the table or index that the storage key `key` belongs to, if that is in the
    /// session's database.
    void set_relation(RowBuilder& row, const std::string& key) const;
    /// Sets `column` to the storage key `key`, but only if the key is just the prefix of a table or index, without
    /// column values, or the current role may read the whole table.
    void set_key(RowBuilder& row, std::string_view column, const std::string& key) const;

  private:
    Oid relation_of(const std::string& key) const;
    bool may_show(const std::string& key) const;

    StatementContext& session_;
    const Catalog& catalog_;
    const AccessChecker authority_;
    const Oid role_;
    std::map<std::string, Oid> relations_;
};

}  // namespace aerolith
