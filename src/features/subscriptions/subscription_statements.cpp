#include "ddl/access/authorize.h"
#include "ddl/catalog/shared_locks.h"
#include "ddl/command_tag.h"
#include "ddl/subscriptions/dumped_options.h"
#include "ddl/subscriptions/subscription_objects.h"
#include "features/subscriptions/publisher.h"
#include "features/subscriptions/sequence_copy.h"
#include "features/subscriptions/subscription_options.h"
#include "features/subscriptions/worker_session.h"
#include "jobs/job_scheduler.h"
#include "parser/ast/subscription.h"
#include "replication/stream/lsn.h"
#include "session/monitor/stop_privilege.h"
#include "session/state/session_hooks.h"
#include "session/state/statement_support.h"
#include "session/statements/session_statements.h"

namespace aerolith {
namespace {

class SubscriptionCommand {
  public:
    explicit SubscriptionCommand(SessionContext& session)
        : session_(session), store_(session.transaction()) {}

    Status create(const ast::CreateSubscriptionStatement& statement) {
        record_.name = record_.slot = statement.name;
        record_.database = session_.database();
        record_.owner = session_.current_role();
        TRY(read(statement.options, SubscriptionClause::kCreate));
        if (actions_.create_slot)
            TRY(require_own_transaction("CREATE SUBSCRIPTION ... WITH (create_slot = true)"));
        if (!may_subscribe(record_.owner, session_))
            return Error(SqlState::kInsufficientPrivilege,
                         "permission denied to create subscription")
                .detail(only_for_role("pg_create_subscription", "create subscriptions"));
        TRY(require_create_in_database(session_));
        TRY(check_password_rule());
        TRY(check_subscription_name(record_.name, session_));
        TRY(set_connection(statement.connection));
        record_.publications = TRY(distinct_names(statement.publications));
        TRY(check_two_phase());
        if (actions_.connect) return create_connected();
        session_.notice(
            {.severity = Severity::kWarning,
             .state = SqlState::kWarning,
             .message = "subscription was created, but is not connected",
             .hint = "To initiate replication, you must manually create the replication slot, "
                     "enable the subscription, and refresh the subscription."});
        return insert({});
    }

    Status alter(const ast::AlterSubscriptionStatement& statement) {
        record_ = TRY(lock_subscription(statement.name, session_));
        TRY(check_password_rule());
        TRY(change(statement));
        TRY(check_password_rule());
        TRY(check_two_phase());
        if (record_.enabled && record_.slot.empty())
            return Error(SqlState::kObjectNotInPrerequisiteState,
                         statement.action == Action::kEnable
                             ? "cannot enable subscription that does not have a slot name"
                             : "cannot set slot_name = NONE for enabled subscription");
        if (actions_.given.contains("failover")) TRY(change_failover());
        return store_.put(record_);
    }

    Status drop(const ast::DropSubscriptionStatement& statement) {
        Result<SubscriptionRecord> locked = lock_subscription(statement.name, session_);
        if (!locked.ok() && statement.if_exists &&
            locked.error().state() == SqlState::kUndefinedObject) {
            session_.notice(Severity::kNotice, locked.error().diagnostic().message + ", skipping");
            return {};
        }
        record_ = TRY(std::move(locked));
        if (!record_.slot.empty()) {
            TRY(require_own_transaction("DROP SUBSCRIPTION"));
            TRY(drop_slot());
        }
        return store_.erase_subscription(record_);
    }

  private:
    using Action = ast::AlterSubscriptionStatement::Action;

    Status read(ast::List<ast::Option> options, SubscriptionClause clause) {
        actions_ = TRY(read_subscription_options(options, clause, record_));
        return {};
    }

    Status require_own_transaction(std::string_view command) {
        if (session_.call_stack().is_running())
            return error(SqlState::kActiveSqlTransaction, "{} cannot be executed from a function",
                         command);
        if (!session_.in_transaction_block()) return {};
        return error(SqlState::kActiveSqlTransaction, "{} cannot run inside a transaction block",
                     command);
    }

    Status check_password_rule() {
        if (record_.password_required || session_.roles().is_superuser()) return {};
        return Error(SqlState::kInsufficientPrivilege, "password_required=false is superuser-only")
            .hint(
                "Subscriptions with the password_required option set to false may only be "
                "created or modified by the superuser.");
    }

    Status check_two_phase() const {
        if (!record_.two_phase || !record_.enabled) return {};
        return not_supported("an enabled subscription with two_phase = true")
            .hint("Set two_phase = false to apply prepared transactions when they commit.");
    }

    Status change_failover() {
        if (record_.enabled || record_.slot.empty())
            return error(SqlState::kObjectNotInPrerequisiteState,
                         "cannot set option \"failover\" for {}",
                         record_.enabled ? "enabled subscription"
                                         : "a subscription that does not have a slot name");
        TRY(require_own_transaction("ALTER SUBSCRIPTION ... SET (failover)"));
        return TRY(Publisher::connect(record_, session_)).set_slot_failover();
    }

    Status set_connection(std::string_view text) {
        read_dumped_connection(text, record_);
        TRY(check_password_rule());
        return check_connection_files(TRY(publisher_options(record_, session_)), session_);
    }

    static Result<std::vector<std::string>> distinct_names(ast::List<ast::Identifier> written) {
        std::vector<std::string> names;
        for (const ast::Identifier& each : written) {
            if (std::ranges::count(names, each.name) > 0)
                return error(SqlState::kDuplicateObject,
                             "publication name \"{}\" used more than once", each.name);
            names.emplace_back(each.name);
        }
        return names;
    }

    /// Writes last: a publisher in the same cluster waits for open writers when it creates the slot.
    Status create_connected() {
        Publisher publisher = TRY(Publisher::connect(record_, session_));
        const std::set<Oid> tables = TRY(local_tables(publisher));
        SequenceCopy sequences;
        if (actions_.copy_data) sequences = TRY(SequenceCopy::fetch(publisher, record_, session_));
        const auto write = [&]() -> Status {
            TRY(insert(tables));
            return sequences.apply(session_);
        };
        if (!actions_.create_slot) return write();
        TRY(publisher.create_slot());
        Status inserted = write();
        if (inserted.ok())
            session_.notice(
                Severity::kNotice,
                fmt::format("created replication slot \"{}\" on publisher", record_.slot));
        else
            (void)publisher.drop_slot();
        return inserted;
    }

    Status insert(const std::set<Oid>& tables) {
        TRY(hold_shared_object(record_.owner, session_.catalog(), session_));
        TRY(store_.lock_names());
        TRY(check_subscription_name(record_.name, session_));
        record_.oid = TRY(session_.new_oid());
        record_.origin = TRY(store_.create_origin(subscription_origin_name(record_)));
        TRY(store_.put(record_));
        TRY(store_.put(SubscriptionStatus{.subscription = record_.oid}));
        return set_tables(tables);
    }

    Result<std::set<Oid>> local_tables(Publisher& publisher) {
        const std::vector<std::string> missing = TRY(publisher.missing_publications());
        if (!missing.empty())
            session_.notice(Severity::kWarning,
                            fmt::format("publication{} \"{}\" {} not exist on the publisher",
                                        missing.size() > 1 ? "s" : "", fmt::join(missing, "\", \""),
                                        missing.size() > 1 ? "do" : "does"));
        std::set<Oid> tables;
        for (const auto& [schema, name] : TRY(publisher.tables()))
            tables.insert(TRY(find_replication_target(schema, name, session_.catalog()))->oid);
        return tables;
    }

    Status set_tables(std::set<Oid> tables) {
        for (const auto& known : TRY(store_.list<SubscribedTable>(record_.oid)))
            if (tables.erase(known.table) == 0)
                TRY(store_.erase<SubscribedTable>(record_.oid, known.table));
        const auto state =
            actions_.copy_data ? SubscribedTable::State::kInitial : SubscribedTable::State::kReady;
        for (const Oid table : tables) TRY(store_.put(SubscribedTable{record_.oid, table, state}));
        return {};
    }

    Result<Publisher> connect_for_refresh(std::string_view command) {
        if (!record_.enabled)
            return error(SqlState::kObjectNotInPrerequisiteState,
                         "{} is not allowed for disabled subscriptions", command);
        TRY(require_own_transaction(command));
        return Publisher::connect(record_, session_);
    }

    Status refresh(std::string_view command) {
        Publisher publisher = TRY(connect_for_refresh(command));
        return set_tables(TRY(local_tables(publisher)));
    }

    Status refresh_sequences() {
        Publisher publisher = TRY(connect_for_refresh("ALTER SUBSCRIPTION ... REFRESH SEQUENCES"));
        return TRY(SequenceCopy::fetch(publisher, record_, session_)).apply(session_);
    }

    Status change(const ast::AlterSubscriptionStatement& statement) {
        switch (statement.action) {
            case Action::kOptions:
                return read(statement.options, SubscriptionClause::kSet);
            case Action::kConnection:
                return set_connection(statement.connection);
            case Action::kSetPublication:
            case Action::kAddPublication:
            case Action::kDropPublication:
                TRY(read(statement.options, SubscriptionClause::kPublications));
                TRY(change_publications(statement));
                return actions_.refresh ? refresh("ALTER SUBSCRIPTION with refresh") : Status();
            case Action::kRefresh:
                TRY(read(statement.options, SubscriptionClause::kRefresh));
                return refresh("ALTER SUBSCRIPTION ... REFRESH");
            case Action::kRefreshSequences:
                --record_.version;  // the workers need not restart
                return refresh_sequences();
            case Action::kSkip:
                TRY(read(statement.options, SubscriptionClause::kSkip));
                return check_skip();
            case Action::kEnable:
            case Action::kDisable:
                record_.enabled = statement.action == Action::kEnable;
        }
        return {};
    }

    Status change_publications(const ast::AlterSubscriptionStatement& statement) {
        if (statement.action == Action::kSetPublication) record_.publications.clear();
        const bool drops = statement.action == Action::kDropPublication;
        for (const std::string& name : TRY(distinct_names(statement.publications))) {
            if ((std::erase(record_.publications, name) > 0) != drops)
                return error(
                    drops ? SqlState::kInvalidObjectDefinition : SqlState::kDuplicateObject,
                    "publication \"{}\" is {} in subscription \"{}\"", name,
                    drops ? "not" : "already", record_.name);
            if (!drops) record_.publications.push_back(name);
        }
        if (!record_.publications.empty()) return {};
        return Error(SqlState::kInvalidObjectDefinition,
                     "cannot drop all the publications from a subscription");
    }

    Status check_skip() {
        const auto origin = TRY(store_.find<OriginRecord>(record_.origin));
        if (!origin || record_.skip_lsn == 0 || record_.skip_lsn >= origin->remote_lsn) return {};
        return error(SqlState::kInvalidParameterValue,
                     "skip WAL location (LSN {}) must be greater than origin LSN {}",
                     lsn_text(record_.skip_lsn), lsn_text(origin->remote_lsn));
    }

    Status drop_slot() {
        Result<Publisher> publisher = Publisher::connect(record_, session_);
        if (!publisher.ok())
            return publisher.take_error().hint(
                "Use ALTER SUBSCRIPTION ... DISABLE to disable the subscription, and then use "
                "ALTER SUBSCRIPTION ... SET (slot_name = NONE) to disassociate it from the slot.");
        // The job must release the slot. Its successor waits for the lock on the subscription.
        const auto status = TRY(store_.find<SubscriptionStatus>(record_.oid));
        if (status &&
            !session_.parts().cluster_sessions.cancel_job(status->job, session_.cancel_token()) &&
            record_.enabled) {
            if (Status allowed = check_may_stop_across_nodes(session_.storage()); !allowed.ok())
                return allowed.take_error().hint("Use ALTER SUBSCRIPTION ... DISABLE first.");
        }
        if (TRY(publisher->drop_slot()))
            session_.notice(
                Severity::kNotice,
                fmt::format("dropped replication slot \"{}\" on publisher", record_.slot));
        else
            session_.notice(
                Severity::kWarning,
                fmt::format("replication slot \"{}\" does not exist on publisher", record_.slot));
        return {};
    }

    SessionContext& session_;
    const SubscriptionStore store_;
    SubscriptionRecord record_;
    SubscriptionActions actions_;
};

}  // namespace

Result<std::string> execute_subscription(const ast::Statement& statement, std::string_view text,
                                         SessionContext& session, SessionTransaction& transaction,
                                         SessionFeatures& features) {
    const std::string tag = event_tag(statement);
    TRY(require_writable(tag, session));
    transaction.has_queried = true;
    transaction.committed_steps.clear();
    return features.wrap(&SessionHooks::around_ddl, statement, text, [&]() -> Result<std::string> {
        TRY(session.transaction().begin_statement());
        SubscriptionCommand command(session);
        if (const auto* create = statement.try_as<ast::CreateSubscriptionStatement>())
            TRY(command.create(*create));
        else if (const auto* alter = statement.try_as<ast::AlterSubscriptionStatement>())
            TRY(command.alter(*alter));
        else
            TRY(command.drop(statement.as<ast::DropSubscriptionStatement>()));
        if (const auto& scheduler = session.parts().job_scheduler) scheduler->expect_job();
        return tag;
    });
}

}  // namespace aerolith
