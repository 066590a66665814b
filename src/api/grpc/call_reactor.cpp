#include "api/grpc/call_reactor.h"

#include <charconv>

#include "api/collections/operations.h"
#include "api/core/errors.h"
#include "api/core/fibers.h"
#include "api/http/buffer_charge.h"
#include "common/clip_text.h"

namespace aerolith::api::rpc {
namespace {

grpc::StatusCode status_code_of(const Error& error) {
    constexpr std::pair<std::string_view, grpc::StatusCode> kBySqlState[] = {
        {"0A", grpc::UNIMPLEMENTED}, {"23505", grpc::ALREADY_EXISTS}, {"40003", grpc::UNKNOWN},
        {"40", grpc::ABORTED},       {"42P07", grpc::ALREADY_EXISTS}, {"72", grpc::OUT_OF_RANGE}};
    constexpr std::pair<int, grpc::StatusCode> kByHttpStatus[] = {
        {400, grpc::INVALID_ARGUMENT},   {401, grpc::UNAUTHENTICATED},
        {403, grpc::PERMISSION_DENIED},  {404, grpc::NOT_FOUND},
        {413, grpc::RESOURCE_EXHAUSTED}, {429, grpc::RESOURCE_EXHAUSTED},
        {503, grpc::UNAVAILABLE},        {504, grpc::DEADLINE_EXCEEDED}};
    if (error.state() == collections::kPreconditionFailed) return grpc::FAILED_PRECONDITION;
    for (const auto& [prefix, code] : kBySqlState)
        if (code_of(error.diagnostic()).starts_with(prefix)) return code;
    const int http = http_status(error);
    for (const auto& [status, code] : kByHttpStatus)
        if (status == http) return code;
    return http < 500 ? grpc::FAILED_PRECONDITION : grpc::INTERNAL;
}

/// Parses "ipv4:127.0.0.1:5000" or "ipv6:%5B::1%5D:5000".
ClientAddress address_of_peer(std::string_view peer, bool is_encrypted) {
    peer.remove_prefix(peer.find(':') + 1);
    const std::size_t colon = peer.rfind(':');
    std::string_view host = peer.substr(0, colon);
    if (host.starts_with("%5B")) host = host.substr(3, host.find('%', 3) - 3);
    ClientAddress client{std::string(host), -1, is_encrypted};
    std::from_chars(peer.data() + (colon + 1), peer.data() + peer.size(), client.port);
    return client;
}

/// Calls into the library are unmetered, because it cannot handle an allocation that throws.
class CallReactor final : public RawReactor, private Call {
  public:
    CallReactor(const Method& method, grpc::CallbackServerContext& context, CallHost& host)
        : method_(method),
          context_(context),
          host_(host),
          client_(address_of_peer(context.peer(), host.is_encrypted)) {
        const auto found = context.client_metadata().find("authorization");
        if (found != context.client_metadata().end())
            authorization_ = {found->second.data(), found->second.size()};
    }

    void start() {
        host_.connections.begin_request(client_, this);
        if (++host_.calls > host_.max_calls)
            finish(Error(SqlState::kTooManyConnections, "too many concurrent gRPC calls"));
        else if (!host_.gateway.spawn([this] { run(); }))
            finish(Error(SqlState::kAdminShutdown, "the database system is shutting down"));
    }

  private:
    void OnReadDone(bool ok) override { OnWriteDone(ok); }
    void OnWriteDone(bool ok) override {
        has_transferred_ = ok;
        transfer_ended_.set();
    }
    void OnCancel() override { cancelled_.cancel(CancelReason::kUserRequest); }
    void OnDone() override {
        if (identity_) host_.connections.count_call(client_, identity_->role_id, -1);
        host_.connections.end_request(client_, this, 0);
        place_.release();
        --host_.calls;
        delete this;
    }

    Gateway& gateway() override { return host_.gateway; }
    const IdentityPtr& identity() const override { return identity_; }
    CancelToken& cancel_token() override { return cancelled_; }
    void respond(std::string message) override { response_ = std::move(message); }

    Result<SqlSession*> session() override {
        if (!session_) {
            session_ = TRY(host_.gateway.open_session(*identity_));
            cancelled_.set_listener([session = session_.get()] { session->cancel(); });
        }
        TRY(cancelled_.check());
        return session_.get();
    }

    Result<std::string> read() override {
        const Unmetered unmetered;
        grpc::ByteBuffer buffer;
        StartRead(&buffer);
        if (!await_transfer(Deadline::after(host_.timeout)))
            return Error(SqlState::kProtocolViolation, "the request ended before its last message");
        // Otherwise the library would keep further messages for as long as the call lasts.
        if (!method_.has_request_stream) {
            grpc::ByteBuffer excess;
            StartRead(&excess);
            if (await_transfer(Deadline::after(host_.timeout)))
                return Error(SqlState::kProtocolViolation, "the request has more than one message");
        }
        host_.connections.end_request(client_, this, buffer.Length());
        if (method_.has_request_stream) host_.connections.begin_request(client_, this);
        TRY(cancelled_.check());
        const bool is_stream = received_ > 0;
        received_ += buffer.Length();
        if (buffer.Length() > identity_->max_request_bytes ||
            (is_stream && received_ > identity_->max_import_bytes))
            return error(SqlState::kProgramLimitExceeded,
                         "the request exceeds the size limit of role \"{}\"", identity_->role);
        grpc::Slice bytes;
        if (!buffer.DumpToSingleSlice(&bytes).ok())
            return Error(SqlState::kProtocolViolation, "the request could not be decoded");
        return std::string(bytes.begin(), bytes.end());
    }

    Status write(const std::string& message) override {
        const Unmetered unmetered;
        BufferCharge unsent;
        TRY(unsent.resize(message.size(), identity_->role_id));
        const grpc::Slice bytes(message);
        const grpc::ByteBuffer buffer(&bytes, 1);
        StartWrite(&buffer);
        // A watch holds neither a session nor a large response, so its client may pause.
        if (await_transfer(session_ || response_ ? Deadline::after(host_.timeout)
                                                 : Deadline::never()))
            return {};
        return Error(SqlState::kConnectionFailure, "connection to client lost");
    }

    bool await_transfer(Deadline deadline) {
        if (wait(transfer_ended_, deadline, session_ ? &session_->cancel_token() : nullptr) !=
            WaitResult::kReady) {
            context_.TryCancel();
            wait_uninterrupted(transfer_ended_);
        }
        transfer_ended_.reset();
        return has_transferred_;
    }

    /// A watch lasts indefinitely, so one role must not hold all calls.
    Status admit(IdentityPtr identity) {
        if (!place_.claim(identity->role_id, 1, static_cast<std::uint64_t>(host_.max_calls)))
            return error(SqlState::kConfigurationLimitExceeded,
                         "too many concurrent gRPC calls for role \"{}\"", identity->role);
        host_.connections.count_call(client_, identity->role_id, 1);
        identity_ = std::move(identity);
        return {};
    }

    void run() {
        bool threw = false;
        Status status = guarded(threw, [&]() -> Status {
            host_.connections.count_login(client_, 1);
            Result<IdentityPtr> identity = host_.gateway.authenticate(authorization_, client_);
            Status admitted = identity.ok() ? admit(*std::move(identity)) : identity.take_error();
            host_.connections.count_login(client_, -1);
            TRY(std::move(admitted));
            return method_.handle(*this);
        });
        const Unmetered unmetered;
        cancelled_.set_listener(nullptr);
        session_.reset();
        if (status.ok() && response_) status = write(*response_);
        finish(status);
    }

    void finish(const Status& status) {
        constexpr std::size_t kMaxMessageBytes =
            1500;  // Clients reject trailers above 8 kB, after percent-encoding.
        if (status.ok()) return Finish(grpc::Status::OK);
        const Diagnostic& diagnostic = status.error().diagnostic();
        context_.AddTrailingMetadata("sqlstate", std::string(code_of(diagnostic)));
        if (diagnostic.position >= 0)
            context_.AddTrailingMetadata("position", std::to_string(diagnostic.position + 1));
        std::string message = diagnostic.message;
        if (!diagnostic.detail.empty()) message += "\nDETAIL: " + diagnostic.detail;
        if (!diagnostic.hint.empty()) message += "\nHINT: " + diagnostic.hint;
        Finish({status_code_of(status.error()), std::string(clip_text(message, kMaxMessageBytes))});
    }

    const Method& method_;
    grpc::CallbackServerContext& context_;
    CallHost& host_;
    const ClientAddress client_;
    std::string_view authorization_;
    IdentityPtr identity_;
    FairShare place_{host_.places};
    SessionLease session_;
    CancelToken cancelled_;
    Event transfer_ended_;
    bool has_transferred_ = false;
    std::uint64_t received_ = 0;
    std::optional<std::string> response_;
};

}  // namespace

RawReactor* start_call(const Method& method, grpc::CallbackServerContext& context, CallHost& host) {
    auto reactor = std::make_unique<CallReactor>(method, context, host);
    reactor->start();
    return reactor.release();
}

}  // namespace aerolith::api::rpc
