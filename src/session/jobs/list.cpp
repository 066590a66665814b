#include "catalog/statistics_expressions.h"
#include "ddl/alter_table/online_alter_table.h"
#include "ddl/indexes/index_build.h"
#include "ddl/maintenance/analyze.h"
#include "runtime/blocking.h"
#include "session/feature.h"
#include "session/jobs/job_session.h"

namespace aerolith {
namespace {

Status resume_alteration(DurableJob& job, SessionContext& session) {
    Parser parser;
    const std::vector<RawStatement> parsed = TRY(
        parser.parse(job.stored().origin.statement, session.settings().hot().strings_have_escapes));
    // The client can have changed standard_conforming_strings between parsing and executing the statement.
    if (parsed.size() != 1 || parsed[0].kind != ast::StatementKind::kAlterTable)
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "cannot resume job: its text is not a single ALTER TABLE statement");
    return OnlineAlterTable(parsed[0].statement->as<ast::AlterTableStatement>(), session)
        .resume(job);
}

Status resume_analysis(DurableJob& job, SessionContext& session) {
    Oid table = kInvalidOid;
    TRY(job.read_task(table));
    if (has_statistics_expressions(table, session.catalog()))
        return job.run(session.cancel_token(),
                       [&] { return analyze_automatically(table, job.shown(), session); });
    Status done;
    run_blocking(nullptr, [&](std::atomic<bool>&) {
        done = session.parts().analyzer->run(job, session.cancel_token());
    });
    return done;
}

constexpr JobKind kJobKinds[] = {
    {kIndexBuildJob, with_components<resume_index_build>},
    {OnlineAlterTable::kJob, with_components<resume_alteration>},
    {AutoAnalyzer::kJob, with_components<resume_analysis>},
};

}  // namespace

const JobKind* find_job_kind(std::string_view name) {
    for (const JobKind& kind : kJobKinds)
        if (kind.name == name) return &kind;
    for (const Feature& feature : installed_features())
        for (const JobKind& kind : feature.jobs)
            if (kind.name == name) return &kind;
    return nullptr;
}

}  // namespace aerolith
