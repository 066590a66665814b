#include "features/models/create_model.h"

#include "common/scoped_value.h"
#include "common/statement_boundary.h"
#include "ddl/access/authorize.h"
#include "ddl/drop/drop_plan.h"
#include "ddl/extensions/membership.h"
#include "ddl/indexes/index_build.h"
#include "ddl/names.h"
#include "ddl/objects/definitions.h"
#include "executor/parallel/worker_group.h"
#include "features/models/model_format.h"
#include "features/models/model_language.h"
#include "features/models/training.h"
#include "features/models/training_query.h"
#include "parser/ast/model.h"
#include "runtime/failpoint.h"
#include "runtime/pacing.h"
#include "session/state/statement_support.h"

namespace aerolith::ml {
namespace {

bool has_same_signature(const FunctionDescriptor& a, const FunctionDescriptor& b) {
    return a.result == b.result &&
           std::ranges::equal(a.parameters, b.parameters, [](const auto& x, const auto& y) {
               return x.name == y.name && x.type == y.type;
           });
}

class ModelCreation {
  public:
    ModelCreation(const ast::Statement& statement, SessionContext& session,
                  SessionFeatures& features, UtilityRunner& utilities)
        : statement_(statement.as<ast::CreateModelStatement>()),
          session_(session),
          features_(features),
          utilities_(utilities) {}

    /// Makes the checks that need neither a job nor the rows. Returns false if IF NOT EXISTS skips the statement.
    Result<bool> prepare() {
        options_ = TRY(ModelOptions::parse(statement_.options));
        return find_place();
    }

    /// Trains the model, and stores it in the session's transaction. REQUIRES: prepare() has returned true.
    Status run(Job& job, bool is_durable) {
        std::optional<TrainingRows> rows;
        TRY(utilities_.define([&]() -> Status {
            rows.emplace(TRY(read_training_rows(*statement_.query, options_, job, session_)));
            return {};
        }));
        // Locks and a snapshot would delay others for the whole training, and be lost with the leader.
        if (is_durable && !session_.transaction().has_writes()) TRY(session_.next_transaction());
        TRY(failpoint("model.rows_read", session_.cancel_token()));
        TRY(admit_long_statement());
        FunctionDescriptor function;
        TRY(BackgroundTask(session_.workers(), session_.process().use, [&]() -> Status {
                function = TRY(train(std::move(*rows), job));
                return {};
            }).finish());
        TRY(session_.storage().transactions().catch_up(session_.cancel_token()));
        TRY(session_.refresh_catalog());
        // Only this step fires event triggers, also in a resumed job, and is repeated after a conflict with other DDL.
        const auto define = [&]() -> Result<std::string> {
            TRY(utilities_.define([&] { return store(function); }));
            return std::string(kCreateModelJob);
        };
        TRY(features_.wrap(&SessionHooks::around_ddl, statement_, session_.frame().utility_text,
                           define));
        return {};
    }

  private:
    /// Sets `schema_` and `replaced_`, and checks the privileges. Returns false if IF NOT EXISTS applies.
    Result<bool> find_place() {
        const std::string_view name = statement_.name.base();
        schema_ = TRY(creation_schema(relation_name(statement_.name), session_));
        TRY(require_language(kModelLanguage, session_));
        const std::vector<RoutinePtr> named = session_.catalog().routines().named(schema_, name);
        replaced_ = named.empty() ? nullptr : named[0];
        if (!replaced_) return true;
        if (named.size() > 1 || replaced_->descriptor.language != kModelLanguage)
            return error(SqlState::kDuplicateFunction, "function \"{}\" already exists", name)
                .hint("A model is a function, and needs a name of its own.");
        if (!statement_.replace) {
            TRY(report_existing("model", name, statement_.if_not_exists, session_));
            return false;
        }
        TRY(require_owner_of(replaced_->descriptor, "model", session_));
        return true;
    }

    /// Runs on a thread of the worker pool, which the scheduler paces like a parallel scan.
    Result<FunctionDescriptor> train(TrainingRows rows, Job& job) {
        Model trained{.type = options_.type, .label = options_.label};
        const TrainingSet set = TRY(std::move(rows.builder).finish(trained));
        const Training training{set, options_, [&](std::size_t done, std::size_t total) {
                                    job.progress(done, total);
                                    return session_.eval().check_interrupts();
                                }};
        const Algorithm algorithm = options_.type->algorithm;
        TRY(algorithm == Algorithm::kLinear   ? train_linear_model(training, trained)
            : algorithm == Algorithm::kKMeans ? train_kmeans(training, trained)
                                              : train_boosted_trees(training, trained));
        // Only a weight that is not finite makes a trained model unsound.
        if (!is_sound(trained))
            return Error(SqlState::kNumericValueOutOfRange,
                         "the training of the model has diverged")
                .hint("Increase l2_reg, or scale the label.");
        measure_quality(set, trained);
        job.progress(job.record().total, job.record().total);

        FunctionDescriptor function;
        function.name = statement_.name.base();
        function.language = kModelLanguage;
        for (const ModelFeature& feature : trained.features)
            function.parameters.push_back({feature.name, feature.type});
        function.result = rows.result;
        function.volatility = 'i';
        function.parallel = 's';
        function.body = print_model(trained);
        return function;
    }

    Status store(FunctionDescriptor function) {
        if (!TRY(find_place())) return {};
        function.schema = schema_;
        if (replaced_ && has_same_signature(replaced_->descriptor, function)) {
            TRY(put_routine(function, true, session_));
            return rebuild_indexes_that_call(function.oid, session_);
        }
        if (replaced_) TRY(drop_replaced());
        TRY(put_routine(function, false, session_));
        if (replaced_) {
            function.owner = replaced_->descriptor.owner;
            function.acl = replaced_->descriptor.acl;
            function.comment = replaced_->descriptor.comment;
        } else {
            // Predictions reveal something about the training rows, so PUBLIC has no privilege by default.
            function.acl = effective_acl(function.acl, AclKind::kFunction, function.owner);
            std::erase_if(*function.acl,
                          [](const AclItem& item) { return item.grantee == kInvalidOid; });
        }
        return session_.save(function);
    }

    /// A function cannot change its signature, so other features need a new one.
    Status drop_replaced() {
        const SchemaObject object = object_of(replaced_->descriptor, session_);
        TRY(check_not_of_extension(object.head.oid, object.text(), session_));
        DropPlan plan(session_);
        plan.add_object(object);
        if (Status unused = plan.check_dependents(false, object.text()); !unused.ok())
            return unused.take_error().hint(
                "Keep the features and the label type of the model, or run DROP MODEL ... "
                "CASCADE.");
        return plan.execute();
    }

    const ast::CreateModelStatement& statement_;
    SessionContext& session_;
    SessionFeatures& features_;
    UtilityRunner& utilities_;
    ModelOptions options_;
    Oid schema_ = kInvalidOid;
    RoutinePtr replaced_;
};

/// Runs `create`, and commits it together with the end of the job, so that a model is never stored twice.
Status run_to_commit(DurableJob& job, SessionContext& session,
                     const std::function<Status()>& create) {
    return job.run(session.cancel_token(), [&]() -> Status {
        TRY(create());
        bool threw = false;
        Status done = guarded(threw, [&]() -> Status {
            TRY(job.finish_with(session.transaction()));
            return session.next_transaction();
        });
        // Recording the failure needs the lock on the job's row.
        if (!done.ok()) (void)session.restart_transaction();
        return done;
    });
}

}  // namespace

Result<std::string> execute_create_model(const ast::Statement& statement, std::string_view,
                                         SessionContext& session, SessionTransaction& transaction,
                                         SessionFeatures& features, UtilityRunner& utilities) {
    const std::string tag(kCreateModelJob),
        name(statement.as<ast::CreateModelStatement>().name.base());
    TRY(require_writable(tag, session));
    transaction.has_queried = true;
    transaction.committed_steps.clear();
    ModelCreation creation(statement, session, features, utilities);
    if (!TRY(creation.prepare())) return tag;

    if (session.is_sole_statement() && !session.in_transaction_block() &&
        session.transaction().isolation() == IsolationLevel::kReadCommitted &&
        !session.transaction().has_writes() && !session.catalog_state().has_temporary_schema()) {
        DurableJob job(session.storage(), tag, name, session.job_origin(), name);
        TRY(run_to_commit(job, session, [&] { return creation.run(job.shown(), true); }));
    } else {
        TRY(run_as_job(tag, name, session.cancel_token(),
                       [&](Job& job) { return creation.run(job, false); }));
    }
    return tag;
}

Status resume_create_model(DurableJob& job, SessionContext& session, SessionFeatures& features,
                           UtilityRunner& utilities) {
    const std::string text = job.stored().origin.statement;
    Parser parser;
    const std::vector<RawStatement> parsed =
        TRY(parser.parse(text, session.settings().hot().strings_have_escapes));
    if (parsed.size() != 1 || parsed[0].kind != ast::StatementKind::kCreateModel)
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot resume job: its text is not a single CREATE MODEL statement");
    const ScopedValue utility(session.frame().utility, &parsed[0]);
    const ScopedValue utility_text(session.frame().utility_text, std::string_view(text));
    ModelCreation creation(*parsed[0].statement, session, features, utilities);
    return run_to_commit(job, session, [&]() -> Status {
        return TRY(creation.prepare()) ? creation.run(job.shown(), true) : Status();
    });
}

}  // namespace aerolith::ml
