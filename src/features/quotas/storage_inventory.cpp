#include "features/quotas/storage_inventory.h"

#include <set>

#include "catalog/predefined_roles.h"
#include "ddl/catalog/catalog_store.h"
#include "ddl/catalog/large_object_store.h"
#include "storage/mvcc/ledger_keys.h"
#include "storage/mvcc/mvcc_store.h"
#include "storage/spill/spill_space.h"

namespace aerolith {
namespace {

KeySpan system_index_span(auto... prefix) {
    return KeySpan::of_prefix(with_big_endian({}, prefix...));
}

Oid database_of_descriptor(std::string_view key) {
    return load_big<Oid>(key.data() + sizeof(IndexId));
}

Result<bool> is_span_unchanged(MvccStore& store, const KeySpan& span, Timestamp since,
                               Timestamp at) {
    return store.scan_written(span, since, at, [](std::string_view, auto) { return false; });
}

class InventoryReader {
  public:
    InventoryReader(MvccStore& store, Timestamp at, CancelToken& cancel)
        : store_(store), at_(at), cancel_(cancel) {}

    Result<StorageInventoryPtr> read(const StorageInventory* older, Timestamp since) {
        if (!older || !TRY(read_changed_descriptors(*older, since))) {
            result_ = std::make_shared<StorageInventory>();
            TRY(scan_system_rows(store_, system_index_span(kDescriptorIndex), at_, cancel_,
                                 std::bind_front(&InventoryReader::set_descriptor, this)));
        }
        add_definitions();
        for (const auto& [oid, database] : result_->shared.databases()) {
            TRY(add_ledger(oid));
            std::vector<StorageInventory::Item>& runs = result_->large_objects[oid];
            if (older && older->large_objects.contains(oid) &&
                TRY(is_span_unchanged(store_, system_index_span(kLargeObjectIndex, oid), since,
                                      at_)))
                runs = older->large_objects.at(oid);
            else
                TRY(read_large_objects(oid, runs));
            for (const StorageInventory::Item& run : runs) add(run);
        }
        return StorageInventoryPtr(std::move(result_));
    }

  private:
    /// Returns false if the store cannot list the changes.
    Result<bool> read_changed_descriptors(const StorageInventory& older, Timestamp since) {
        result_ = std::make_shared<StorageInventory>(older.shared, older.definitions);
        const Pause pause = yielding_pause(&cancel_);
        Status status;
        const bool is_complete =
            TRY(store_.scan_written(system_index_span(kDescriptorIndex), since, at_,
                                    [&](std::string_view key, std::optional<std::string_view> row) {
                                        status = set_descriptor(key, row);
                                        if (status.ok()) status = pause();
                                        return status.ok();
                                    }));
        TRY(std::move(status));
        return is_complete;
    }

    Status set_descriptor(std::string_view key, std::optional<std::string_view> row) {
        const auto [object_class, oid] = TRY(parse_descriptor_key(key));
        if (object_class == ObjectClass::kRole || object_class == ObjectClass::kDatabase) {
            if (row) return decode_foreign_catalog_row(key, *row, result_->shared);
            object_class == ObjectClass::kRole ? result_->shared.remove_role(oid)
                                               : result_->shared.remove_database(oid);
        } else if (!row) {
            result_->definitions.erase(std::string(key));
        } else if (StoredDefinition::is_counted(key)) {
            result_->definitions[std::string(key)] = TRY(StoredDefinition::decode(key, *row));
        }
        return {};
    }

    void add_definitions() {
        std::map<std::pair<Oid, Oid>, std::int64_t> sums;
        for (const auto& [key, definition] : result_->definitions) {
            const Oid database = database_of_descriptor(key);
            sums[{database, definition.owner}] += definition.bytes;
            for (const IndexId storage : definition.storages)
                add({system_index_span(storage), database, definition.owner,
                     definition.is_temporary});
            if (definition.ledger != 0) ledgers_[database][definition.ledger] = definition.owner;
        }
        for (const auto& [of, bytes] : sums)
            add({.span = {}, .database = of.first, .owner = of.second, .definition_bytes = bytes});
    }

    /// The history of dropped tables lies between that of the others. The audit log is not counted.
    Status add_ledger(Oid database) {
        RowBuffer row;
        // A database without a ledger must not depend on the commit group of the blocks.
        if (!ledgers_.contains(database) &&
            !TRY(store_.get(ledger_key(database, LedgerRow::kSize), at_, row)))
            return {};
        std::string next = prefix_end(ledger_key(database, LedgerRow::kBlock, kAuditLedgerTable));
        for (const auto& [id, owner] : ledgers_[database]) {
            const KeySpan blocks = KeySpan::of_prefix(ledger_key(database, LedgerRow::kBlock, id));
            if (next < blocks.start) add({{next, blocks.start}, database});
            add({blocks, database, owner, false, true});
            next = blocks.end;
        }
        add({{next, prefix_end(ledger_key(database, LedgerRow::kBlock))}, database});
        return {};
    }

    /// Consecutive objects of one owner form one run.
    Status read_large_objects(Oid database, std::vector<StorageInventory::Item>& runs) {
        Oid first = 0, owner = kInvalidOid;
        const auto end_run = [&](std::optional<Oid> next) {
            for (const IndexId index : {kLargeObjectIndex, kLargeObjectPageIndex})
                runs.push_back({{with_big_endian({}, index, database, first),
                                 next ? with_big_endian({}, index, database, *next)
                                      : system_index_span(index, database).end},
                                database,
                                owner});
        };
        TRY(scan_system_rows(store_, system_index_span(kLargeObjectIndex, database), at_, cancel_,
                             [&](std::string_view, std::string_view row) -> Status {
                                 const LargeObjectDescriptor object = TRY(decode_large_object(row));
                                 if (object.owner != owner && owner != kInvalidOid) {
                                     end_run(object.oid);
                                     first = object.oid;
                                 }
                                 owner = object.owner;
                                 return {};
                             }));
        if (owner != kInvalidOid) end_run(std::nullopt);
        return {};
    }

    void add(StorageInventory::Item item) {
        const auto found = result_->shared.databases().find(item.database);
        if (found == result_->shared.databases().end()) return;
        const DatabaseDescriptor& database = *found->second;
        std::set<Oid>& objects = objects_[{item.database, item.owner}];
        if (objects.empty()) {
            objects = {database.oid,
                       item.owner == kDatabaseOwnerRole ? database.owner : item.owner};
            for (const Oid holder : quotas_covering(result_->shared, database, item.owner))
                objects.insert(holder);
        }
        for (const Oid object : objects) result_->charged[object].push_back(result_->items.size());
        result_->items.push_back(std::move(item));
    }

    MvccStore& store_;
    const Timestamp at_;
    CancelToken& cancel_;
    std::shared_ptr<StorageInventory> result_;
    std::map<Oid, std::map<LedgerTableId, Oid>> ledgers_;  // the owners, by database
    std::map<std::pair<Oid, Oid>, std::set<Oid>>
        objects_;  // that are charged, by database and owner
};

}  // namespace

bool StoredDefinition::is_counted(std::string_view key) {
    const Result<DescriptorKey> parsed = parse_descriptor_key(key);
    return parsed.ok() && !is_shared(parsed->object_class) &&
           parsed->object_class != ObjectClass::kStatistics;
}

Result<StoredDefinition> StoredDefinition::decode(std::string_view key, std::string_view row) {
    StoredDefinition result{.bytes = std::ssize(key) + std::ssize(row)};
    const ObjectClass object_class = TRY(parse_descriptor_key(key)).object_class;
    if (object_class == ObjectClass::kSchema) result.owner = TRY(decode_schema(row)).owner;
#define AEROLITH_READ_OWNER(Object, Descriptor, stored)        \
    if (static_cast<char>(object_class) == Descriptor::kClass) \
        result.owner = TRY(decode_object<Descriptor>(row)).owner;
    AEROLITH_OBJECT_KINDS(AEROLITH_READ_OWNER)
#undef AEROLITH_READ_OWNER
    if (object_class != ObjectClass::kRelation) return result;
    const RelationDescriptor table = TRY(decode_relation(row));
    result.owner = table.owner;
    if (!table.has_rows()) return result;
    result.storages = table.storages();
    if (table.copy) std::ranges::copy(table.copy->storages, std::back_inserter(result.storages));
    result.is_temporary = table.temporary;
    result.ledger = ledger_table_id(table);
    return result;
}

std::span<const std::size_t> StorageInventory::items_of(Oid object) const {
    const auto found = charged.find(object);
    return found == charged.end() ? std::span<const std::size_t>() : found->second;
}

Result<StorageInventoryPtr> read_storage_inventory(MvccStore& store, Timestamp at,
                                                   StorageInventoryPtr older, Timestamp since,
                                                   CancelToken& cancel) {
    if (older && TRY(is_span_unchanged(store, system_index_span(kDescriptorIndex), since, at)) &&
        TRY(is_span_unchanged(store, system_index_span(kLargeObjectIndex), since, at)))
        return older;
    return InventoryReader(store, at, cancel).read(older.get(), since);
}

Status scan_system_rows(
    MvccStore& store, const KeySpan& span, Timestamp at, CancelToken& cancel,
    const std::function<Status(std::string_view key, std::string_view row)>& visit) {
    const Pause pause = yielding_pause(&cancel);
    const auto cursor = store.scan(span, at, Direction::kForward);
    for (KeyValueBatch batch;;) {
        TRY(cursor->next(batch, 64));
        if (batch.empty()) return {};
        for (std::size_t i = 0; i < batch.size(); ++i) TRY(visit(batch.key(i), batch.value(i)));
        TRY(pause());
    }
}

}  // namespace aerolith
