#include "ddl/catalog/large_object_store.h"

#include "catalog/descriptor_codec.h"
#include "catalog/shared_references.h"
#include "ddl/access/authorize.h"
#include "ddl/access/default_privileges.h"
#include "ddl/catalog/shared_locks.h"
#include "ddl/statement_context.h"
#include "txn/session_slot.h"
#include "txn/transaction_manager.h"
#include "txn/writes/storage_meter.h"

namespace aerolith {
namespace {

Error no_object(Oid object) {
    return error(SqlState::kUndefinedObject, "large object {} does not exist", object);
}

Result<std::int32_t> page_of(std::string_view key) {
    if (key.size() != 16)
        return Error(SqlState::kDataCorrupted, "large object page key is corrupt: invalid length");
    return load_big<std::int32_t>(key.data() + 12);
}

Oid object_of(std::string_view page_key) {
    return load_big<Oid>(page_key.data() + 8);
}

}  // namespace

std::string LargeObjectStore::prefix(IndexId index) const {
    std::string key;
    append_big(key, index);
    append_big(key, database_);
    return key;
}

std::string LargeObjectStore::object_key(Oid object) const {
    std::string key = prefix(kLargeObjectIndex);
    append_big(key, object);
    return key;
}

std::string LargeObjectStore::pages_prefix(Oid object) const {
    std::string key = prefix(kLargeObjectPageIndex);
    append_big(key, object);
    return key;
}

std::string LargeObjectStore::page_key(Oid object, std::int64_t page) const {
    std::string key = pages_prefix(object);
    append_big(key, static_cast<std::int32_t>(page));
    return key;
}

Snapshot LargeObjectStore::now() const {
    return {context_.storage().transactions().visible(), UINT32_MAX};
}

Result<std::optional<LargeObjectDescriptor>> LargeObjectStore::find(const Snapshot& snapshot,
                                                                    Oid object) {
    RowBuffer row;
    if (!TRY(context_.transaction().get(snapshot, object_key(object), row)))
        return std::optional<LargeObjectDescriptor>();
    return std::optional(TRY(decode_large_object(row.view())));
}

Result<LargeObjectDescriptor> LargeObjectStore::get(const Snapshot& snapshot, Oid object) {
    std::optional<LargeObjectDescriptor> found = TRY(find(snapshot, object));
    if (!found) return no_object(object);
    return std::move(*found);
}

Result<LargeObjectDescriptor> LargeObjectStore::lock(Oid object) {
    const std::string key = object_key(object);
    TRY(context_.transaction().lock_row(key, RowLockMode::kUpdate));
    RowBuffer row;
    const LatestVersion latest = TRY(context_.transaction().latest(key, row));
    if (!latest.exists()) return no_object(object);
    return decode_large_object(row.view());
}

Result<Oid> LargeObjectStore::create(Oid object, StatementContext& statement) {
    TRY(require_existing_role(statement));
    // Any role could otherwise add data to every new database.
    if (statement.database() == kTemplate1Database &&
        !authority_of(statement).is_superuser(statement.current_role()))
        return Error(SqlState::kInsufficientPrivilege,
                     "permission denied to create a large object in database \"template1\"");
    const bool is_given = object != kInvalidOid;
    for (;;) {
        if (!is_given) object = TRY(statement.new_oid());
        const std::string key = object_key(object);
        TRY(context_.transaction().lock_row(key, RowLockMode::kUpdate));
        RowBuffer row;
        const LatestVersion latest = TRY(context_.transaction().latest(key, row));
        if (!latest.exists()) break;
        if (is_given) {
            return error(SqlState::kUniqueViolation,
                         "duplicate key value violates unique constraint "
                         "\"pg_largeobject_metadata_oid_index\"")
                .detail(fmt::format("Key (oid)=({}) already exists.", object))
                .table("pg_catalog", "pg_largeobject_metadata")
                .constraint("pg_largeobject_metadata_oid_index");
        }
    }
    const Oid owner = context_.current_role();
    TRY(put({.oid = object,
             .owner = owner,
             .acl = initial_acl(AclKind::kLargeObject, owner, kInvalidOid, statement)}));
    return object;
}

Status LargeObjectStore::put(const LargeObjectDescriptor& object) {
    std::set<Oid> roles;
    add_mentioned_roles(object.owner, object.acl, roles);
    for (const Oid role : roles) TRY(hold_shared_object(role, context_.catalog(), context_));
    Transaction& transaction = context_.transaction();
    const std::string key = object_key(object.oid);
    if (StorageMeter* meter = transaction.session().storage_meter) {
        RowBuffer row;
        if (TRY(transaction.latest(key, row)).exists()) {
            const Oid before = TRY(decode_large_object(row.view())).owner;
            TRY(meter->transfer(transaction, KeySpan::of_key(key), before, object.owner));
            TRY(meter->transfer(transaction, KeySpan::of_prefix(pages_prefix(object.oid)), before,
                                object.owner));
        }
        meter->assign(kLargeObjectIndex, object.owner);
    }
    return transaction.put(key, encode_descriptor(object), PutKind::kReplace);
}

Status LargeObjectStore::erase(Oid object) {
    TRY(lock_pages(object));
    TRY(lock(object));
    TRY(context_.transaction().erase(object_key(object)));
    return erase_pages(object, 0);
}

Status LargeObjectStore::scan(const Snapshot& snapshot, KeySpan span, const UseRow& use) {
    std::unique_ptr<ScanCursor> cursor =
        TRY(context_.transaction().scan(snapshot, std::move(span)));
    KeyValueBatch batch;
    for (;;) {
        TRY(context_.eval().check_interrupts());
        TRY(cursor->next(batch, 1024));
        if (batch.empty()) return {};
        for (std::size_t i = 0; i < batch.size(); ++i) TRY(use(batch.key(i), batch.value(i)));
    }
}

Status LargeObjectStore::for_each(const Snapshot& snapshot, const UseObject& use) {
    return scan(snapshot, KeySpan::of_prefix(prefix(kLargeObjectIndex)),
                [&](std::string_view, std::string_view row) -> Status {
                    return use(TRY(decode_large_object(row)));
                });
}

Status LargeObjectStore::for_each_page(const UsePage& use) {
    return scan(context_.transaction().snapshot(),
                KeySpan::of_prefix(prefix(kLargeObjectPageIndex)),
                [&](std::string_view key, std::string_view row) -> Status {
                    const std::int32_t page = TRY(page_of(key));
                    return use(object_of(key), page, row);
                });
}

Result<std::int64_t> LargeObjectStore::size(const Snapshot& snapshot, Oid object) {
    std::unique_ptr<ScanCursor> cursor = TRY(context_.transaction().scan(
        snapshot, KeySpan::of_prefix(pages_prefix(object)), Direction::kReverse));
    KeyValueBatch last;
    TRY(cursor->next(last, 1));
    if (last.empty()) return 0;
    return TRY(page_of(last.key(0))) * kPageBytes + static_cast<std::int64_t>(last.value(0).size());
}

Result<std::string> LargeObjectStore::read(const Snapshot& snapshot, Oid object,
                                           std::int64_t offset, std::int64_t size) {
    std::string bytes;
    if (size <= 0 || offset >= kMaxBytes) return bytes;
    const std::int64_t end = std::min(offset + size, kMaxBytes);
    const KeySpan pages{page_key(object, offset / kPageBytes),
                        page_key(object, (end - 1) / kPageBytes) + '\0'};
    TRY(scan(snapshot, pages, [&](std::string_view key, std::string_view page) -> Status {
        const std::int64_t begin = TRY(page_of(key)) * kPageBytes;
        if (begin > offset) bytes.resize(static_cast<std::size_t>(begin - offset));
        const std::int64_t at = offset + static_cast<std::int64_t>(bytes.size());
        const auto skipped = static_cast<std::size_t>(at - begin);
        if (skipped < page.size())
            bytes += page.substr(skipped, static_cast<std::size_t>(end - at));
        return {};
    }));
    // If the range ends in a hole, pad with zeros up to the size of the object.
    const std::int64_t have = static_cast<std::int64_t>(bytes.size());
    if (have < end - offset) {
        const std::int64_t last = TRY(this->size(snapshot, object));
        bytes.resize(static_cast<std::size_t>(std::max(have, std::min(end, last) - offset)));
    }
    return bytes;
}

Status LargeObjectStore::lock_pages(Oid object) {
    TRY(context_.transaction().lock_row(pages_prefix(object), RowLockMode::kUpdate));
    RowBuffer row;
    const LatestVersion latest = TRY(context_.transaction().latest(object_key(object), row));
    if (!latest.exists()) return no_object(object);
    if (StorageMeter* meter = context_.transaction().session().storage_meter) {
        const Oid owner = TRY(decode_large_object(row.view())).owner;
        for (const IndexId index : {kLargeObjectIndex, kLargeObjectPageIndex})
            meter->assign(index, owner);
    }
    return {};
}

Status LargeObjectStore::write(Oid object, std::int64_t offset, std::string_view bytes) {
    Transaction& transaction = context_.transaction();
    TRY(lock_pages(object));
    RowBuffer row;
    std::string page;
    while (!bytes.empty()) {
        TRY(context_.eval().check_interrupts());
        const auto at = static_cast<std::size_t>(offset % kPageBytes);
        const std::string_view part = bytes.substr(0, kPageBytes - at);
        const std::string key = page_key(object, offset / kPageBytes);
        const LatestVersion before = TRY(transaction.latest(key, row));
        page.assign(before.exists() ? row.view() : std::string_view());
        if (page.size() < at + part.size()) page.resize(at + part.size());
        page.replace(at, part.size(), part);
        TRY(transaction.put(key, page, before.exists() ? PutKind::kReplace : PutKind::kInsertNew));
        bytes.remove_prefix(part.size());
        offset += static_cast<std::int64_t>(part.size());
    }
    return {};
}

Status LargeObjectStore::erase_pages(Oid object, std::int64_t first_page) {
    std::vector<std::string> keys;
    const KeySpan pages{page_key(object, first_page), prefix_end(pages_prefix(object))};
    TRY(scan(now(), pages, [&](std::string_view key, std::string_view) -> Status {
        keys.emplace_back(key);
        return {};
    }));
    for (const std::string& key : keys) TRY(context_.transaction().erase(key));
    return {};
}

/// The last page is kept even if it is empty, because it determines the size of the object.
Status LargeObjectStore::resize(Oid object, std::int64_t size) {
    Transaction& transaction = context_.transaction();
    TRY(lock_pages(object));
    const std::string key = page_key(object, size / kPageBytes);
    RowBuffer row;
    const LatestVersion before = TRY(transaction.latest(key, row));
    std::string page(before.exists() ? row.view() : std::string_view());
    page.resize(static_cast<std::size_t>(size % kPageBytes));
    if (size < kMaxBytes) TRY(erase_pages(object, size / kPageBytes + 1));
    return transaction.put(key, page, PutKind::kReplace);
}

}  // namespace aerolith
