#include "txn/gateway/gateway_sequences.h"

#include "runtime/statement_cancel.h"

namespace aerolith {

Result<std::optional<SequenceValues>> GatewaySequences::take(SequenceId id,
                                                             const SequenceOptions& options) {
    Reply reply = TRY(client_.ask(statement_cancel_token(), [&](const Leadership& leader) {
        return encode_request(TakeValuesRequest{client_.head(leader), {id, options}});
    }));
    TakeValuesAnswer answer = TRY(reply.as<TakeValuesAnswer>());
    if (answer.count <= 0) return std::optional<SequenceValues>();
    return std::optional<SequenceValues>({answer.first, answer.count});
}

Status GatewaySequences::set(SequenceId id, std::int64_t value, bool is_called) {
    TRY(client_.ask(statement_cancel_token(), [&](const Leadership& leader) {
        return encode_request(
            SetSequenceRequest{client_.head(leader), {id, SequenceOptions()}, value, is_called});
    }));
    return {};
}

Result<SequenceState> GatewaySequences::state(SequenceId id, const SequenceOptions& options) {
    Reply reply = TRY(client_.ask(statement_cancel_token(), [&](const Leadership& leader) {
        return encode_request(SequenceStateRequest{client_.head(leader), {id, options}});
    }));
    SequenceStateAnswer answer = TRY(reply.as<SequenceStateAnswer>());
    return SequenceState{answer.last_value, answer.is_called, answer.log_count};
}

Status GatewaySequences::discard(SequenceId id) {
    TRY(client_.ask(statement_cancel_token(), [&](const Leadership& leader) {
        return encode_request(DropSequenceRequest{client_.head(leader), {id, SequenceOptions()}});
    }));
    return {};
}

}  // namespace aerolith
