#include "cluster/rpc/tls_peer_network.h"

#include "cluster/rpc/peer_cluster_for_test.h"
#include "runtime/fiber.h"
#include "runtime/worker_pool.h"

namespace aerolith {

/// Two nodes, of which the first can call the second.
struct ConnectedPeers {
    ConnectedPeers() {
        REQUIRE(eventually([&] { return one.network.connected(2); }));
    }

    PeerClusterForTest cluster{2};
    PeerForTest one{cluster, 1}, two{cluster, 2};
};

TEST_SUITE("peer network") {
    TEST_CASE("two nodes call each other") {
        PeerClusterForTest cluster(2);
        PeerForTest one(cluster, 1), two(cluster, 2);
        REQUIRE(eventually([&] { return one.network.connected(2) && two.network.connected(1); }));
        CHECK(one.call(2, "a").value() == "1>a");
        CHECK(two.call(1, "b").value() == "2>b");
        auto failed = one.call(2, "fail");
        REQUIRE(!failed.ok());
        CHECK(failed.error().state() == SqlState::kLockNotAvailable);
        CHECK(failed.error().message() == "no");
        CHECK(failed.error().diagnostic().detail == "d");
        CHECK(failed.error().diagnostic().hint == "h");
    }

    TEST_CASE("calls to several nodes run at the same time and fail separately") {
        PeerClusterForTest cluster(3);
        PeerForTest one(cluster, 1), two(cluster, 2), three(cluster, 3);
        REQUIRE(eventually([&] { return one.network.connected(2) && one.network.connected(3); }));
        CancelToken cancel;
        const std::jthread canceller([&] {
            CHECK(
                eventually([&] { return two.handler.waiting == 1 && three.handler.waiting == 1; }));
            cancel.cancel(CancelReason::kUserRequest);
        });
        auto responses = one.network.call_all(PeerService::kLeader,
                                              {{2, "wait"}, {7, "a"}, {3, "wait"}, {3, "b"}},
                                              Deadline::never(), &cancel);
        REQUIRE(responses.size() == 4);
        CHECK(responses[0].value() == "cancelled");
        CHECK(responses[1].error().state() == SqlState::kConnectionFailure);
        CHECK(responses[2].value() == "cancelled");
        CHECK(responses[3].value() == "1>b");
    }

    TEST_CASE_FIXTURE(ConnectedPeers,
                      "a service nobody serves is refused, a node nobody knows is not there") {
        auto answer = one.network.call(2, PeerService::kMembers, "a", Deadline::never());
        CHECK(answer.error().state() == SqlState::kFeatureNotSupported);
        CHECK(one.call(7, "a").error().state() == SqlState::kConnectionFailure);
        CHECK(!one.network.connected(7));
    }

    TEST_CASE("a node that is dialled by one it does not know learns where that one listens") {
        PeerClusterForTest cluster(2);
        PeerForTest one(cluster.options(1), {}), two(cluster, 2);
        REQUIRE(eventually([&] { return !one.network.introduced().empty(); }));
        CHECK(one.network.introduced() == AddressBook{{2, cluster.book().at(2)}});
        CHECK(two.network.introduced().empty());
        one.network.set_peers(one.network.introduced());
        CHECK(eventually([&] { return one.network.connected(2); }));
    }

    TEST_CASE("three nodes, messages in the order of sending") {
        constexpr int kMessages = 5000;
        PeerClusterForTest cluster(3);
        PeerForTest one(cluster, 1), two(cluster, 2), three(cluster, 3);
        REQUIRE(eventually([&] { return one.network.connected(3) && two.network.connected(3); }));
        auto send_all = [](PeerForTest& from) {
            for (int i = 0; i < kMessages; ++i)
                from.network.send(3, PeerService::kLeader, std::to_string(i));
        };
        std::thread other([&] { send_all(two); });
        send_all(one);
        other.join();
        REQUIRE(eventually([&] { return three.handler.messages().size() == 2 * kMessages; }));
        std::map<char, int> next;
        for (const std::string& message : three.handler.messages())
            REQUIRE(message.substr(2) == std::to_string(next[message[0]]++));
    }

    TEST_CASE_FIXTURE(ConnectedPeers,
                      "messages, and requests after them, begin in the order of sending") {
        for (int i = 0; i < 100; ++i) {
            one.network.send(2, PeerService::kLeader, "m");
            REQUIRE(one.call(2, "a").ok());
            REQUIRE(two.handler.messages().size() == static_cast<std::size_t>(i + 1));
        }
    }

    TEST_CASE_FIXTURE(ConnectedPeers, "many fibers call at the same time") {
        std::atomic<int> right{0}, done{0};
        WorkerPool pool("test", 2);
        for (int i = 0; i < 500; ++i) {
            Fiber::start(pool, [&, i] {
                auto answer = one.call(2, std::to_string(i));
                if (answer.ok() && *answer == fmt::format("1>{}", i)) right.fetch_add(1);
                done.fetch_add(1);
            });
        }
        CHECK(eventually([&] { return done.load() == 500; }));
        CHECK(right.load() == 500);
    }

    TEST_CASE_FIXTURE(ConnectedPeers, "a cancelled call is awaited, one past its deadline is not") {
        CancelToken cancel;
        std::thread canceller([&] {
            CHECK(eventually([&] { return two.handler.waiting.load() == 1; }));
            cancel.cancel(CancelReason::kUserRequest);
        });
        CHECK(one.call(2, "wait", Deadline::never(), &cancel).value() == "cancelled");
        canceller.join();
        auto late = one.call(2, "wait", Deadline::after(std::chrono::milliseconds(30)));
        CHECK(late.error().state() == SqlState::kConnectionFailure);
        CHECK(eventually([&] { return two.handler.cancelled.load() == 2; }));
        CHECK(one.call(2, "a").value() == "1>a");
    }

    TEST_CASE_FIXTURE(ConnectedPeers, "calls that are given up end at once") {
        std::thread giver([&] {
            CHECK(eventually([&] { return two.handler.waiting.load() == 1; }));
            one.network.give_up(2, PeerService::kMembers);  // other calls go on
            one.network.give_up(2, PeerService::kLeader);
        });
        auto answer = one.call(2, "wait", Deadline::never());
        giver.join();
        CHECK(answer.error().state() == SqlState::kConnectionFailure);
        CHECK(eventually([&] { return two.handler.cancelled.load() == 1; }));
        CHECK(one.call(2, "a").value() == "1>a");
    }

    TEST_CASE_FIXTURE(ConnectedPeers, "long requests, answers and messages") {
        std::string text = "long";
        for (int i = 0; text.size() < 20'000'000; ++i) text += std::to_string(i);
        auto echo = one.call(2, text);
        REQUIRE_MESSAGE(echo.ok(), (echo.ok() ? "" : echo.error().message()));
        CHECK((*echo == text.substr(4) + "!"));
        one.network.send(2, PeerService::kLeader, text);
        CHECK(eventually([&] { return two.handler.messages().size() == 1; }));
        CHECK((two.handler.messages().at(0) == "1:" + text));
        auto answer = one.call(2, std::string(kMaxPeerBodyBytes + 1, 'x'));
        CHECK(answer.error().state() == SqlState::kProgramLimitExceeded);
        auto too_long = one.call(2, "too long");
        CHECK(too_long.error().state() == SqlState::kProgramLimitExceeded);
        CHECK(one.call(2, "a").value() == "1>a");
    }

    TEST_CASE("a peer that goes is noticed, and found again when it is back") {
        PeerClusterForTest cluster(2);
        PeerForTest one(cluster, 1);
        CHECK(one.call(2, "a").error().state() == SqlState::kConnectionFailure);
        for (int round = 0; round < 3; ++round) {
            PeerForTest two(cluster, 2);
            REQUIRE(
                eventually([&] { return one.network.connected(2) && two.network.connected(1); }));
            CHECK(one.call(2, "a").value() == "1>a");
            two.network.send(1, PeerService::kLeader, "m");
            std::thread waiter([&] {
                CHECK(one.call(2, "wait").error().state() == SqlState::kConnectionFailure);
            });
            REQUIRE(eventually([&] { return two.handler.waiting.load() == 1; }));
            two.network.stop();
            waiter.join();
            CHECK(eventually([&] { return !one.network.connected(2); }));
            CHECK(eventually([&] {
                return one.handler.messages().size() == static_cast<std::size_t>(2 * round + 2);
            }));
            CHECK(one.handler.messages().back() == "2:disconnected");
        }
        CHECK(one.call(2, "a").error().state() == SqlState::kConnectionFailure);
    }

    TEST_CASE("a node that cannot be dialled calls back, and is still subject to refusals") {
        PeerClusterForTest cluster(2);
        PeerForTest one(cluster.options(1), {{2, {"127.0.0.1", testing::free_port()}}});
        PeerForTest two(cluster, 2);
        REQUIRE(eventually([&] { return one.network.connected(2); }));
        const std::string large(100'000, 'x');
        CHECK(one.call(2, "long" + large).value() == large + "!");
        CHECK(two.call(1, "b").value() == "2>b");
        two.network.refuse({{1, PeerRefusal::kQuarantined}});
        CHECK(eventually([&] { return !one.network.connected(2); }));
        two.network.refuse({});
        CHECK(eventually([&] { return one.call(2, "a").ok(); }));
    }

    TEST_CASE("the peers may be exchanged") {
        PeerClusterForTest cluster(2);
        PeerForTest two(cluster.options(2), {});
        PeerForTest one(cluster.options(1), {});
        CHECK(!one.network.connected(2));
        one.network.set_peers(cluster.book());
        CHECK(eventually([&] { return one.network.connected(2); }));
        one.network.set_peers({{2, {"127.0.0.1", testing::free_port()}}});
        CHECK(eventually([&] { return !one.network.connected(2); }));
        one.network.set_peers({{2, {"localhost", cluster.book().at(2).port}}});
        CHECK(eventually([&] { return one.network.connected(2); }));
        one.network.set_peers({});
        CHECK(!one.network.connected(2));
    }

    TEST_CASE("what a stopped peer cannot take is refused beyond a bound") {
        PeerClusterForTest cluster(2);
        PeerNetworkOptions options = cluster.options(1);
        options.outbox_bytes = 100'000;
        PeerForTest one(options, cluster.book()), two(cluster, 2);
        REQUIRE(eventually([&] { return one.network.connected(2); }));
        const std::string big(10'000'000, 'x');
        {
            const auto stopped = two.handler.stop_receiving();
            CHECK(eventually([&] {
                one.network.send(2, PeerService::kLeader, big);
                auto answer = one.call(2, big, Deadline::after(std::chrono::milliseconds(10)));
                return !answer.ok() && answer.error().state() == SqlState::kInsufficientResources;
            }));
        }
        CHECK(eventually([&] { return one.call(2, "a").ok(); }));
    }

    TEST_CASE_FIXTURE(ConnectedPeers, "round trip of a small call") {
        constexpr int kCalls = 2000;
        for (int i = 0; i < 100; ++i) REQUIRE(one.call(2, "warm").ok());
        const testing::Stopwatch calls;
        for (int i = 0; i < kCalls; ++i) REQUIRE(one.call(2, "a small request").ok());
        testing::report_latency("round trip between peers", calls.elapsed() / kCalls,
                                std::chrono::milliseconds(10));
    }
}

}  // namespace aerolith
