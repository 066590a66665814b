#include "wire/channel_copy_both.h"

#include "common/statement_boundary.h"
#include "wire/protocol/message_writer.h"

namespace aerolith {
namespace {

class ChannelCopyBoth final : public CopyBoth {
  public:
    explicit ChannelCopyBoth(Channel& channel) : channel_(channel) {}

    void begin() override {
        is_done_ = false;
        channel_.keep_frame(true);
        MessageWriter(channel_.output(), 'W').byte(0).int16(0);
    }

    std::size_t write(std::string_view header, std::string_view body) override {
        std::string& out = channel_.output();
        MessageWriter(out, 'd').bytes(header).bytes(body);
        return out.size();
    }

    void end() override { write_empty_message(channel_.output(), 'c'); }

    Result<bool> flush(CancelToken& cancel, Deadline deadline) override {
        return channel_.flush(&cancel, deadline);
    }

    Result<std::optional<std::string_view>> poll() override {
        const std::optional<std::string_view> none;
        if (is_done_) return none;  // further messages are commands
        channel_.return_to_io_thread();
        const std::optional<Frame> frame = TRY(vital([&] { return channel_.buffered_frame(); }));
        if (!frame) return none;
        if (frame->type == 'd') return std::optional(frame->body);
        is_done_ = true;
        if (frame->type == 'c') return none;
        if (frame->type == 'X')
            return Error(SqlState::kConnectionFailure, "the replication client has disconnected")
                .severity(Severity::kFatal);
        return error(SqlState::kProtocolViolation, "invalid standby message type \"{}\"",
                     frame->type)
            .severity(Severity::kFatal);
    }

    bool is_done() const override { return is_done_; }

  private:
    Channel& channel_;
    bool is_done_ = false;
};

}  // namespace

std::unique_ptr<CopyBoth> make_copy_both(Channel& channel) {
    return std::make_unique<ChannelCopyBoth>(channel);
}

}  // namespace aerolith
