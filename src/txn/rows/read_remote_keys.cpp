#include "txn/rows/read_remote_keys.h"

#include <set>

#include "cluster/replica/replica.h"
#include "cluster/rpc/peer_network.h"
#include "runtime/timeout_scale.h"
#include "txn/groups/commit_groups.h"

namespace aerolith {
namespace {

class RemoteKeyReader {
  public:
    RemoteKeyReader(const RowSources& sources, RowReadKind kind, Timestamp at)
        : sources_(sources), request_{kind, at, {}, {}} {
        request_.seen = request_.must_have_applied(sources.replica.visible());
    }

    /// Assigns each remote key to a node that stores it. REQUIRES: the keys are distinct.
    void assign(std::vector<std::string> keys) {
        std::ranges::sort(keys);
        for (auto next = keys.begin(); next != keys.end();) {
            const Placement::Piece piece = sources_.placement.first_piece(
                {*next, keys.back() + '\0'}, Direction::kForward, request_.at);
            const auto end = std::lower_bound(next, keys.end(), piece.span.end);
            if (const RaftNode node = choose_node(piece.elsewhere))
                std::move(next, end, std::back_inserter(keys_by_node_[node]));
            next = end;
        }
    }

    Status read(const RemoteKeyVisitor& visit, CancelToken& cancel) {
        while (!keys_by_node_.empty()) {
            TRY(cancel.check());
            auto batches = std::exchange(keys_by_node_, {});
            std::vector<PeerNetwork::Request> requests;
            for (auto& [node, keys] : batches) {
                request_.keys = std::move(keys);
                requests.push_back({node, encode_rows_message(request_)});
                keys = std::move(request_.keys);
            }
            auto responses = sources_.network.call_all(
                PeerService::kRows, std::move(requests),
                Deadline::after(kRowReplyTimeout * failure_timeout_scale), &cancel);
            std::vector<std::string> unread;
            for (auto response = responses.begin(); auto& [node, keys] : batches) {
                const Result<RowReadResponse> reply = decode(std::move(*response++));
                const std::size_t read = reply.ok() && reply->size <= keys.size() ? reply->size : 0;
                if (read == 0)
                    failed_.insert(node);
                else if (!visit_all(std::span(keys).first(read), *reply, visit))
                    return {};
                std::ranges::move(std::span(keys).subspan(read), std::back_inserter(unread));
            }
            assign(std::move(unread));
        }
        return cancel.check();
    }

  private:
    /// Prefers a node that is called anyway. Returns 0 if none is usable.
    RaftNode choose_node(const std::vector<RaftNode>& replicas) const {
        for (const RaftNode node : replicas)
            if (keys_by_node_.contains(node)) return node;
        for (std::size_t i = 0; i < replicas.size(); ++i) {
            const RaftNode node = replicas[(sources_.placement.self() + i) % replicas.size()];
            if (!failed_.contains(node) && sources_.network.connected(node)) return node;
        }
        return 0;
    }

    static Result<RowReadResponse> decode(Result<std::string> response) {
        return decode_rows_message<RowReadResponse>(TRY(std::move(response)));
    }

    /// Returns false if `visit` wants no more keys.
    static bool visit_all(std::span<const std::string> keys, const RowReadResponse& reply,
                          const RemoteKeyVisitor& visit) {
        auto entry = reply.lines.begin();
        for (const std::string& key : keys) {
            const bool has_entry = entry != reply.lines.end() && entry->key == key;
            if (!visit(key, has_entry ? &*entry++ : nullptr)) return false;
        }
        return true;
    }

    const RowSources& sources_;
    RowReadRequest request_;
    std::map<RaftNode, std::vector<std::string>> keys_by_node_;
    std::set<RaftNode> failed_;
};

}  // namespace

Status read_remote_keys(const RowSources& sources, RowReadKind kind, std::vector<std::string> keys,
                        Timestamp at, const RemoteKeyVisitor& visit, CancelToken& cancel) {
    std::ranges::sort(keys);
    keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
    if (sources.groups)
        return sources.groups->rows().read_keys(kind, std::move(keys), at, visit, cancel);
    RemoteKeyReader reader(sources, kind, at);
    reader.assign(std::move(keys));
    return reader.read(visit, cancel);
}

}  // namespace aerolith
