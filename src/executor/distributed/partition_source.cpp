#include "executor/distributed/partition_source.h"

#include "executor/distributed/fragment_service.h"
#include "executor/distributed/rows_codec.h"
#include "executor/spill/keyed_rows.h"

namespace aerolith {
namespace {

constexpr std::size_t kBlockBytes = 64 << 10;

template <class Answer, class Request>
Result<Answer> call(RaftNode node, const Request& request, ExecContext& context) {
    const std::string bytes = TRY(context.node.cluster->network().call(
        node, PeerService::kFragments, encode_fragment_request(request), Deadline::never(),
        &context.transaction.session().cancel()));
    return decode_fields<Answer>(bytes);
}

Result<PartitionRows> ask(RaftNode node, const FetchPartition& request, ExecContext& context) {
    PartitionRows rows = TRY(call<PartitionRows>(node, request, context));
    if (rows.next_block != 0 && rows.next_block <= request.first_block)
        return FieldReader::corrupt();
    return rows;
}

}  // namespace

Result<std::vector<RowRun>> take_share(RaftNode owner, std::uint64_t fragment,
                                       const ExchangeShare& share, std::size_t partition,
                                       const std::vector<Type>& types, ExecContext& context) {
    if (share.node == context.node.cluster->configuration().node)
        return TRY(context.node.fragments->exchange_rows(owner, fragment))
            ->take(partition, share.parts);
    RowWriter writer(TRY(context.temp.create()), kBlockBytes);
    CallbackSink target([&](Chunk& chunk) { return writer.add(chunk); });
    FetchPartition request{owner, fragment, static_cast<std::uint32_t>(partition), share.parts};
    do {
        TRY(context.eval.check_interrupts());
        const PartitionRows answer = TRY(ask(share.node, request, context));
        TRY(push_chunks(answer.rows, keyed_types(types), target));
        request.first_block = answer.next_block;
    } while (request.first_block != 0);
    std::vector<RowRun> runs;
    runs.push_back(TRY(writer.finish()));
    return runs;
}

Result<KeyFilter> fetch_keys(RaftNode node, std::uint64_t fragment, ExecContext& context) {
    return KeyFilter::decode(
        TRY(call<FetchKeysResponse>(node, FetchKeys{fragment}, context)).filter);
}

Result<std::vector<RowRun>> RemotePartitions::take(std::size_t side, std::size_t partition,
                                                   ExecContext& context) {
    std::vector<RowRun> all;
    for (const ExchangeShare& share : sides_[side].shares) {
        std::vector<RowRun> some = TRY(take_share(owner_, sides_[side].fragment, share, partition,
                                                  join_.child(side).types, context));
        std::ranges::move(some, std::back_inserter(all));
    }
    return all;
}

}  // namespace aerolith
