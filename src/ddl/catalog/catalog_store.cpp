#include "ddl/catalog/catalog_store.h"

#include <set>

#include "catalog/catalog_memory.h"
#include "catalog/column_type.h"
#include "catalog/published_types.h"
#include "catalog/system_domains.h"
#include "catalog/toast_tables.h"
#include "catalog/trigger_types.h"
#include "common/bytes.h"
#include "ddl/catalog/retention_option.h"
#include "ddl/catalog/statistics_cache.h"
#include "ddl/catalog/statistics_codec.h"
#include "ddl/errors.h"
#include "executor/rows/change_capture.h"
#include "functions/text/text_functions.h"
#include "txn/cleanup/retention.h"
#include "txn/session_slot.h"
#include "types/user_defined/type_nesting.h"

namespace aerolith {
namespace {

constexpr std::size_t kDescriptorKeySize = 13;

void remove_row(const DescriptorKey& key, Catalog& catalog) {
    switch (key.object_class) {
        case ObjectClass::kDatabase:
            return catalog.remove_database(key.oid);
        case ObjectClass::kRole:
            return catalog.remove_role(key.oid);
        case ObjectClass::kSchema:
            return catalog.remove_schema(key.oid);
        case ObjectClass::kRelation:
            return catalog.remove_relation(key.oid);
        case ObjectClass::kStatistics:
            return catalog.remove_statistics(key.oid);
        default:
            catalog.for_each_kind([&](auto& table) { table.remove(key.oid); });
    }
}

/// Applies catalog rows to a catalog one at a time, so that they are never all in memory.
class CatalogRowLoader {
  public:
    /// `before` is set if the rows are a transaction's own changes to that catalog.
    CatalogRowLoader(Catalog& catalog, MvccStore* statistics, const Catalog* before = nullptr)
        : catalog_(catalog), statistics_(statistics), before_(before) {}

    /// Returns whether the row refers to the types of other rows, and must be added after publish().
    static bool needs_types(std::string_view key) {
        const auto object_class = static_cast<ObjectClass>(key[8]);
        return object_class == ObjectClass::kFunction || object_class == ObjectClass::kStatistics;
    }

    Status add(std::string_view key, std::string_view row) {
        const DescriptorKey parsed = TRY(parse_descriptor_key(key));
        if (parsed.object_class == ObjectClass::kStatistics) {
            // Ignore statistics in an unknown format. ANALYZE will replace them.
            if (StoredStatisticsPtr statistics = before_ ? uncommitted_statistics(row)
                                                         : cached_statistics(key, row, statistics_))
                catalog_.set_statistics(parsed.oid, std::move(statistics));
            return {};
        }
        // The role's catalog budget covers its own changes, which outlive the session. The session pays for old versions.
        std::optional<SharedAllocations> allocations;
        if (before_) allocations.emplace();
        // Event triggers recognize an altered object by its address, even if its definition is the same.
        const void* replaced = before_ ? before_->costs.of(key[8], parsed.oid).object : nullptr;
        const DefinitionCost cost = TRY(add_resident_descriptor(key[8], row, replaced, catalog_));
        catalog_.costs.set(*CatalogStore::scope_of_descriptor(key), key[8], parsed.oid, cost);
        added_.push_back(parsed.oid);
        return {};
    }

    void publish() {
        std::ranges::sort(added_);
        publish_types(catalog_, false, added_, nullptr);
    }

    /// Replaces the objects of `keys`. `read(key, row)` returns false for a row that does not exist.
    Status replace(std::span<const std::string> keys, auto&& read) {
        // Remove all changed objects before adding any back, because two objects may have swapped names.
        for (const std::string& key : keys) {
            const DescriptorKey parsed = TRY(parse_descriptor_key(key));
            remove_row(parsed, catalog_);
            catalog_.costs.set(*CatalogStore::scope_of_descriptor(key), key[8], parsed.oid, {});
        }
        for (const bool is_typed : {false, true}) {
            if (is_typed) publish();
            for (const std::string& key : keys) {
                RowBuffer row;
                if (needs_types(key) == is_typed && TRY(read(key, row))) TRY(add(key, row.view()));
            }
        }
        return {};
    }

  private:
    Catalog& catalog_;
    MvccStore* const statistics_;
    const Catalog* const before_;
    std::vector<Oid> added_;
};

Status check_columns(Oid type, std::string_view name,
                     const std::vector<ColumnDescriptor>& columns) {
    for (const ColumnDescriptor& column : columns) {
        if (column.dropped) continue;
        TRY(check_column_type(column.name, column.type));
        if (type_contains(column.type.oid, type))
            return error(SqlState::kInvalidTableDefinition,
                         "composite type {} cannot be made a member of itself", quoted_name(name));
    }
    return {};
}

Status check_changeable(ObjectClass object_class, Oid oid) {
    if (object_class != ObjectClass::kType || !is_system_domain(oid)) return {};
    return error(SqlState::kDependentObjectsStillExist,
                 "cannot change type information_schema.{} because it is required by the database "
                 "system",
                 type_info(oid).name);
}

}  // namespace

Result<DescriptorKey> parse_descriptor_key(std::string_view key) {
    if (key.size() != kDescriptorKeySize)
        return Error(SqlState::kDataCorrupted, "catalog descriptor key is corrupt: invalid length");
    return DescriptorKey{static_cast<ObjectClass>(key[8]), load_big<Oid>(key.data() + 9)};
}

Status decode_foreign_catalog_row(std::string_view key, std::string_view row, Catalog& catalog) {
    if (TRY(parse_descriptor_key(key)).object_class != ObjectClass::kStatistics)
        TRY(add_resident_descriptor(key[8], row, nullptr, catalog));
    return {};
}

bool is_key_of_database(std::string_view key, Oid database, std::string_view name) {
    if (key.size() < kDescriptorKeySize || key[8] != static_cast<char>(ObjectClass::kDatabase))
        return false;
    if (load_big<IndexId>(key.data()) == kDescriptorIndex)
        return load_big<Oid>(key.data() + 9) == database;
    return key.substr(kDescriptorKeySize) == std::string(name) + '\0';
}

KeySpan CatalogStore::descriptors_of(ObjectClass object_class) const {
    return KeySpan::of_prefix(
        descriptor_key(object_class, kInvalidOid).substr(0, kDescriptorKeySize - sizeof(Oid)));
}

Oid CatalogStore::scope_of(ObjectClass object_class) const {
    return is_shared(object_class) ? kInvalidOid : database_;
}

std::string CatalogStore::descriptor_key(ObjectClass object_class, Oid oid) const {
    std::string key;
    append_big(key, kDescriptorIndex);
    append_big(key, scope_of(object_class));
    key += static_cast<char>(object_class);
    append_big(key, oid);
    return key;
}

std::string CatalogStore::name_key(ObjectClass object_class, Oid parent,
                                   std::string_view name) const {
    std::string key;
    append_big(key, kNameIndex);
    append_big(key, scope_of(object_class));
    key += static_cast<char>(object_class);
    append_big(key, parent);
    key.append(name);
    key += '\0';
    return key;
}

Status CatalogStore::load_scope(Oid scope, Catalog& catalog) {
    const Snapshot snapshot{Timestamp{catalog.read_at()}, UINT32_MAX};
    CatalogRowLoader loader(catalog, statistics_);
    const auto add_rows = [&](const std::string& prefix, bool skips_functions) -> Status {
        const auto cursor = TRY(transaction_.scan(snapshot, KeySpan::of_prefix(prefix)));
        KeyValueBatch batch;
        batch.read_once();
        do {
            TRY(cursor->next(batch, 1024));
            for (std::size_t i = 0; i < batch.size(); ++i)
                if (!skips_functions ||
                    TRY(parse_descriptor_key(batch.key(i))).object_class != ObjectClass::kFunction)
                    TRY(loader.add(batch.key(i), batch.value(i)));
        } while (!batch.empty());
        return {};
    };
    std::string prefix;
    append_big(prefix, kDescriptorIndex);
    append_big(prefix, scope);
    transaction_.pin(snapshot);
    Status loaded = add_rows(prefix, true);
    if (loaded.ok()) loader.publish();
    if (loaded.ok()) loaded = add_rows(prefix + FunctionDescriptor::kClass, false);
    transaction_.unpin(snapshot);
    return loaded;
}

Status CatalogStore::add_database(Catalog& catalog) {
    catalog.set_database(database_);
    return database_ == kInvalidOid ? Status() : load_scope(database_, catalog);
}

Result<std::shared_ptr<Catalog>> CatalogStore::load(Timestamp now) {
    auto catalog = std::make_shared<Catalog>();
    catalog->set_read_at(now.value);
    for (const TypeDescriptor& domain : system_domains()) catalog->add(domain);
    catalog->add(toast_schema());
    publish_types(*catalog, false);
    const Snapshot snapshot{now, UINT32_MAX};
    transaction_.pin(snapshot);
    Status loaded = load_scope(kInvalidOid, *catalog);
    if (loaded.ok()) loaded = add_database(*catalog);
    transaction_.unpin(snapshot);
    TRY(std::move(loaded));
    return catalog;
}

Result<std::shared_ptr<Catalog>> CatalogStore::load(Timestamp now, const Catalog& older,
                                                    std::span<const std::string> keys) {
    auto catalog = std::make_shared<Catalog>(older);
    catalog->set_read_at(now.value);
    const Snapshot snapshot{now, UINT32_MAX};
    const auto read = [&](const std::string& key, RowBuffer& row) {
        return transaction_.get(snapshot, key, row);
    };
    transaction_.pin(snapshot);
    Status loaded = CatalogRowLoader(*catalog, statistics_).replace(keys, read);
    transaction_.unpin(snapshot);
    TRY(std::move(loaded));
    return catalog;
}

Result<std::shared_ptr<Catalog>> CatalogStore::with_own_changes(const Catalog& before,
                                                                std::span<const std::string> keys) {
    auto catalog = std::make_shared<Catalog>(before);
    catalog->set_version(0);
    std::vector<std::string> own;
    for (const std::string& key : std::set(keys.begin(), keys.end())) {
        RowBuffer row;
        if (is_in_catalog(key, database_) &&
            TRY(transaction_.latest(key, row)).source == LatestVersion::Source::kOwn)
            own.push_back(key);
    }
    const auto read = [&](const std::string& key, RowBuffer& row) -> Result<bool> {
        return TRY(transaction_.latest(key, row)).exists();
    };
    TRY(CatalogRowLoader(*catalog, nullptr, &before).replace(own, read));
    return catalog;
}

std::optional<Oid> CatalogStore::scope_of_descriptor(std::string_view key) {
    if (key.size() != kDescriptorKeySize || load_big<IndexId>(key.data()) != kDescriptorIndex)
        return std::nullopt;
    return load_big<Oid>(key.data() + sizeof(IndexId));
}

bool CatalogStore::is_in_catalog(std::string_view key, Oid database) {
    const std::optional<Oid> scope = scope_of_descriptor(key);
    return scope == kInvalidOid || scope == database;
}

std::vector<Oid> CatalogStore::objects_at(std::span<const std::string> keys) const {
    std::set<Oid> objects;
    for (const std::string& key : keys)
        if (is_in_catalog(key, database_)) objects.insert(parse_descriptor_key(key)->oid);
    return {objects.begin(), objects.end()};
}

void CatalogStore::make_private(Oid object) {
    transaction_.session().locks().private_objects.insert(object);
}

bool CatalogStore::is_private(ObjectClass object_class, Oid object) const {
    return (object_class == ObjectClass::kRelation || object_class == ObjectClass::kStatistics) &&
           transaction_.session().locks().is_private(object);
}

Result<bool> CatalogStore::claim_name(ObjectClass object_class, Oid parent, std::string_view name,
                                      Oid oid) {
    std::string key = name_key(object_class, parent, name);
    const bool is_own = is_private(object_class, parent);
    if (!is_own) TRY(transaction_.lock_row(key, RowLockMode::kUpdate));
    RowBuffer existing;
    LatestVersion latest = TRY(transaction_.latest(key, existing));
    if (latest.exists()) return false;
    std::string value;
    append_little(value, oid);
    TRY(transaction_.put(key, value, is_own ? PutKind::kInsertNew : PutKind::kReplace));
    return true;
}

Status CatalogStore::release_name(ObjectClass object_class, Oid parent, std::string_view name) {
    std::string key = name_key(object_class, parent, name);
    if (!is_private(object_class, parent)) TRY(transaction_.lock_row(key, RowLockMode::kUpdate));
    return transaction_.erase(key);
}

/// Locks a descriptor row and fails with 40001 if it changed after `read_at_`. A transaction that did not wait for the
/// object's lock may hold a stale descriptor. Statistics are exempt because they are computed from table rows, not from
/// their previous version.
Status CatalogStore::lock_unchanged(ObjectClass object_class, std::string_view key,
                                    RowLockMode mode) {
    TRY(transaction_.lock_row(key, mode));
    if (object_class == ObjectClass::kStatistics) return {};
    RowBuffer row;
    const LatestVersion latest = TRY(transaction_.latest(key, row));
    const bool by_another = latest.source == LatestVersion::Source::kCommitted;
    if (!by_another || latest.commit.value <= read_at_) return {};
    conflict_ = latest.commit;
    return concurrent_update().detail(
        "Another transaction changed the object's definition concurrently.");
}

Status CatalogStore::write(ObjectClass object_class, Oid oid, std::string_view bytes) {
    TRY(check_changeable(object_class, oid));
    std::string key = descriptor_key(object_class, oid);
    const bool is_own = is_private(object_class, oid);
    if (!is_own) TRY(lock_unchanged(object_class, key, RowLockMode::kNoKeyUpdate));
    changes_.push_back(key);
    TRY(capture_catalog_change(database_, static_cast<char>(object_class), oid, bytes,
                               transaction_));
    const bool is_new = is_own && !transaction_.has_written_in(KeySpan::of_key(key));
    return transaction_.put(key, bytes, is_new ? PutKind::kInsertNew : PutKind::kReplace);
}

Status CatalogStore::put(const DatabaseDescriptor& database) {
    return write_descriptor(ObjectClass::kDatabase, database);
}
Status CatalogStore::put(const SchemaDescriptor& schema) {
    return write_descriptor(ObjectClass::kSchema, schema);
}
Status CatalogStore::put(const RoleDescriptor& role) {
    return write_descriptor(ObjectClass::kRole, role);
}
Status CatalogStore::put(const RelationDescriptor& relation) {
    TRY(check_columns(relation.row_type, relation.name, relation.columns));
    TRY(write_descriptor(ObjectClass::kRelation, relation));
    return relation.has_rows() ? retain_rows(relation) : Status();
}
/// Applies the retention option to the table's current storage. Former storage keeps its retention until it is removed.
Status CatalogStore::retain_rows(const RelationDescriptor& table) {
    const std::string_view option = table.option("retention");
    if (option.empty() && !TRY(has_retention(transaction_, database_, table.storage))) return {};
    const std::chrono::milliseconds length = TRY(parse_retention(option));
    for (const IndexId storage : table.storages())
        TRY(set_retention(transaction_, database_, storage, length));
    return {};
}
Status CatalogStore::put(const TypeDescriptor& type) {
    TRY(check_columns(type.oid, type.name, type.attributes));
    return write_descriptor(ObjectClass::kType, type);
}
Status CatalogStore::put(Oid table, const TableStatistics& statistics) {
    const std::optional<TableStatistics> shorter = shortened_statistics(statistics);
    return write(ObjectClass::kStatistics, table,
                 encode_statistics(shorter ? *shorter : statistics));
}

Status CatalogStore::erase(ObjectClass object_class, Oid oid) {
    TRY(check_changeable(object_class, oid));
    std::string key = descriptor_key(object_class, oid);
    if (!is_private(object_class, oid))
        TRY(lock_unchanged(object_class, key, RowLockMode::kUpdate));
    else if (!transaction_.has_written_in(KeySpan::of_key(key)))
        return {};
    changes_.push_back(key);
    TRY(capture_catalog_change(database_, static_cast<char>(object_class), oid, {}, transaction_));
    return transaction_.erase(key);
}

}  // namespace aerolith
