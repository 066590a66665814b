#include "session/feature.h"
#include "features/backups/repository_jobs.h"

namespace aerolith {

Result<std::string> execute_backup(const ast::Statement& statement, SessionContext& session,
                                   SessionTransaction& transaction, UtilityRunner& utilities,
                                   Client& client);
std::vector<ResultField> backup_fields(const ast::Statement& statement);

Feature backups_feature() {
    return {.statements = {{ast::StatementKind::kBackup, with_components<execute_backup>,
                            backup_fields}},
            .jobs = {{BackupTask::kJob, with_components<resume_backup>},
                     {RestoreTask::kJob, with_components<resume_restore>}}};
}

}  // namespace aerolith
