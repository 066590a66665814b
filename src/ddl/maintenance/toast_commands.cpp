#include "ddl/maintenance/toast_commands.h"

#include "ddl/access/maintenance_access.h"
#include "ddl/maintenance/vacuum.h"
#include "ddl/names.h"
#include "executor/rows/table_format.h"

namespace aerolith {
namespace {

Status require_toast_owner(const ToastRelation& toast, StatementContext& context) {
    const RelationPtr table = toast.table();
    if (!toast.is_index) return require_owner(*table, context);
    return require_owner(Catalog::IndexLocation{table, &table->indexes.front()}, context);
}

/// Like lock_toast(), but fails if the relation was dropped, renamed or given away during the wait.
Result<ToastRelation> lock_same_toast(const ToastRelation& toast, StatementContext& context) {
    ToastRelation now = TRY(lock_toast(toast.main->oid, WaitPolicy::kBlock, context));
    now.is_index = toast.is_index;
    if (!now || now.name() != toast.name())
        return error(SqlState::kUndefinedTable, "relation \"pg_toast.{}\" does not exist",
                     toast.name());
    if (now.main->owner != toast.main->owner) TRY(require_toast_owner(now, context));
    return now;
}

}  // namespace

Result<ToastRelation> find_named_toast(const ast::RelationName& name, StatementContext& context) {
    if (!name.database.empty() && name.database != context.database_name()) return ToastRelation();
    const Catalog& catalog = context.catalog();
    if (name.schema == "pg_toast") {
        TRY(require_schema_usage(name.schema, context));
        return find_toast(name.name, catalog);
    }
    if (!name.schema.empty()) return ToastRelation();
    for (const Oid schema : context.search_path()) {
        if (schema == kToastSchema) return find_toast(name.name, catalog);
        if (catalog.find_relation(schema, name.name) || catalog.find_index(schema, name.name).index)
            break;
    }
    return ToastRelation();
}

Result<ToastRelation> lock_toast(Oid main, WaitPolicy policy, StatementContext& context) {
    constexpr auto kMode = RelationLockMode::kShareUpdateExclusive;
    if (TRY(context.transaction().lock_relation(main, kMode, policy)) == LockOutcome::kNotAvailable)
        return ToastRelation();
    TRY(context.refresh_catalog());
    const RelationPtr table = context.catalog().relation(main);
    return ToastRelation{table && table->overflow != 0 ? table : nullptr};
}

Status reindex_toast(const ToastRelation& toast, StatementContext& context) {
    if (!may_maintain(*toast.main, context)) TRY(require_toast_owner(toast, context));
    const IndexId storage = TRY(lock_same_toast(toast, context)).main->overflow;
    // A forced compaction would also rewrite the other tables in the same files.
    return vacuum_prefixes(std::array{index_prefix(storage)}, false, context);
}

Status rename_toast(const ToastRelation& toast, std::string_view new_name,
                    StatementContext& context) {
    TRY(require_toast_owner(toast, context));
    if (TRY(context.eval().setting("allow_system_table_mods", false)) != "on")
        return error(SqlState::kInsufficientPrivilege,
                     "permission denied: \"{}\" is a system catalog", toast.name());
    const ToastRelation locked = TRY(lock_same_toast(toast, context));
    // The name is stored with the main table. Its entry in the name index only serializes concurrent renames.
    TRY(claim_relation_name(kToastSchema, new_name, toast.oid(), context));
    TRY(context.store().release_name(ObjectClass::kRelation, kToastSchema, new_name));
    TRY(context.refresh_catalog());
    if (find_toast(new_name, context.catalog()))
        return error(SqlState::kDuplicateTable, "relation \"{}\" already exists", new_name);
    if (is_default_toast_name(new_name) && new_name != locked.default_name())
        return error(SqlState::kReservedName, "unacceptable TOAST relation name \"{}\"", new_name)
            .detail("The prefix \"pg_toast_\" followed by a number is reserved.");
    return context.save(locked.renamed(new_name));
}

}  // namespace aerolith
