#include "features/endorsement/repetition.h"

#include "catalog/authority.h"
#include "common/metered.h"
#include "common/scoped_value.h"
#include "ddl/organizations/node_roles.h"
#include "features/endorsement/definitions.h"
#include "features/endorsement/repeatable_work.h"
#include "plpgsql/capturing_client.h"
#include "runtime/fiber.h"
#include "session/backend/backend.h"
#include "session/state/session_constraints.h"
#include "txn/byzantine/endorsed_transaction.h"
#include "txn/byzantine/node_organizations.h"
#include "txn/node/cluster_node.h"
#include "txn/node/node_storage.h"
#include "types/datetime/epoch.h"
#include "types/text/wire_text.h"

namespace aerolith {
namespace {

/// Supplies the recorded input of COPY, and discards all output.
class RecordedClient final : public CapturingClient {
  public:
    explicit RecordedClient(std::span<const std::string> copy_data) : rest_(copy_data) {}

    Status begin_copy_in(bool, std::size_t) override { return {}; }
    Result<std::optional<std::string_view>> read_copy_data() override {
        if (rest_.empty()) return std::optional<std::string_view>();
        return std::optional<std::string_view>(std::exchange(rest_, rest_.subspan(1)).front());
    }
    Status begin_copy_out(bool, std::size_t) override { return {}; }
    Status send_copy_data(std::string_view) override { return {}; }
    Status end_copy_out() override { return {}; }

  private:
    std::span<const std::string> rest_;
};

/// Runs the statements of a request in a session of their own.
class Repetition final : public RepeatableWork {
  public:
    Repetition(const EndorsementRequest& request, Backend& session)
        : request_(request), session_(session) {}

    Result<Endorsement> run() {
        BackendProcess& process = session_.process();
        const ScopedValue<StatementRecorder*> recorder(process.recorder, this);
        process.slot->observer = nullptr;
        process.slot->is_repeating = true;
        TRY(session_.transaction_state().begin_block());
        std::set<IndexId> indexes;
        EndorsedTransaction transaction(session_.transaction(), indexes);
        const Timestamp snapshot = TRY(transaction.begin_repetition());
        session_.transaction_state().has_queried = true;
        TRY(session_.refresh_catalog());
        TRY(check_role());
        indexes = endorsed_indexes(*TRY(session_.parts().catalog(request_.database)));
        const auto difference = [&](std::string_view what) {
            return Error(transaction.may_have_read_changes(request_.began)
                             ? SqlState::kSerializationFailure
                             : SqlState::kFeatureNotSupported,
                         std::string(what));
        };
        Status ran = run_statements();
        TRY(session_.cancel_token().check());
        // A routine can catch these errors, and must not change the writes by that.
        if (failure_) ran = std::move(*failure_);
        if (!ran.ok())
            return is_about_rows(ran.error()) ? difference(ran.error().message())
                                              : ran.take_error();
        if (session_.transaction().snapshot().timestamp != snapshot)
            return not_supported("changing an endorsed table at an earlier snapshot");
        const std::optional<EndorsedCommit> commit =
            TRY(transaction.match(request_.gateway, request_.shares));
        if (!commit) return difference("the statements write different rows here");
        // The installation of a Raft snapshot ends all sessions, whose reads may have missed rows.
        TRY(session_.cancel_token().check());
        const ClusterNode& cluster = *session_.storage().cluster();
        Endorsement endorsement{
            cluster.configuration().node, request_.database, snapshot,
            system_clock().wall_micros() + std::chrono::microseconds(kEndorsementLimit).count(),
            transaction.read_stamps()};
        endorsement.signature =
            cluster.replica().signing().signatures->sign(endorsement.signed_bytes(*commit));
        return endorsement;
    }

    void begin_statement(std::string_view, std::span<const Value>) override {}
    Status add_copy_data(std::string_view) override { return {}; }

    Result<std::int64_t> sequence_value(Oid sequence,
                                        const std::function<Result<std::int64_t>()>&) override {
        return TRY(take(RecordedChoice::Kind::kSequence, sequence)).first;
    }
    Uuid random_uuid(Uuid drawn) override {
        const Result<RecordedChoice> choice = take(RecordedChoice::Kind::kUuid, kInvalidOid);
        if (!choice.ok()) return drawn;
        const std::int64_t halves[] = {choice->first, choice->second};
        std::memcpy(drawn.bytes.data(), halves, sizeof(halves));
        return drawn;
    }
    // A repeated id would make one new row replace another.
    Result<std::int64_t> next_row_ids(std::size_t count) override {
        const auto wanted = static_cast<std::int64_t>(count);
        RecordedChoice ids = TRY(take(RecordedChoice::Kind::kRowIds, kInvalidOid));
        if (ids.first < next_row_id_ || ids.second < wanted || ids.first > INT64_MAX - wanted)
            TRY(refuse(other_values()));
        next_row_id_ = ids.first + wanted;
        if (ids.second > wanted)
            choices_[{ids.kind, kInvalidOid}].push_front(
                {ids.kind, kInvalidOid, next_row_id_, ids.second - wanted});
        return ids.first;
    }

  private:
    Status refuse(Error reason) override {
        if (!failure_) failure_ = reason.clone();
        return reason;
    }

    static Error other_values() {
        return Error(SqlState::kSerializationFailure,
                     "the statements need other sequence values, UUIDs or row ids here");
    }

    /// Returns false for an error that other rows would not avoid, or that only concerns this node.
    static bool is_about_rows(const Error& failure) {
        using enum SqlState;
        constexpr SqlState kOthers[] = {kInsufficientPrivilege,
                                        kFeatureNotSupported,
                                        kCannotConnectNow,
                                        kOutOfMemory,
                                        kDiskFull,
                                        kProtocolViolation};
        return std::ranges::count(kOthers, failure.state()) == 0;
    }

    Result<RecordedChoice> take(RecordedChoice::Kind kind, Oid sequence) {
        std::deque<RecordedChoice>& left = choices_[{kind, sequence}];
        if (left.empty()) TRY(refuse(other_values()));
        const RecordedChoice choice = left.front();
        left.pop_front();
        return choice;
    }

    /// SET ROLE and SECURITY DEFINER functions then follow the usual rules.
    Status check_role() {
        const Catalog& catalog = session_.catalog();
        const NodeOrganizations organizations =
            TRY(read_node_organizations(session_.storage().store()));
        const RoleClosure roles = RoleClosure::of_organization(
            organization_of_node(request_.gateway, organizations), catalog);
        if (organizations.empty() || roles.has_superuser() || roles.contains(request_.role))
            return {};
        return error(SqlState::kInsufficientPrivilege, "role \"{}\" is not a role of node {}",
                     session_.process().options.user, request_.gateway);
    }

    Status apply_settings(const std::vector<RecordedSetting>& recorded) {
        SessionSettings& settings = session_.settings();
        for (const auto& [name, value] : recorded) {
            const SettingSpec* spec = TRY(settings.get_or_declare(name));
            if (!is_recorded_setting(*spec))
                return error(SqlState::kProtocolViolation, "the request sets parameter \"{}\"",
                             name);
            if (settings.value(spec->name) != value) TRY(settings.set(*spec, value, false));
        }
        return {};
    }

    Status run_statements() {
        session_.settings().format().now = request_.time;
        for (const RecordedStatement& statement : request_.statements) {
            TRY(session_.eval().check_interrupts());
            if (statement.settings >= request_.settings.size()) return FieldReader::corrupt();
            TRY(apply_settings(request_.settings[statement.settings]));
            session_.eval().set_statement_time(statement.time);
            choices_.clear();
            for (const RecordedChoice& choice : statement.choices)
                choices_[{choice.kind, choice.sequence}].push_back(choice);
            if (!statement.text.empty()) TRY(run_statement(statement));
        }
        return session_.transaction_state().constraints().settle_deferred(true);
    }

    Status run_statement(const RecordedStatement& statement) {
        std::string text;
        TRY(decode_text(*find_encoding("UTF8"), statement.text, text));
        const std::vector<RawStatement> parsed =
            TRY(parser_.parse(text, session_.settings().hot().strings_have_escapes));
        if (parsed.size() != 1) return FieldReader::corrupt();
        Portal portal;
        TRY(session_.refresh_catalog());
        for (const RecordedParameter& parameter : statement.parameters) {
            portal.parameters.push_back(TRY(parameter.decode()));
            // The statement takes a value of a domain to be valid.
            if (parameter.type >= kFirstCatalogType)
                TRY(session_.eval().check_domain(parameter.type,
                                                 Vector::constant(portal.parameters.back()), 1));
        }
        RecordedClient client(statement.copy_data);
        if (!is_query_kind(parsed.front().kind)) {
            const ScopedValue<std::span<const Value>> given(session_.frame().parameters,
                                                            portal.parameters);
            TRY(session_.utilities().run(parsed.front(), text, client));
            return {};
        }
        portal.statement = TRY(
            session_.planner().prepare(parsed.front(), text, types_of(portal.parameters), false));
        return session_.portal_runner().run_query(portal, false, client);
    }

    const EndorsementRequest& request_;
    Backend& session_;
    Parser parser_;
    std::map<std::pair<RecordedChoice::Kind, Oid>, std::deque<RecordedChoice>> choices_;
    std::int64_t next_row_id_ = 0;
    std::optional<Error> failure_;
};

/// Limits how far a gateway can shift now() and statement_timestamp().
Status check_recorded_times(const EndorsementRequest& request) {
    constexpr std::int64_t kMaxAgeMicros = 300'000'000, kMaxSkewMicros = 30'000'000;
    const std::int64_t now = system_clock().wall_micros() - kUnixMicrosAt2000;
    const auto is_plausible = [&](std::int64_t time) {
        return time >= now - kMaxAgeMicros && time <= now + kMaxSkewMicros;
    };
    if (is_plausible(request.time) &&
        std::ranges::all_of(request.statements, is_plausible, &RecordedStatement::time))
        return {};
    return Error(
        SqlState::kObjectNotInPrerequisiteState,
        "the transaction began more than five minutes ago, or the clocks of the nodes differ");
}

Result<std::unique_ptr<Backend>> open_repeating_session(const EndorsementRequest& request,
                                                        Instance::Parts& node) {
    for (bool is_current = false;; is_current = true) {
        const CatalogPtr shared = TRY(node.catalog(kPostgresDatabase));
        const auto database = shared->databases().find(request.database);
        const RoleDescriptor* role = shared->role(request.role);
        if (database != shared->databases().end() && role) {
            SessionOptions options{role->name, database->second->name};
            auto session =
                std::make_unique<Backend>(node, std::move(options), request.database, role->oid,
                                          *node.workers, node.new_process_id());
            // A faulty node can store any settings for its own roles and databases.
            DatabaseDescriptor plain_database = *database->second;
            RoleDescriptor plain_role = *role;
            plain_database.settings.clear();
            plain_role.settings.clear();
            TRY(session->settings().start(plain_database, plain_role));
            TRY(session->settings().set_initial("session_replication_role", "origin",
                                                SettingSource::kRoleInDatabase));
            node.enter(session->process(), 0);
            return session;
        }
        if (is_current)
            return Error(SqlState::kInsufficientPrivilege,
                         "the database or the role does not exist");
        CancelToken never;
        TRY(node.storage->transactions().catch_up(never));
    }
}

}  // namespace

Result<Endorsement> repeat_and_endorse(const EndorsementRequest& request, Instance::Parts& node) {
    if (node.storage->cluster()->replica().replication() != ReplicationMode::kByzantine)
        return Error(SqlState::kCannotConnectNow, "the node is not in byzantine mode");
    TRY(check_recorded_times(request));
    const std::unique_ptr<Backend> session = TRY(open_repeating_session(request, node));
    session->process().set_activity(
        "active", fmt::format("endorsing a transaction of node {}", request.gateway),
        system_clock().wall_micros());
    std::optional<Result<Endorsement>> result;
    Event has_ended;
    Fiber::start(*node.workers, [&] {
        result.emplace(metered(session->process().meter, [&] {
            const SessionEval::Away away = session->away();
            return Repetition(request, *session).run();
        }));
        session->transaction_state().rollback();
        has_ended.set();
    });
    const auto limit = std::min<std::chrono::milliseconds>(
        std::chrono::milliseconds(request.timeout_ms), kEndorsementLimit);
    if (wait(has_ended, Deadline::after(limit)) != WaitResult::kReady) {
        session->cancel_token().cancel(CancelReason::kAdministrator);
        wait_uninterrupted(has_ended);
    }
    return std::move(*result);
}

}  // namespace aerolith
