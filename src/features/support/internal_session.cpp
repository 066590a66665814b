#include "features/support/internal_session.h"

#include "common/metered.h"
#include "runtime/fiber.h"
#include "session/routines/routine_calls.h"
#include "session/session_impl.h"

namespace aerolith {
namespace {

class InternalClient final : public Client {
  public:
    explicit InternalClient(bool keeps_rows) : keeps_rows_(keeps_rows) {}

    QueryResult take_result() { return std::move(completed_); }

    Status describe_rows(std::span<const ResultField>, std::span<const ValueFormat>) override {
        current_.row_count = 0;
        return {};
    }
    Status send_rows(const Chunk& chunk, std::span<const ValueFormat>) override {
        current_.row_count = current_.row_count.value_or(0) + chunk.size;
        for (std::size_t i = 0; keeps_rows_ && i < chunk.size; ++i) {
            std::vector<Value>& row = current_.rows.emplace_back();
            for (const Vector& column : chunk.columns) row.push_back(column.value(i));
        }
        return {};
    }
    Status complete(std::string_view tag) override {
        current_.tag = tag;
        completed_ = std::exchange(current_, {});
        return {};
    }
    Status empty_query() override {
        completed_.row_count = 0;
        return {};
    }
    void notice(const Diagnostic&) override {}
    void parameter_status(std::string_view, std::string_view) override {}

    Status begin_copy_in(bool, std::size_t) override { return no_copy(); }
    Result<std::optional<std::string_view>> read_copy_data() override { return no_copy(); }
    Status begin_copy_out(bool, std::size_t) override { return no_copy(); }
    Status send_copy_data(std::string_view) override { return no_copy(); }
    Status end_copy_out() override { return no_copy(); }

  private:
    static Error no_copy() { return Error(SqlState::kFeatureNotSupported, "COPY not supported"); }

    const bool keeps_rows_;
    QueryResult current_, completed_;
};

}  // namespace

Status run_on_worker_fiber(Instance& instance, const std::function<Status()>& work) {
    Status done;
    Event has_ended;
    Fiber::start(*instance.parts().workers, [&] {
        bool threw = false;
        done = guarded(threw, work);
        has_ended.set();
    });
    wait_uninterrupted(has_ended);
    return done;
}

Result<QueryResult> run_query_string(Session& session, std::string_view sql, bool keeps_rows) {
    InternalClient client(keeps_rows);
    const StatementMeter::Scope statement(session.meter());
    bool threw = false;
    Status ran = guarded(threw, [&] { return session.simple_query(sql, client); });
    if (threw) return session.recover(ran.take_error());
    TRY(std::move(ran));
    return client.take_result();
}

Result<QueryResult> query_as_superuser(Instance& instance, const Catalog& catalog, Oid database,
                                       std::string_view application, std::string_view sql,
                                       bool waits) {
    Instance::Parts& node = instance.parts();
    DatabaseDescriptor place = *catalog.databases().at(database);
    RoleDescriptor role = *catalog.role(kBootstrapRole);
    place.settings.clear();
    role.settings.clear();
    SessionOptions options{role.name, place.name, std::string(application)};
    options.settings = {{"search_path", "pg_catalog, pg_temp"},
                        {"default_transaction_isolation", "read committed"},
                        {"read_from", "leader"},
                        {"lock_timeout", waits ? "0" : "200ms"},
                        {"statement_timeout", waits ? "0" : "5s"},
                        {"log_statement", "none"},
                        {"pg_stat_statements.track", "none"}};
    SessionImpl session(instance, std::move(options), database, role.oid, *node.workers,
                        node.new_process_id());
    TRY(session.backend().settings().start(place, role));
    node.enter(session.backend().process(), session.cancel_key());
    const auto unattended = session.backend().call_stack().allow_only_trusted_triggers();
    return run_query_string(session, sql, true);
}

}  // namespace aerolith
