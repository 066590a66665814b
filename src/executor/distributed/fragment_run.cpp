#include "executor/distributed/fragment_run.h"

#include "executor/aggregate/partial_aggregate.h"
#include "executor/distributed/rows_codec.h"
#include "executor/filters/runtime_filter.h"
#include "executor/joins/hash_join.h"
#include "executor/parallel/fragment_reads.h"
#include "executor/parallel/morsels.h"
#include "executor/parallel/restricted_eval.h"
#include "planner/fragment/fragment.h"
#include "planner/logical/comparisons.h"
#include "planner/physical/parallel.h"
#include "runtime/failpoint.h"
#include "runtime/fiber.h"
#include "runtime/pacing.h"
#include "types/datetime/epoch.h"
#include "types/datetime/zone.h"
#include "types/text/database_encoding.h"

namespace aerolith {
namespace {

Error invalid_fragment() {
    return Error(SqlState::kProtocolViolation,
                 "received an invalid plan fragment from another node");
}

FormatSettings format_of(const OpenFragment& request) {
    FormatSettings format = request.format.settings;
    if (request.format.has_named_zone) {
        // Resolve the name as the TimeZone setting does, where UTC and CET are zones, not abbreviations.
        const std::optional<Zone> zone = find_setting_zone(format.time_zone_name);
        if (zone) format.time_zone = zone->named;
    }
    return format;
}

bool is_valid(const OpenFragment& request) {
    const FormatSettings& format = request.format.settings;
    return format.date_style <= DateStyle::kGerman && format.date_order <= DateOrder::kYmd &&
           format.interval_style <= IntervalStyle::kIso8601 &&
           format.bytea_output <= ByteaOutput::kEscape && format.extra_float_digits >= -15 &&
           format.extra_float_digits <= 3 && format.abbreviations <= AbbreviationSet::kIndia &&
           request.filter_bytes <= KeyFilter::kMaxBytes;
}

/// Visits the plan in pre-order.
void each_node(const PhysicalNode& node, const std::function<void(const PhysicalNode&)>& visit) {
    visit(node);
    for (const PhysicalPtr& child : node.children) each_node(*child, visit);
}

const PhysicalNode& pipeline_of(const PhysicalNode& plan) {
    const bool on_top = plan.kind == PlanKind::kAggregate || plan.kind == PlanKind::kSort ||
                        plan.kind == PlanKind::kExchange;
    // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): the plan owns the argument
    return on_top ? plan.child() : plan;
}

}  // namespace

class FragmentRun::Eval final : public RestrictedEval {
  public:
    Eval(const FragmentRun& run, CancelToken& call, const CancelToken& closing)
        : call_(call), closing_(closing) {
        format_ = &run.format_;
        set_database_encoding(run.catalog_->encoding());
        statement_time_ = run.request_.statement_time;
    }
    std::int64_t clock_time() override { return system_clock().wall_micros() - kUnixMicrosAt2000; }
    Status check_interrupts() override {
        TRY(pace_statement(nullptr));
        TRY(call_.check());
        return closing_.check();
    }

  private:
    CancelToken& call_;
    const CancelToken& closing_;
};

/// The rows of one part, to be fetched page by page.
struct FragmentRun::Part {
    Part(const std::vector<Type>& types, TempSpace& temp, std::size_t memory)
        : rows(types, temp, memory) {}
    RowSpool rows;
    std::size_t next_page = 0;
    std::uint64_t kept = 0;  // rows kept by an exchange
    std::vector<NodeMeasurement> measurements;
};

FragmentRun::FragmentRun(RaftNode owner, OpenFragment request, FragmentHost& host,
                         FragmentService& service)
    : owner_(owner),
      request_(std::move(request)),
      host_(host),
      service_(service),
      format_(format_of(request_)),
      temp_(host.temp),
      exchange_rows_(std::make_shared<ExchangeRows>(request_.filter_bytes)) {
    temp_.set_limit(request_.temp_file_limit);
    slot_ = host_.transactions.attach_session(request_.process_id);
}

FragmentRun::~FragmentRun() = default;

Result<std::shared_ptr<FragmentRun>> FragmentRun::create(RaftNode owner, OpenFragment request,
                                                         FragmentHost& host,
                                                         FragmentService& service) {
    if (!is_valid(request)) return invalid_fragment();
    std::shared_ptr<FragmentRun> run(new FragmentRun(owner, std::move(request), host, service));
    if (run->request_.format.has_named_zone && !run->format_.time_zone) return invalid_fragment();
    return run;
}

void FragmentRun::cancel() {
    closing_.cancel(CancelReason::kUserRequest);
    slot_->cancel().cancel(CancelReason::kUserRequest);
}

Status FragmentRun::prepare(CancelToken& cancel) {
    transaction_ = host_.transactions.begin(*slot_, {.read_only = true});
    snapshot_ = TRY(transaction_->import_view(request_.view));
    TRY(decode(cancel));
    if (plan_->kind == PlanKind::kAggregate)
        types_ = partial_types(static_cast<const PhysicalAggregate&>(*plan_));
    else
        types_ = plan_->types;
    filtering_ = {TRY(KeyFilter::decode(request_.partners)), request_.filter_bytes};
    TRY(find_source());
    Eval eval(*this, cancel, closing_);
    std::unique_ptr<ExecContext> context = make_context(eval);
    TRY(build_joins(pipeline_of(*plan_), *context));
    TRY(import_filters(*context));
    filters_ = context->worker.filters;
    return {};
}

Status FragmentRun::import_filters(ExecContext& context) {
    const std::vector<const PhysicalScan*> scans = divided_scans(scope_);
    for (const SentFilter& sent : std::exchange(request_.filters, {})) {
        const PhysicalScan* scan = sent.scan < scans.size() ? scans[sent.scan] : nullptr;
        if (!scan || sent.slot >= scan->types.size() ||
            !compare_as_integers(scan->types[sent.slot].oid, scan->types[sent.slot].oid))
            return invalid_fragment();
        imported_filters_.push_back(
            std::make_shared<const RuntimeFilter>(TRY(RuntimeFilter::decode(sent.filter))));
        context.worker.filters.push_back({scan, sent.slot, imported_filters_.back()});
    }
    return {};
}

Status FragmentRun::find_source() {
    scope_.source = pipeline_of(*plan_).pipeline_source();
    if (!scope_.source) return invalid_fragment();
    if (scope_.source->kind != PlanKind::kHashJoin) return {};
    if (request_.sides.size() != 2) return invalid_fragment();
    partitions_ =
        std::make_unique<RemotePartitions>(owner_, *scope_.source, std::move(request_.sides));
    scope_.partitions = partitions_.get();
    return {};
}

/// Rejects the plan if a table definition differs from the coordinator's. The coordinator then runs without this node.
Status FragmentRun::decode(CancelToken& cancel) {
    TRY(cancel.check());
    catalog_ = TRY(host_.catalog(request_.database));
    parameters_ = TRY(decode_values(request_.parameters));
    const auto find_table = [&](Oid oid, std::uint64_t digest) -> Result<RelationPtr> {
        RelationPtr relation = catalog_->relation(oid);
        if (relation && relation_digest(*relation) == digest) return relation;
        return Error(SqlState::kProtocolViolation,
                     "cannot run plan fragment: a table definition differs between nodes");
    };
    plan_ = TRY(decode_plan(request_.plan, find_table, catalog_.get()));
    if (encode_plan(*plan_) != request_.plan) return invalid_fragment();
    request_.plan.clear();
    if (plan_->kind == PlanKind::kSort && request_.row_bound < INT64_MAX) {
        static_cast<PhysicalSort&>(*plan_).limit =
            make_constant(Value::int8(static_cast<std::int64_t>(request_.row_bound)));
    }
    return {};
}

std::unique_ptr<ExecContext> FragmentRun::make_context(EvalContext& eval) {
    auto context = std::make_unique<ExecContext>(
        ExecContext{*transaction_, snapshot_, eval, temp_, {host_.row_ids}});
    context->settings.work_mem_bytes = request_.work_mem;
    context->settings.hash_mem_bytes = request_.hash_mem;
    context->statement.parameters = parameters_;
    context->worker.filters = filters_;
    context->statement.shipped = &request_.shipped;
    context->node.cluster = host_.cluster;
    context->node.fragments = &service_;
    context->node.counts = host_.counts;
    context->session.database = request_.database;
    return context;
}

/// The coordinator has already fit these rows into a hash table, so only memory pressure on this node makes one spill.
Status FragmentRun::build_joins(const PhysicalNode& node, ExecContext& context) {
    context.settings.hash_mem_bytes = SIZE_MAX / 4;
    for (const PhysicalHashJoin* join : find_broadcast_joins(node, scope_)) {
        builds_.push_back(TRY(SharedHashJoin::build(*join, context)));
        if (builds_.back()->spilled() > 0)
            return Error(SqlState::kOutOfMemory,
                         "cannot run plan fragment: the node lacks the memory for a hash table");
        scope_.joins[join] = builds_.back().get();
    }
    return {};
}

OperatorPtr FragmentRun::make_tree(ExecContext& context) const {
    if (plan_->kind != PlanKind::kAggregate) return make_operator_tree(*plan_, context);
    return std::make_unique<PartialAggregate>(static_cast<const PhysicalAggregate&>(*plan_),
                                              context);
}

Result<std::shared_ptr<FragmentRun::Part>> FragmentRun::run_part(const RunPart& request,
                                                                 ExecContext& context) const {
    auto part = std::make_shared<Part>(
        types_, context.temp, std::max<std::size_t>(request_.work_mem / 4, std::size_t{1} << 16));
    const OperatorPtr tree = make_tree(context);
    if (plan_->kind == PlanKind::kExchange) {
        PartitionedRows rows =
            TRY(partition_rows(static_cast<const PhysicalExchange&>(*plan_), filtering_, context,
                               [&](PushTarget& target) { return tree->run(target); }));
        for (const RowRun& partition : rows.partitions) part->kept += partition.rows;
        exchange_rows_->add(request.part, std::move(rows));
    } else {
        BoundedSpoolTarget spool(
            part->rows, plan_->kind == PlanKind::kAggregate ? UINT64_MAX : request_.row_bound);
        TRY(tree->run(spool));
    }
    TRY(part->rows.finish());
    return part;
}

Result<PartRows> FragmentRun::run(const RunPart& request, CancelToken& cancel) {
    TRY(failpoint(partitions_ ? "fragment.join_started" : "fragment.scan_started", cancel));
    const std::int64_t start = system_clock().monotonic_nanos();
    Eval eval(*this, cancel, closing_);
    KeySpan span{request.start, request.end};
    std::map<const PhysicalNode*, PlanNodeStatistics> statistics;
    std::unique_ptr<ExecContext> context = make_context(eval);
    context->worker.scope = &scope_;
    context->worker.scan_range = &span;
    context->worker.partition = request.part;
    if (request_.measures) context->worker.statistics = &statistics;
    const std::shared_ptr<Part> part = TRY(run_part(request, *context));
    if (request_.measures) {
        each_node(*plan_, [&](const PhysicalNode& node) {
            const PlanNodeStatistics& of = statistics[&node];
            part->measurements.push_back(
                {of.rows, of.loops, of.nanoseconds, of.first_row_nanoseconds});
        });
    }
    {
        std::lock_guard lock(mutex_);
        parts_[request.part] = part;
    }
    PartRows answer = TRY(fetch(request.part));
    answer.nanoseconds = system_clock().monotonic_nanos() - start;
    return answer;
}

Result<PartRows> FragmentRun::fetch(std::uint32_t number) {
    std::shared_ptr<Part> part;
    {
        std::lock_guard lock(mutex_);
        auto found = parts_.find(number);
        if (found != parts_.end()) part = found->second;
    }
    if (!part) return invalid_fragment();
    PartRows answer;
    while (part->next_page < part->rows.pages() && answer.rows.size() < kAnswerBytes) {
        RowPagePtr page = TRY(part->rows.page(part->next_page++));
        append_chunk(page->rows, answer.rows);
    }
    answer.last = part->next_page == part->rows.pages();
    if (!answer.last) return answer;
    answer.measurements = part->measurements;
    answer.kept = part->kept;
    std::lock_guard lock(mutex_);
    parts_.erase(number);
    return answer;
}

}  // namespace aerolith
