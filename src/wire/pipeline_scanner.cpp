#include "wire/pipeline_scanner.h"

#include "wire/messages/arguments.h"
#include "wire/protocol/frame.h"

namespace aerolith {

void PipelineScanner::announce(std::string_view portal, std::string_view input, Session& session) {
    constexpr std::size_t kMaxExecutions = 1000;
    if (announced_ > 0) {
        --announced_;
        return;
    }
    if (input.empty() || input[0] == 'S' || portal != portal_ || !session.batches_executions())
        return;
    std::vector<std::vector<Session::ParameterValue>> later;
    std::optional<BindMessage> bound;
    // Returns whether the message belongs to a further execution.
    const auto take = [&](const Frame& frame) -> Result<bool> {
        MessageReader body(frame.body, &session.client_encoding());
        if (frame.type == 'P')
            return statement_.empty() && std::hash<std::string_view>()(frame.body) == parse_hash_;
        if (frame.type == 'B') {
            bound = TRY(read_bind(body, session.client_encoding()));
            return bound->statement == statement_;
        }
        if (frame.type != 'E') return frame.type == 'D';
        if (!bound || TRY(body.text()) != bound->portal || TRY(body.int32()) < 0) return false;
        later.push_back(std::exchange(bound, std::nullopt)->parameters);
        return true;
    };
    while (later.size() < kMaxExecutions) {
        const auto size = frame_size(input, FrameStage::kSession);
        if (!size.ok() || !*size || **size > input.size()) break;
        if (const Result<bool> taken = take(frame_at(input, FrameStage::kSession));
            !taken.ok() || !*taken)
            break;
        input.remove_prefix(**size);
    }
    announced_ = later.size();
    if (!later.empty()) session.expect_executions(portal, later);
}

}  // namespace aerolith
