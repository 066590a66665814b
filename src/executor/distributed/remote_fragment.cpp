#include "executor/distributed/remote_fragment.h"

#include "executor/aggregate/partial_aggregate.h"
#include "executor/distributed/rows_codec.h"
#include "planner/fragment/fragment.h"
#include "runtime/random.h"
#include "runtime/timeout_scale.h"
#include "txn/session_slot.h"

namespace aerolith {
namespace {

/// Timeout for opening a fragment. A node that lags by more than this is of no use.
constexpr std::chrono::seconds kOpening{2};

Error node_unavailable() {
    return Error(SqlState::kConnectionFailure,
                 "cannot open plan fragment: the remote node is unavailable");
}

}  // namespace

std::uint64_t new_fragment_number() {
    static std::atomic<std::uint64_t> next{system_random().next()};
    return next.fetch_add(1, std::memory_order_relaxed);
}

bool is_node_failure(const Error& error) {
    static constexpr std::string_view kClasses[] = {"08", "0A", "25", "53", "55",
                                                    "57", "58", "72", "XX"};
    return std::ranges::find(kClasses, sqlstate_code(error.state()).substr(0, 2)) !=
           std::end(kClasses);
}

EncodedFragment encode_fragment(FragmentParts parts, ExecContext& context) {
    const PhysicalNode& fragment = parts.plan;
    SessionSlot& session = context.transaction.session();
    const FormatSettings& format = context.eval.format();
    OpenFragment request;
    request.fragment = parts.number;
    request.view = std::move(parts.view);
    request.database = session.locks().database;
    request.process_id = session.process_id();
    std::set<std::uint32_t> used;
    request.plan = encode_plan(fragment, parts.constants, &used);
    // The other variables of a routine can be large, or have types that only its session knows.
    std::vector<Value> parameters(used.empty() ? 0 : *used.rbegin() + 1, Value::int4(0));
    for (const std::uint32_t index : used) parameters[index] = context.parameter(index);
    request.row_bound = parts.bound;
    request.parameters = encode_values(parameters);
    request.shipped = std::move(parts.shipped);
    request.filters = std::move(parts.filters);
    request.sides = std::move(parts.sides);
    request.partners = parts.filtering.partners.encode();
    request.filter_bytes = parts.filtering.filter_bytes;
    request.work_mem = context.settings.work_mem_bytes;
    request.hash_mem = context.settings.hash_mem_bytes;
    request.temp_file_limit = context.temp.limit();
    request.measures = context.worker.statistics != nullptr;
    request.statement_time = context.eval.statement_time();
    request.format = {format, format.time_zone != nullptr};
    EncodedFragment order{std::move(request), fragment.types};
    if (fragment.kind == PlanKind::kAggregate)
        order.types = partial_types(static_cast<const PhysicalAggregate&>(fragment));
    return order;
}

RemoteFragment::RemoteFragment(const EncodedFragment& order, RaftNode node, bool is_short,
                               ExecContext& context)
    : order_(order), node_(node), is_short_(is_short), context_(context) {}

Result<std::string> RemoteFragment::call(std::string request, Deadline deadline) {
    Result<std::string> answer =
        context_.node.cluster->network().call(node_, PeerService::kFragments, std::move(request),
                                              deadline, &context_.transaction.session().cancel());
    if (!answer.ok() && is_node_failure(answer.error()))
        lost_.store(true, std::memory_order_relaxed);
    return answer;
}

Status RemoteFragment::open() {
    if (opened_.load(std::memory_order_acquire)) return {};
    std::lock_guard lock(opening_);
    if (opened_.load(std::memory_order_relaxed)) return {};
    if (lost()) return node_unavailable();
    asked_.store(true, std::memory_order_relaxed);
    TRY(call(encode_fragment_request(order_.request),
             Deadline::after(kOpening * failure_timeout_scale)));
    if (context_.session.trace)
        context_.node.cluster->network().send(
            node_, PeerService::kFragments,
            encode_fragment_request(
                TraceFragment{order_.request.fragment, context_.session.trace}));
    opened_.store(true, std::memory_order_release);
    return {};
}

void RemoteFragment::stop() {
    if (opened_.load(std::memory_order_acquire)) close(order_.request.fragment);
    const std::lock_guard lock(mutex_);
    for (const std::uint64_t fragment : short_runs_) close(fragment);
}

// Close again: the fragment may have been opened after stop().
RemoteFragment::~RemoteFragment() {
    if (asked_.load(std::memory_order_relaxed)) close(order_.request.fragment);
    for (const std::uint64_t fragment : short_runs_) close(fragment);
}

void RemoteFragment::close(std::uint64_t fragment) {
    context_.node.cluster->network().send(node_, PeerService::kFragments,
                                          encode_fragment_request(CloseFragment{fragment}));
}

template <class Request>
Result<PartRows> RemoteFragment::ask(const Request& request) {
    std::string answer = TRY(call(encode_fragment_request(request), Deadline::never()));
    Result<PartRows> rows = decode_fields<PartRows>(answer);
    if (!rows.ok()) lost_.store(true, std::memory_order_relaxed);
    return rows;
}

RowSpool RemoteFragment::new_spool() const {
    return RowSpool(
        order_.types, context_.temp,
        std::max<std::size_t>(context_.settings.work_mem_bytes / 8, std::size_t{1} << 16));
}

Result<RemoteFragment::PartResult> RemoteFragment::run(std::size_t part, const KeySpan& span,
                                                       RowSpool& rows, EvalContext& eval) {
    if (!is_short_) TRY(open());
    TRY(eval.check_interrupts());
    RunPart request{order_.request.fragment, static_cast<std::uint32_t>(part), span.start,
                    span.end};
    if (!is_short_) return collect(request, rows);
    if (lost()) return node_unavailable();
    request.fragment = request.open.emplace(order_.request).fragment = new_fragment_number();
    {
        const std::lock_guard lock(mutex_);
        short_runs_.insert(request.fragment);
    }
    PartResult result = TRY(collect(request, rows));
    const std::lock_guard lock(mutex_);
    short_runs_.erase(request.fragment);
    return result;
}

Result<RemoteFragment::PartResult> RemoteFragment::collect(const RunPart& first, RowSpool& rows) {
    SpoolTarget spool(rows);
    PartResult result;
    PartRows answer = TRY(ask(first));
    result.nanoseconds = answer.nanoseconds;
    for (;;) {
        result.bytes += answer.rows.size();
        TRY(push_chunks(answer.rows, order_.types, spool));
        if (answer.last) break;
        answer = TRY(ask(FetchRows{first.fragment, first.part}));
    }
    TRY(rows.finish());
    result.rows = rows.rows() + answer.kept;
    result.measurements = std::move(answer.measurements);
    return result;
}

}  // namespace aerolith
