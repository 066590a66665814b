#include "txn/rows/read_remote_keys.h"

#include <set>

#include "cluster/replica/replica.h"
#include "cluster/rpc/peer_network.h"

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
            auto next = keys_by_node_.extract(keys_by_node_.begin());
            std::vector<std::string>& keys = request_.keys = std::move(next.mapped());
            const Result<RowReadResponse> reply = call(next.key(), cancel);
            if (reply.ok() && reply->size > 0 && reply->size <= keys.size()) {
                auto entry = reply->lines.begin();
                for (const std::string& key : std::span(keys).first(reply->size)) {
                    const bool has_entry = entry != reply->lines.end() && entry->key == key;
                    if (!visit(key, has_entry ? &*entry++ : nullptr)) return {};
                }
                keys.erase(keys.begin(), keys.begin() + static_cast<std::ptrdiff_t>(reply->size));
            } else {
                failed_.insert(next.key());
            }
            assign(std::move(keys));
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

    Result<RowReadResponse> call(RaftNode node, CancelToken& cancel) {
        const std::string reply =
            TRY(sources_.network.call(node, PeerService::kRows, encode_rows_message(request_),
                                      Deadline::after(kRowReplyTimeout), &cancel));
        return decode_rows_message<RowReadResponse>(reply);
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
    RemoteKeyReader reader(sources, kind, at);
    reader.assign(std::move(keys));
    return reader.read(visit, cancel);
}

}  // namespace aerolith
