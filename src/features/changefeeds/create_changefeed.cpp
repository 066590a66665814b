#include "features/changefeeds/create_changefeed.h"

#include "ddl/tables/storage_clauses.h"
#include "features/changefeeds/define_feed.h"
#include "features/changefeeds/feed_access.h"
#include "features/changefeeds/feed_job.h"
#include "features/changefeeds/feed_run.h"
#include "features/support/stream_jobs.h"
#include "session/routines/routine_calls.h"
#include "session/state/statement_support.h"
#include "session/state/stream_access.h"
#include "types/boolean/boolean.h"

namespace aerolith {
namespace {

class ClientFeedSink final : public FeedSink {
  public:
    ClientFeedSink(const FeedRequest& request, Client& client, SessionContext& session)
        : request_(request), client_(client), session_(session) {}

    Status write(std::span<const FeedMessage> messages) override {
        session_.eval().return_home();
        for (const FeedMessage& message : messages) TRY(send(message));
        return request_.feed.until ? Status() : client_.flush_output();
    }

  private:
    Status send(const FeedMessage& message) {
        constexpr Type kJson{type_oid::kJson};
        if (!request_.uses_copy)
            return send_row(
                std::array{Value::text(message.topic),
                           message.key ? Value::of<std::string_view>(kJson, *message.key)
                                       : Value::null(kJson),
                           Value::of<std::string_view>(kJson, message.value)},
                client_);
        std::string line;
        message.append_json(line);
        return client_.send_copy_data(line + '\n');
    }

    const FeedRequest& request_;
    Client& client_;
    SessionContext& session_;
};

/// The stream has past changes only from the position of some slot, which is therefore copied.
Result<std::unique_ptr<AcquiredSlot>> create_slot_at(Timestamp cursor,
                                                     const SlotDefinition& definition,
                                                     SessionContext& session) {
    ChangeStream& stream = change_stream(session);
    const auto covers = [&](const SlotState& slot) {
        return slot.definition.database == definition.database && !slot.invalidated &&
               slot.definition.tables.includes(definition.tables) && slot.consistent.value != 0 &&
               slot.confirmed <= end_lsn(cursor);
    };
    for (const SlotStatus& other : TRY(stream.slots())) {
        if (!covers(other.state)) continue;
        auto copied = stream.copy_slot(other.state.definition.name, definition, slot_user(session));
        if (!copied.ok() && copied.error().state() == SqlState::kUndefinedObject) continue;
        std::unique_ptr<AcquiredSlot> slot = TRY(std::move(copied));
        if (covers(slot->state())) {
            TRY(slot->confirm(end_lsn(cursor)));
            return slot;
        }
        TRY(slot->drop());
    }
    return error(SqlState::kSnapshotTooOld, "the changes after cursor {} are not available",
                 cursor.value)
        .detail(
            "No changefeed or replication slot of this database has retained them for all tables "
            "of the new feed.")
        .hint("Omit the cursor to start with an initial scan.");
}

Status start_feed(FeedRequest& request, const JobRecord& record,
                  std::span<const ResultField> fields, SessionContext& session, Client& client) {
    SlotDefinition definition = job_slot(record.number, session.database());
    std::set<Oid>& tables = definition.tables.named.emplace();
    for (const FeedTable& table : request.feed.tables) tables.insert(table.rows.table);
    const auto slot =
        TRY(request.cursor ? create_slot_at(*request.cursor, definition, session)
                           : change_stream(session).create_slot(definition, slot_user(session)));
    FeedProgress progress;
    progress.position = request.cursor.value_or(slot->state().consistent);
    if (request.scans) progress.scan_from = "";
    if (request.only_scans) request.feed.until = progress.position;
    if (request.feed.sink) return submit_changefeed(record, request.feed, progress, session);

    session.eval().return_home();
    TRY(request.uses_copy ? client.begin_copy_out(false, 1) : client.describe_rows(fields, {}));
    ClientFeedSink sink(request, client, session);
    TRY(sink.write({}));
    TRY(FeedRun(request.feed, progress, *slot, sink, nullptr, session).run());
    session.eval().return_home();
    return request.uses_copy ? client.end_copy_out() : Status();
}

}  // namespace

std::vector<ResultField> changefeed_fields(const ast::Statement& syntax) {
    const auto& statement = syntax.as<ast::CreateChangefeedStatement>();
    if (statement.sink) return {{"job", {type_oid::kInt8}}};
    for (const ast::Option& option : statement.options)
        if (option.name == "copy" && parse_boolean_word(option_text(option)).value_or(false))
            return {};
    return {{"topic", {type_oid::kText}}, {"key", {type_oid::kJson}}, {"value", {type_oid::kJson}}};
}

Result<std::string> execute_create_changefeed(const ast::Statement& syntax, SessionContext& session,
                                              Client& client) {
    const auto& statement = syntax.as<ast::CreateChangefeedStatement>();
    if (session.in_transaction_block() || session.call_stack().is_running())
        return Error(SqlState::kActiveSqlTransaction,
                     "CREATE CHANGEFEED cannot run inside a transaction block or a function");
    if (statement.sink) TRY(require_writable("CREATE CHANGEFEED", session));
    FeedRequest request = TRY(define_feed(statement, session));
    const FeedDefinition& feed = request.feed;
    if (feed.sink) {
        const SinkAddress address = TRY(SinkAddress::parse(*feed.sink));
        TRY(check_sink_files(address, session));
        TRY(open_feed_sink(address, {}, session.cancel_token()));
    }
    // Creating the slot waits for other writers, so the table locks must be released.
    TRY(session.next_transaction());

    const std::vector<ResultField> fields = changefeed_fields(syntax);
    JobRecord record;
    Status started = run_as_job(std::string(kChangefeedJob),
                                feed.name.empty() ? feed.tables[0].topic : feed.name,
                                session.cancel_token(), [&](Job& job) {
                                    record = job.record();
                                    return start_feed(request, record, fields, session, client);
                                });
    // After a transient error, the job may have been stored nevertheless.
    if (feed.sink ? !started.ok() && !is_transient_stream_error(started.error())
                  : feed.resolved_millis == 0)
        drop_job_slot(record.number, session);
    TRY(std::move(started));
    if (feed.sink) {
        session.eval().return_home();
        TRY(client.describe_rows(fields, {}));
        TRY(send_row(std::array{Value::int8(static_cast<std::int64_t>(record.number))}, client));
    }
    return std::string("CREATE CHANGEFEED");
}

}  // namespace aerolith
