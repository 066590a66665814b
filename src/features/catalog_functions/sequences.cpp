#include "session/run/local_reads.h"
#include "session/session_function.h"
#include "session/state/statement_support.h"
#include "txn/node/cluster_node.h"
#include "txn/sequences/sequence_table.h"

namespace aerolith {
namespace {

Result<SequenceState> state_of(SessionContext& session, const RelationDescriptor& relation) {
    const SequenceDescriptor& sequence = *relation.sequence;
    const SequenceOptions options = options_of(sequence);
    const SequenceId id{relation.oid, sequence.generation};
    NodeStorage& storage = session.storage();
    // Use the logged state, as after a crash: no value that was handed out is beyond it.
    if (only_reads_locally(session))
        return SequenceTable(storage.store(), storage.cluster()->replica()).state(id, options);
    return storage.sequences().state(id, options);
}

/// Returns NULL before the first nextval().
Result<Value> sequence_last_value(SessionContext& session, const std::vector<Value>& arguments) {
    RelationPtr relation = session.catalog().relation(oid_at(arguments, 0));
    if (!relation || !relation->sequence) return Value::null({type_oid::kInt8});
    TRY(session.eval().require(*relation, privilege::kSelect | privilege::kUsage));
    const SequenceState state = TRY(state_of(session, *relation));
    return state.is_called ? Value::int8(state.last_value) : Value::null({type_oid::kInt8});
}

/// Returns one column of SELECT * FROM a_sequence: 1 is last_value, 2 is log_cnt, 3 is is_called.
Result<Value> sequence_column(SessionContext& session, const std::vector<Value>& arguments) {
    RelationPtr relation = session.catalog().relation(oid_at(arguments, 0));
    if (!relation || !relation->sequence) return Value::null({type_oid::kInt8});
    SequenceState state = TRY(state_of(session, *relation));
    std::int32_t column = arguments[1].as<std::int32_t>();
    return Value::int8(column == 1       ? state.last_value
                       : column == 2     ? state.log_count
                       : state.is_called ? 1
                                         : 0);
}

constexpr FunctionSpec kSequenceFunctions[] = {
    volatile_call<sequence_last_value>(4032, "pg_sequence_last_value(regclass) -> bigint"),
    volatile_call<sequence_column>(15900, "aerolith_sequence_column(oid, integer) -> bigint"),
};

}  // namespace

std::span<const FunctionSpec> sequence_functions() {
    return kSequenceFunctions;
}

}  // namespace aerolith
