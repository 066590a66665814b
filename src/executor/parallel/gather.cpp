#include "executor/operators/operators.h"
#include "executor/parallel/pipeline.h"
#include "executor/spill/row_spool.h"

namespace aerolith {
namespace {

class GatherOperator final : public Operator {
  public:
    /// EXPLAIN ANALYZE shows the workers at `node`, whose rows `input` produces.
    GatherOperator(const PhysicalNode& node, const PhysicalNode& input, Parallelism division,
                   std::uint64_t row_bound, std::function<OperatorPtr()> make_serial,
                   ExecContext& context)
        : node_(node),
          input_(input),
          division_(division),
          bound_(row_bound > 0 ? row_bound : UINT64_MAX),
          make_serial_(std::move(make_serial)),
          context_(context) {}

    Status run(PushTarget& target) override {
        ParallelPipeline pipeline({input_, division_, input_, bound_}, context_);
        const bool parallel = TRY(pipeline.prepare()) && TRY(gather(pipeline, target));
        if (!parallel) TRY(make_serial_()->run(target));
        if (context_.worker.statistics) {
            context_.note(node_, parallel ? pipeline.report()
                                          : std::vector<std::string>{"Workers Launched: 0"});
        }
        return {};
    }

  private:
    /// Buffers each part's rows in a spool, so that parts are pushed in order. Returns false, without having pushed a row,
    /// if the plan must run serially.
    Result<bool> gather(ParallelPipeline& pipeline, PushTarget& target) {
        const std::size_t ahead =
            pipeline.is_pushed_down() ? pipeline.parts() : 4 * pipeline.workers().size();
        std::vector<std::unique_ptr<RowSpool>> rows(pipeline.parts());
        for (auto& worker : pipeline.workers()) {
            worker->work = [&, worker = worker.get()](std::size_t part) -> Status {
                rows[part] = std::make_unique<RowSpool>(
                    node_.types, context_.temp,
                    std::max<std::size_t>(context_.settings.work_mem_bytes / ahead, 1 << 16));
                BoundedSpoolTarget spool(*rows[part], bound_);
                TRY(worker->run(part, spool));
                return rows[part]->finish();
            };
        }
        const auto push = [&](std::size_t part) -> Result<bool> {
            std::unique_ptr<RowSpool> ready = std::move(rows[part]);
            return ready->read(target, context_.eval);
        };
        if (!pipeline.is_pushed_down()) {
            TRY(pipeline.run(ahead, push));
            return true;
        }
        Status status = pipeline.run(ahead, [](std::size_t) -> Result<bool> { return true; });
        // The target may not need the row that has failed.
        if (!status.ok() && !ends_statement(status.error())) return false;
        TRY(std::move(status));
        for (std::size_t part = 0; part < rows.size() && TRY(push(part));) ++part;
        return true;
    }

    const PhysicalNode& node_;
    const PhysicalNode& input_;
    const Parallelism division_;
    const std::uint64_t bound_;
    const std::function<OperatorPtr()> make_serial_;
    ExecContext& context_;
};

}  // namespace

OperatorPtr make_gather(const PhysicalGather& node, ExecContext& context) {
    return std::make_unique<GatherOperator>(
        node, node.child(), node.division, node.row_bound,
        [&] { return make_operator_tree(node.child(), context); }, context);
}

OperatorPtr make_pushed_down_scan(const PhysicalScan& node, std::function<OperatorPtr()> make_local,
                                  ExecContext& context) {
    return std::make_unique<GatherOperator>(node, node, Parallelism{.is_pushed_down = true}, 0,
                                            std::move(make_local), context);
}

}  // namespace aerolith
