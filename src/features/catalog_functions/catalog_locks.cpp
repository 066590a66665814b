// Implements locking clauses for the catalogs of catalog/lockable_catalogs.h.
#include "catalog/lockable_catalogs.h"
#include "ddl/catalog/catalog_store.h"
#include "ddl/statement_context.h"
#include "functions/misc/lock_catalog_row.h"
#include "session/session_function.h"
#include "session/state/statement_support.h"

namespace aerolith {
namespace {

/// Returns the key of the descriptor that defines an object. An index, for example, is defined with its table.
std::string defining_descriptor_key(ObjectClass object_class, Oid oid, StatementContext& session) {
    const Catalog& catalog = session.catalog();
    const CatalogStore& store = session.store();
    for (const RelationPtr& table :
         {catalog.relation(oid), catalog.table_of_part(oid), catalog.relation_of_type(oid)})
        if (table) return store.descriptor_key(ObjectClass::kRelation, table->oid);
    if (object_class == ObjectClass::kRelation)
        for (const auto& [own, type] : catalog.types())
            if (type->relation == oid) return store.descriptor_key(ObjectClass::kType, own);
    return store.descriptor_key(object_class, oid);
}

Result<Value> lock_catalog_row(StatementContext& session, const std::vector<Value>& arguments) {
    constexpr std::pair<RowLockMode, std::string_view> kStrengths[] = {
        {RowLockMode::kKeyShare, "KEY SHARE"},
        {RowLockMode::kShare, "SHARE"},
        {RowLockMode::kNoKeyUpdate, "NO KEY UPDATE"},
        {RowLockMode::kUpdate, "UPDATE"}};
    constexpr WaitPolicy kPolicies[] = {WaitPolicy::kBlock, WaitPolicy::kSkipLocked,
                                        WaitPolicy::kNoWait};
    if (arguments[1].is_null()) return Value::boolean(true);  // the missing side of an outer join
    const LockableCatalog& catalog = *find_lockable_catalog(arguments[0].as<std::string_view>());
    const auto [mode, words] = kStrengths[arguments[2].as<std::int32_t>()];
    const WaitPolicy policy = kPolicies[arguments[3].as<std::int32_t>()];
    Transaction& transaction = session.transaction();
    TRY(require_writable(fmt::format("SELECT FOR {}", words), session));

    const std::string key = defining_descriptor_key(static_cast<ObjectClass>(catalog.object_class),
                                                    oid_at(arguments, 1), session);
    if (TRY(transaction.lock_row(key, mode, policy)) == LockOutcome::kNotAvailable) {
        if (policy == WaitPolicy::kSkipLocked) return Value::boolean(false);
        return error(SqlState::kLockNotAvailable, "could not obtain lock on row in relation \"{}\"",
                     catalog.table);
    }
    RowBuffer row;
    const LatestVersion latest = TRY(transaction.latest(key, row));
    // Most built-in objects have no stored descriptor.
    if (latest.source != LatestVersion::Source::kCommitted) return Value::boolean(true);
    if (transaction.isolation() != IsolationLevel::kReadCommitted &&
        latest.commit > transaction.snapshot().timestamp &&
        (latest.deleted || mode != RowLockMode::kKeyShare))
        return Error(SqlState::kSerializationFailure,
                     "could not serialize access due to concurrent update");
    return Value::boolean(!latest.deleted);
}

constexpr FunctionSpec kCatalogLockCalls[] = {
    on_null(in_turn(internal(kLockCatalogRowFunction,
                             "aerolith.lock_catalog_row(text, oid, integer, integer) -> boolean",
                             session_kernel<lock_catalog_row>,
                             "Implements a locking clause for a row of a system catalog."))),
};

}  // namespace

std::span<const FunctionSpec> catalog_lock_calls() {
    return kCatalogLockCalls;
}

}  // namespace aerolith
