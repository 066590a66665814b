#include <doctest/doctest.h>

#include "cluster/commands/list.h"
#include "cluster/digests/digest_round.h"
#include "cluster/digests/digest_scan.h"
#include "storage/memory_store.h"

namespace aerolith {
namespace {

std::unique_ptr<MvccStore> empty_store() {
    return std::make_unique<MvccStore>(
        std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>()));
}

void write(MvccStore& store, WriteEffect effect, std::string_view key, std::string_view row,
           std::uint64_t commit) {
    ApplyBatch batch(store, false);
    REQUIRE(batch.write(effect, key, row, {commit}).ok());
    REQUIRE(batch.commit().ok());
}

const DigestPlan kPlan = {{{1}, ""}, {{1}, "b"}, {{2}, "m"}};

NodeDigests walked(DigestScan walk) {
    while (walk.advance(1, 1000).value()) {
    }
    return walk.digests();
}

NodeDigests digests_now(MvccStore& store, const DigestPlan& plan = kPlan) {
    return walked(DigestScan(plan, store.engine().iterate(Family::kRows, {}, {})));
}

NodeDigests digests_at(MvccStore& store, Timestamp at) {
    return walked(DigestScan(kPlan, store.engine().iterate(Family::kRows, {}, {}),
                             store.engine().iterate(Family::kHistory, {}, {}), at));
}

NodeDigests answer_of(RaftNode node, std::string_view first, std::string_view second) {
    NodeDigests answer;
    answer.index = 7;
    answer.node = node;
    answer.shards = {digest_of(first), digest_of(second)};
    answer.buckets = {digest_of("x"), digest_of(first), digest_of(second)};
    return answer;
}

DigestQuorum three_nodes() {
    return {ReplicationMode::kCrash,
            {{1, RaftRole::kVoter}, {2, RaftRole::kVoter}, {3, RaftRole::kVoter}}};
}

}  // namespace

TEST_SUITE("digests of rows") {
    TEST_CASE("plans and digests are read back, and no garbage is") {
        const std::string plan = encode_plan(kPlan);
        CHECK(decode_plan(plan).value() == kPlan);
        CHECK(shards_of(kPlan) == std::vector<ShardId>{{1}, {2}});
        for (std::size_t size = 0; size < plan.size(); ++size)
            CHECK(!decode_plan(plan.substr(0, size)).ok());
        CHECK(!decode_plan(encode_plan({{{1}, ""}, {{1}, "b"}, {{2}, "a"}})).ok());
        NodeDigests digests = answer_of(3, "a", "b");
        digests.rows = 12;
        digests.commit = {99};
        digests.signature[5] = 1;
        const std::string bytes = encode_digests(digests);
        CHECK(decode_digests(bytes).value() == digests);
        for (std::size_t size = 0; size < bytes.size(); ++size)
            CHECK(!decode_digests(bytes.substr(0, size)).ok());
        NodeDigests other = digests;
        other.node = 2;
        CHECK(signed_digests("c", other) != signed_digests("c", digests));
        CHECK(signed_digests("d", digests) != signed_digests("c", digests));
    }

    TEST_CASE("they tell rows apart, and where") {
        auto one = empty_store(), two = empty_store();
        for (MvccStore* store : {one.get(), two.get()}) {
            for (const char* key : {"a", "c", "n", "z"})
                write(*store, WriteEffect::kInsertNew, key, "row", 10);
        }
        CHECK(digests_now(*one) == digests_now(*two));
        CHECK(digests_now(*one).rows == 4);
        write(*two, WriteEffect::kReplace, "c", "other", 10);
        const NodeDigests left = digests_now(*one), right = digests_now(*two);
        CHECK(left.shards[0] != right.shards[0]);
        CHECK(left.shards[1] == right.shards[1]);
        CHECK(left.buckets[0] == right.buckets[0]);
        CHECK(left.buckets[1] != right.buckets[1]);
        CHECK(left.buckets[2] == right.buckets[2]);
    }

    TEST_CASE("a shard's digest does not depend on its buckets") {
        auto store = empty_store();
        for (const char* key : {"a", "c", "n", "z"})
            write(*store, WriteEffect::kInsertNew, key, "row", 10);
        const NodeDigests fine = digests_now(*store);
        const NodeDigests coarse = digests_now(*store, {{{1}, ""}, {{2}, "m"}, {{2}, "zz"}});
        CHECK(fine.shards == coarse.shards);
        CHECK(coarse.buckets[2] == SetHash().checksum());
    }

    TEST_CASE("what garbage is collected does not matter") {
        auto one = empty_store(), two = empty_store();
        for (MvccStore* store : {one.get(), two.get()}) {
            write(*store, WriteEffect::kInsertNew, "a", "1", 10);
            write(*store, WriteEffect::kInsertNew, "b", "1", 10);
            write(*store, WriteEffect::kReplace, "a", "2", 20);
            write(*store, WriteEffect::kDelete, "b", "", 20);
        }
        two->set_horizon({20});
        REQUIRE(two->collect_garbage({}).ok());
        CHECK(digests_now(*one) == digests_now(*two));
        CHECK(digests_now(*one).rows == 1);
    }

    TEST_CASE("they can be taken of the past") {
        auto store = empty_store();
        write(*store, WriteEffect::kInsertNew, "a", "1", 10);
        write(*store, WriteEffect::kInsertNew, "c", "1", 10);
        write(*store, WriteEffect::kReplaceKeepingKeys, "c", "2", 15);
        write(*store, WriteEffect::kInsertNew, "n", "1", 15);
        const NodeDigests then = digests_now(*store);
        write(*store, WriteEffect::kReplace, "a", "2", 20);
        write(*store, WriteEffect::kReplace, "c", "3", 20);
        write(*store, WriteEffect::kReplace, "c", "4", 21);
        write(*store, WriteEffect::kMove, "n", "o", 22);
        write(*store, WriteEffect::kInsertNew, "o", "1", 22);
        CHECK(digests_at(*store, {15}) == then);
        CHECK(digests_at(*store, {19}) == then);
        CHECK(digests_at(*store, {20}) != then);
        CHECK(digests_at(*store, {22}) == digests_now(*store));
    }

    TEST_CASE("a quorum is right, and says who is not") {
        DigestRound round{7, kPlan, {}};
        round.answers[1] = answer_of(1, "a", "b");
        CHECK(!round.is_agreed(three_nodes()));
        CHECK(!round.has_differences());
        round.answers[2] = answer_of(2, "a", "c");
        CHECK(round.agreed_shard(three_nodes(), 0) == digest_of("a"));
        CHECK(!round.agreed_shard(three_nodes(), 1));
        CHECK(round.has_differences());
        CHECK(round.differing_buckets(three_nodes(), 2).empty());
        round.answers[3] = answer_of(3, "a", "b");
        CHECK(round.is_agreed(three_nodes()));
        CHECK(round.differing_buckets(three_nodes(), 2) == std::vector<std::size_t>{2});
        CHECK(round.differing_buckets(three_nodes(), 3).empty());
    }

    TEST_CASE("of rows that some nodes have, these say what is right") {
        auto store = empty_store();
        for (const char* key : {"a", "c", "n", "z"})
            write(*store, WriteEffect::kInsertNew, key, "row", 10);
        auto digests = [&](bool is_here) {
            DigestScan walk(kPlan, store->engine().iterate(Family::kRows, {}, {}));
            std::vector<BucketPlace> places(kPlan.size(), BucketPlace::kEverywhere);
            places[1] = is_here ? BucketPlace::kHere : BucketPlace::kElsewhere;
            walk.set_places(std::move(places));
            return walked(std::move(walk));
        };
        const NodeDigests with = digests(true), without = digests(false);
        CHECK(with.shards == without.shards);
        CHECK(with.buckets == digests_now(*store).buckets);
        CHECK(without.buckets[0] == with.buckets[0]);
        CHECK(without.buckets[1] == kNotHere);
        CHECK(without.rows == 3);

        DigestRound round{7, kPlan, {{1, with}, {2, without}, {3, with}}};
        CHECK(round.agreed_bucket(three_nodes(), 1) == with.buckets[1]);
        CHECK(round.differing_buckets(three_nodes(), 2).empty());
        CHECK(!round.has_differences());
        round.answers[3].buckets[1] = digest_of("other");
        CHECK(!round.agreed_bucket(three_nodes(), 1));
        CHECK(round.has_differences());
        DigestQuorum four = three_nodes();
        four.members.push_back({4, RaftRole::kVoter});
        round.answers[4] = with;
        CHECK(round.differing_buckets(four, 3) == std::vector<std::size_t>{1});
        CHECK(round.differing_buckets(four, 1).empty());
    }

    TEST_CASE("who has no vote is not counted, and is judged") {
        DigestQuorum jury = three_nodes();
        jury.members.push_back({4, RaftRole::kStandby});
        DigestRound round{7, kPlan, {}};
        round.answers[1] = answer_of(1, "a", "b");
        round.answers[4] = answer_of(4, "a", "c");
        CHECK(!round.is_agreed(jury));
        round.answers[2] = answer_of(2, "a", "b");
        CHECK(round.differing_buckets(jury, 4) == std::vector<std::size_t>{2});
    }

    TEST_CASE("the state keeps the last rounds, the last right one and those that differ") {
        std::vector<DigestRound> rounds;
        for (RaftIndex index = 1; index <= 10; ++index) {
            rounds.push_back({index, kPlan, {}});
            rounds.back().answers[1] = answer_of(1, "a", "b");
            if (index <= 6) rounds.back().answers[2] = answer_of(2, "a", "b");
            if (index == 2) rounds.back().answers[3] = answer_of(3, "x", "b");
        }
        CHECK(obsolete_rounds(rounds, three_nodes()) ==
              std::vector<RaftIndex>{9, 8, 7, 5, 4, 3, 1});
        CHECK(last_agreed(rounds, three_nodes())->index == 6);
    }

    TEST_CASE("the log's entries put them into the state and take them out") {
        auto store = empty_store();
        auto apply = [&](std::uint64_t index, const std::string& entry) {
            ApplyBatch batch(*store, false);
            ApplyContext context(1, batch);
            context.set_index(index);
            REQUIRE(apply_entry(entry, context).ok());
            REQUIRE(batch.commit().ok());
        };
        const std::string plan = encode_plan(kPlan);
        apply(7, encode_entry(TakeDigests{{}, {}, plan}));
        const std::string answer = encode_digests(answer_of(2, "a", "b"));
        apply(8, encode_entry(SetDigests{7, 2, answer}));
        std::vector<DigestRound> rounds = stored_rounds(*store).value();
        REQUIRE(rounds.size() == 1);
        CHECK(rounds[0].index == 7);
        CHECK(rounds[0].plan == kPlan);
        CHECK(rounds[0].answers.at(2) == answer_of(2, "a", "b"));
        apply(9, encode_entry(TakeDigests{{7}, {1, 2}, plan}));
        rounds = stored_rounds(*store).value();
        REQUIRE(rounds.size() == 1);
        CHECK(rounds[0].index == 9);
        CHECK(rounds[0].answers.empty());
    }
}

}  // namespace aerolith
