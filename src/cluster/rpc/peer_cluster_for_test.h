#pragma once

#include <doctest/doctest.h>

#include <boost/asio/ip/tcp.hpp>
#include <csignal>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "cluster/rpc/frame.h"
#include "cluster/rpc/tls_peer_network.h"
#include "common/timing_for_test.h"
#include "harness/ports.h"
#include "runtime/disk.h"
#include "security/cluster_certificate.h"

namespace aerolith {

/// Test fixture: temporary certificates and free loopback ports for a number of nodes.
class PeerClusterForTest {
  public:
    explicit PeerClusterForTest(RaftNode nodes, const std::string& cluster = "test")
        : cluster_(cluster), authority_(make_cluster_authority(cluster, 10).value()) {
        char name[] = "/tmp/aerolith-peers-XXXXXX";
        directory_ = mkdtemp(name);
        write("ca.crt", authority_.certificate_pem);
        for (RaftNode node = 1; node <= nodes; ++node) {
            certify(node, authority_);
            book_[node] = {"127.0.0.1", testing::free_port()};
        }
    }
    ~PeerClusterForTest() { std::filesystem::remove_all(directory_); }

    PeerNetworkOptions options(RaftNode node) const {
        PeerNetworkOptions options{.cluster = cluster_, .self = node, .listen = book_.at(node)};
        options.authority_file = directory_ + "/ca.crt";
        options.certificate_file = fmt::format("{}/{}.crt", directory_, node);
        options.key_file = fmt::format("{}/{}.key", directory_, node);
        options.ping = std::chrono::milliseconds(50);
        options.suspicion = options.silence = 2 * testing::kHangTimeout;
        return options;
    }
    /// Returns options with which the node disconnects a silent peer after one second.
    PeerNetworkOptions options_with_timeout(RaftNode node) const {
        PeerNetworkOptions result = options(node);
        result.silence = std::chrono::seconds(1);
        return result;
    }
    void certify(RaftNode node, const CertificatePair& authority) {
        CertificatePair pair = make_node_certificate(authority, node, 10).value();
        write(fmt::format("{}.crt", node), pair.certificate_pem);
        write(fmt::format("{}.key", node), pair.key_pem);
    }
    const AddressBook& book() const { return book_; }
    const CertificatePair& authority() const { return authority_; }

  private:
    void write(const std::string& name, const std::string& content) {
        REQUIRE(system_disk().replace_file(directory_ + "/" + name, content).ok());
    }

    std::string cluster_;
    CertificatePair authority_;
    std::string directory_;
    AddressBook book_;
};

/// Test handler that records messages, and responds as the text of each request directs.
class PeerHandlerForTest final : public PeerHandler {
  public:
    void received(RaftNode from, std::string_view message) override {
        std::lock_guard lock(mutex_);
        messages_.push_back(fmt::format("{}:{}", from, message));
    }
    Result<std::string> called(RaftNode from, std::string_view request,
                               CancelToken& cancel) override {
        if (request == "fail")
            return Error(SqlState::kLockNotAvailable, "no").detail("d").hint("h");
        if (request == "wait") {
            waiting.fetch_add(1);
            Event never;
            WaitResult result = wait(never, Deadline::never(), &cancel);
            cancelled.fetch_add(1);
            return std::string(result == WaitResult::kCancelled ? "cancelled" : "?");
        }
        if (request == "too long") return std::string(kMaxPeerBodyBytes + 1, 'x');
        if (request.starts_with("long")) return std::string(request.substr(4)) + "!";
        return fmt::format("{}>{}", from, request);
    }
    void disconnected(RaftNode peer) override { received(peer, "disconnected"); }
    std::vector<std::string> messages() {
        std::lock_guard lock(mutex_);
        return messages_;
    }
    /// Blocks the network thread at its next message, until the result is destroyed.
    std::unique_lock<std::mutex> stop_receiving() { return std::unique_lock(mutex_); }

    std::atomic<int> waiting{0};
    std::atomic<int> cancelled{0};

  private:
    std::mutex mutex_;
    std::vector<std::string> messages_;
};

/// A test node: a started network and its handler.
struct PeerForTest {
    PeerForTest(const PeerNetworkOptions& options, const AddressBook& book) : network(options) {
        network.serve(PeerService::kLeader, handler);
        network.set_peers(book);
        REQUIRE(network.start().ok());
    }
    PeerForTest(const PeerClusterForTest& cluster, RaftNode node)
        : PeerForTest(cluster.options(node), cluster.book()) {}
    ~PeerForTest() { network.stop(); }

    Result<std::string> call(RaftNode to, std::string request,
                             Deadline deadline = Deadline::after(testing::kHangTimeout),
                             CancelToken* cancel = nullptr) {
        return network.call(to, PeerService::kLeader, std::move(request), deadline, cancel);
    }

    PeerHandlerForTest handler;
    TlsPeerNetwork network;
};

using Tcp = boost::asio::ip::tcp;

/// TCP_MAXSEG. The kernel sizes the send buffers of both sides by it. 0 is the default.
using SegmentSize = boost::asio::detail::socket_option::integer<IPPROTO_TCP, TCP_MAXSEG>;

inline Tcp::socket dial_loopback(boost::asio::io_context& io, std::uint16_t port,
                                 SegmentSize size = {}) {
    Tcp::socket socket(io, Tcp::v4());
    socket.set_option(size);
    socket.connect({boost::asio::ip::address_v4::loopback(), port});
    return socket;
}

/// A connection with a node's certificate, for what no node would send.
class RawPeer {
  public:
    RawPeer(const PeerNetworkOptions& options, std::uint16_t port, SegmentSize size = {})
        : socket_(dial_loopback(io_, port, size)), tls_(secure(options, TlsSide::kClient)) {}
    /// Waits until another node dials this one.
    RawPeer(const PeerNetworkOptions& options, SegmentSize size)
        : socket_(accept(options.listen.port, size)), tls_(secure(options, TlsSide::kServer)) {}

    void send(std::string_view bytes) {
        for (IoResult result; !bytes.empty(); bytes.remove_prefix(result.bytes))
            if (result = tls_.write(bytes); result.status != IoStatus::kDone) return;
    }
    /// Everything until the other side closes.
    std::string read_all() {
        std::string all;
        char buffer[4096];
        for (;;) {
            IoResult result = tls_.read(buffer);
            if (result.status != IoStatus::kDone) return all;
            all.append(buffer, result.bytes);
        }
    }

  private:
    Tcp::socket accept(std::uint16_t port, SegmentSize size) {
        Tcp::acceptor acceptor(io_, Tcp::v4());
        acceptor.set_option(size);
        acceptor.set_option(Tcp::acceptor::reuse_address(true));
        acceptor.bind({boost::asio::ip::address_v4::loopback(), port});
        acceptor.listen();
        return acceptor.accept();
    }
    TlsSession secure(const PeerNetworkOptions& options, TlsSide side) {
        signal(SIGPIPE, SIG_IGN);
        return {TlsContext::load_mutual(options.authority_file, options.certificate_file,
                                        options.key_file)
                    .value(),
                socket_.native_handle(), side};
    }

    boost::asio::io_context io_;
    Tcp::socket socket_;
    TlsSession tls_;
};

using testing::eventually;

}  // namespace aerolith
