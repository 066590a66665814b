#pragma once

#include <memory>
#include <random>

#include "catalog/descriptors.h"
#include "functions/eval_context.h"
#include "runtime/scheduler.h"
#include "session/random_generator.h"
#include "types/oid/object_names.h"

namespace aerolith {

class Backend;
struct PlanHints;

/// The EvalContext through which SQL functions access their session.
class SessionEval final : public EvalContext {
  public:
    explicit SessionEval(Backend& session);
    ~SessionEval() override;
    void set_format(const FormatSettings* format);
    void set_statement_time(std::int64_t time) { statement_time_ = time; }

    /// The hints of the statement that is being planned, or null. Their Set hints change the results of setting().
    const PlanHints* planning_hints = nullptr;

    /// A scope in which the statement's fiber may move from its I/O thread to a thread of `pool` after using up its
    /// time slice. Code that talks to the client must call return_home() first. The outermost scope moves the fiber
    /// back to the I/O thread when it ends.
    class Away {
      public:
        Away(SessionEval& eval, FiberExecutor& pool);
        ~Away();
        Away(const Away&) = delete;
        Away& operator=(const Away&) = delete;

      private:
        SessionEval& eval_;
        FiberExecutor* const outer_;
    };
    /// Moves the fiber back to the session's I/O thread if it is running on the worker pool.
    void return_home();

    std::int64_t clock_time() override;
    Status check_interrupts() override;
    Status sleep(double seconds) override;
    std::string current_user() override;
    std::string role_name(Oid oid);
    /// Fails with 42501 unless the current role has one of the privileges in `any` on `sequence`.
    Status require(const RelationDescriptor& sequence, Privileges any);
    std::string session_user() override;
    std::string current_database() override;
    std::int32_t backend_pid() override;
    std::size_t other_nodes() override;
    std::vector<std::string> search_path(bool implicit) override;
    Result<std::int64_t> nextval(Oid sequence) override;
    void expect_sequence_calls(std::size_t count) override { sequence_calls_ = count; }
    Result<std::int64_t> next_identity(Oid sequence) override;
    Result<std::int64_t> currval(Oid sequence) override;
    Result<std::int64_t> lastval() override;
    Result<std::int64_t> setval(Oid sequence, std::int64_t value, bool is_called) override;
    std::string relation_name(Oid oid) override;
    Result<Oid> relation_oid(std::string_view name) override;
    std::string schema_name(Oid oid) override;
    Result<Oid> role_oid(std::string_view name) override;
    Result<bool> has_user_parser(const std::vector<Value>& oid_or_name) override;
    double remote_row_fraction(std::uint32_t index) override;
    Result<Backend*> session() override { return &session_; }
    Result<std::string> reset_setting(std::string_view name, bool is_local) override;
    Status before_volatile_call(std::string_view name) override;
    Status call_routine(const Routine& routine, std::span<const Vector> arguments,
                        std::size_t count, Vector& out) override;
    Result<std::unique_ptr<SetSource>> open_routine(const Routine& routine,
                                                    std::span<const Value> arguments) override;
    Result<bool> read_query(std::string_view sql, std::span<const Oid> columns,
                            const std::function<Status(const Chunk&)>& each) override;
    Result<std::shared_ptr<const fts::Configuration>> text_search_configuration(Oid oid) override;
    Result<std::shared_ptr<const fts::Dictionary>> text_search_dictionary(Oid oid) override;
    Status check_domain(Oid domain, const Vector& values, std::size_t count) override;
    bool may_show(Oid relation, std::span<const std::int16_t> columns) override;
    Result<std::string> setting(std::string_view name, bool missing_ok) override;
    Result<std::string> set_setting(std::string_view name, std::string_view value,
                                    bool is_local) override;
    double random() override;
    void seed_random(double seed) override;
    Uuid random_uuid() override;
    void notice(Diagnostic diagnostic) override;

  private:
    Result<RelationPtr> sequence(Oid oid);
    /// Locks a sequence for nextval() or setval() and returns its latest descriptor. The lock conflicts with ALTER
    /// SEQUENCE.
    Result<RelationPtr> locked_sequence(Oid oid);
    Result<std::int64_t> advance(const RelationPtr& relation);
    Backend& session_;
    RandomGenerator generator_{std::random_device{}()};
    std::unique_ptr<ObjectNames> names_;
    FiberExecutor* pool_ = nullptr;
    Oid last_sequence_ = kInvalidOid;  // for lastval()
    // The number of nextval() calls that are certain to follow, including the next one.
    std::size_t sequence_calls_ = 1;
};

}  // namespace aerolith
