// PREPARE TRANSACTION, COMMIT PREPARED and ROLLBACK PREPARED, as members of SessionImpl.
#include "catalog/authority.h"
#include "executor/statements/required_version.h"
#include "session/session_impl.h"
#include "txn/prepared/prepared_transaction.h"

namespace aerolith {
namespace {

constexpr std::size_t kMaxIdBytes = 200;

Error cannot_prepare(std::string_view transaction) {
    return error(SqlState::kFeatureNotSupported, "cannot PREPARE a transaction that has {}",
                 transaction);
}

}  // namespace

Result<std::string> SessionImpl::prepare_transaction(std::string_view id) {
    Status ready = ready_to_prepare(id);
    if (!ready.ok()) {
        rollback_transaction();
        return ready.take_error();
    }
    TRY(keep_prepared(id));
    return std::string("PREPARE TRANSACTION");
}

Status SessionImpl::ready_to_prepare(std::string_view id) {
    TRY(settle_deferred(true));
    for (const auto& [name, portal] : portals_) {
        if (portal->holdable && !portal->held) return cannot_prepare("created a cursor WITH HOLD");
    }
    close_all_portals(true);
    if (TRY(uses_temporary_objects())) return cannot_prepare("operated on temporary objects");
    TRY(require_version(kPreparedTransactionsVersion, "prepared transactions", *this));
    if (id.size() >= kMaxIdBytes)
        return error(SqlState::kInvalidParameterValue, "transaction identifier \"{}\" is too long",
                     id);
    if (pending_notifications_.position() > 0)
        return cannot_prepare("executed LISTEN, UNLISTEN, or NOTIFY");
    return {};
}

/// What it has used is locked; what it has made may not be.
Result<bool> SessionImpl::uses_temporary_objects() {
    if (!has_temporary_schema_) return false;
    std::uint64_t generation = 0;
    const CatalogPtr before = TRY(committed_catalog(generation));
    const std::vector<LockName> locks = transaction_->held_locks();
    auto is_used = [&](Oid relation) {
        return std::ranges::find(locks, LockTag{LockClass::kRelation, 0, relation},
                                 &LockName::tag) != locks.end();
    };
    for (const CatalogPtr& catalog : {before, catalog_}) {
        const SchemaDescriptor* schema = catalog->find_schema(temporary_schema_name());
        for (const auto& [oid, relation] : catalog->relations()) {
            if (schema && relation->schema == schema->oid &&
                (is_used(oid) || !before->relation(oid)))
                return true;
        }
        // Of functions and types: what was made or dropped.
        const Catalog& other = catalog == before ? *catalog_ : *before;
        bool differs = false;
        catalog->for_each_object([&](const ObjectHead& object) {
            differs |= schema && object.schema == schema->oid && !other.catalog_of(object.oid);
        });
        if (differs) return true;
    }
    return false;
}

Status SessionImpl::keep_prepared(std::string_view id) noexcept {
    PreparedTransaction prepared;
    prepared.hold.id = id;
    prepared.hold.database = database_;
    prepared.owner = role_;
    prepared.prepared_at = system_clock().wall_micros();
    for (const SequenceId& sequence : forgotten_sequences_)
        prepared.forgotten.push_back({sequence.oid, sequence.generation});
    Status kept = transaction_->prepare(std::move(prepared));
    finish_transaction(kept.ok());
    return kept;
}

Result<std::string> SessionImpl::end_prepared_transaction(std::string_view id, bool commits) {
    const std::string_view command = commits ? "COMMIT PREPARED" : "ROLLBACK PREPARED";
    if (in_transaction_block())
        return error(SqlState::kActiveSqlTransaction, "{} cannot run inside a transaction block",
                     command);
    TRY(ensure_transaction());
    TRY(transaction_->set_options({}));
    TRY(transaction_->begin_statement());
    const std::optional<PreparedTransaction> prepared = TRY(transaction_->find_prepared(id));
    if (!prepared)
        return error(SqlState::kUndefinedObject,
                     "prepared transaction with identifier \"{}\" does not exist", id);
    if (prepared->owner != role_ && !Authority(*catalog_, database_).is_superuser(role_))
        return Error(SqlState::kInsufficientPrivilege,
                     "permission denied to finish prepared transaction")
            .hint("Must be superuser or the user that prepared the transaction.");
    if (prepared->hold.database != database_)
        return Error(SqlState::kFeatureNotSupported,
                     "prepared transaction belongs to another database")
            .hint("Connect to the database where the transaction was prepared to finish it.");
    TRY(transaction_->end_prepared(*prepared, commits));
    if (commits) {
        own_catalog_changes_ |= transaction_->changes_catalog();
        for (const auto& [oid, generation] : prepared->forgotten)
            forgotten_sequences_.push_back({oid, generation});
    }
    TRY(commit_transaction());
    return std::string(command);
}

}  // namespace aerolith
