#include "cluster/replica/append_admission.h"

#include <doctest/doctest.h>

#include "cluster/commands/list.h"
#include "cluster/shards/shard_map.h"
#include "cluster/signing/any_signature_for_test.h"
#include "storage/memory_store.h"

namespace aerolith {
namespace {

struct StoppedClock final : Clock {
    std::int64_t wall_micros() override { return 1'700'000'000'000'000; }
    std::int64_t monotonic_nanos() override { return 1; }
};

/// Returns whether voter 4 of four appends a timestamp that is `ahead` of its clock. The leader, node 1, shows it the
/// acknowledgements of `signers` for that index, which may belong to another log.
bool appends_timestamp(std::chrono::microseconds ahead, std::initializer_list<RaftNode> signers,
                       SigningGuards guards = {}) {
    constexpr RaftTerm kTerm = 2;
    SigningOptions options = testing::AnySignature::options();
    options.replication = {ReplicationMode::kByzantine};
    options.guards = guards;
    RaftConfiguration voters;
    for (RaftNode node = 1; node <= 4; ++node) voters.push_back({node, RaftRole::kVoter});
    StoppedClock clock;
    const auto core = make_libraft_core({.group = kSystemGroup, .self = 4}, clock, system_random());
    const RaftPersisted log = first_state(voters);
    (void)core->start(log);
    SigningGate gate(options, kSystemGroup, 4);
    gate.begin({}, voters, 0, log.entries, {});

    const RaftStatus status = core->status();
    Certificate certificate{kTerm, status.last_index + 1};
    for (const RaftNode signer : signers)
        certificate.statements.push_back(
            {{AttestationKind::kAck, signer, kTerm, certificate.index}});
    gate.take_backing(1, encode_backing({.certificates = {certificate}}));

    const TimestampAdvance advance{
        Timestamp::start_of_millisecond(clock.wall_micros() + ahead.count())};
    const RaftEntry entry{kTerm, RaftEntryKind::kCommand,
                          std::make_shared<const std::string>(encode_entry(advance))};
    RaftFrame frame;
    frame.messages.push_back({kSystemGroup, 1, 4, kTerm,
                              AppendEntries{status.last_index, status.last_term, 0, {entry}}});
    MvccStore store{std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>())};
    return !AppendAdmission(options, gate, store, clock).hold(frame, frame.messages[0], *core);
}

TEST_CASE("append rules: one honest acknowledgement passes any timestamp only without the guard") {
    constexpr std::chrono::hours kHour{1}, kYear{24 * 365};
    CHECK(appends_timestamp(kYear, {1, 2}, SigningGuards::without(SigningGuards::kTimestampBound)));
    CHECK(!appends_timestamp(kYear, {1, 2}));
    CHECK(appends_timestamp(kYear, {1, 2, 3}));
    CHECK(appends_timestamp(kHour, {1, 2}));
    CHECK(!appends_timestamp(kHour, {1}));
}

}  // namespace
}  // namespace aerolith
