#include "api/grpc/grpc_server.h"

#include <fcntl.h>
#include <google/protobuf/stubs/logging.h>
#include <grpcpp/ext/proto_server_reflection_plugin.h>
#include <grpcpp/impl/codegen/server_callback_handlers.h>
#include <grpcpp/impl/service_type.h>
#include <grpcpp/resource_quota.h>
#include <grpcpp/security/server_credentials.h>
#include <grpcpp/server.h>
#include <grpcpp/server_builder.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <unistd.h>

#include "api/grpc/call_reactor.h"
#include "api/grpc/health_checks.h"
#include "common/process_memory.h"
#include "session/instance.h"

namespace aerolith::api::rpc {
namespace {

/// Registers each method as a stream of raw messages, which is the same on the wire. A generated service would receive
/// and parse a request before its sender is authenticated, and reflection does not list a generic service.
class RawService final : public grpc::Service {
  public:
    RawService(std::span<const Method> methods, CallHost& host) {
        using grpc::internal::RpcServiceMethod;
        using Handler = grpc::internal::CallbackBidiHandler<grpc::ByteBuffer, grpc::ByteBuffer>;
        int index = 0;
        for (const Method& method : methods) {
            AddMethod(new RpcServiceMethod(method.path, RpcServiceMethod::BIDI_STREAMING, nullptr));
            MarkMethodRawCallback(
                index++, new Handler([&method, &host](grpc::CallbackServerContext* context) {
                    return start_call(method, *context, host);
                }));
        }
    }
};

class HealthService final : public grpc::Service {
  public:
    explicit HealthService(HealthChecks& checks) {
        using grpc::internal::RpcServiceMethod;
        using Handler = grpc::internal::CallbackBidiHandler<grpc::ByteBuffer, grpc::ByteBuffer>;
        for (const bool watches : {false, true}) {
            AddMethod(
                new RpcServiceMethod(watches ? HealthChecks::kWatchPath : HealthChecks::kCheckPath,
                                     RpcServiceMethod::BIDI_STREAMING, nullptr));
            MarkMethodRawCallback(
                watches, new Handler([&checks, watches](grpc::CallbackServerContext* context) {
                    return checks.start_call(*context, watches);
                }));
        }
    }
};

std::shared_ptr<grpc::ServerCredentials> server_credentials(const WireOptions& wire) {
    constexpr unsigned kReloadSeconds = 10;
    if (wire.certificate_file.empty()) return grpc::InsecureServerCredentials();
    grpc::experimental::TlsServerCredentialsOptions tls(
        std::make_shared<grpc::experimental::FileWatcherCertificateProvider>(
            wire.key_file, wire.certificate_file, kReloadSeconds));
    tls.watch_identity_key_cert_pairs();
    return grpc::experimental::TlsServerCredentials(tls);
}

void set_transport_limits(const ApiOptions& options, grpc::ServerBuilder& builder) {
    constexpr int kMaxReflectionThreads = 16, kMaxStreams = 1000;
    // ConnectionTable::limit_buffers() keeps clients below this, so that the library need not choose a victim.
    const std::int64_t buffered_bytes =
        ConnectionTable::request_budget() + process_memory::limit_bytes() / 8;
    const int timeout_millis = std::min(options.timeout_seconds, 3600) * 1000;
    grpc::ResourceQuota quota;
    builder.SetResourceQuota(quota.Resize(static_cast<std::size_t>(buffered_bytes))
                                 .SetMaxThreads(kMaxReflectionThreads));
    builder.SetMaxReceiveMessageSize(
        static_cast<int>(std::min<std::int64_t>(ConnectionTable::request_budget() / 2, 64 << 20)));
    builder.AddChannelArgument(GRPC_ARG_MAX_METADATA_SIZE, 10 * 1024);  // for a token of 8 kB
    // Otherwise the library widens the window of calls that it does not read, such as those that await authentication.
    builder.AddChannelArgument(GRPC_ARG_HTTP2_BDP_PROBE, 0);
    // The library would decompress a message before checking its size.
    for (const auto algorithm : {GRPC_COMPRESS_DEFLATE, GRPC_COMPRESS_GZIP})
        builder.SetCompressionAlgorithmSupportStatus(algorithm, false);
    builder.AddChannelArgument(GRPC_ARG_MAX_CONCURRENT_STREAMS, kMaxStreams);
    builder.AddChannelArgument(GRPC_ARG_SERVER_HANDSHAKE_TIMEOUT_MS, timeout_millis);
    builder.AddChannelArgument(GRPC_ARG_MAX_CONNECTION_IDLE_MS, 300'000);
    builder.AddChannelArgument(GRPC_ARG_KEEPALIVE_TIME_MS, 60'000);
    builder.AddChannelArgument(GRPC_ARG_HTTP2_MIN_RECV_PING_INTERVAL_WITHOUT_DATA_MS, 5'000);
}

class LibraryServer final : public GrpcServer {
  public:
    LibraryServer(const ApiOptions& options, bool is_encrypted, Gateway& gateway)
        : host_{gateway, std::chrono::seconds(options.timeout_seconds), options.max_connections,
                is_encrypted} {}
    ~LibraryServer() override {
        health_.reset();
        guard_.reset();
        if (server_) server_->Shutdown(gpr_time_from_millis(500, GPR_TIMESPAN));
    }

    Status open(const ApiOptions& options, const WireOptions& wire) {
        grpc::ServerBuilder builder;
        acceptor_ = builder.experimental().AddExternalConnectionAcceptor(
            grpc::ServerBuilder::experimental_type::ExternalConnectionType::FROM_FD,
            server_credentials(wire));
        set_transport_limits(options, builder);
        server_ =
            builder.RegisterService(&service_).RegisterService(&health_service_).BuildAndStart();
        if (!server_) return Error(SqlState::kConfigFileError, "could not start the gRPC server");
        report_health();
        health_ = thread_scheduler().start_service(
            {"grpc health", {}, std::chrono::milliseconds(250)}, [this] {
                report_health();
                return false;
            });
        guard_ = thread_scheduler().start_service(
            {"grpc guard", {}, guard_pause_, [this] { return guard_pause_; }}, [this] {
                guard_pause_ = host_.connections.limit_buffers();
                return false;
            });
        return {};
    }

    void adopt(int socket, const ClientAddress& client, std::size_t max_connections) override {
        if (!host_.connections.admit(socket, client, max_connections)) {
            close(socket);
            return;
        }
        fcntl(socket, F_SETFL, O_NONBLOCK);
        fcntl(socket, F_SETFD, FD_CLOEXEC);
        const int on = 1;
        setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
        grpc::experimental::ExternalConnectionAcceptor::NewConnectionParameters connection;
        connection.fd = socket;
        acceptor_->HandleNewConnection(&connection);
        guard_->wake();
    }
    void disconnect_all() override { grpc_server_cancel_all_calls(server_->c_server()); }

  private:
    void report_health() { checks_.set_serving(host_.gateway.instance().check_ready().ok()); }

    CallHost host_;
    RawService service_{collection_methods(), host_};
    HealthChecks checks_;
    HealthService health_service_{checks_};
    std::unique_ptr<grpc::Server> server_;
    std::unique_ptr<grpc::experimental::ExternalConnectionAcceptor> acceptor_;
    std::unique_ptr<Service> health_;
    std::chrono::milliseconds guard_pause_{1000};
    std::unique_ptr<Service> guard_;  // see ConnectionTable::limit_buffers()
};

}  // namespace

Result<std::unique_ptr<GrpcServer>> GrpcServer::start(const ApiOptions& options,
                                                      const WireOptions& wire, Gateway& gateway) {
    // Both libraries would write to standard error for each malformed request or handshake.
    static const auto log = wire.log;
    gpr_set_log_function([](gpr_log_func_args* entry) {
        log(Severity::kDebug, std::string("gRPC: ") + entry->message);
    });
    google::protobuf::SetLogHandler(nullptr);
    grpc::reflection::InitProtoReflectionServerBuilderPlugin();
    auto server = std::make_unique<LibraryServer>(options, !wire.certificate_file.empty(), gateway);
    TRY(server->open(options, wire));
    return std::unique_ptr<GrpcServer>(std::move(server));
}

}  // namespace aerolith::api::rpc
