#include "sysviews/aerolith/shown_keys.h"

#include "catalog/ledger_options.h"
#include "catalog/row_security.h"
#include "ddl/access/disclose.h"
#include "executor/rows/table_format.h"
#include "security/digest.h"
#include "storage/mvcc/ledger_keys.h"

namespace aerolith {

std::map<std::string, Oid> relations_by_prefix(const Catalog& catalog) {
    std::map<std::string, Oid> relations;
    for (const auto& [oid, relation] : catalog.relations()) {
        for (const IndexDescriptor& index : relation->indexes)
            relations[index_prefix(index.storage)] = index.oid;
        if (relation->overflow != 0) relations[index_prefix(relation->overflow)] = oid;
        if (relation->storage != 0) relations[index_prefix(relation->storage)] = oid;
    }
    return relations;
}

std::map<std::string, Oid> relations_and_ledgers_by_prefix(CatalogView& session) {
    std::map<std::string, Oid> relations = relations_by_prefix(session.catalog());
    for (const auto& [oid, table] : session.catalog().relations())
        if (const LedgerTableId id = ledger_table_id(*table))
            relations[ledger_key(session.database(), LedgerRow::kBlock, id)] = oid;
    return relations;
}

ShownKeys::ShownKeys(StatementContext& session)
    : session_(session),
      catalog_(session.catalog()),
      authority_(catalog_, session.database()),
      role_(session.current_role()),
      relations_(relations_and_ledgers_by_prefix(session)) {}

Oid ShownKeys::relation_of(const std::string& key) const {
    const auto found =
        relations_.find(is_ledger_block_key(key) ? key : key.substr(0, sizeof(IndexId)));
    return found == relations_.end() ? kInvalidOid : found->second;
}

bool ShownKeys::may_show(const std::string& key) const {
    if (key.size() <= sizeof(IndexId)) return true;
    const Oid oid = relation_of(key);
    RelationPtr table = catalog_.relation(oid);
    if (!table) table = catalog_.index(oid).table;
    if (!table) return authority_.is_superuser(role_);
    if (!(authority_.on(role_, *table) & privilege::kSelect) ||
        has_row_security(*table, role_, authority_) ||
        !authority_.require(role_, AclKind::kSchema, table->schema).ok())
        return false;
    const Result<bool> leaves = disclose({ValueExit::kStorageKey, table}, session_);
    return leaves.ok() && *leaves;
}

void ShownKeys::set_relation(RowBuilder& row, const std::string& key) const {
    if (const Oid relation = relation_of(key)) row.set("relation", relation);
}

void ShownKeys::set_key(RowBuilder& row, std::string_view column, const std::string& key) const {
    if (may_show(key)) row.set(column, "\\x" + to_hex(key));
}

}  // namespace aerolith
