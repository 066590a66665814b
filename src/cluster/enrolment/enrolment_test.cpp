#include <doctest/doctest.h>

#include <deque>
#include <filesystem>

#include "cluster/enrolment/founding_vote.h"
#include "runtime/random.h"

namespace aerolith {

namespace {

/// New nodes whose rounds a test interleaves request by request.
class FoundingNodesForTest {
  public:
    FoundingNodesForTest(std::size_t count, std::uint32_t expects, SeededRandom& random)
        : nodes_(count) {
        std::string name = std::filesystem::temp_directory_path() / "aerolith-votes-XXXXXX";
        directory_ = mkdtemp(name.data());
        for (std::size_t i = 0; i < count; ++i) {
            nodes_[i].self.key.bytes = {static_cast<std::uint8_t>(random.next()),
                                        static_cast<std::uint8_t>(i)};
            nodes_[i].self.expects = expects;
            restart(i);
        }
    }
    ~FoundingNodesForTest() { std::filesystem::remove_all(directory_); }

    void restart(std::size_t i) {
        const std::string file = fmt::format("{}/{}", directory_, i);
        Node& node = nodes_[i];
        if (system_disk().exists(file).value())
            node.self.ballot = system_disk().read_file(file).value();
        node.vote.emplace(system_disk(), file, node.self);
        node.request.reset();
    }
    /// Begins a round with the nodes of `view`, sends the round's next request, or ends the round.
    void step(std::size_t i, const std::vector<std::size_t>& view) {
        Node& node = nodes_[i];
        if (founders.contains(i)) return;
        if (!node.request) {
            node.request = node.vote->begin_round();
            node.unasked = view;
            node.replies.clear();
        } else if (node.unasked.empty()) {
            if (node.vote->end_round(node.replies, true).ok()) founders.insert(i);
            node.request.reset();
        } else {
            // A founder has left the name, which is the worst case.
            if (const std::size_t other = node.unasked.back(); !founders.contains(other))
                node.replies.push_back(nodes_[other].vote->answer(*node.request).value());
            node.unasked.pop_back();
        }
    }

    std::set<std::size_t> founders;

  private:
    struct Node {
        WaitingNode self;
        std::optional<FoundingVote> vote;
        std::optional<JoinRequest> request;
        std::vector<std::size_t> unasked;
        std::vector<WaitingNode> replies;
    };

    std::deque<Node> nodes_;
    std::string directory_;
};

}  // namespace

TEST_SUITE("enrolment") {
    TEST_CASE("a proof holds only for its token, its connection and its content") {
        const JoinSecret secret = JoinSecret::derive(JoinSecret::generate()).value();
        const JoinSecret other = JoinSecret::derive(JoinSecret::generate()).value();
        const auto request = decode_fields<SignedJoinRequest>(secret.sign({}, "here")).value();
        CHECK(request.verify(secret.stored(), "here").ok());
        CHECK(!request.verify(secret.stored(), "relayed").ok());
        CHECK(!request.verify(other.stored(), "here").ok());
        SignedJoinRequest changed = request;
        changed.request[0] ^= 1;
        CHECK(!changed.verify(secret.stored(), "here").ok());

        std::string reply = JoinReply{WaitingNode()}.seal(secret.stored(), "here");
        CHECK(secret.open(reply, "here").ok());
        CHECK(!secret.open(reply, "relayed").ok());
        CHECK(!other.open(reply, "here").ok());
        CHECK(!secret.open("", "here").ok());
        reply[40] ^= 1;
        CHECK(!secret.open(reply, "here").ok());
    }

    TEST_CASE("weak tokens") {
        CHECK(JoinSecret::derive("0123456701234567abababababababab").ok());
        CHECK(!JoinSecret::derive("0123456789abcdef0123456789abcde").ok());
        CHECK(!JoinSecret::derive(std::string(64, 'a') + "bcdefg").ok());
    }

    TEST_CASE("five nodes that expect three choose one founder, whichever nodes they see") {
        for (std::uint64_t seed = 1; seed <= 20; ++seed) {
            CAPTURE(seed);
            SeededRandom random(seed);
            FoundingNodesForTest nodes(5, 3, random);
            for (int i = 0; i < 400; ++i) {
                const std::size_t node = random.below(5);
                std::vector<std::size_t> view;
                for (std::size_t other = 0; other < 5; ++other)
                    if (other == node || (node * 7 + other * 3 + seed + i / 200) % 5 < 3)
                        view.push_back(other);
                if (random.below(40) == 0) nodes.restart(node);
                nodes.step(node, view);
            }
            for (int i = 0; i < 400; ++i) nodes.step(random.below(5), {0, 1, 2, 3, 4});
            CHECK(nodes.founders.size() == 1);
        }
    }
}

}  // namespace aerolith
