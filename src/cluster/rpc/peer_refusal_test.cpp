#include <boost/asio/write.hpp>

#include "cluster/membership/cluster_version.h"
#include "cluster/rpc/peer_cluster_for_test.h"
#include "common/bytes.h"
#include "runtime/random.h"

namespace aerolith {

namespace {

/// Options whose reports are kept.
struct RefusalReports {
    std::mutex mutex;
    std::string text;

    PeerNetworkOptions watch(PeerNetworkOptions options) {
        options.report = [this](Severity, const std::string& line) {
            std::lock_guard lock(mutex);
            text += line + "\n";
        };
        return options;
    }
    bool mentions(const std::string& words) {
        return eventually([&] {
            std::lock_guard lock(mutex);
            return text.find(words) != std::string::npos;
        });
    }
};

/// A node that takes a connection, says Hello, and answers nothing after that.
class MutePeer {
  public:
    explicit MutePeer(const PeerNetworkOptions& options)
        : acceptor_(io_, {boost::asio::ip::address_v4::loopback(), options.listen.port}),
          thread_([this, options] {
              run(options);
              is_closed_ = true;
          }) {}
    ~MutePeer() { thread_.join(); }

    bool is_closed() const { return is_closed_; }

  private:
    /// Until the other side closes.
    void run(const PeerNetworkOptions& options) {
        Tcp::socket socket = acceptor_.accept();
        TlsSession tls(TlsContext::load_mutual(options.authority_file, options.certificate_file,
                                               options.key_file)
                           .value(),
                       socket.native_handle());
        char buffer[4096];
        if (tls.read(buffer).status != IoStatus::kDone) return;
        (void)tls.write(encode_frame(make_hello(options)));
        while (tls.read(buffer).status == IoStatus::kDone) continue;
    }

    boost::asio::io_context io_;
    Tcp::acceptor acceptor_;
    std::atomic<bool> is_closed_{false};
    std::thread thread_;
};

}  // namespace

TEST_SUITE("peer network refuses") {
    TEST_CASE("a certificate of another authority") {
        PeerClusterForTest cluster(2);
        cluster.certify(2, make_cluster_authority("test", 10).value());
        RefusalReports reports;
        PeerForTest one(reports.watch(cluster.options(1)), cluster.book());
        PeerForTest two(cluster, 2);
        CHECK(reports.mentions("refused a connection from 127.0.0.1"));
        CHECK(reports.mentions("certificate verify failed"));
        CHECK(!one.network.connected(2));
        CHECK(!two.network.connected(1));
    }

    TEST_CASE("a certificate of another node") {
        PeerClusterForTest cluster(3);
        RefusalReports reports;
        AddressBook swapped{{2, cluster.book().at(3)}};
        PeerForTest one(reports.watch(cluster.options(1)), swapped);
        PeerForTest three(cluster, 3);
        CHECK(reports.mentions("could not connect to node 2"));
        CHECK(reports.mentions("the peer presented the certificate of node 3"));
        CHECK(!one.network.connected(2));
    }

    TEST_CASE("a certificate of its authority without the pinned key, also on open connections") {
        PeerClusterForTest cluster(2);
        RefusalReports reports;
        PeerForTest one(reports.watch(cluster.options(1)), cluster.book());
        PeerForTest two(cluster, 2);
        const auto links = [&] { return one.network.connected(2) + two.network.connected(1); };
        REQUIRE(eventually([&] { return links() == 2; }));
        one.network.pin({{2, SigningKey::from_seed({}).public_key()}});
        CHECK(reports.mentions("refused a connection from 127.0.0.1"));
        CHECK(reports.mentions("does not have the key that is recorded for node 2"));
        CHECK(eventually([&] { return links() == 0; }));
        const std::string pem = system_disk().read_file(cluster.options(2).key_file).value();
        one.network.pin({{2, public_key_of(pem).value()}});
        CHECK(eventually([&] { return links() == 2; }));
    }

    TEST_CASE("a node that it is told to, until it is told otherwise") {
        PeerClusterForTest cluster(3);
        RefusalReports at_one, at_two;
        PeerForTest one(at_one.watch(cluster.options(1)), cluster.book());
        PeerForTest two(at_two.watch(cluster.options(2)), cluster.book());
        PeerForTest three(cluster, 3);
        CHECK(eventually([&] { return two.network.connected(1) && three.network.connected(1); }));
        std::thread caller([&] { CHECK(!two.call(1, "wait").ok()); });
        CHECK(eventually([&] { return one.handler.waiting.load() == 1; }));
        one.network.refuse({{2, PeerRefusal::kQuarantined}});
        caller.join();
        CHECK(eventually([&] { return one.handler.cancelled.load() == 1; }));
        CHECK(at_one.mentions("refused a connection from 127.0.0.1"));
        CHECK(at_one.mentions("node 2 is in quarantine"));
        CHECK(at_two.mentions("the peer reports that this node is in quarantine"));
        CHECK(!two.network.connected(1));
        CHECK(!two.call(1, "again").ok());
        CHECK(three.call(1, "another").ok());
        one.network.refuse({});
        CHECK(eventually([&] { return two.call(1, "again").ok(); }));
    }

    TEST_CASE("a node that says it is another") {
        PeerClusterForTest cluster(3);
        RefusalReports reports;
        PeerForTest one(reports.watch(cluster.options(1)), {});
        PeerNetworkOptions liar = cluster.options(2);
        liar.self = 3;
        PeerForTest two(liar, {{1, cluster.book().at(1)}});
        CHECK(reports.mentions("claims to be node 3, but presented the certificate of node 2"));
        CHECK(!two.network.connected(1));
    }

    TEST_CASE("another cluster and another version") {
        PeerClusterForTest cluster(2);
        RefusalReports reports;
        PeerForTest one(reports.watch(cluster.options(1)), {});
        for (bool version : {false, true}) {
            RawPeer raw(cluster.options(2), one.network.port());
            proto::Envelope hello = make_hello(cluster.options(2));
            if (version) {
                hello.mutable_hello()->set_version_min(newest_cluster_version() + 1);
                hello.mutable_hello()->set_version_max(newest_cluster_version() + 1);
            } else {
                hello.mutable_hello()->set_cluster("other");
            }
            raw.send(encode_frame(hello));
            raw.read_all();
        }
        CHECK(reports.mentions("the peer belongs to another cluster"));
        CHECK(reports.mentions(fmt::format("the peer supports cluster versions {0} to {0}",
                                           newest_cluster_version() + 1)));
    }

    TEST_CASE("a node that supports only older versions") {
        PeerClusterForTest cluster(2);
        RefusalReports reports;
        PeerForTest one(reports.watch(cluster.options(1)), {});
        RawPeer raw(cluster.options(2), one.network.port());
        proto::Envelope hello = make_hello(cluster.options(2));
        hello.mutable_hello()->set_version_min(1);
        hello.mutable_hello()->set_version_max(kOldestClusterVersion - 1);
        raw.send(encode_frame(hello));
        raw.read_all();
        CHECK(reports.mentions(
            fmt::format("the peer supports cluster versions 1 to {}", kOldestClusterVersion - 1)));
    }

    TEST_CASE("a version mismatch, which the dialling node also reports") {
        PeerClusterForTest cluster(2);
        RefusalReports reports;
        const PeerNetworkOptions upgraded = cluster.options(1);
        upgraded.min_version->store(newest_cluster_version() + 1);
        PeerForTest one(upgraded, {});
        PeerForTest two(reports.watch(cluster.options(2)), cluster.book());
        CHECK(reports.mentions(
            fmt::format("the peer supports cluster versions {} to", newest_cluster_version() + 1)));
        CHECK(!two.network.connected(1));
    }

    TEST_CASE("nobody that also speaks our version, though it says more than we know") {
        PeerClusterForTest cluster(2);
        PeerForTest one(cluster.options(1), {});
        RawPeer raw(cluster.options(2), one.network.port());
        proto::Envelope hello = make_hello(cluster.options(2));
        hello.mutable_hello()->set_version_max(newest_cluster_version() + 5);
        // Within the Hello, a field of a later version: number 15, a varint.
        const std::string hello_body = hello.hello().SerializeAsString() + "\x78\x07";
        const std::string bytes =
            std::string("\x0a") + static_cast<char>(hello_body.size()) + hello_body;
        std::string frame{'\0', '\0', '\0', static_cast<char>(bytes.size())};
        raw.send(frame + bytes);
        CHECK(eventually([&] { return !one.network.introduced().empty(); }));
    }

    TEST_CASE("a handshake on connections that were closed while the node was busy") {
        constexpr int kAbandoned = 20;
        PeerClusterForTest cluster(2);
        std::atomic<int> failed_handshakes = 0;
        std::atomic<bool> is_busy = true;
        PeerNetworkOptions options = cluster.options(1);
        options.report = [&](Severity, std::string_view message) {
            if (!message.starts_with("refused a connection")) return;
            ++failed_handshakes;
            CHECK(eventually([&] { return !is_busy; }));
        };
        PeerForTest one(options, cluster.book());
        boost::asio::io_context io;
        Tcp::socket garbage = dial_loopback(io, one.network.port());
        boost::asio::write(garbage, boost::asio::buffer(std::string(2000, 'x')));
        CHECK(eventually([&] { return failed_handshakes == 1; }));
        for (int i = 0; i < kAbandoned; ++i) dial_loopback(io, one.network.port()).close();
        is_busy = false;
        PeerForTest two(cluster, 2);
        CHECK(eventually([&] { return two.network.connected(1); }));
        CHECK(failed_handshakes < kAbandoned);
    }

    TEST_CASE("what is no TLS, and who is silent") {
        PeerClusterForTest cluster(2);
        RefusalReports reports;
        PeerForTest one(reports.watch(cluster.options_with_timeout(1)), cluster.book());
        boost::asio::io_context io;
        Tcp::socket garbage = dial_loopback(io, one.network.port());
        boost::asio::write(garbage, boost::asio::buffer(std::string(2000, 'x')));
        CHECK(reports.mentions("refused a connection"));
        Tcp::socket silent = dial_loopback(io, one.network.port());
        CHECK(reports.mentions("timed out waiting for the peer"));
        PeerForTest two(cluster, 2);
        CHECK(eventually([&] { return one.network.connected(2); }));
    }

    TEST_CASE("frames that are none, too long, out of order") {
        PeerClusterForTest cluster(3);
        PeerForTest one(cluster, 1);
        PeerNetworkOptions self = cluster.options(2);
        std::string hello = encode_frame(make_hello(self));
        proto::Envelope answer;
        answer.mutable_response()->set_id(4);
        proto::Envelope cancel;
        cancel.mutable_cancel()->set_id(4);
        proto::Envelope message;
        message.mutable_message()->set_service(99);
        std::string too_long;
        append_big(too_long, static_cast<std::uint32_t>(kMaxEnvelopeBytes + 1));
        const std::string refused[] = {
            std::string("\xff\xff\xff\xff", 4),
            std::string("\0\0\x08\0", 4),
            encode_frame(message),
            hello + too_long,
            hello + std::string("\0\0\0\5hello", 9),
            hello + hello,
            hello + encode_frame(answer),
            hello + encode_frame(cancel) + encode_frame(message) + std::string(4, '\0'),
        };
        for (const std::string& bytes : refused) {
            RawPeer raw(self, one.network.port());
            raw.send(bytes);
            raw.read_all();
        }
        SeededRandom random(1);
        for (int round = 0; round < 200; ++round) {
            RawPeer raw(self, one.network.port());
            std::string noise(4 + random.below(200), '\0');
            for (char& each : noise) each = static_cast<char>(random.next());
            for (int i = 0; i < 3; ++i) noise[i] = 0;
            noise[3] = static_cast<char>(noise.size() - 4);
            raw.send(hello + noise);
            if (round % 2) raw.send(encode_frame(answer));
        }
        PeerForTest three(cluster, 3);
        REQUIRE(eventually([&] { return three.network.connected(1); }));
        CHECK(three.call(1, "a").value() == "3>a");
    }

    TEST_CASE("to queue pongs without limit for a peer that does not read them") {
        constexpr std::uint64_t kBatch = 2'000, kMaxPings = 5'000'000;
        proto::Envelope ping;
        ping.mutable_ping()->set_sent_nanos(1);
        std::string batch;
        for (std::uint64_t i = 0; i < kBatch; ++i) batch += encode_frame(ping);
        for (const bool is_dialled : {false, true}) {
            PeerClusterForTest cluster(2);
            PeerNetworkOptions options = cluster.options(1);
            options.outbox_bytes = 100'000;
            PeerForTest one(options, cluster.book());
            const SegmentSize small(1000);
            RawPeer raw = is_dialled ? RawPeer(cluster.options(2), small)
                                     : RawPeer(cluster.options(2), one.network.port(), small);
            raw.send(encode_frame(make_hello(cluster.options(2))));
            const auto traffic = [&] { return one.network.traffic()[2]; };
            // The buffers of the sockets take the first pongs.
            for (std::uint64_t pings = kBatch; traffic().frames_sent + 2 * kBatch > pings;
                 pings += kBatch) {
                REQUIRE(pings < kMaxPings);
                raw.send(batch);
                REQUIRE(eventually([&] { return traffic().frames_received > pings; }));
            }
        }
    }

    TEST_CASE("who falls silent") {
        PeerClusterForTest cluster(2);
        PeerForTest one(cluster.options_with_timeout(1), cluster.book());
        // After a stall the timeout can expire during the handshake or before the call: retry.
        REQUIRE(eventually([&] {
            RawPeer raw(cluster.options(2), one.network.port());
            raw.send(encode_frame(make_hello(cluster.options(2))));
            return !raw.read_all().empty();
        }));
        CHECK(eventually([&] { return one.handler.messages().size() == 1; }));
        CHECK(one.handler.messages().at(0) == "2:disconnected");

        Result<std::string> answer = std::string();
        REQUIRE(eventually([&] {
            const MutePeer mute(cluster.options(2));
            if (!eventually([&] { return one.network.connected(2) || mute.is_closed(); }))
                return false;
            answer = one.call(2, "a", Deadline::never());
            return answer.ok() || answer.error().message() != "node 2 is not connected";
        }));
        REQUIRE(!answer.ok());
        CHECK(answer.error().state() == SqlState::kConnectionFailure);
        CHECK(answer.error().message() == "lost the connection to node 2");
    }
}

}  // namespace aerolith
