#include "cluster/rpc/peer_limits.h"

#include "cluster/rpc/peer_cluster_for_test.h"

namespace aerolith {
namespace {

/// A node in byzantine mode. Its handler answers "padded" with as many bytes as a report may have, and some more.
struct LimitedPeer final : PeerHandler {
    LimitedPeer(const PeerClusterForTest& cluster, RaftNode node)
        : network(options_of(cluster, node)) {
        for (const PeerService service : {PeerService::kMembers, PeerService::kRows})
            network.serve(service, *this);
        network.set_peers(cluster.book());
        REQUIRE(network.start().ok());
    }
    ~LimitedPeer() override {
        is_released = true;
        network.stop();
    }
    static PeerNetworkOptions options_of(const PeerClusterForTest& cluster, RaftNode node) {
        PeerNetworkOptions options = cluster.options(node);
        options.replication.mode = ReplicationMode::kByzantine;
        return options;
    }

    void received(RaftNode, std::string_view message) override {
        ++messages;
        if (message == "slow" && !is_released)
            (void)pause_for(std::chrono::milliseconds(1));  // blocks the network thread
    }
    Result<std::string> called(RaftNode, std::string_view request, CancelToken&) override {
        if (request == "padded") return std::string(2 << 20, 'x');
        if (request == "count") return std::to_string(messages);
        if (request != "stuck") return std::string("done");
        ++stuck;
        while (!is_released) (void)pause_for(std::chrono::milliseconds(5));
        return std::string();
    }
    void disconnected(RaftNode) override { ++disconnections; }

    Result<std::string> call(PeerService service, std::string request) {
        return network.call(1, service, std::move(request), Deadline::after(testing::kHangTimeout));
    }

    std::atomic<bool> is_released{false};
    std::atomic<std::size_t> stuck{0}, messages{0}, disconnections{0};
    TlsPeerNetwork network;
};

}  // namespace

TEST_SUITE("peer limits") {
    TEST_CASE("long requests, responses and messages do not reach their receivers") {
        PeerClusterForTest cluster(2);
        LimitedPeer one(cluster, 1), two(cluster, 2);
        REQUIRE(eventually([&] { return two.network.connected(1); }));
        const std::string longest(1 << 20, 'x');
        CHECK(two.call(PeerService::kRows, longest).value() == "done");
        for (const std::string& request : {longest + "x", std::string("padded")})
            CHECK(two.call(PeerService::kRows, request).error().state() ==
                  SqlState::kProgramLimitExceeded);
        CHECK(two.call(PeerService::kMembers, "padded").ok());
        two.network.send(1, PeerService::kRows, longest + "x");
        CHECK(eventually([&] { return one.disconnections > 0; }));
        CHECK(one.messages == 0);
    }

    TEST_CASE("a peer cannot start more requests by reconnecting, and takes none from others") {
        const std::size_t limit =
            peer_limits(PeerService::kMembers, ReplicationMode::kByzantine).running_requests;
        PeerClusterForTest cluster(3);
        LimitedPeer one(cluster, 1), three(cluster, 3);
        std::optional<LimitedPeer> two(std::in_place, cluster, 2);
        REQUIRE(eventually([&] { return two->network.connected(1); }));
        (void)two->network.call_all(PeerService::kMembers,
                                    std::vector<PeerNetwork::Request>(limit, {1, "stuck"}),
                                    Deadline::after(std::chrono::milliseconds(1)), nullptr);
        REQUIRE(eventually([&] { return one.stuck == limit; }));
        two.emplace(cluster, 2);
        REQUIRE(
            eventually([&] { return two->network.connected(1) && three.network.connected(1); }));
        CHECK(two->call(PeerService::kMembers, "").error().state() ==
              SqlState::kInsufficientResources);
        CHECK(two->call(PeerService::kRows, "").ok());
        CHECK(three.call(PeerService::kMembers, "").ok());
        one.is_released = true;
        CHECK(eventually([&] { return two->call(PeerService::kMembers, "").ok(); }));
    }

    TEST_CASE("a flood of messages does not keep a node from serving another peer") {
        constexpr std::size_t kFlood = 10'000;
        PeerClusterForTest cluster(3);
        LimitedPeer one(cluster, 1), three(cluster, 3);
        REQUIRE(eventually([&] { return three.network.connected(1); }));
        proto::Envelope slow;
        slow.mutable_message()->set_service(static_cast<std::uint32_t>(PeerService::kRows));
        slow.mutable_message()->set_body("slow");
        std::string flood = encode_frame(make_hello(LimitedPeer::options_of(cluster, 2)));
        for (std::size_t i = 0; i < kFlood; ++i) flood += encode_frame(slow);
        RawPeer two(cluster.options(2), one.network.port());
        two.send(flood);
        REQUIRE(eventually([&] { return one.messages > 0; }));
        for (int i = 0; i < 20; ++i)
            REQUIRE(std::stoul(three.call(PeerService::kRows, "count").value()) < kFlood);
        one.is_released = true;
        CHECK(eventually([&] { return one.messages == kFlood; }));
    }

    TEST_CASE("silent connections do not lock out a peer") {
        PeerClusterForTest cluster(2);
        LimitedPeer one(cluster, 1);
        boost::asio::io_context io;
        std::vector<Tcp::socket> silent;
        for (int i = 0; i < 200; ++i)
            silent.emplace_back(io).connect(
                {boost::asio::ip::address_v4::loopback(), one.network.port()});
        LimitedPeer two(cluster, 2);
        CHECK(eventually([&] { return two.network.connected(1); }));
    }
}

}  // namespace aerolith
