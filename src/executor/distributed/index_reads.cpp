#include "executor/distributed/index_reads.h"

#include "catalog/index_methods.h"
#include "executor/distributed/fragment_run.h"
#include "executor/distributed/messages.h"
#include "txn/node/cluster_node.h"

namespace aerolith {

Result<std::vector<std::optional<std::string>>> ask_index_holders(
    const IndexDescriptor& index, std::span<const HolderRequest> requests, ExecContext& context) {
    // The network itself detects a node that has failed.
    constexpr std::chrono::minutes kTimeout{10};
    std::vector<std::optional<std::string>> responses(requests.size());
    ClusterNode* cluster = context.node.cluster;
    if (requests.empty() || !cluster ||
        cluster->replica().replication() == ReplicationMode::kByzantine)
        return responses;
    SessionSlot& session = context.transaction.session();
    std::vector<PeerNetwork::Request> calls;
    std::vector<std::size_t> positions;
    for (std::size_t i = 0; i < requests.size(); ++i) {
        std::vector<RaftNode> nodes;
        for (const RaftNode node : requests[i].holders)
            if (cluster->network().is_responsive(node)) nodes.push_back(node);
        std::optional<std::string> view =
            TRY(context.transaction.export_view(context.snapshot, requests[i].spans));
        if (nodes.empty() || !view) continue;
        // Sessions spread over the replicas.
        calls.push_back(
            {nodes[static_cast<std::size_t>(session.process_id()) % nodes.size()],
             encode_fields(kFragmentVersion, FragmentRequest::kReadIndex,
                           id_of_tenant(running_tenant()),
                           ReadIndex{index.method, std::move(*view), requests[i].body})});
        positions.push_back(i);
    }
    std::vector<Result<std::string>> answers = cluster->network().call_all(
        PeerService::kFragments, std::move(calls), Deadline::after(kTimeout), &session.cancel());
    TRY(session.cancel().check());
    for (std::size_t i = 0; i < answers.size(); ++i)
        if (answers[i].ok()) responses[positions[i]] = std::move(*answers[i]);
    return responses;
}

Result<std::string> serve_index_read(const ReadIndex& request, const FragmentHost& host,
                                     CancelToken& cancel) {
    const IndexMethod* method = find_index_method(request.method);
    if (!method || !method->kind->serve) return FieldReader::corrupt();
    const std::unique_ptr<SessionSlot> slot = host.transactions.attach_session(0, &cancel);
    const std::unique_ptr<Transaction> reader = host.transactions.begin(*slot, {.read_only = true});
    const Snapshot snapshot = TRY(reader->import_view(request.view));
    return method->kind->serve(request.body, *reader, snapshot);
}

}  // namespace aerolith
