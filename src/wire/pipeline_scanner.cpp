#include "wire/pipeline_scanner.h"

#include <map>

#include "wire/messages/arguments.h"
#include "wire/protocol/frame.h"

namespace aerolith {
namespace {

/// Reads executions from unhandled messages, up to the first message that is incomplete, invalid or of another kind.
class ExecutionReader {
  public:
    ExecutionReader(std::string_view input, const Encoding& encoding)
        : input_(input), encoding_(encoding) {}

    /// The result is valid until the next call.
    Result<std::optional<Session::LaterExecution>> next() {
        std::optional<Session::LaterExecution> bound;
        std::string portal;
        for (;;) {
            const std::optional<std::size_t> size = TRY(frame_size(input_, FrameStage::kSession));
            if (!size || *size > input_.size()) return std::nullopt;
            const Frame frame = frame_at(input_, FrameStage::kSession);
            input_.remove_prefix(*size);
            MessageReader body(frame.body, &encoding_);
            if (frame.type == 'P' && !bound) {
                ParseMessage parse = TRY(read_parse(body));
                parsed_[std::string(parse.statement)] = {std::string(parse.sql),
                                                         std::move(parse.parameter_types)};
            } else if (frame.type == 'B' && !bound) {
                BindMessage bind = TRY(read_bind(body, encoding_));
                const auto text = parsed_.find(bind.statement);
                portal = bind.portal;
                bound = {std::string(bind.statement),
                         text == parsed_.end() ? nullptr : &text->second,
                         std::move(bind.parameters)};
            } else if (frame.type == 'E') {
                return TRY(body.text()) == portal ? std::move(bound) : std::nullopt;
            } else if (frame.type != 'D' && frame.type != 'H') {
                return std::nullopt;
            }
        }
    }

  private:
    std::string_view input_;
    const Encoding& encoding_;
    std::map<std::string, Session::StatementText, std::less<>> parsed_;  // by name
};

}  // namespace

Status PipelineScanner::announce(std::string_view portal, std::string_view input,
                                 Session& session) {
    if (announced_ > 0) {
        --announced_;
        return {};
    }
    if (input.empty() || input[0] == 'S' || !session.batches_executions()) return {};
    ExecutionReader reader(input, session.client_encoding());
    const auto next = [&] {
        Result<std::optional<Session::LaterExecution>> execution = reader.next();
        return execution.ok() ? std::move(*execution) : std::nullopt;
    };
    announced_ = TRY(session.expect_executions(portal, next));
    return {};
}

}  // namespace aerolith
