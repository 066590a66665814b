#include "storage/segments/segment_job.h"

#include "storage/encoding/fields.h"

namespace aerolith {
namespace {

constexpr const char* kBuildPrefix = "build-";
/// Suffix of an empty marker file next to the plan.
constexpr const char* kPausedSuffix = ".paused";

struct StoredPlan {
    std::string program;
    JobRecord record;
    KeySpan table, span;
    std::vector<RowShape::Column> columns;
    ColumnMask wanted;

    void fields(auto& archive) {
        archive(program, record, table.start, table.end, span.start, span.end, columns,
                wanted.bits);
    }
};

}  // namespace

SegmentJob::SegmentJob(Job job, Plan plan, const SegmentOptions& options, Wake wake)
    : job_(std::move(job)),
      plan_(std::move(plan)),
      disk_(options.disk_bytes > 0 ? options.disk : nullptr),
      path_(fmt::format("{}/{}{}", options.directory, kBuildPrefix, job_.record().number)),
      program_(options.program) {
    job_.set_state_listener(
        [disk = disk_, mark = path_ + kPausedSuffix, wake = std::move(wake)](JobState state) {
            if (disk && state == JobState::kPaused) (void)disk->open(mark, OpenMode::kCreate);
            if (disk && state == JobState::kRunning) (void)disk->remove(mark);
            wake();
        });
}

std::unique_ptr<SegmentJob> SegmentJob::begin(Plan plan, const SegmentOptions& options, Wake wake) {
    Job job = jobs().begin("segment build", plan.request.name);
    return std::make_unique<SegmentJob>(std::move(job), std::move(plan), options, std::move(wake));
}

Status SegmentJob::store_plan() {
    return disk_->replace_file(
        path_, encode_fields(StoredPlan{program_, job_.record(), plan_.request.table, plan_.span,
                                        plan_.request.shape->columns(), plan_.request.columns}));
}

bool SegmentJob::owns_file(std::string_view name) {
    return name.starts_with(kBuildPrefix);
}

Result<std::unique_ptr<SegmentJob>> SegmentJob::resume(const std::string& path,
                                                       const SegmentOptions& options, Wake wake) {
    StoredPlan stored = TRY(decode_fields<StoredPlan>(TRY(options.disk->read_file(path))));
    if (stored.program != options.program || jobs().is_running(stored.record.number))
        return Error(
            SqlState::kObjectNotInPrerequisiteState,
            "cannot resume segment build: it is running, or from a different server binary");
    const bool is_paused = TRY(options.disk->exists(path + kPausedSuffix));
    stored.record.state = is_paused ? JobState::kPaused : JobState::kRunning;
    Plan plan{{.table = stored.table,
               .shape = std::make_shared<const RowShape>(stored.columns),
               .columns = stored.wanted,
               .name = stored.record.target},
              stored.span};
    return std::make_unique<SegmentJob>(jobs().resume(stored.record), std::move(plan), options,
                                        std::move(wake));
}

Result<std::vector<std::unique_ptr<SegmentJob>>> SegmentJob::resume_all(
    const SegmentOptions& options, const Wake& wake) {
    std::vector<std::unique_ptr<SegmentJob>> resumed;
    for (const std::string& name : TRY(options.disk->list(options.directory))) {
        const std::string path = options.directory + "/" + name;
        if (!owns_file(name) || (!resumed.empty() && path == resumed.back()->path_ + kPausedSuffix))
            continue;
        if (options.uses_files()) {
            if (auto job = resume(path, options, wake); job.ok()) {
                resumed.push_back(std::move(*job));
                continue;
            }
        }
        TRY(options.disk->remove(path));
    }
    return resumed;
}

void SegmentJob::advance(const Segment& built, const KeySpan& wanted, OrderedStore& rows) {
    plan_.span = {std::min(plan_.span.start, wanted.start), std::max(plan_.span.end, wanted.end)};
    plan_.request.columns.add(built.built);
    rows_ += built.rows();
    bytes_ += rows.approximate_bytes(Family::kRows, built.span.start, built.span.end);
    const std::uint64_t left =
        built.span.end < plan_.span.end
            ? rows.approximate_bytes(Family::kRows, built.span.end, plan_.span.end)
            : 0;
    const double more = static_cast<double>(left) / static_cast<double>(bytes_ + 1);
    job_.progress(rows_, static_cast<std::uint64_t>(static_cast<double>(rows_) * (1 + more)));
    if (disk_) (void)store_plan();
}

void SegmentJob::finish() {
    if (disk_)
        for (const std::string& path : {path_, path_ + kPausedSuffix}) (void)disk_->remove(path);
    if (const JobRecord record = job_.record(); record.state == JobState::kCancelling)
        return job_.finish(error(SqlState::kQueryCanceled, "job {} was cancelled", record.number));
    job_.progress(rows_, rows_);
    job_.finish();
}

}  // namespace aerolith
