#include "executor/rows/change_capture.h"
#include "replication/watches/changed_rows.h"
#include "session/session_function.h"
#include "session/state/stream_access.h"

namespace aerolith {
namespace {

Result<Value> end_of_change_stream(CatalogView& session) {
    return lsn_value(end_lsn(session.storage().transactions().visible()));
}

/// Implements pg_logical_emit_message(). A non-transactional message commits at once, and so is always flushed.
Result<Value> emit_logical_message(SessionContext& session, const std::vector<Value>& arguments) {
    const auto prefix = arguments[1].as<std::string_view>();
    const auto content = arguments[2].as<std::string_view>();
    if (arguments[0].as<bool>()) {
        TRY(capture_message(prefix, content, session.transaction()));
        return end_of_change_stream(session);
    }
    TransactionManager& transactions = session.storage().transactions();
    const auto separate =
        transactions.attach_session(session.process().id, &session.cancel_token());
    separate->set_database(session.database());
    const auto transaction = transactions.begin(*separate);
    TRY(transaction->begin_statement());
    transaction->change_log().flags = ChangeHead::kNotTransactional;
    TRY(capture_message(prefix, content, *transaction));
    TRY(transaction->commit());
    return end_of_change_stream(session);
}

/// Implements pg_stat_reset_replication_slot(). NULL stands for all slots.
Result<Value> reset_slot_statistics(SessionContext& session, const std::vector<Value>& arguments) {
    ChangeStream& stream = change_stream(session);
    const Value& wanted = arguments[0];
    bool found = wanted.is_null();
    for (const SlotStatus& slot : TRY(stream.local_slots())) {
        const std::string& name = slot.state.definition.name;
        if (!wanted.is_null() && name != wanted.as<std::string_view>()) continue;
        TRY(stream.reset_statistics(name, session.cancel_token()));
        found = true;
    }
    if (found) return void_value();
    return error(SqlState::kInvalidParameterValue, "replication slot \"{}\" does not exist",
                 wanted.as<std::string_view>());
}

Result<std::unique_ptr<SetSource>> watched_rows(std::span<const Value> arguments,
                                                CatalogView& session) {
    return open_changed_rows(arguments, session.catalog());
}

constexpr SetFunctionSpec kChangeStreamSets[] = {
    {.oid = 15590,
     .signature = "aerolith_changed_rows(oid, text) -> setof record",
     .summary = "Returns the changed rows that a watch is examining.",
     .volatility = Volatility::kVolatile,
     .takes_definitions = true,
     .open = open_in_session<watched_rows>},
};

constexpr FunctionSpec kChangeStreamCalls[] = {
    volatile_call<end_of_change_stream>(2849, "pg_current_wal_lsn() -> pg_lsn"),
    volatile_call<emit_logical_message>(3577,
                                        "pg_logical_emit_message(boolean, text, text) -> pg_lsn"),
    volatile_call<emit_logical_message>(3578,
                                        "pg_logical_emit_message(boolean, text, bytea) -> pg_lsn"),
    volatile_call<end_of_change_stream>(3330, "pg_current_wal_flush_lsn() -> pg_lsn"),
    volatile_call<end_of_change_stream>(2852, "pg_current_wal_insert_lsn() -> pg_lsn"),
    volatile_(on_null(internal(6170, "pg_stat_reset_replication_slot(text) -> void",
                               session_kernel<reset_slot_statistics>))),
};

}  // namespace

std::span<const FunctionSpec> change_stream_calls() {
    return kChangeStreamCalls;
}

std::span<const SetFunctionSpec> change_stream_sets() {
    return kChangeStreamSets;
}

}  // namespace aerolith
