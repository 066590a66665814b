#include "ddl/access/authorize.h"
#include "ddl/names.h"
#include "functions/set/value_rows.h"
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
bool may_read_sequence(const RelationDescriptor& sequence, Privileges any,
                       SessionContext& session) {
    return !is_of_another_session(sequence, session) &&
           (authority_of(session).on(session.current_role(), sequence) & any);
}

Result<Value> sequence_last_value(SessionContext& session, const std::vector<Value>& arguments) {
    RelationPtr relation = session.catalog().relation(oid_at(arguments, 0));
    if (!relation || !relation->sequence) return Value::null({type_oid::kInt8});
    if (!may_read_sequence(*relation, privilege::kSelect | privilege::kUsage, session))
        return Value::null({type_oid::kInt8});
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

/// Returns NULLs for a sequence that the role may not read, because pg_dump calls it for all sequences.
SetRows sequence_data(std::span<const Value> arguments, SessionContext& session) {
    PendingRows rows{{Value::null({type_oid::kInt8}), Value::null({type_oid::kBool})}};
    const RelationPtr relation = session.catalog().relation(oid_at(arguments, 0));
    if (relation && relation->sequence &&
        may_read_sequence(*relation, privilege::kSelect, session)) {
        const SequenceState state = TRY(state_of(session, *relation));
        rows[0] = {Value::int8(state.last_value), Value::boolean(state.is_called)};
    }
    return listed_rows(std::move(rows));
}

constexpr SetColumn kSequenceDataColumns[] = {{"last_value", type_oid::kInt8},
                                              {"is_called", type_oid::kBool}};
constexpr SetFunctionSpec kSequenceSets[] = {session_set<sequence_data>(
    6427, "pg_get_sequence_data(regclass) -> setof record",
    "Returns the state of a sequence, for pg_dump.", kSequenceDataColumns)};

constexpr FunctionSpec kSequenceFunctions[] = {
    volatile_call<sequence_last_value>(4032, "pg_sequence_last_value(regclass) -> bigint"),
    volatile_call<sequence_column>(15900, "aerolith_sequence_column(oid, integer) -> bigint"),
};

}  // namespace

std::span<const SetFunctionSpec> sequence_sets() {
    return kSequenceSets;
}

std::span<const FunctionSpec> sequence_functions() {
    return kSequenceFunctions;
}

}  // namespace aerolith
