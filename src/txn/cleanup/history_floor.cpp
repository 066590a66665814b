#include "txn/cleanup/history_floor.h"

#include "cluster/state/state_names.h"
#include "common/bytes.h"
#include "storage/mvcc/mvcc_store.h"
#include "txn/sequences/sequence_manager.h"

namespace aerolith {

/// The other system sequences are listed in ddl/catalog/system_sequences.h.
constexpr SequenceId kHistoryFloorSequence{4, 0};

Timestamp read_history_floor(MvccStore& store) {
    std::string value;
    const Result<bool> found = store.get_state(
        state_names::sequence(kHistoryFloorSequence.oid, kHistoryFloorSequence.generation), value);
    if (!found.ok() || !*found) return {};
    const Result<std::uint64_t> floor = ByteReader(value).get<std::uint64_t>();
    return floor.ok() ? Timestamp{*floor} : Timestamp();
}

Status set_history_floor(SequenceManager& sequences, Timestamp floor) {
    SequenceCache cache;
    return sequences.setval(cache, kHistoryFloorSequence, {.min = INT64_MIN},
                            static_cast<std::int64_t>(floor.value), true, "history floor");
}

}  // namespace aerolith
