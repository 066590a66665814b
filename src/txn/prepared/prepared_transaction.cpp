#include "txn/prepared/prepared_transaction.h"

#include "cluster/shards/shard_map.h"
#include "common/fair_share.h"
#include "common/process_memory.h"
#include "storage/encoding/fields.h"
#include "storage/mvcc/mvcc_store.h"
#include "txn/prepared/prepared_share.h"

namespace aerolith {
namespace {

constexpr std::uint8_t kFormat = 3;

std::string key_of(char kind, std::string_view id) {
    std::string key;
    append_big(key, kPreparedIndexId);
    key += kind;
    key.append(id);
    key += '\0';
    return key;
}

}  // namespace

std::string PreparedTransaction::head() const {
    return encode_fields(kFormat, *this);
}

/// In a cluster, the fields are followed by the number of row locks that the commit groups keep (u64).
static Result<PreparedTransaction> decode_prepared_head(std::string_view head,
                                                        std::uint64_t& group_locks) {
    FieldReader reader(head);
    std::uint8_t format = 0;
    PreparedTransaction prepared;
    reader(format, prepared);
    if (!reader.is_complete()) reader(group_locks);
    if (format != kFormat || !reader.finish().ok())
        return Error(SqlState::kDataCorrupted,
                     "stored record of a prepared transaction is corrupt");
    return prepared;
}

Result<PreparedTransaction> PreparedTransaction::decode(std::string_view head) {
    std::uint64_t group_locks = 0;
    return decode_prepared_head(head, group_locks);
}

std::string PreparedTransaction::head_key(std::string_view id) {
    return key_of('h', id);
}

KeySpan PreparedTransaction::head_keys() {
    return KeySpan::of_prefix(with_big_endian({}, kPreparedIndexId) + 'h');
}

std::string PreparedTransaction::piece_key(std::uint32_t number) const {
    std::string key = key_of('w', hold.id);
    append_big(key, number);
    return key;
}

/// Calls `each` with every prepared transaction and the number of its row locks in commit groups.
template <class Each>
static Status for_each_prepared(MvccStore& store, const Each& each,
                                MalformedPrepared malformed = MalformedPrepared::kFail) {
    const std::unique_ptr<ScanCursor> cursor =
        store.scan(PreparedTransaction::head_keys(), Timestamp{UINT64_MAX}, Direction::kForward);
    KeyValueBatch batch;
    do {
        TRY(cursor->next(batch, 64));
        for (std::size_t i = 0; i < batch.size(); ++i) {
            std::uint64_t group_locks = 0;
            Result<PreparedTransaction> prepared =
                decode_prepared_head(batch.value(i), group_locks);
            if (malformed == MalformedPrepared::kSkip && !(prepared.ok() && prepared->hold.valid()))
                continue;
            each(TRY(std::move(prepared)), group_locks);
        }
    } while (batch.size() > 0);
    return {};
}

Result<std::vector<PreparedTransaction>> read_prepared_transactions(MvccStore& store,
                                                                    MalformedPrepared malformed) {
    std::vector<PreparedTransaction> result;
    const auto add = [&](PreparedTransaction prepared, std::uint64_t) {
        result.push_back(std::move(prepared));
    };
    TRY(for_each_prepared(store, add, malformed));
    return result;
}

Status check_prepared_share(MvccStore& store, Oid owner, std::size_t slots) {
    constexpr std::uint64_t kBytesPerLock = 256, kBytesPerKey = 96;
    std::uint64_t own = 0, all = 0, own_bytes = 0, all_bytes = 0;
    TRY(for_each_prepared(
        store, [&](const PreparedTransaction& prepared, std::uint64_t group_locks) {
            std::uint64_t bytes = (prepared.hold.locks.size() + group_locks) * kBytesPerLock;
            for (const auto& [start, end] : prepared.hold.reads)
                bytes += kBytesPerKey + start.size() + end.size();
            for (const std::string& key : prepared.hold.writes) bytes += kBytesPerKey + key.size();
            ++all, all_bytes += bytes;
            if (prepared.owner == owner) ++own, own_bytes += bytes;
        }));
    if (is_below_fair_share(own, all, slots) &&
        is_below_fair_share(own_bytes, all_bytes,
                            static_cast<std::uint64_t>(process_memory::limit_bytes()) / 8))
        return {};
    return Error(SqlState::kOutOfMemory, "maximum number of prepared transactions reached")
        .detail("A role can use three quarters of the slots, and of the memory, that others leave.")
        .hint(
            "Use COMMIT PREPARED or ROLLBACK PREPARED to end transactions listed in "
            "pg_prepared_xacts.");
}

}  // namespace aerolith
