#include "copy/copy_parts.h"

#include "ddl/bulk/gather_rows.h"
#include "executor/parallel/pipeline.h"
#include "planner/physical/division.h"

namespace aerolith {
namespace {

constexpr double kStoredBytesOfPart = 1 << 20, kMaxCopyParts = 4096;

}  // namespace

Result<bool> copy_to_in_parallel(const PhysicalNode& plan, StatementContext& session,
                                 ExecContext& context, CopyWriter& writer, Job& job) {
    const PhysicalNode& rows = plan.kind == PlanKind::kGather ? plan.child() : plan;
    const PhysicalNode* source = rows.pipeline_source();
    if (!writer.can_encode_in_parallel() || !source || source->kind != PlanKind::kScan)
        return false;
    const RelationDescriptor& table = *static_cast<const PhysicalScan*>(source)->table;
    const WorkerGroup worker_group = maintenance_workers(table, session);
    if (worker_group.threads < 2) return false;
    const std::size_t ahead = 2 * worker_group.threads;
    // A range whose output exceeds this limit is redone by the caller, which streams it.
    const auto max_bytes =
        static_cast<std::size_t>(number_setting(context.eval, "maintenance_work_mem")) / ahead;
    std::vector<EncodedCopyRows> printed;
    while (printed.size() < ahead) printed.push_back(writer.new_encoded_rows(max_bytes));

    const Parallelism division{.workers = static_cast<int>(worker_group.threads) - 1};
    ParallelSpec divided{rows, division, rows};
    divided.min_parts = static_cast<std::size_t>(
        std::min(session.planned_bytes(table) / kStoredBytesOfPart, kMaxCopyParts));
    ParallelPipeline pipeline(divided, context);
    context.node.workers = worker_group.pool;
    if (!TRY(pipeline.prepare())) return false;
    // The caller always processes the first range, which begins the stream.
    for (const auto& worker : pipeline.workers())
        worker->work = [&, &worker = *worker](std::size_t part) {
            printed[part % ahead].clear();
            return part == 0 ? Status() : worker.run(part, printed[part % ahead]);
        };
    ParallelPipeline::Worker caller(pipeline, nullptr);
    Status sent;
    const auto send = [&](std::size_t part) -> Status {
        const std::uint64_t before = writer.rows();
        if (!TRY(writer.send_if_complete(printed[part % ahead]))) TRY(caller.run(part, writer));
        job.advance(writer.rows() - before);
        return {};
    };
    // A worker's failure also stops the caller's scan, so report the worker's error first.
    TRY(pipeline.run(ahead, [&](std::size_t part) { return (sent = send(part)).ok(); }));
    TRY(std::move(sent));
    return true;
}

}  // namespace aerolith
