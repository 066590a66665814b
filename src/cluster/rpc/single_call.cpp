#include "cluster/rpc/single_call.h"

#include <poll.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "cluster/rpc/frame.h"
#include "cluster/rpc/peer_network.h"
#include "cluster/rpc/remote_error.h"
#include "runtime/timeout_scale.h"

namespace aerolith {

namespace {

constexpr std::chrono::seconds kSingleConnectLimit{1}, kSingleCallLimit{3};
constexpr std::size_t kMaxSingleResponseBytes = 1 << 20;

/// Waits until the TLS operation that has returned `status` can continue.
Status await_tls(const TlsSession& tls, IoStatus status, int socket, Deadline deadline) {
    if (status == IoStatus::kClosed)
        return Error(SqlState::kConnectionFailure,
                     tls.failure().empty() ? "the peer closed the connection" : tls.failure());
    const std::int64_t left = (deadline.nanos - current_clock().monotonic_nanos()) / 1'000'000;
    pollfd waited{socket, status == IoStatus::kWantRead ? short{POLLIN} : short{POLLOUT}, 0};
    if (left <= 0 || (status != IoStatus::kDone && ::poll(&waited, 1, static_cast<int>(left)) == 0))
        return Error(SqlState::kConnectionFailure, "the peer did not answer in time");
    return {};
}

}  // namespace

Result<std::vector<NodeAddress>> resolve_node_address(const NodeAddress& name) {
    using Resolver = boost::asio::ip::tcp::resolver;
    boost::asio::io_context io;
    boost::system::error_code failure;
    std::vector<NodeAddress> addresses;
    for (const auto& found : Resolver(io).resolve(name.host, std::to_string(name.port),
                                                  Resolver::numeric_service, failure)) {
        NodeAddress address{found.endpoint().address().to_string(), name.port};
        if (std::ranges::count(addresses, address) == 0) addresses.push_back(std::move(address));
    }
    if (addresses.empty()) return Error(SqlState::kConnectionFailure, "the name does not resolve");
    return addresses;
}

Result<std::string> send_single_request(
    std::shared_ptr<TlsContext> context, const NodeAddress& address,
    const std::function<Result<std::string>(const TlsSession&)>& request) {
    boost::asio::io_context io;
    boost::asio::ip::tcp::socket socket(io);
    boost::system::error_code failure;
    const auto host = boost::asio::ip::make_address(address.host, failure);
    if (!failure) {
        failure = boost::asio::error::timed_out;
        socket.async_connect({host, address.port},
                             [&](const boost::system::error_code& outcome) { failure = outcome; });
        io.run_for(kSingleConnectLimit * failure_timeout_scale);
    }
    if (!failure) socket.non_blocking(true, failure);
    if (!failure) socket.set_option(boost::asio::ip::tcp::no_delay(true), failure);
    if (failure) return Error(SqlState::kConnectionFailure, failure.message());

    const Deadline deadline = Deadline::after(kSingleCallLimit * failure_timeout_scale);
    const int descriptor = socket.native_handle();
    TlsSession tls(std::move(context), descriptor, TlsSide::kClient);
    char buffer[4096];
    for (;;) {
        const IoStatus status = tls.read(buffer).status;
        if (status != IoStatus::kClosed && tls.handshake_done()) break;
        TRY(await_tls(tls, status, descriptor, deadline));
    }

    proto::Envelope envelope;
    envelope.mutable_request()->set_service(static_cast<std::uint32_t>(PeerService::kEnrolment));
    envelope.mutable_request()->set_body(TRY(request(tls)));
    for (std::string frame = encode_frame(envelope); !frame.empty();) {
        const IoResult result = tls.write(frame);
        frame.erase(0, result.bytes);
        TRY(await_tls(tls, result.status, descriptor, deadline));
    }

    FrameReader frames;
    frames.set_limit(kMaxSingleResponseBytes);
    for (;;) {
        const IoResult result = tls.read(buffer);
        frames.append({buffer, result.bytes});
        if (const std::optional<proto::Envelope> answer = TRY(frames.next())) {
            tls.shut_down();
            if (!answer->has_response())
                return Error(SqlState::kConnectionFailure, "the peer rejected the connection");
            if (!answer->response().has_failure()) return answer->response().body();
            return decode_remote_error(answer->response().failure());
        }
        TRY(await_tls(tls, result.status, descriptor, deadline));
    }
}

}  // namespace aerolith
