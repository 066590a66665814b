#include "features/database_copy/template_source.h"

#include "backup/cluster_contents.h"
#include "catalog/predefined_roles.h"
#include "catalog/storage_quotas.h"
#include "ddl/access/authorize.h"
#include "ddl/catalog/catalog_store.h"
#include "ddl/catalog/large_object_store.h"
#include "features/support/past_tables/past_tables.h"
#include "session/state/session_context.h"
#include "storage/mvcc/ledger_keys.h"
#include "txn/prepared/prepared_transaction.h"
#include "txn/sequences/sequence_manager.h"
#include "txn/transaction_manager.h"
#include "txn/writes/storage_meter.h"

namespace aerolith {
namespace {

/// The copied objects keep their owners, who may be unable to connect to the copy and free the space.
Status check_quota_use(Oid holder, const DatabaseDescriptor& copy, SessionContext& caller) {
    const Catalog& catalog = caller.catalog();
    if (is_superuser(caller) ||
        std::ranges::binary_search(quotas_covering(catalog, copy, copy.owner), holder))
        return {};
    for (const auto& [oid, role] : catalog.roles())
        if (std::ranges::binary_search(quotas_of(catalog, oid), holder) &&
            acts_as_owner(oid, caller))
            return {};
    return Error(SqlState::kInsufficientPrivilege,
                 "permission denied to copy objects under the storage quota of another role")
        .hint("Have a superuser run the statement, or change the owner of the template's objects.");
}

}  // namespace

TemplateSource::TemplateSource(const NewDatabase& created, std::optional<Timestamp> as_of,
                               bool may_share, SessionContext& caller)
    : database_(created.source),
      copy_(created.database),
      as_of_(as_of),
      may_share_(may_share),
      caller_(caller) {}

Status TemplateSource::take_snapshot(SessionContext& session) {
    Transaction& transaction = session.transaction();
    snapshot_ = TRY(transaction.begin_statement());
    PastSnapshot past;
    if (as_of_) {
        past = TRY(transaction.past_snapshot_at(*as_of_));
        snapshot_ = *past;
    }
    transaction.pin(snapshot_);
    return {};
}

Result<DatabaseImage> TemplateSource::read_image(SessionContext& session) {
    TRY(take_snapshot(session));
    Transaction& transaction = session.transaction();
    RowBuffer row;
    if (!TRY(transaction.get(snapshot_,
                             session.store().descriptor_key(ObjectClass::kDatabase, database_->oid),
                             row)))
        return error(SqlState::kInvalidCatalogName, "template database \"{}\" {}", database_->name,
                     as_of_ ? "did not exist at that time" : "does not exist");
    DatabaseImage image{TRY(decode_database(row.view()))};
    TRY(scan_entries(transaction, snapshot_, keys_of_database(kDescriptorIndex, database_->oid),
                     session.cancel_token(),
                     [&](std::string_view key, std::string_view bytes) -> Result<bool> {
                         TRY(image.add_row(key, bytes));
                         return true;
                     }));
    if (as_of_) TRY(check_history_access(image, session));
    TRY(read_sequences(image, session));
    if (StorageMeter* meter = transaction.session().storage_meter) {
        TRY(meter->charge_copy(transaction, copy_, database_->oid, snapshot_.timestamp));
        for (const QuotaCharge& charge : meter->charges())
            TRY(check_quota_use(charge.holder, copy_, caller_));
    }
    return image;
}

Status TemplateSource::check_history_owner(Oid owner, std::string_view object) const {
    if (acts_as_owner(owner == kDatabaseOwnerRole ? database_->owner : owner, caller_)) return {};
    return error(SqlState::kInsufficientPrivilege,
                 "permission denied to copy database \"{}\" as of an earlier time", database_->name)
        .detail(fmt::format("Another role owns {}.", object))
        .hint("Have a superuser run the statement.");
}

// The past must show no deleted rows of other roles, and must not bring back what they have revoked or dropped.
Status TemplateSource::check_history_access(DatabaseImage& image, SessionContext& session) const {
    if (is_superuser(caller_)) return {};
    TRY(check_history_owner(database_->owner, "the database"));
    const CatalogStore store(session.transaction(), database_->oid);
    const auto check_changed = [&](ObjectClass object_class, const auto& object) -> Status {
        TRY(session.cancel_token().check());
        // The `owner` of a user mapping is the mapped role, which need not know its password.
        const Oid owner = object_class == ObjectClass::kUserMapping ? kInvalidOid : object.owner;
        Status owned = check_history_owner(
            owner, fmt::format("\"{}\", which has changed since then", object.name));
        if (owned.ok() || !TRY(session.transaction().changed_since(
                              snapshot_, store.descriptor_key(object_class, object.oid))))
            return {};
        return owned;
    };
    for (const SchemaDescriptor& schema : image.schemas)
        if (!schema.name.starts_with(kTemporarySchema))
            TRY(check_changed(ObjectClass::kSchema, schema));
    for (const RelationDescriptor& relation : image.relations) {
        if (relation.temporary) continue;
        if (relation.has_rows())
            TRY(check_history_owner(relation.owner, fmt::format("table \"{}\"", relation.name)));
        TRY(check_changed(ObjectClass::kRelation, relation));
    }
    Status checked;
    image.for_each_kind([&](const auto& list) {
        for (const auto& object : list)
            if (checked.ok()) checked = check_changed(class_of(object), object);
    });
    return checked;
}

Result<Oid> TemplateSource::map_role(Oid role) const {
    if (!as_of_ || caller_.catalog().role(role)) return role;
    return error(SqlState::kUndefinedObject,
                 "cannot copy database \"{}\" as of that time: role {} has been dropped since",
                 database_->name, role)
        .hint("Use a later time, or restore a backup.");
}

std::optional<Timestamp> TemplateSource::shareable_at() const {
    return may_share_ ? std::optional(snapshot_.timestamp) : std::nullopt;
}

Status TemplateSource::read_entries(std::span<const KeySpan> spans, const EntrySink& sink,
                                    SessionContext& session) {
    bool has_ledger = false;
    for (const KeySpan& span : spans) {
        const auto index = load_big<std::uint32_t>(span.start.data());
        // The commit group of the blocks may be down, which must not stop the copy of a database without any.
        if (!has_ledger && index == kLedgerBlockIndex) continue;
        TRY(scan_entries(session.transaction(), snapshot_, span, session.cancel_token(),
                         [&](std::string_view key, std::string_view row) -> Result<bool> {
                             has_ledger |= key.starts_with(kLedgerIndexPrefix);
                             if (as_of_ && index == kLargeObjectIndex)
                                 TRY(check_history_owner(TRY(decode_large_object(row)).owner,
                                                         "a large object"));
                             TRY(sink(key, row, PutKind::kInsertNew));
                             return true;
                         }));
    }
    return {};
}

// Sequences have no versions. Their state after the snapshot is at least as far as every value in the rows, unless the
// sequence has been dropped or restarted since.
Status TemplateSource::read_sequences(DatabaseImage& image, SessionContext& session) {
    std::vector<const RelationDescriptor*> sequences;
    for (const RelationDescriptor& relation : image.relations) {
        if (!relation.sequence || relation.temporary) continue;
        TRY(session.cancel_token().check());
        const std::int64_t first = relation.sequence->restart.value_or(relation.sequence->start);
        const SequenceState state = TRY(session.storage().sequences().state(
            {relation.oid, relation.sequence->generation}, {.start = first}));
        if (state.is_called || state.last_value != first) image.sequences[relation.oid] = state;
        sequences.push_back(&relation);
    }
    if (sequences.empty()) return {};
    TRY(session.storage().transactions().catch_up(session.cancel_token()));
    const CatalogStore store(session.transaction(), database_->oid);
    std::vector<Oid> lost;
    for (const RelationDescriptor* old : sequences) {
        RowBuffer row;
        const std::string key = store.descriptor_key(ObjectClass::kRelation, old->oid);
        if (!TRY(session.transaction().latest(key, row)).exists() ||
            TRY(decode_relation(row.view())).sequence->generation != old->sequence->generation)
            lost.push_back(old->oid);
    }
    if (lost.empty()) return {};
    // Another attempt is cheaper than reading the tables.
    if (as_of_ || !may_share_) return guess_sequences(lost, image, session);
    return Error(SqlState::kSerializationFailure,
                 "a sequence of the template was concurrently dropped or restarted");
}

Status TemplateSource::guess_sequences(const std::vector<Oid>& lost, DatabaseImage& image,
                                       SessionContext& session) {
    const CatalogPtr then =
        TRY(load_catalogs(session.transaction(), snapshot_.timestamp, {database_->oid})).at(0);
    for (const Oid oid : lost) {
        const RelationPtr sequence = then->relation(oid);
        std::optional<std::int64_t> last;
        for (const auto& each : then->relations()) {
            const RelationPtr& table = each.second;
            if (!table->has_rows() || table->temporary) continue;
            const SequenceColumns columns(*sequence, *table, *then);
            if (columns.empty()) continue;
            TRY(scan_rows(table, KeySpan::of_prefix(index_prefix(table->storage)), snapshot_,
                          session.transaction(), session.eval(),
                          [&](const Chunk& rows, const std::string_view*) {
                              columns.raise_last(rows, last);
                              return Status();
                          }));
        }
        image.sequences.erase(oid);
        if (last)
            image.sequences[oid] = {*last, true};
        else
            warnings_.push_back(error(SqlState::kWarning,
                                      "sequence \"{}\" restarts from its start value",
                                      sequence->name)
                                    .detail("It has been dropped or restarted in the template.")
                                    .hint("Use setval() to set its position."));
    }
    return {};
}

}  // namespace aerolith
