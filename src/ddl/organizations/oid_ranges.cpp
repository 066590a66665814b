#include "ddl/organizations/oid_ranges.h"

#include "jobs/durable_job.h"
#include "storage/mvcc/spare_index_ids.h"
#include "txn/byzantine/node_organizations.h"

namespace aerolith {

static std::string oid_range_prefix() {
    return with_big_endian({}, kOidCounterIndex) + 'a';
}

std::string OidRange::key() const {
    return with_big_endian(oid_range_prefix(), last);
}

Status record_oid_range(std::int64_t first, std::int64_t last, NodeStorage& storage,
                        Transaction& transaction) {
    if (TRY(read_node_organizations(storage.store())).empty()) return {};
    const OidRange range{static_cast<Oid>(first), static_cast<Oid>(last), node_of(storage)};
    return transaction.put(range.key(), encode_fields(range), PutKind::kInsertNew);
}

Result<std::uint64_t> find_allocating_node(std::uint32_t id, MvccStore& store) {
    const Oid oid = is_spare_index(id) ? (id - kFirstSpareIndex) / 2 : id;
    const KeySpan span{OidRange{oid, oid}.key(), prefix_end(oid_range_prefix())};
    const auto rows = store.engine().iterate(Family::kRows, span.start, span.end);
    for (rows->seek(span.start); rows->valid(); rows->next()) {
        if (TRY(read_version_head(rows->value())).deleted) continue;
        const auto range = decode_fields<OidRange>(rows->value().substr(VersionHead::kBytes));
        return range.ok() && range->first <= oid ? range->node : std::uint64_t{0};
    }
    TRY(rows->status());
    return std::uint64_t{0};
}

}  // namespace aerolith
