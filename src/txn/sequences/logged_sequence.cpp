#include "txn/sequences/logged_sequence.h"

#include "cluster/commands/sequence_advance.h"
#include "cluster/state/state_names.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

Result<SequenceState> logged_sequence_state(MvccStore& store, SequenceId id,
                                            const SequenceOptions& options) {
    SequenceState state{.last_value = options.start};
    std::string value;
    if (!TRY(store.get_state(state_names::sequence(id.oid, id.generation), value))) return state;
    ByteReader reader(value);
    state.last_value = TRY(reader.get<std::int64_t>());
    state.is_called = TRY(reader.get<std::uint8_t>()) != 0;
    return state;
}

}  // namespace aerolith
