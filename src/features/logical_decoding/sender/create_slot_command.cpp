#include "features/logical_decoding/sender/create_slot_command.h"

#include "features/logical_decoding/sender/client_slots.h"
#include "session/state/session_context.h"
#include "session/state/session_transaction.h"
#include "session/statements/transaction_statements.h"

namespace aerolith {
namespace {

/// Reads the options in parentheses, or as the keywords of PostgreSQL 14 and earlier.
Result<OutputOptions> read_slot_options(CommandReader& command) {
    OutputOptions options = TRY(command.options());
    for (bool has_keyword = options.empty(); has_keyword;) {
        if (command.accept("EXPORT_SNAPSHOT"))
            options.push_back({"snapshot", "export"});
        else if (command.accept("NOEXPORT_SNAPSHOT"))
            options.push_back({"snapshot", "nothing"});
        else if (command.accept("USE_SNAPSHOT"))
            options.push_back({"snapshot", "use"});
        else if (command.accept("TWO_PHASE"))
            options.push_back({"two_phase", "true"});
        else
            has_keyword = false;
    }
    TRY(command.finish());
    TRY(check_distinct_options(options));
    return options;
}

/// Accepts `failover` with either value, because every slot survives a failover.
Status check_slot_property(const OutputOption& option) {
    if (option.name != "failover" && option.name != "two_phase")
        return error(SqlState::kSyntaxError, "unrecognized option: {}", option.name);
    if (TRY(option.boolean()) && option.name == "two_phase")
        return not_supported("two-phase decoding");
    return {};
}

Status check_snapshot_action(std::string_view action, SessionTransaction& transaction) {
    const auto must = [&](std::string_view rule) {
        return error(SqlState::kInvalidTransactionState,
                     "CREATE_REPLICATION_SLOT ... (SNAPSHOT '{}') must {}", action, rule);
    };
    if (action == "export") {
        if (transaction.is_in_block()) return must("not be called inside a transaction");
    } else if (action == "use") {
        if (!transaction.is_in_block()) return must("be called inside a transaction");
        if (transaction.current().isolation() != IsolationLevel::kRepeatableRead)
            return must("be called in REPEATABLE READ isolation mode transaction");
        if (transaction.has_queried) return must("be called before any query");
        if (transaction.savepoint_depth() > 0) return must("not be called in a subtransaction");
    } else if (action != "nothing") {
        return error(SqlState::kInvalidParameterValue,
                     "unrecognized value for CREATE_REPLICATION_SLOT option \"snapshot\": \"{}\"",
                     action);
    }
    return {};
}

/// Moves the session's transaction to the slot's consistent point.
Status adopt_slot_snapshot(const AcquiredSlot& slot, SessionTransaction& transaction) {
    TransactionOptions options = transaction.current().options();
    options.isolation = IsolationLevel::kRepeatableRead;
    TRY(transaction.set_options(options));
    TRY(transaction.current().snapshot_as_of(slot.state().consistent,
                                             HistoryScope::kRetainedTables));
    transaction.has_queried = true;
    return {};
}

}  // namespace

Result<CreatedSlot> execute_create_slot(CommandReader& command, SessionContext& session,
                                        SessionTransaction& transaction) {
    CreatedSlot created;
    created.name = TRY(command.name());
    const bool temporary = command.accept("TEMPORARY");
    if (command.accept("PHYSICAL"))
        return no_physical_replication("CREATE_REPLICATION_SLOT ... PHYSICAL");
    TRY(command.expect("LOGICAL"));
    created.plugin = TRY(command.name());
    const OutputOptions options = TRY(read_slot_options(command));
    std::string action = "export";
    for (const OutputOption& option : options) {
        if (option.name == "snapshot")
            action = option.value.value_or("");
        else
            TRY(check_slot_property(option));
    }
    TRY(check_snapshot_action(action, transaction));

    const auto slot = TRY(create_client_slot(created.name, created.plugin, temporary, session));
    created.consistent_point = lsn_text(slot->state().confirmed);
    if (action == "nothing") return created;
    if (Status adopted = adopt_slot_snapshot(*slot, transaction); !adopted.ok()) {
        (void)slot->drop();
        return adopted.take_error();
    }
    if (action == "export") created.snapshot = TRY(export_snapshot(transaction));
    return created;
}

Status execute_alter_slot(CommandReader& command, SessionContext& session) {
    const std::string name = TRY(command.name());
    const OutputOptions options = TRY(read_slot_options(command));
    for (const OutputOption& option : options) TRY(check_slot_property(option));
    TRY(acquire_client_slot(name, session));
    return {};
}

}  // namespace aerolith
