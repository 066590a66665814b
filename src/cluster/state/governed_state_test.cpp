#include "cluster/state/governed_state.h"

#include <doctest/doctest.h>

#include "cluster/commands/list.h"
#include "cluster/replica/configuration_rule.h"
#include "cluster/state/checked_epoch.h"
#include "cluster/state/state_machine.h"
#include "storage/memory_store.h"

namespace aerolith {
namespace {

/// The checked log of a system group whose voters are the nodes from 1 to `members`.
struct GovernedLog {
    static SigningOptions signing_of(RaftNode node, SigningGuards guards = {}) {
        const SigningKey key = SigningKey::from_seed({static_cast<std::uint8_t>(node)});
        return {.cluster = "test",
                .signatures = std::make_shared<NodeSignatures>(key),
                .guards = guards};
    }
    static std::string admission(RaftNode node, RaftNode key_owner) {
        return encode_entry(
            SetMember{node, "host:1", MemberKey{signing_of(key_owner).signatures->own_key()}});
    }

    explicit GovernedLog(RaftNode members = 4, SigningGuards guards = {})
        : machine(kSystemGroup, store, signing_of(1, guards)) {
        for (RaftNode node = 1; node <= members; ++node) {
            REQUIRE(apply(admission(node, node)) == "applied");
            voters.push_back({node, RaftRole::kVoter});
        }
        REQUIRE(apply(encode_configuration(voters), LogRecordKind::kConfiguration) == "applied");
        REQUIRE(apply(checked_epoch_entry({})) == "applied");
    }

    GovernedState state() { return GovernedState::read(store).value(); }
    std::string apply(std::string_view entry, LogRecordKind kind = LogRecordKind::kEntry) {
        const LogRecord record{kind, kSystemGroup, machine.applied().index + 1, 1, entry};
        REQUIRE(machine.apply({&record, 1}).ok());
        const std::vector<CommitDecision> failed = machine.take_rejections();
        if (failed.empty()) return "applied";
        return failed[0].verdict == CommitVerdict::kIgnoredEntry ? "ignored" : "rejected";
    }
    std::string approval(RaftNode node, std::string_view entry, bool withdraws = false) {
        const GovernedState now = state();
        return encode_entry(now.sign(node, signing_of(node), 0, *now.change_of(entry), withdraws));
    }
    std::string apply_approved(std::initializer_list<RaftNode> nodes, std::string_view entry) {
        for (const RaftNode node : nodes) REQUIRE(apply(approval(node, entry)) == "applied");
        return apply(entry);
    }
    /// Returns whether `next` may follow the applied entries and then those in `pending`.
    bool may_configure(const RaftConfiguration& next,
                       const std::vector<std::string>& pending = {}) {
        std::vector<RaftEntry> entries;
        for (const std::string& data : pending)
            entries.push_back(
                {1, RaftEntryKind::kCommand, std::make_shared<const std::string>(data)});
        const RaftEntry entry{1, RaftEntryKind::kConfiguration,
                              std::make_shared<const std::string>(encode_configuration(next))};
        const RaftIndex first = machine.applied().index + 1;
        const std::function<const RaftEntry*(RaftIndex)> earlier = [&](RaftIndex index) {
            return &entries.at(index - first);
        };
        const OfferedEntry offer{kSystemGroup, first + entries.size(), entry, earlier, store, 0, 0};
        return is_justified_system_configuration(offer, signing_of(1)).value();
    }

    MvccStore store{std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>())};
    StateMachine machine;
    RaftConfiguration voters;
};

TEST_CASE("governance: a change needs f + 1 approvals, and consumes them") {
    for (const std::string& change :
         {GovernedLog::admission(5, 5), encode_entry(SetAdminState{4, {.quarantined = true}}),
          encode_entry(SetLabels{4, "zone=a"}), encode_entry(SetVersion{2}),
          encode_entry(SetReplication{{ReplicationMode::kCrash, 1, false}})}) {
        CHECK(GovernedLog(3).apply(change) == "applied");
        GovernedLog log;
        CHECK(log.apply_approved({1, 1}, change) == "ignored");
        CHECK(log.apply_approved({2}, change) == "applied");
        CHECK(log.state().approvals().empty());
    }
    GovernedLog seven(7);
    CHECK(seven.apply_approved({1, 2}, encode_entry(SetVersion{2})) == "ignored");
    CHECK(seven.apply_approved({3}, encode_entry(SetVersion{2})) == "applied");
}

TEST_CASE("governance: only the approved key joins, and no key changes") {
    GovernedLog log;
    const std::string admission = GovernedLog::admission(5, 5);
    for (const RaftNode node : {1u, 2u})
        REQUIRE(log.apply(log.approval(node, admission)) == "applied");
    CHECK(log.apply(GovernedLog::admission(5, 4)) == "ignored");
    CHECK(log.apply(encode_entry(SetLabels{5, "zone=a"})) == "ignored");
    CHECK(log.apply(admission) == "applied");
    CHECK(log.apply(admission) == "applied");
    CHECK(log.apply(GovernedLog::admission(1, 4)) == "ignored");
}

TEST_CASE("governance: a member's key changes, or a removed node returns, only without the guard") {
    for (const bool is_guarded : {false, true}) {
        GovernedLog log(
            5, is_guarded ? SigningGuards() : SigningGuards::without(SigningGuards::kMemberKeys));
        const auto approve = [&](RaftNode node, RaftNode signer, const ClusterChange& change) {
            return log.apply(
                encode_entry(log.state().sign(node, GovernedLog::signing_of(signer), 0, change)));
        };
        REQUIRE(log.apply_approved({1, 2}, encode_entry(SetAdminState{
                                               5, {.decommissioning = true}})) == "applied");
        REQUIRE(log.apply(encode_entry(SetMember{5, {}})) == "applied");
        for (const RaftNode node : {1u, 2u})
            REQUIRE(approve(node, node, {ClusterChange::Kind::kMove, 5, {}, "host:1"}) ==
                    "applied");
        log.apply(GovernedLog::admission(5, 5));
        CHECK(log.state().is_member(5) != is_guarded);

        // Node 4 gives node 1 its own key, and then approves a change alone.
        log.apply(GovernedLog::admission(1, 4));
        const std::string upgrade = encode_entry(SetVersion{2});
        approve(1, 4, *log.state().change_of(upgrade));
        CHECK(log.apply_approved({4}, upgrade) == (is_guarded ? "ignored" : "applied"));
    }
}

TEST_CASE("governance: a successor's key counts only after that of its predecessor has ceased to") {
    GovernedLog log;
    const auto approve = [&](RaftNode node, RaftNode successor) {
        const SigningOptions signing = GovernedLog::signing_of(successor);
        const ClusterChange change{ClusterChange::Kind::kAdmit, successor, "replaces=4", "host:1",
                                   signing.signatures->own_key()};
        return log.apply(
            encode_entry(log.state().sign(node, GovernedLog::signing_of(node), 0, change)));
    };
    const std::string quarantine = encode_entry(SetAdminState{4, {.quarantined = true}}),
                      removal = encode_entry(SetAdminState{4, {false, true, true}}),
                      admission = GovernedLog::admission(5, 5),
                      upgrade = encode_entry(SetVersion{2});
    REQUIRE(log.apply(log.approval(4, upgrade)) == "applied");
    REQUIRE(approve(4, 6) == "applied");
    REQUIRE(approve(4, 5) == "applied");
    CHECK(log.apply(quarantine) == "ignored");
    REQUIRE(approve(1, 5) == "applied");
    CHECK(log.apply(encode_entry(SetAdminState{3, {.quarantined = true}})) == "ignored");
    CHECK(log.apply(encode_entry(SetLabels{5, "replaces=4"})) == "applied");
    CHECK(log.apply(admission) == "ignored");
    CHECK(!has_revoked_key(log.store, 4).value());
    CHECK(log.apply(quarantine) == "applied");
    CHECK(has_revoked_key(log.store, 4).value());
    CHECK(log.apply(removal) == "ignored");  // three members would need no approvals
    CHECK(log.apply(admission) == "applied");

    CHECK(log.state().approvals().empty());
    CHECK(log.apply(log.approval(4, upgrade)) == "ignored");
    CHECK(log.apply_approved({5}, upgrade) == "ignored");
    CHECK(!log.state().change_of(encode_entry(SetLabels{5, "replaces=3"})));
    CHECK(log.apply(encode_entry(SetLabels{5, "replaces=3"})) == "ignored");
    CHECK(log.apply(removal) == "applied");
}

TEST_CASE("governance: no leader can introduce join tokens") {
    CHECK(GovernedLog().apply(encode_entry(SetEnrolment{"record"})) == "rejected");
}

TEST_CASE("governance: an approval is neither forged nor replayed") {
    GovernedLog log;
    const std::string change = encode_entry(SetLabels{4, "zone=a"});
    const ClusterChange described = *log.state().change_of(change);
    SigningOptions other_cluster = GovernedLog::signing_of(1);
    other_cluster.cluster = "other";
    for (const SigningOptions& signing : {GovernedLog::signing_of(4), other_cluster})
        CHECK(log.apply(encode_entry(log.state().sign(1, signing, 0, described))) == "rejected");
    CHECK(log.apply(log.approval(5, change)) == "ignored");

    const std::string withdrawn = log.approval(1, change), delayed = log.approval(3, change);
    CHECK(log.apply(withdrawn) == "applied");
    CHECK(log.apply(log.approval(1, change, true)) == "applied");
    CHECK(log.apply(withdrawn) == "ignored");
    CHECK(log.apply_approved({4}, change) == "ignored");
    CHECK(log.apply_approved({2}, change) == "applied");
    CHECK(log.apply(delayed) == "ignored");
}

TEST_CASE("governance: a member keeps a bounded number of approvals") {
    GovernedLog log;
    REQUIRE(log.apply(log.approval(1, encode_entry(SetVersion{1}))) == "applied");
    for (std::uint32_t i = 0; i <= GovernedState::kMaxApprovalsPerNode; ++i)
        REQUIRE(log.apply(log.approval(4, encode_entry(SetVersion{2 + i}))) == "applied");
    CHECK(log.state().approvals().size() == GovernedState::kMaxApprovalsPerNode + 1);
    CHECK(log.apply_approved({2}, encode_entry(SetVersion{1})) == "applied");
}

TEST_CASE("governance: a node drains and moves itself, but does not leave or stay on its own") {
    GovernedLog log;
    for (const std::string& change : {encode_entry(SetAdminState{4, {.draining = true}}),
                                      encode_entry(SetMember{4, "host:2"})}) {
        CHECK(log.apply_approved({1}, change) == "ignored");
        CHECK(log.apply_approved({4}, change) == "applied");
    }
    const std::string leave = encode_entry(SetAdminState{4, {true, false, true}});
    CHECK(log.apply_approved({4}, leave) == "ignored");
    CHECK(log.apply(encode_entry(SetMember{4, {}})) == "ignored");
    CHECK(log.apply_approved({1}, leave) == "applied");
    CHECK(log.apply_approved({4}, encode_entry(SetAdminState{4, {}})) == "ignored");
    CHECK(log.apply(encode_entry(SetMember{4, {}})) == "applied");
}

TEST_CASE("governance: an announced change of mode needs no further approval") {
    GovernedLog log;
    CHECK(log.apply_approved({1, 2}, encode_entry(SetReplication{
                                         {ReplicationMode::kCrash, 1, false}})) == "applied");
    CHECK(log.apply(encode_entry(SetReplication{{ReplicationMode::kUnsigned, 1, true}})) ==
          "ignored");
    CHECK(log.apply(encode_entry(SetReplication{{ReplicationMode::kCrash, 1, true}})) == "applied");
    CHECK(!log.state().is_governed());
}

TEST_CASE("governance: the voters follow the approved changes, applied or not") {
    GovernedLog log;
    RaftConfiguration grown = log.voters, shrunk = log.voters;
    grown.push_back({5, RaftRole::kVoter});
    shrunk.back().role = RaftRole::kStandby;
    CHECK(!log.may_configure(grown));
    CHECK(!log.may_configure(shrunk));
    const std::string join = GovernedLog::admission(5, 5);
    const std::string leave = encode_entry(SetAdminState{4, {.decommissioning = true}});
    CHECK(!log.may_configure(grown, {log.approval(1, join), join}));
    CHECK(log.may_configure(grown, {log.approval(1, join), log.approval(2, join), join}));
    REQUIRE(log.apply_approved({1, 2}, join) == "applied");
    REQUIRE(log.apply_approved({1, 2}, leave) == "applied");
    CHECK(log.may_configure(shrunk));
    shrunk.push_back(grown.back());
    CHECK(!log.may_configure(shrunk));
}

}  // namespace
}  // namespace aerolith
