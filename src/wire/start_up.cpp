#include "wire/start_up.h"

#include <memory>

#include "common/bytes.h"
#include "common/statement_boundary.h"
#include "security/tls.h"
#include "session/copy_both.h"
#include "wire/auth/authenticator.h"
#include "wire/channel.h"
#include "wire/protocol/diagnostics.h"
#include "wire/protocol/message_writer.h"
#include "wire/start_up_packet.h"

namespace aerolith {

namespace {

constexpr std::uint32_t kSslRequest = 80877103;
constexpr std::uint32_t kGssRequest = 80877104;
constexpr std::uint32_t kCancelRequest = 80877102;

/// The CopyBoth mode of a replication connection. The channel must outlive it.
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

Error too_many_clients() {
    return Error(SqlState::kTooManyConnections, "sorry, too many clients already")
        .severity(Severity::kFatal);
}

class StartUp {
  public:
    StartUp(Peer& peer, WireShared& shared) : peer_(peer), shared_(shared) {}

    /// Returns no session if the connection ends without an error.
    Result<StartedSession> run() {
        for (;;) {
            auto frame = TRY(peer_.channel().wait_frame(nullptr));
            if (!frame) return StartedSession();
            auto code = load_big<std::uint32_t>(frame->body.data());
            if (code == kCancelRequest) {
                forward_cancel(frame->body);
                return StartedSession();
            }
            if (code == kSslRequest && !asked_tls_) {
                TRY(answer_tls_request());
            } else if (code == kGssRequest && !asked_gss_) {
                asked_gss_ = true;
                TRY(answer('N'));
            } else {
                return open_session(TRY(parse_start_up_packet(frame->body)));
            }
        }
    }

  private:
    Status answer(char yes_or_no) {
        peer_.channel().output().push_back(yes_or_no);
        return peer_.channel().send(nullptr);
    }

    Status answer_tls_request() {
        asked_tls_ = true;
        if (!shared_.tls() || peer_.address().is_local || peer_.tls()) return answer('N');
        // Bytes that arrived before our response are unencrypted, and a man in the middle may have injected them.
        if (peer_.has_buffered_input()) {
            return Error(SqlState::kProtocolViolation,
                         "received unencrypted data after SSL request")
                .detail(
                    "This could be either a client-software bug or evidence of an attempted "
                    "man-in-the-middle attack.")
                .severity(Severity::kFatal);
        }
        TRY(answer('S'));
        peer_.start_tls();
        return {};
    }

    void forward_cancel(std::string_view body) {
        constexpr std::size_t kKeyOffset = 8, kMaxKeyBytes = 256;
        if (body.size() <= kKeyOffset || body.size() > kKeyOffset + kMaxKeyBytes) return;
        shared_.backend.cancel(load_big<std::int32_t>(body.data() + 4), body.substr(kKeyOffset));
        peer_.channel().return_to_io_thread();
    }

    Result<StartedSession> open_session(StartUpPacket packet) {
        if (shared_.sessions.load() >= shared_.options.max_connections) return too_many_clients();
        if (packet.minor_version > kLatestMinorVersion || !packet.unknown_options.empty())
            negotiate(packet);
        peer_.set_stage(FrameStage::kAuthentication);
        packet.session.client_address = peer_.address().text;
        packet.session.system_user = TRY(authenticate(peer_, shared_, packet.session));
        MessageWriter(peer_.channel().output(), 'R').int32(0);
        packet.session.client_port = peer_.address().port;
        packet.session.is_other_local_process = peer_.address().is_other_local_process;
        packet.session.server_address = peer_.address().server_text;
        packet.session.server_port = peer_.address().server_port;
        if (const TlsSession* tls = peer_.tls())
            packet.session.encryption = {tls->version(), tls->cipher(), tls->bits()};
        StartedSession started;
        started.session =
            TRY(shared_.backend.start_session(std::move(packet.session), peer_.executor()));
        if (packet.is_replication)
            started.replication = TRY(started.session->open_replication(
                std::make_unique<ChannelCopyBoth>(peer_.channel())));
        peer_.channel().return_to_io_thread();
        if (packet.minor_version >= 2)
            started.long_cancel_key =
                shared_.backend.issue_long_cancel_key(started.session->process_id());
        peer_.set_stage(FrameStage::kSession);
        return started;
    }

    void negotiate(const StartUpPacket& packet) {
        MessageWriter message(peer_.channel().output(), 'v');
        message.int32(3 << 16 | std::min(packet.minor_version, kLatestMinorVersion));
        message.int32(static_cast<std::int32_t>(packet.unknown_options.size()));
        for (const std::string& name : packet.unknown_options) message.text(name);
    }

    Peer& peer_;
    WireShared& shared_;
    bool asked_tls_ = false;
    bool asked_gss_ = false;
};

}  // namespace

StartedSession start_up(Peer& peer, WireShared& shared) {
    auto session = StartUp(peer, shared).run();
    if (session.ok()) return std::move(session).value();
    Error error = session.take_error();
    const bool is_for_log = error.diagnostic().severity == Severity::kLog;
    error.diagnostic().severity = std::max(error.diagnostic().severity, Severity::kFatal);
    peer.channel().return_to_io_thread();
    if (!is_for_log)
        append_diagnostic(peer.channel().output(), error.diagnostic(), *find_encoding("UTF8"));
    shared.log(Severity::kFatal,
               fmt::format("{} (client {})", error.message(), peer.address().text));
    return {};
}

}  // namespace aerolith
