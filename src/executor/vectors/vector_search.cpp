#include "executor/vectors/vector_search.h"

#include <boost/unordered/unordered_flat_map.hpp>

#include "executor/distributed/fragment_run.h"
#include "executor/distributed/messages.h"
#include "executor/vectors/vector_cache.h"
#include "txn/node/cluster_node.h"
#include "txn/rows/row_locator.h"
#include "txn/session_slot.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

using MaybeNear = std::optional<NearEntries>;

Result<MaybeNear> search_this_node(const SearchVectors& request, VectorCache& cache,
                                   CommittedRows& rows, CancelToken& cancel,
                                   const VectorCache::Check& check) {
    const LocalRead read(rows, request.space.span, request.query.at, cancel);
    if (!read.is_valid()) return MaybeNear();
    MaybeNear nearest = TRY(cache.search(request.space, request.query, check));
    if (!read.is_valid()) nearest.reset();
    return nearest;
}

/// All nodes ask the holders in the same order, so that only one holder needs the index in memory.
Result<MaybeNear> search_other_nodes(const SearchVectors& request,
                                     const std::set<RaftNode>& holders, ExecContext& context) {
    // A single node cannot be trusted in byzantine mode.
    if (context.node.cluster->replica().replication() == ReplicationMode::kByzantine)
        return MaybeNear();
    // The first search reads the index. The network itself detects a node that has failed.
    constexpr std::chrono::minutes kTimeout{10};
    const std::string message = encode_fields(kFragmentVersion, FragmentRequest::kSearchVectors,
                                              id_of_tenant(running_tenant()), request);
    CancelToken& cancel = context.transaction.session().cancel();
    for (const RaftNode node : holders) {
        const Result<std::string> answer = context.node.cluster->network().call(
            node, PeerService::kFragments, message, Deadline::after(kTimeout), &cancel);
        TRY(cancel.check());
        if (!answer.ok()) continue;
        SearchVectorsResponse response = TRY(decode_fields<SearchVectorsResponse>(*answer));
        if (response.nearest) return std::move(response.nearest);
    }
    return MaybeNear();
}

Status add_own_writes(const VectorSpace& space, const VectorQuery& query, NearEntries& nearest,
                      ExecContext& context) {
    std::vector<NearEntry>& committed = nearest.entries;
    // Beyond the last committed entry, there may be others that are nearer than an own one.
    const float horizon = committed.size() < query.count ? INFINITY : committed.back().distance;
    boost::unordered_flat_map<std::string_view, bool> is_replaced;
    for (const NearEntry& entry : committed) is_replaced[entry.key] = false;
    VectorCoder coder(space);
    NearEntries own;
    const auto keep_nearest = [&] {
        std::ranges::sort(own.entries);
        own.entries.resize(std::min<std::size_t>(own.entries.size(), query.count));
    };
    TRY(context.transaction.scan_own_writes(
        context.snapshot, space.span,
        [&](std::string_view key, std::optional<std::string_view> value) -> Status {
            if (++own.searched % kVectorSize == 0) TRY(context.eval.check_interrupts());
            if (const auto old = is_replaced.find(key); old != is_replaced.end())
                old->second = true;
            if (!value) return {};
            const std::optional<std::string_view> code = TRY(coder.of_entry(key, *value));
            if (!code) return {};
            if (const float distance = coder.measure()(query.code, *code); distance <= horizon)
                own.entries.push_back({distance, std::string(key)});
            if (own.entries.size() > 2 * query.count) keep_nearest();
            return {};
        }));
    keep_nearest();
    std::vector<NearEntry> kept;
    for (const NearEntry& entry : committed)
        if (!is_replaced[entry.key]) kept.push_back(entry);
    committed = std::move(kept);
    nearest.merge(std::move(own), query.count);
    return {};
}

}  // namespace

Result<MaybeNear> search_vector_index(const VectorSpace& space, const VectorQuery& query,
                                      ExecContext& context) {
    if (!context.node.vectors) return MaybeNear();
    TRY(context.transaction.note_read(context.snapshot, space.span));
    CommittedRows& rows = context.transaction.committed_rows();
    const RowLocator locator(rows);
    CancelToken& cancel = context.transaction.session().cancel();
    const auto check = [&] { return context.eval.check_interrupts(); };
    NearEntries nearest;
    for (KeySpan rest = space.span; rest.start < rest.end;) {
        const RowLocator::Range range = locator.first_range(rest);
        SearchVectors request{space, query};
        request.space.span = range.span;
        MaybeNear found = TRY(
            range.is_local ? search_this_node(request, *context.node.vectors, rows, cancel, check)
                           : search_other_nodes(request, range.nodes, context));
        if (!found) return MaybeNear();
        nearest.merge(std::move(*found), query.count);
        rest.start = range.span.end;
    }
    if (context.transaction.has_written_in(space.span))
        TRY(add_own_writes(space, query, nearest, context));
    return MaybeNear(std::move(nearest));
}

Result<SearchVectorsResponse> serve_vector_search(const SearchVectors& request,
                                                  const FragmentHost& host, CancelToken& cancel) {
    const VectorQuery& query = request.query;
    const GraphOptions& options = request.space.options;
    if (request.space.span.start.size() < sizeof(IndexId) || query.count == 0 ||
        query.width < query.count || options.m < 2 || options.m > GraphOptions::kMaxM ||
        query.code.size() % VectorDistance::kCodeUnit != 0)
        return FieldReader::corrupt();
    if (host.transactions.visible() < query.at) TRY(host.transactions.catch_up(cancel));
    if (!host.vectors || host.transactions.visible() < query.at) return SearchVectorsResponse();
    MaybeNear nearest = TRY(search_this_node(request, *host.vectors, host.transactions.rows(),
                                             cancel, [&] { return cancel.check(); }));
    // No snapshot of this node protects the versions that the search may have read from the store.
    if (host.transactions.store().horizon_of(request.space.span.start) > query.at) nearest.reset();
    return SearchVectorsResponse{std::move(nearest)};
}

}  // namespace aerolith
