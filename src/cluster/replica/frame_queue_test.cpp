#include "cluster/replica/frame_queue.h"

#include <doctest/doctest.h>

namespace aerolith {
namespace {

/// A queue whose consumer needs a millisecond for each frame, and for each attestation or evidence in it.
struct TimedFrameQueue : Clock {
    std::int64_t wall_micros() override { return 0; }
    std::int64_t monotonic_nanos() override { return now; }

    /// Returns the frames of one turn by sender.
    std::map<RaftNode, std::vector<RaftFrame>> turn() {
        std::map<RaftNode, std::vector<RaftFrame>> taken;
        queue.drain(*this, [&](RaftNode from, RaftFrame frame) {
            now += 1'000'000 * (1 + std::ssize(frame.statements) + std::ssize(frame.evidence));
            taken[from].push_back(std::move(frame));
        });
        return taken;
    }
    static RaftFrame numbered(std::int64_t number) {
        RaftFrame frame;
        frame.sent_at = number;
        return frame;
    }

    FrameQueue queue;
    std::int64_t now = 0;
};

}  // namespace

TEST_SUITE("frame queue") {
    TEST_CASE_FIXTURE(TimedFrameQueue, "a sender fills only its own share") {
        std::size_t accepted = 0;
        for (int i = 0; i < 2000; ++i) accepted += queue.push_limited(2, {}, 100);
        CHECK(accepted == 1024);
        CHECK(queue.push_limited(3, {}, 2 * FrameQueue::kMaxBytes));
        CHECK(!queue.push_limited(3, {}, 100));
        const std::size_t freed = turn()[2].size();
        accepted = 0;
        for (int i = 0; i < 2000; ++i) accepted += queue.push_limited(2, {}, 100);
        CHECK(accepted == freed);
        CHECK(queue.push_limited(3, {}, 100));
    }

    TEST_CASE_FIXTURE(TimedFrameQueue,
                      "a flood delays another sender by one turn, and keeps its order") {
        for (int i = 0; i < 100; ++i) queue.push_limited(2, numbered(i), 100);
        queue.push_limited(3, {}, 100);
        auto taken = turn();
        CHECK(taken[2].size() == 10);
        CHECK(taken[3].size() == 1);
        FrameQueue newer;
        newer.push_limited(2, numbered(100), 100);
        queue.append(std::move(newer));
        std::int64_t next = 10;
        while (!queue.empty())
            for (taken = turn(); const RaftFrame& frame : taken[2]) CHECK(frame.sent_at == next++);
        CHECK(next == 101);
    }

    TEST_CASE_FIXTURE(TimedFrameQueue, "the signatures of one frame are spread over turns") {
        RaftFrame large = numbered(7);
        large.statements.resize(1000);
        large.evidence.resize(100);
        queue.push_limited(2, std::move(large), 200'000);
        std::size_t items = 0;
        while (!queue.empty()) {
            const std::int64_t start = now;
            for (auto taken = turn(); const RaftFrame& part : taken[2]) {
                items += part.statements.size() + part.evidence.size();
                CHECK((part.sent_at == 7) == (items == 1100));
            }
            CHECK(now - start < 80'000'000);
        }
        CHECK(items == 1100);
    }

    TEST_CASE_FIXTURE(TimedFrameQueue, "crash mode has no limits") {
        for (int i = 0; i < 2000; ++i) queue.push(2, {});
        CHECK(turn()[2].size() == 2000);
    }

    TEST_CASE("a frame with too much evidence is malformed") {
        RaftFrame frame;
        frame.evidence.resize(1024);
        CHECK(decode_frame(encode_frame(frame)).ok());
        frame.evidence.emplace_back();
        CHECK(!decode_frame(encode_frame(frame)).ok());
    }
}

}  // namespace aerolith
