#include "executor/parallel/pipeline.h"

#include "common/metered.h"
#include "executor/distributed/fragment_service.h"
#include "executor/distributed/rows_codec.h"
#include "executor/expression/evaluator.h"
#include "executor/joins/hash_join.h"
#include "executor/parallel/fragment_reads.h"
#include "executor/parallel/morsels.h"
#include "executor/parallel/partitioned_sides.h"
#include "executor/parallel/worker_group.h"
#include "planner/fragment/fragment.h"
#include "planner/physical/parallel.h"
#include "runtime/fiber.h"
#include "runtime/pacing.h"
#include "txn/rows/row_locator.h"

namespace aerolith {
namespace {

/// Enough parts that the workers finish at about the same time.
constexpr std::size_t kPartsPerWorker = 16;

/// Distributed queries use fewer parts, because each is a request that costs both nodes about half a millisecond. A part
/// is sized at several times that cost, unless its buffered rows would then be large.
std::size_t shared_parts(const PhysicalNode& fragment, std::size_t threads) {
    constexpr double kMaxPerThread = 6, kCostPerPart = 20'000, kBytesPerPart = 256 << 10;
    const double buffered =
        fragment.kind == PlanKind::kAggregate ? 0 : fragment.rows * row_bytes(fragment.types);
    const double parts = std::max(fragment.cost / kCostPerPart, buffered / kBytesPerPart);
    const double per_thread = std::clamp(parts / static_cast<double>(threads), 1.0, kMaxPerThread);
    return static_cast<std::size_t>(per_thread) * threads;
}

/// Serializes the rows of a hash table for other nodes.
std::string shipped_rows(const RowStore& rows) {
    std::string out;
    for (std::size_t from = 0; from < rows.size(); from += kVectorSize) {
        auto some = std::make_shared<Selection>(std::min(kVectorSize, rows.size() - from));
        for (std::size_t i = 0; i < some->size(); ++i)
            (*some)[i] = static_cast<std::uint32_t>(from + i);
        append_chunk(rows.chunk_of(some), out);
    }
    return out;
}

/// Returns SIZE_MAX if a table has spilled.
std::size_t table_bytes(const std::vector<std::unique_ptr<SharedHashJoin>>& builds) {
    std::size_t bytes = 0;
    for (const std::unique_ptr<SharedHashJoin>& build : builds) {
        if (build->spilled() > 0) return SIZE_MAX;
        bytes += build->table().bytes();
    }
    return bytes;
}

/// The checks can run queries, so they run only once, before the statement has any worker.
Result<bool> needs_session(ExecContext& context) {
    StatementState& statement = context.statement;
    for (const auto check : statement.session_checks)
        if (!statement.needs_session) statement.needs_session = TRY(check(context.eval));
    statement.session_checks.clear();
    return statement.needs_session;
}

}  // namespace

bool ends_statement(const Error& error) {
    const std::string_view code = sqlstate_code(error.state());
    return code.starts_with("40") || code.starts_with("57");
}

ParallelPipeline::ParallelPipeline(const ParallelSpec& divided, ExecContext& context)
    : divided_(divided), context_(context), outer_filters_(context.worker.filters) {
    scope_.source = divided.pipeline.pipeline_source();
}

ParallelPipeline::~ParallelPipeline() {
    stop();
    drain();
}

Result<bool> ParallelPipeline::prepare() {
    if (context_.worker.scope || TRY(needs_session(context_))) return false;
    const Parallelism& division = divided_.division;
    // Where threads must not run ahead, an aggregation or a sort can still run at the rows.
    const bool consumes_all =
        divided_.fragment.kind == PlanKind::kAggregate || divided_.fragment.kind == PlanKind::kSort;
    is_pushed_down_ =
        division.is_pushed_down || (!context_.node.workers && division.nodes > 0 && consumes_all);
    broadcast_ = find_broadcast_joins(divided_.pipeline, scope_);
    if (!TRY(is_pushed_down_ ? push_down() : spread())) return false;
    for (const std::unique_ptr<Worker>& worker : workers_) idle_.push_back(worker.get());
    for (std::size_t part = 0; part < parts_.size(); ++part) queued_.insert(part);
    return true;
}

Result<bool> ParallelPipeline::push_down() {
    constexpr std::size_t kMaxRunsPerNode = 8;
    if (!context_.node.cluster || !context_.node.fragments || !context_.session.use ||
        scope_.source->kind != PlanKind::kScan)
        return false;
    pool_ = &context_.node.fragments->workers();
    TRY(divide_scans(1));
    const std::vector<RaftNode> helpers = context_.node.cluster->scan_helpers();
    const RowLocator locator(context_.transaction.committed_rows());
    std::map<RaftNode, std::vector<std::size_t>> parts_at;
    for (std::size_t part = 0; part < spans_.size(); ++part) {
        // Another member would first have to ask the leader for a read index.
        const RowLocator::Range range = locator.first_range(spans_[part]);
        if (!range.is_local && std::ranges::count(helpers, range.leader) > 0)
            parts_at[range.leader].push_back(part);
    }
    // A serial scan reads the short ranges of a list in one request.
    const bool is_list = static_cast<const PhysicalScan*>(scope_.source)->range.arrays != 0;
    if (parts_at.empty() || (is_list && spans_.size() > kMaxRunsPerNode) || !TRY(build_joins()))
        return false;
    const auto nodes = std::views::keys(parts_at);
    TRY(create_remote_fragments({nodes.begin(), nodes.end()}));
    if (remotes_.empty()) return false;
    parts_ = std::vector<Part>(spans_.size());
    for (Part& part : parts_) part.replicas = {nullptr};
    workers_.push_back(std::make_unique<Worker>(*this, nullptr));
    for (const std::unique_ptr<RemoteFragment>& remote : remotes_) {
        const std::vector<std::size_t>& parts = parts_at.at(remote->node());
        for (const std::size_t part : parts) parts_[part].replicas = {remote.get()};
        for (std::size_t i = 0; i < std::min(parts.size(), kMaxRunsPerNode); ++i)
            workers_.push_back(std::make_unique<Worker>(*this, remote.get()));
    }
    return true;
}

Result<bool> ParallelPipeline::spread() {
    if (!(pool_ = context_.node.workers)) return false;
    const std::vector<RaftNode> nodes = divided_.division.nodes > 0 && context_.node.cluster
                                            ? context_.node.cluster->scan_helpers()
                                            : std::vector<RaftNode>();
    const auto threads = static_cast<std::size_t>(divided_.division.workers) + 1;
    const std::size_t wanted = nodes.empty()
                                   ? kPartsPerWorker * threads
                                   : shared_parts(divided_.fragment, threads * (1 + nodes.size()));
    if (threads == 1 && nodes.empty()) return false;
    if (scope_.source->kind == PlanKind::kScan) {
        TRY(divide_scans(std::max(wanted, divided_.min_parts)));
        if (spans_.size() < 2) return false;
    }
    if (!TRY(build_joins())) return false;
    const auto* scan = dynamic_cast<const PhysicalScan*>(scope_.source);
    // Local threads would fetch whole rows.
    if (scan && scan->is_pushed_down_alone && !nodes.empty() &&
        table_bytes(builds_) > kMaxShippedBytes)
        return false;
    parts_ = std::vector<Part>(spans_.size());
    for (std::size_t i = 0; i < std::min(threads, spans_.size()); ++i)
        workers_.push_back(std::make_unique<Worker>(*this, nullptr));
    TRY(create_remote_fragments(nodes));
    // Keep two requests in flight per remote thread to hide the round trip. Not if each request needs a hash table.
    const std::size_t asked_at_once =
        sides_ || !scope_.colocated.empty() ? std::max<std::size_t>(threads, 2) : 2 * threads;
    for (std::size_t i = 0; i < asked_at_once; ++i) {
        for (const std::unique_ptr<RemoteFragment>& remote : remotes_)
            workers_.push_back(std::make_unique<Worker>(*this, remote.get()));
    }
    find_replicas();
    return true;
}

Status ParallelPipeline::divide_scans(std::size_t wanted) {
    const auto& scan = static_cast<const PhysicalScan&>(*scope_.source);
    // In an index search each part costs seeks, however few of its rows match.
    constexpr double kSearchedRowsPerPart = 6000;
    if (scan.search)
        wanted = std::clamp(static_cast<std::size_t>(scan.scanned_rows / kSearchedRowsPerPart),
                            wanted / 4, wanted);
    spans_ = TRY(scope_.colocated.empty() ? divide_scan(scan, wanted, context_)
                                          : divide_by_slots(scope_, wanted, context_));
    return {};
}

// A serial run raises the error of a constant only if a row needs it, and sees the settings that each row changes.
Result<bool> ParallelPipeline::evaluate_constants() {
    for (const Expr* expr : find_runtime_constants(divided_.fragment)) {
        if (context_.statement.in_turn) return false;
        Result<Value> value = evaluate_scalar(*expr, context_);
        if (!value.ok() && ends_statement(value.error())) return value.take_error();
        if (!value.ok()) return false;
        value->set_type(expr->type);
        scope_.constants.emplace(expr, std::move(*value));
    }
    return true;
}

Result<bool> ParallelPipeline::build_joins() {
    if (!TRY(evaluate_constants())) return false;
    const WorkerGroup threads{context_.node.workers,
                              static_cast<std::size_t>(divided_.division.workers) + 1,
                              context_.session.use};
    for (const PhysicalHashJoin* join : broadcast_) {
        builds_.push_back(TRY(
            SharedHashJoin::build(*join, context_, std::bind_front(&WorkerGroup::run, threads))));
        // The rows of a spilled partition are from all hash slots, so a colocated join could not match them.
        if (builds_.back()->spilled() > 0 && (is_pushed_down_ || !scope_.colocated.empty()))
            return false;
        scope_.joins[join] = builds_.back().get();
    }
    if (scope_.source->kind == PlanKind::kHashJoin) {
        sides_ = std::make_unique<PartitionedSides>(
            static_cast<const PhysicalHashJoin&>(*scope_.source), divided_.division, context_);
        TRY(sides_->run());
        scope_.partitions = sides_.get();
        spans_.resize(Partitions::kCount);
    }
    // The lowest join comes first, because its rows reach the others.
    for (auto build = builds_.rbegin(); build != builds_.rend(); ++build) {
        if ((*build)->spilled() == 0) continue;
        barriers_.push_back(spans_.size());
        (*build)->number_work_units(spans_.size());
        spans_.resize(spans_.size() + (*build)->spilled());
    }
    return true;
}

Status ParallelPipeline::create_remote_fragments(const std::vector<RaftNode>& nodes) {
    const std::size_t bytes = table_bytes(builds_);
    if (nodes.empty() || bytes > kMaxShippedBytes) return {};
    std::optional<std::string> view = TRY(export_view(scope_, context_));
    if (!view) return {};
    std::vector<std::string> shipped;
    shipped.reserve(builds_.size());
    for (const std::unique_ptr<SharedHashJoin>& build : builds_)
        shipped.push_back(shipped_rows(build->table().rows()));
    order_ = encode_fragment(
        {divided_.number, divided_.fragment, scope_.constants, std::move(*view), divided_.bound,
         std::move(shipped), export_filters(scope_, nodes.size(), outer_filters_),
         sides_ ? sides_->places() : std::vector<ExchangeSide>(), divided_.filtering},
        context_);
    constexpr std::size_t kMaxRepeatedBytes = 64u << 10;
    std::size_t repeated = bytes + order_.request.view.size();
    for (const SentFilter& sent : order_.request.filters) repeated += sent.filter.size();
    const bool is_short =
        is_pushed_down_ && !context_.session.trace && repeated <= kMaxRepeatedBytes;
    for (RaftNode node : nodes)
        remotes_.push_back(std::make_unique<RemoteFragment>(order_, node, is_short, context_));
    return {};
}

void ParallelPipeline::find_replicas() {
    if (remotes_.empty() || sides_) return;
    const RowLocator locator(context_.transaction.committed_rows());
    for (std::size_t part = 0; part < parts_.size(); ++part) {
        std::vector<const RemoteFragment*>& replicas = parts_[part].replicas;
        const RowLocator::Range range = locator.first_range(spans_[part]);
        if (range.is_local) replicas.push_back(nullptr);
        for (const std::unique_ptr<RemoteFragment>& remote : remotes_)
            if (range.is_at(remote->node())) replicas.push_back(remote.get());
    }
}

/// REQUIRES: the mutex is held.
void ParallelPipeline::start_parts(std::size_t limit) {
    for (auto next = queued_.begin(); next != queued_.end() && *next < limit && !idle_.empty() &&
                                      !stop_.load(std::memory_order_relaxed);) {
        const std::size_t part = *next++;
        Worker* worker = take_idle(part);
        if (!worker) continue;
        queued_.erase(part);
        start_part(*worker, part);
        ++running_;  // not before, because a start that runs out of memory must not be awaited
    }
}

/// A worker of a node that is not lost is idle or running, so a part never waits in vain. REQUIRES: the mutex is held.
ParallelPipeline::Worker* ParallelPipeline::take_idle(std::size_t part) {
    std::vector<const RemoteFragment*>& replicas = parts_[part].replicas;
    std::erase_if(replicas, [](const RemoteFragment* remote) { return remote && remote->lost(); });
    const auto chosen = std::find_if(idle_.rbegin(), idle_.rend(), [&](const Worker* worker) {
        return replicas.empty() || std::ranges::count(replicas, worker->remote) > 0;
    });
    if (chosen == idle_.rend()) return nullptr;
    Worker* worker = *chosen;
    idle_.erase(std::prev(chosen.base()));
    return worker;
}

/// Work that waits for another node runs on a fiber.
void ParallelPipeline::start_part(Worker& worker, std::size_t part) {
    auto body = [this, &worker, part] { run_part(worker, part); };
    if (worker.remote || sides_ || is_pushed_down_)
        Fiber::start(*pool_, std::move(body));
    else
        pool_->post(std::move(body));
}

void ParallelPipeline::run_part(Worker& worker, std::size_t part) {
    Status status = metered(*context_.session.use, [&] { return worker.work(part); });
    std::lock_guard lock(mutex_);
    const bool lost = !status.ok() && worker.remote && worker.remote->lost() && !worker.passes_rows;
    if (lost && !stop_.load(std::memory_order_relaxed)) {
        queued_.insert(part);
        ++worker.counted.given_up;
    } else {
        if (!status.ok()) parts_[part].stopped = stop_.exchange(true, std::memory_order_relaxed);
        parts_[part].status = std::move(status);
        parts_[part].finished = true;
        idle_.push_back(&worker);
    }
    --running_;
    if (waiting_) std::exchange(waiting_, nullptr)->set();
}

void ParallelPipeline::stop() {
    stop_.store(true, std::memory_order_relaxed);
    for (const std::unique_ptr<RemoteFragment>& remote : remotes_) remote->stop();
}

/// Waits until no worker is running.
void ParallelPipeline::drain() {
    for (;;) {
        Event event;
        {
            std::lock_guard lock(mutex_);
            if (running_ == 0) return;
            waiting_ = &event;
        }
        wait_uninterrupted(event);
    }
}

Status ParallelPipeline::run(std::size_t ahead,
                             const std::function<Result<bool>(std::size_t part)>& done) {
    // The workers use the caller's variables, which an exception destroys before it reaches our destructor.
    struct Unwinding {
        ParallelPipeline* pipeline;
        ~Unwinding() {
            if (!pipeline) return;
            pipeline->stop();
            pipeline->drain();
        }
    } unwinding{this};
    Status status = run_parts(ahead, done);
    unwinding.pipeline = nullptr;
    // A successful exchange leaves its fragments open, because its rows stay on the other nodes.
    const bool keeps = divided_.fragment.kind == PlanKind::kExchange;
    if (!keeps || !status.ok() || stop_.load(std::memory_order_relaxed)) stop();
    drain();
    TRY(std::move(status));
    TRY(context_.eval.check_interrupts());
    return first_error();
}

Status ParallelPipeline::run_parts(std::size_t ahead,
                                   const std::function<Result<bool>(std::size_t part)>& done) {
    for (std::size_t part = 0; part < parts_.size(); ++part) {
        const auto barrier = std::ranges::upper_bound(barriers_, part);
        const std::size_t end = barrier == barriers_.end() ? parts_.size() : *barrier;
        for (;;) {
            Event event;
            {
                std::lock_guard lock(mutex_);
                start_parts(part + std::min(ahead, end - part));
                if (parts_[part].finished || stop_.load(std::memory_order_relaxed)) break;
                waiting_ = &event;
            }
            wait_uninterrupted(event);
        }
        if (stop_.load(std::memory_order_relaxed)) break;
        if (!TRY(done(part))) break;
        TRY(admit_long_statement());
    }
    return {};
}

/// Returns the original failure. Errors of parts that were stopped, because of it or because no more rows are needed,
/// are ignored.
Status ParallelPipeline::first_error() {
    for (Part& part : parts_) {
        if (!part.status.ok() && !part.stopped) return std::move(part.status);
    }
    return {};
}

}  // namespace aerolith
