#include "features/ivfflat/search.h"

#include "executor/distributed/index_reads.h"
#include "runtime/pacing.h"
#include "storage/encoding/fields.h"
#include "txn/rows/row_locator.h"
#include "txn/session_slot.h"

namespace aerolith::ivf {
namespace {

/// Entries of one list.
struct Probe {
    KeySpan span;
    ListFactors factors;

    void fields(auto& archive) { archive(span.start, span.end, factors.base, factors.spread); }
};

/// The work of one node, which needs neither the catalog nor the centroids for it.
struct ProbeRequest {
    Point origin;
    std::uint64_t count = 0;
    std::vector<Probe> probes;

    void fields(auto& archive) { archive(origin, count, probes); }
};

void keep_nearest(std::vector<Candidate>& candidates, std::size_t count) {
    std::ranges::sort(candidates, {}, &Candidate::bound);
    if (candidates.size() > count) candidates.resize(count);
}

/// Adds the nearest entries of the probes to `found`.
Status run_probes(const ProbeRequest& request, Transaction& transaction, const Snapshot& snapshot,
                  const std::function<Status()>& check_interrupts, Candidates& found) {
    constexpr std::size_t kEntriesAtOnce = 256;  // they stay in the CPU cache
    float threshold = INFINITY;
    KeyValueBatch batch;
    bool is_stored_here = true;
    for (const Probe& probe : request.probes) {
        // Unless a follower waits for the snapshot, the cursor reads from the leader.
        is_stored_here =
            is_stored_here && LocalRead(transaction.committed_rows(), probe.span,
                                        snapshot.timestamp, transaction.session().cancel())
                                  .is_valid();
        const auto cursor = TRY(transaction.scan(snapshot, probe.span));
        do {
            TRY(check_interrupts());
            TRY(cursor->next(batch, kEntriesAtOnce));
            found.entries += batch.size();
            for (std::size_t i = 0; i < batch.size(); ++i) {
                const ListEntry entry =
                    TRY(ListEntry::decode(batch.key(i), batch.value(i), request.origin.size()));
                const float bound = probe.factors.bound(entry.factors, entry.code, request.origin);
                if (bound < threshold) found.nearest.push_back({bound, std::string(entry.row)});
            }
            if (found.nearest.size() < 2 * request.count) continue;
            keep_nearest(found.nearest, request.count);
            threshold = found.nearest.back().bound;
        } while (!batch.empty());
    }
    keep_nearest(found.nearest, request.count);
    return {};
}

/// Sends the probes of other nodes' shards to these nodes, and runs the remaining ones.
Result<Candidates> distribute_probes(const IndexDescriptor& index, ProbeRequest request,
                                     ExecContext& context) {
    std::vector<Probe> local;
    std::map<std::set<RaftNode>, std::vector<Probe>> remote;
    const RowLocator locator(context.transaction.committed_rows());
    for (auto& [rest, factors] : request.probes) {
        while (rest.start < rest.end) {
            RowLocator::Range range = locator.first_range(rest);
            rest.start = range.span.end;
            (range.is_local ? local : remote[range.nodes])
                .push_back({std::move(range.span), factors});
        }
    }
    std::vector<HolderRequest> requests;
    for (const auto& [holders, probes] : remote) {
        request.probes = probes;
        requests.push_back({holders, {}, encode_fields(request)});
        for (const Probe& probe : probes) requests.back().spans.push_back(probe.span);
    }
    const auto responses = TRY(ask_index_holders(index, requests, context));
    Candidates found;
    for (std::size_t i = 0; i < requests.size(); ++i) {
        if (!responses[i]) {
            std::ranges::copy(remote[requests[i].holders], std::back_inserter(local));
            continue;
        }
        Candidates theirs = TRY(decode_fields<Candidates>(*responses[i]));
        std::ranges::move(theirs.nearest, std::back_inserter(found.nearest));
        found.entries += theirs.entries;
    }
    request.probes = std::move(local);
    const auto check_interrupts = [&] { return context.eval.check_interrupts(); };
    TRY(run_probes(request, context.transaction, context.snapshot, check_interrupts, found));
    return found;
}

}  // namespace

ListSearch::ListSearch(const IndexDescriptor& index, const Layout& layout, DirectoryPtr directory,
                       Point origin, bool is_strict, ExecContext& context)
    : index_(index),
      layout_(layout),
      directory_(std::move(directory)),
      origin_(std::move(origin)),
      is_strict_(is_strict),
      context_(context) {
    const Centroids& centroids = directory_->open.centroids;
    for (std::size_t i = 0, count = centroids.size(); i < count; ++i)
        open_.emplace_back(layout.quantizer.measure(origin_, centroids[i]), i);
}

Result<Candidates> ListSearch::run(std::size_t lists, std::size_t count) {
    ProbeRequest request{origin_, count};
    const auto add = [&](const ListSet& set, std::size_t i) {
        request.probes.push_back(
            {layout_.entries(set.ids[i], set.ids[i] + 1),
             layout_.quantizer.factors(origin_, set.centroids[i], is_strict_)});
    };
    std::ranges::partial_sort(open_, open_.begin() + static_cast<std::ptrdiff_t>(lists));
    for (std::size_t i = 0; i < lists; ++i) add(directory_->open, open_[i].second);
    for (std::size_t i = 0; i < directory_->closed.ids.size(); ++i) add(directory_->closed, i);
    // The transaction may have added entries to lists that are newer than its snapshot.
    if (KeySpan newer = layout_.entries(directory_->next_list);
        context_.transaction.has_written_in(newer))
        request.probes.push_back({std::move(newer), {.base = -INFINITY}});
    return distribute_probes(index_, std::move(request), context_);
}

Result<std::string> serve_list_search(std::string_view request, Transaction& transaction,
                                      const Snapshot& snapshot) {
    const auto asked = TRY(decode_fields<ProbeRequest>(request));
    const auto is_in_index = [](const Probe& probe) {
        const auto& [start, end] = probe.span;
        return start.size() > sizeof(IndexId) && start < end &&
               end.starts_with(start.substr(0, sizeof(IndexId)));
    };
    if (asked.origin.size() % kBlock != 0 || asked.count == 0 || asked.count > UINT32_MAX ||
        !std::ranges::all_of(asked.probes, is_in_index))
        return FieldReader::corrupt();
    const auto check_interrupts = [&]() -> Status {
        TRY(pace_statement(nullptr));
        return transaction.session().cancel().check();
    };
    Candidates found;
    TRY(run_probes(asked, transaction, snapshot, check_interrupts, found));
    return encode_fields(found);
}

}  // namespace aerolith::ivf
