#include "ddl/command_progress.h"

#include <mutex>

#include "ddl/catalog/table_size.h"
#include "ddl/statement_context.h"
#include "runtime/jobs.h"
#include "txn/session_slot.h"

namespace aerolith {
namespace {

struct RunningCommands {
    std::mutex mutex;
    std::vector<CommandProgress*> all;  // outer commands come before inner ones
};

RunningCommands& running_commands() {
    static RunningCommands commands;
    return commands;
}

std::int64_t& progress_counter(ProgressRecord& record, std::string_view column) {
    const auto found = std::ranges::find(record.counters, column, &ProgressRecord::Counter::column);
    if (found != record.counters.end()) return found->value;
    return record.counters.emplace_back(ProgressRecord::Counter{std::string(column)}).value;
}

/// Rows are not stored in blocks, so the blocks that are done are estimated from the rows.
void count_from_job(const JobRecord& job, std::uint64_t blocks, ProgressRecord& record) {
    const auto set = [&](std::string_view column, std::uint64_t value) {
        progress_counter(record, column) = static_cast<std::int64_t>(value);
    };
    const double share =
        job.total == 0 ? 0 : static_cast<double>(job.done) / static_cast<double>(job.total);
    const auto blocks_done = static_cast<std::uint64_t>(share * static_cast<double>(blocks));
    if (record.view == ProgressView::kAnalyze) {
        set("sample_blks_total", blocks);
        set("sample_blks_scanned", blocks_done);
    } else if (record.view == ProgressView::kCluster) {
        set("heap_blks_total", blocks);
        set("heap_blks_scanned", blocks_done);
        set("heap_tuples_scanned", job.done);
        set("heap_tuples_written", job.done);
    } else if (record.view == ProgressView::kCopy) {
        set("tuples_processed", job.done);
    } else if (record.view == ProgressView::kCreateIndex) {
        set("blocks_total", blocks);
        set("blocks_done", blocks_done);
        set("tuples_total", job.total);
        set("tuples_done", job.done);
    }
}

}  // namespace

CommandProgress::CommandProgress(ProgressView view, std::string_view command, Oid relation,
                                 std::string_view phase, StatementContext& context)
    : record_{view,
              context.transaction().session().process_id(),
              context.database(),
              context.session_role(),
              relation,
              context.database_name(),
              std::string(command),
              std::string(phase),
              {}} {
    RunningCommands& commands = running_commands();
    const std::lock_guard lock(commands.mutex);
    if (std::ranges::none_of(commands.all, [&](const CommandProgress* other) {
            return other->record_.process_id == record_.process_id && other->record_.view == view;
        }))
        commands.all.push_back(this);
}

CommandProgress::~CommandProgress() {
    const std::lock_guard lock(running_commands().mutex);
    std::erase(running_commands().all, this);
}

void CommandProgress::set_phase(std::string_view phase) {
    const std::lock_guard lock(running_commands().mutex);
    record_.phase = phase;
}

void CommandProgress::set(std::string_view column, std::uint64_t value) {
    const std::lock_guard lock(running_commands().mutex);
    progress_counter(record_, column) = static_cast<std::int64_t>(value);
}

void CommandProgress::add(std::string_view column, std::uint64_t amount) {
    const std::lock_guard lock(running_commands().mutex);
    progress_counter(record_, column) += static_cast<std::int64_t>(amount);
}

void CommandProgress::follow(const Job& job) {
    const std::uint64_t number = job.record().number;
    const std::lock_guard lock(running_commands().mutex);
    job_ = number;
}

void CommandProgress::follow(const Job& job, const RelationDescriptor& table,
                             StatementContext& context) {
    const std::int32_t process_id = context.transaction().session().process_id();
    const std::uint64_t number = job.record().number;
    const std::uint64_t blocks = table_blocks(table, context);
    RunningCommands& commands = running_commands();
    const std::lock_guard lock(commands.mutex);
    for (auto each = commands.all.rbegin(); each != commands.all.rend(); ++each) {
        const ProgressRecord& record = (*each)->record_;
        // A trigger of a COPY may run other commands.
        if (record.process_id != process_id || record.view == ProgressView::kCopy) continue;
        (*each)->job_ = number;
        (*each)->blocks_ = blocks;
        return;
    }
}

void CommandProgress::add_to(ProgressView view, std::string_view column, std::uint64_t amount,
                             StatementContext& context) {
    const std::int32_t process_id = context.transaction().session().process_id();
    const std::lock_guard lock(running_commands().mutex);
    for (CommandProgress* each : running_commands().all)
        if (each->record_.process_id == process_id && each->record_.view == view)
            progress_counter(each->record_, column) += static_cast<std::int64_t>(amount);
}

std::vector<ProgressRecord> CommandProgress::list() {
    const std::vector<JobRecord> all_jobs = jobs().list();
    std::vector<ProgressRecord> records;
    const std::lock_guard lock(running_commands().mutex);
    for (const CommandProgress* each : running_commands().all) {
        ProgressRecord& record = records.emplace_back(each->record_);
        const auto job = std::ranges::find(all_jobs, each->job_, &JobRecord::number);
        if (job != all_jobs.end()) count_from_job(*job, each->blocks_, record);
    }
    return records;
}

}  // namespace aerolith
