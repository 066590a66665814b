#include "replication/subscriber/write_stamps.h"

#include "catalog/key_equality.h"
#include "catalog/value_bytes.h"
#include "ddl/subscriptions/subscription_store.h"
#include "executor/rows/table_format.h"

namespace aerolith {
namespace {

constexpr char kStampTag = 'w';

Result<std::int64_t> stamp_time(Transaction& transaction, std::string_view key) {
    RowBuffer empty;
    const LatestVersion version = TRY(transaction.latest(key, empty));
    return version.exists() ? version.commit.wall_micros() : 0;
}

}  // namespace

std::string WriteStamps::key_of(std::span<const Value> values) const {
    std::string key = SubscriptionStore::key_of(kStampTag, database_, table_.oid);
    const std::vector<IndexColumn>& columns = table_.primary_key()->columns;
    for (std::size_t i = 0; i < columns.size(); ++i)
        append_index_column(columns[i], columns[i].type.oid, values[i].is_null(), values[i].datum(),
                            key);
    for (std::size_t i = 0; i < columns.size(); ++i)
        if (is_opaque(columns[i]) && !values[i].is_null())
            append_key_value(type_oid::kBytea, Datum::of<std::string_view>(value_bytes(values[i])),
                             key);
    return key;
}

Status WriteStamps::stamp(const Chunk& rows) const {
    std::vector<const Vector*> columns;
    for (const IndexColumn& column : table_.primary_key()->columns) {
        const auto before =
            std::span(table_.columns).first(static_cast<std::size_t>(column.number) - 1);
        columns.push_back(rows.columns.data() +
                          std::ranges::count(before, false, &ColumnDescriptor::dropped));
    }
    std::vector<Value> values(columns.size());
    for (std::size_t row = 0; row < rows.size; ++row) {
        for (std::size_t i = 0; i < columns.size(); ++i) values[i] = columns[i]->value(row);
        const std::string key = key_of(values);
        TRY(transaction_.lock_row(key, RowLockMode::kUpdate));
        TRY(transaction_.put(key, "", PutKind::kReplace));
    }
    return {};
}

Result<std::int64_t> WriteStamps::lock(std::span<const Value> key) const {
    const std::string stored = key_of(key);
    TRY(transaction_.lock_row(stored, RowLockMode::kUpdate));
    return stamp_time(transaction_, stored);
}

Result<std::size_t> prune_write_stamps(Transaction& transaction, Oid database,
                                       std::string& position,
                                       const std::function<std::int64_t(Oid)>& limit) {
    constexpr std::size_t kBatchStamps = 2000;
    const std::string prefix = SubscriptionStore::key_of(kStampTag, database);
    const std::vector<std::string> keys =
        TRY(SubscriptionStore(transaction)
                .keys({std::max(prefix, position), prefix_end(prefix)}, kBatchStamps));
    position = keys.size() == kBatchStamps ? keys.back() : "";
    std::size_t deleted = 0;
    for (const std::string& key : keys) {
        const std::int64_t before = limit(load_big<Oid>(key.data() + prefix.size()));
        if (TRY(stamp_time(transaction, key)) >= before) continue;
        const LockOutcome locked =
            TRY(transaction.lock_row(key, RowLockMode::kUpdate, WaitPolicy::kSkipLocked));
        if (locked == LockOutcome::kNotAvailable || TRY(stamp_time(transaction, key)) >= before)
            continue;
        TRY(transaction.erase(key));
        ++deleted;
    }
    return deleted;
}

}  // namespace aerolith
