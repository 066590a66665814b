#include "txn/gateway/gateway_sequences.h"

#include "runtime/statement_cancel.h"

namespace aerolith {

Result<std::optional<SequenceValues>> GatewaySequences::take(SequenceId id,
                                                             const SequenceOptions& options) {
    Reply reply = TRY(client_.ask(TakeValuesRequest{{}, {id, options}}, statement_cancel_token()));
    const auto values = TRY(reply.as<SequenceValues>());
    return values.count > 0 ? std::optional(values) : std::nullopt;
}

Status GatewaySequences::set(SequenceId id, std::int64_t value, bool is_called) {
    TRY(client_.ask(SetSequenceRequest{{}, {id}, value, is_called}, statement_cancel_token()));
    return {};
}

Result<SequenceState> GatewaySequences::state(SequenceId id, const SequenceOptions& options) {
    Reply reply =
        TRY(client_.ask(SequenceStateRequest{{}, {id, options}}, statement_cancel_token()));
    return reply.as<SequenceState>();
}

Status GatewaySequences::discard(SequenceId id) {
    TRY(client_.ask(DropSequenceRequest{{}, {id}}, statement_cancel_token()));
    return {};
}

}  // namespace aerolith
