#include "features/logical_decoding/sender/replication_commands.h"

#include "backup/cluster_contents.h"
#include "common/fair_share.h"
#include "features/logical_decoding/sender/client_slots.h"
#include "features/logical_decoding/sender/command_reader.h"
#include "features/logical_decoding/sender/stream_slot.h"
#include "session/backend/backend.h"
#include "session/state/session_context.h"
#include "session/state/session_transaction.h"
#include "session/state/stream_access.h"
#include "session/statements/transaction_statements.h"

namespace aerolith {
namespace {

/// The result row of CREATE_REPLICATION_SLOT.
struct CreatedSlot {
    std::string name, consistent_point, plugin;
    /// The exported snapshot. The caller must keep the session's implicit transaction open while it is in use.
    std::optional<std::string> snapshot;
};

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

/// Executes CREATE_REPLICATION_SLOT. `command` is positioned after that keyword. REQUIRES: a transaction is open.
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

/// Executes ALTER_REPLICATION_SLOT, whose supported options all describe what every slot does.
Status execute_alter_slot(CommandReader& command, SessionContext& session) {
    const std::string name = TRY(command.name());
    const OutputOptions options = TRY(read_slot_options(command));
    for (const OutputOption& option : options) TRY(check_slot_property(option));
    TRY(acquire_client_slot(name, session));
    return {};
}

Status send_command_row(Client& client,
                        std::initializer_list<std::pair<const char*, Value>> values) {
    std::vector<ResultField> fields;
    Chunk row;
    row.size = 1;
    for (const auto& [name, value] : values) {
        fields.push_back({name, value.type()});
        row.columns.push_back(Vector::constant(value));
    }
    TRY(client.describe_rows(fields, {}));
    return client.send_rows(row, {});
}

class WalSender final : public ReplicationCommands {
  public:
    WalSender(std::unique_ptr<CopyBoth> link, Backend& session)
        : link_(std::move(link)), session_(session), status_(session.process().id) {}

    /// Returns false if `role` has used up its part of `capacity` senders. An invalid role always gets a place.
    bool claim_place(Oid role, std::int64_t capacity) {
        return place_.claim(
            role, 1, role == kInvalidOid ? UINT32_MAX : static_cast<std::uint64_t>(capacity));
    }

    Result<bool> run(std::string_view text, Client& client) override {
        static constexpr Command kCommands[] = {
            {"IDENTIFY_SYSTEM", &WalSender::identify_system},
            {"CREATE_REPLICATION_SLOT", &WalSender::create_slot},
            {"ALTER_REPLICATION_SLOT", &WalSender::alter_slot},
            {"DROP_REPLICATION_SLOT", &WalSender::drop_slot},
            {"START_REPLICATION", &WalSender::start_replication},
            {"READ_REPLICATION_SLOT", nullptr},
            {"TIMELINE_HISTORY", nullptr},
            {"BASE_BACKUP", nullptr},
        };
        if (std::exchange(exports_snapshot_, false)) transaction_.rollback();
        CommandReader reader(text);
        const Command* command = std::ranges::find_if(
            kCommands, [&](const Command& each) { return reader.accept(each.keyword); });
        if (command == std::end(kCommands)) return false;

        const ScopedValue receiver(session_.process().client, &client);
        session_.process().set_activity("active", text, 0);
        if (session_.settings().boolean("log_replication_commands"))
            session_.log().report(
                error(SqlState::kSuccessfulCompletion, "received replication command: {}", text)
                    .severity(Severity::kLog)
                    .diagnostic(),
                {});
        session_.features().notify(&SessionHooks::begin_statement, text);
        Status ran = execute(*command, reader, client);
        if (!ran.ok()) transaction_.abort_statement();
        const bool is_open = transaction_.is_open();
        session_.process().set_activity(is_open ? "idle in transaction" : "idle", "",
                                        is_open ? transaction_.current().start_wall_micros() : 0);
        TRY(std::move(ran));
        return true;
    }

  private:
    struct Command {
        std::string_view keyword;
        Status (WalSender::*execute)(CommandReader&, Client&);  // null for physical replication
    };

    Status execute(const Command& command, CommandReader& reader, Client& client) {
        if (transaction_.state() == TransactionState::kFailed)
            return Error(
                SqlState::kInFailedSqlTransaction,
                "current transaction is aborted, commands ignored until end of transaction block");
        if (!command.execute) return no_physical_replication(command.keyword);
        TRY(transaction_.ensure());
        TRY(session_.features().check(&SessionHooks::before_bulk_access, BulkAccess::kOther,
                                      command.keyword));
        TRY((this->*command.execute)(reader, client));
        if (transaction_.state() == TransactionState::kImplicit && !exports_snapshot_)
            TRY(transaction_.commit());
        return client.complete(command.keyword);
    }

    Status identify_system(CommandReader& command, Client& client) {
        TRY(command.finish());
        const auto system = static_cast<std::uint64_t>(TRY(timeline_of(session_.storage())));
        return send_command_row(
            client,
            {{"systemid", Value::text(std::to_string(system))},
             {"timeline", Value::int4(1)},
             {"xlogpos", Value::text(lsn_text(end_lsn(change_stream(session_).resolved())))},
             {"dbname", Value::text(session_.database_name())}});
    }

    Status create_slot(CommandReader& command, Client& client) {
        const CreatedSlot slot = TRY(execute_create_slot(command, session_, transaction_));
        exports_snapshot_ = slot.snapshot.has_value();
        return send_command_row(
            client, {{"slot_name", Value::text(slot.name)},
                     {"consistent_point", Value::text(slot.consistent_point)},
                     {"snapshot_name",
                      slot.snapshot ? Value::text(*slot.snapshot) : Value::null({type_oid::kText})},
                     {"output_plugin", Value::text(slot.plugin)}});
    }

    Status alter_slot(CommandReader& command, Client&) {
        return execute_alter_slot(command, session_);
    }

    Status drop_slot(CommandReader& command, Client&) {
        const std::string name = TRY(command.name());
        const bool waits = command.accept("WAIT");
        TRY(command.finish());
        return drop_client_slot(name, waits, session_);
    }

    Status start_replication(CommandReader& command, Client& client) {
        std::string name;
        if (command.accept("SLOT")) name = TRY(command.name());
        if (!command.accept("LOGICAL"))
            return no_physical_replication("START_REPLICATION without LOGICAL");
        const Lsn start = TRY(command.position());
        const OutputOptions options = TRY(command.options());
        TRY(command.finish());
        if (transaction_.is_in_block())
            return Error(SqlState::kActiveSqlTransaction,
                         "START_REPLICATION cannot run inside a transaction block");
        const auto slot = TRY(acquire_client_slot(name, session_));
        TRY(transaction_.commit());
        session_.process().meter.arm();  // the commit has disarmed it
        TRY(stream_slot(*slot, start, options, *link_, status_, session_, transaction_));
        return client.complete("COPY 0");
    }

    const std::unique_ptr<CopyBoth> link_;
    Backend& session_;
    SessionTransaction& transaction_ = session_.transaction_state();
    SenderStatus status_;
    static inline SharedResource places_;
    FairShare place_{places_};
    bool exports_snapshot_ = false;  // the implicit transaction stays open until the next command
};

}  // namespace

Result<std::unique_ptr<ReplicationCommands>> open_replication_commands(
    std::unique_ptr<CopyBoth> link, Backend& session) {
    TRY(session.transaction_state().ensure());
    const bool is_allowed = may_replicate(session);
    const Oid role = session.roles().is_superuser() ? kInvalidOid : session.current_role();
    TRY(session.transaction_state().commit());
    if (!is_allowed)
        return Error(SqlState::kInsufficientPrivilege,
                     "must be superuser or replication role to start walsender");
    auto sender = std::make_unique<WalSender>(std::move(link), session);
    const std::int64_t limit = session.parts().setting_files->integer("max_wal_senders");
    if (std::ssize(SenderStatus::list()) > limit)
        return error(
            SqlState::kTooManyConnections,
            "number of requested standby connections exceeds max_wal_senders (currently {})",
            limit);
    if (!sender->claim_place(role, limit))
        return Error(SqlState::kTooManyConnections,
                     "this role has too many replication connections")
            .detail("A role can use three quarters of the connections that other roles leave.")
            .hint("Close one, or increase max_wal_senders.");
    return std::unique_ptr<ReplicationCommands>(std::move(sender));
}

}  // namespace aerolith
