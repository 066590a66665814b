#include "cluster/state/handover_proof.h"

#include <doctest/doctest.h>

#include "cluster/commands/list.h"
#include "cluster/placement/voter_check.h"
#include "cluster/replica/append_rules.h"
#include "cluster/signing/any_signature_for_test.h"
#include "cluster/state/checked_epoch.h"
#include "cluster/state/ownership_checker.h"
#include "cluster/state/state_machine.h"
#include "storage/memory_store.h"

namespace aerolith {
namespace {

SigningOptions signing_without_approvals() {
    SigningOptions signing = testing::AnySignature::options();
    signing.guards.disable(SigningGuards::kApprovals);
    return signing;
}

/// A checked system log with five nodes. Groups 2 and 3 have the first four nodes, and group 4 has one replica.
struct PlacedGroups {
    static constexpr std::uint32_t kTable = 20'000;

    MvccStore store{std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>())};
    StateMachine machine{kSystemGroup, store, signing_without_approvals()};
    GroupDirectory directory{
        2, {{.members = {1, 2, 3, 4}}, {.members = {1, 2, 3, 4}}, {.policy = {1}, .members = {4}}}};
    const KeySpan table = keys_of_index(kTable);

    PlacedGroups() {
        for (RaftNode node = 1; node <= 3; ++node)
            REQUIRE(applies(SetMember{node, "host:1", MemberKey()}));
        REQUIRE(applies_entry(checked_epoch_entry({})));
        const std::string data = data_keys().start;
        SetGroupPlacement first{directory, {{kTable, {{}, 1, true}}}};
        first.shards.put = {{{2}, 2, data, ""}, {{3}, 3, data, data}, {{4}, 4, data, data}};
        REQUIRE(applies(first));
        for (RaftNode node = 4; node <= 5; ++node)
            REQUIRE(applies(SetMember{node, "host:1", MemberKey()}));
    }

    bool applies_entry(std::string_view entry) {
        const LogRecord record{LogRecordKind::kEntry, kSystemGroup, machine.applied().index + 1, 1,
                               entry};
        REQUIRE(machine.apply({&record, 1}).ok());
        return machine.take_rejections().empty();
    }
    bool applies(const auto& command) { return applies_entry(encode_entry(command)); }

    /// Returns the entry that assigns one index to a group, and the keys around it to group 2.
    static SetGroupPlacement assignment(std::uint32_t index, std::uint64_t group) {
        const KeySpan keys = keys_of_index(index);
        SetGroupPlacement entry;
        entry.shards.put = {{{2}, 2, data_keys().start, keys.start},
                            {{5}, group, keys.start, keys.end},
                            {{6}, 2, keys.end, ""}};
        return entry;
    }

    bool accepts(std::uint64_t group, const ChangeOwnership& change) {
        return is_valid_ownership_change(store, group, change).value() &&
               is_justified_handover(store, testing::AnySignature::options(), group, change)
                   .value();
    }
};

TEST_CASE("checked logs: an adoption needs f + 1 signers, and the rows that they have signed") {
    PlacedGroups groups;
    const auto adoption = [&](std::uint64_t from, std::vector<HandoverSignature> signatures) {
        ChangeOwnership change;
        change.next.owned = change.adopted.keys = span_set_of(groups.table);
        change.next.clock.raise(from, 1);
        change.step = HandoverStep{
            HandoverStep::Kind::kAdoption, std::move(signatures), from, change.next.clock, {},
            digest_of_versions({})};
        return change;
    };
    const ChangeOwnership honest = adoption(2, {{1}, {2}});
    CHECK(groups.accepts(3, honest));
    CHECK(!groups.accepts(3, adoption(2, {{1}, {1}, {9}})));
    CHECK(!groups.accepts(3, adoption(4, {{4}})));  // the small group never had these keys

    ChangeOwnership change = honest;
    change.adopted.versions = {{false, groups.table.start, std::string(VersionHead::kBytes, '\0')}};
    CHECK(!groups.accepts(3, change));
    change = honest;
    change.next.clock.raise(4, 1);
    CHECK(!groups.accepts(3, change));
    change = honest;
    change.step.reset();
    CHECK(!groups.accepts(3, change));
}

TEST_CASE(
    "checked logs: a release keeps the rows, and reaches a small group only by the shard map") {
    PlacedGroups groups;
    const auto release = [&](std::uint32_t index, std::uint64_t recipient) {
        ChangeOwnership change{GroupOwnership::read(groups.store, 2).value()};
        change.next.outgoing = span_set_of(keys_of_index(index));
        change.next.owned.remove(*change.next.outgoing);
        change.next.recipient = recipient;
        change.next.clock.raise(2, 1);
        change.step = HandoverStep{HandoverStep::Kind::kRelease};
        return change;
    };
    ChangeOwnership change = release(PlacedGroups::kTable, 3);
    CHECK(groups.accepts(2, change));
    change.erased = *change.next.outgoing;
    CHECK(!groups.accepts(2, change));

    constexpr std::uint32_t kNewTable = PlacedGroups::kTable + 1;
    CHECK(!groups.accepts(2, release(kNewTable, 4)));
    SetGroupPlacement placement = PlacedGroups::assignment(kNewTable, 4);
    placement.rules = {{kNewTable, {{1}, 2, true, true}}};
    REQUIRE(groups.applies(placement));
    CHECK(groups.accepts(2, release(kNewTable, 4)));
}

TEST_CASE("checked logs: a change of placement keeps the fault tolerance of a table") {
    PlacedGroups groups;
    const auto applies_first_group = [&](GroupSpec spec) {
        SetGroupPlacement entry{groups.directory, {}};
        entry.directory->groups[0] = std::move(spec);
        return groups.applies(entry);
    };
    CHECK(!applies_first_group({.members = {1, 2, 3}}));
    CHECK(!applies_first_group({.members = {1, 2, 3, 9}}));
    CHECK(!applies_first_group({.members = {1, 2, 3, 4}, .witness = 1}));
    CHECK(applies_first_group({.members = {2, 3, 4, 5}}));

    SetGroupPlacement lost{groups.directory, {}};
    lost.directory->groups[1].state = GroupSpec::State::kLost;
    CHECK(!groups.applies(lost));
    CHECK(!groups.applies(SetGroupPlacement{{}, {{PlacedGroups::kTable, {{1}, 1, true}}}}));
    CHECK(!groups.applies(SetGroupPlacement{{}, {{PlacedGroups::kTable, {}}}}));
    CHECK(!groups.applies(PlacedGroups::assignment(PlacedGroups::kTable, 4)));
    CHECK(groups.applies(PlacedGroups::assignment(PlacedGroups::kTable, 3)));
}

TEST_CASE("checked logs: a cluster that tolerates a fault gets no small group for a new policy") {
    PlacedGroups groups;
    const auto adds_group = [&](GroupSpec spec) {
        SetGroupPlacement entry{groups.directory, {}};
        entry.directory->groups.push_back(std::move(spec));
        entry.shards.put = {{{5}, 5, data_keys().start, data_keys().start}};
        return groups.applies(entry);
    };
    CHECK(!adds_group({.policy = {3}, .members = {1, 2, 3}}));
    CHECK(!adds_group({.policy = {4, "zone=a"}, .members = {1}}));
    CHECK(adds_group({.policy = {4}, .members = {1, 2, 3, 4}}));
}

TEST_CASE("checked logs: the voters of a commit group follow the directory, one at a time") {
    PlacedGroups groups;
    const auto allows = [&](std::set<RaftNode> from, std::set<RaftNode> to,
                            bool may_be_old = false) {
        RaftConfiguration before, after;
        for (const RaftNode node : from) before.push_back({node, RaftRole::kVoter});
        for (const RaftNode node : to) after.push_back({node, RaftRole::kVoter});
        return is_justified_configuration(groups.store, 2, {1, 2, 3, 4, 5}, before, after,
                                          may_be_old)
            .value();
    };
    CHECK(allows({1, 2, 3, 5}, {1, 2, 3, 4, 5}));
    CHECK(allows({1, 2, 3, 4, 5}, {1, 2, 3, 4}));
    CHECK(!allows({1, 2, 3, 5}, {1, 2, 3, 4}));
    CHECK(!allows({1, 2, 3, 4}, {1, 2, 3, 4, 5}));
    CHECK(!allows({1, 2, 3, 4, 5}, {1, 2, 3, 5}));
    CHECK(allows({1, 2, 3, 4, 5}, {1, 2, 3, 5}, true));
    CHECK(!allows({1, 2, 3, 5}, {1, 2, 3}, true));
}

TEST_CASE(
    "checked logs: a lagging voter takes a new node for a removed one only without the guard") {
    PlacedGroups groups;
    RaftConfiguration before, after;
    for (const RaftNode node : {1u, 2u, 3u}) after.push_back({node, RaftRole::kVoter});
    before = after;
    before.push_back({6, RaftRole::kVoter});
    const RaftEntry entry{1, RaftEntryKind::kConfiguration,
                          std::make_shared<const std::string>(encode_configuration(after))};
    const auto may_shrink = [&](SigningGuards guards) {
        return is_justified({2, 9, entry, {}, groups.store, 0, 0}, before, {.guards = guards});
    };
    const SigningGuards unguarded = SigningGuards::without(SigningGuards::kKnownVoters);
    CHECK(may_shrink(unguarded));  // the group would tolerate no fault
    CHECK(!may_shrink({}));
    REQUIRE(groups.applies(SetMember{6, "host:1", MemberKey()}));
    CHECK(!may_shrink(unguarded));
    REQUIRE(groups.applies(SetMember{6, {}}));
    CHECK(may_shrink({}));
}

}  // namespace
}  // namespace aerolith
