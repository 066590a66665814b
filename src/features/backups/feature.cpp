#include "session/feature.h"
#include "backup/object_store.h"
#include "features/backups/repository_jobs.h"
#include "features/backups/scheduled_backups.h"

namespace aerolith {

Result<std::string> execute_backup(const ast::Statement& statement, SessionContext& session,
                                   SessionTransaction& transaction, UtilityRunner& utilities,
                                   Client& client);
std::vector<ResultField> backup_fields(const ast::Statement& statement);

static Status check_backup_setting(std::string_view name, std::string_view value) {
    if (name == "aerolith.backup_to" && !value.empty()) return check_place(value);
    return {};
}

Feature backups_feature() {
    return {.statements = {{ast::StatementKind::kBackup, with_components<execute_backup>,
                            backup_fields}},
            .jobs = {{BackupTask::kJob, with_components<resume_backup>},
                     {RestoreTask::kJob, with_components<resume_restore>}},
            .node_hooks = make_node_hooks<ScheduledBackups>,
            .check_setting = check_backup_setting};
}

}  // namespace aerolith
