#include "txn/byzantine/handover_check.h"

#include "cluster/state/handover_proof.h"
#include "txn/gateway/member_state.h"

namespace aerolith {

/// Returns the GC horizon that the key's index would have if the general one were `horizon`; see group_horizon().
static Timestamp shifted_index_horizon(const MvccStore& store, std::string_view key,
                                       Timestamp horizon) {
    const Timestamp general = store.horizon(), own = store.horizon_of(key);
    if (own >= general) return horizon;
    return {horizon.value - std::min(horizon.value, general.value - own.value)};
}

/// Returns the row versions that snapshots from `horizon` on need, regardless of the garbage in this store.
static Result<SpanVersions> read_versions_above(MvccStore& store, const SpanSet& keys,
                                                Timestamp horizon) {
    SpanVersions result{keys, {}};
    for (const KeySpan& span : keys) {
        for (const bool is_history : {false, true}) {
            const auto each = store.engine().iterate(is_history ? Family::kHistory : Family::kRows,
                                                     span.start, span.end);
            for (each->seek(span.start); each->valid(); each->next()) {
                const VersionHead head = TRY(read_version_head(each->value()));
                if ((!is_history && !head.deleted) ||
                    head.timestamp > shifted_index_horizon(store, each->key(), horizon))
                    result.versions.push_back(
                        {is_history, std::string(each->key()), std::string(each->value())});
            }
            TRY(each->status());
        }
    }
    return result;
}

Status sign_handover(CommitGroups& groups, GroupId recipient, AdoptKeys& request,
                     CancelToken& cancel) {
    const Timestamp common = TRY(groups.quorum().common_horizon(request.from, cancel));
    request.horizon = std::max(request.horizon, common);
    request.rows =
        TRY(read_versions_above(groups.host().store, request.rows.keys, request.horizon));
    request.digest = digest_of_versions(request.rows.versions);
    const AdoptKeys head{request.from,    request.clock,           request.time,
                         request.horizon, {request.rows.keys, {}}, 0,
                         request.digest};
    request.signatures = TRY(
        groups.quorum().collect_signatures(request.from, ConfirmRelease{recipient, head}, cancel));
    return {};
}

Result<Timestamp> read_member_horizon(CommitGroups& groups, GroupId group, const ReadHorizon&,
                                      CancelToken&) {
    MvccStore& store = groups.host().store;
    const GroupOwnership state = TRY(GroupOwnership::read(store, group));
    return std::max(state.horizon, store.horizon());
}

Result<HandoverSignature> confirm_release(CommitGroups& groups, GroupId group,
                                          const ConfirmRelease& request, CancelToken& cancel) {
    MvccStore& store = groups.host().store;
    const AdoptKeys& handover = request.handover;
    const auto read_digest = [&]() -> Result<std::string> {
        const GroupOwnership state = TRY(GroupOwnership::read(store, group));
        const Timestamp newest =
            std::max({handover.horizon, handover.time.timestamp, handover.time.system});
        if (!state.outgoing || handover.from != group ||
            encode_fields(*state.outgoing) != encode_fields(handover.rows.keys) ||
            state.recipient != request.recipient || state.clock.counts != handover.clock.counts ||
            newest > groups.host().system.visible())
            return GroupClient::unavailable(group);
        const SpanVersions rows =
            TRY(read_versions_above(store, *state.outgoing, handover.horizon));
        return digest_of_versions(rows.versions);
    };
    const auto attempt = [&] { return read_member_rows(groups, group, read_digest); };
    if (TRY(await_member(groups, group, cancel, attempt)) != handover.digest)
        return GroupClient::unavailable(group);
    // This node may have collected versions that the sender's horizon claims to include.
    const Timestamp horizon =
        std::max(handover.horizon, TRY(read_member_horizon(groups, group, {}, cancel)));
    const std::shared_ptr<RaftReplica> system = groups.host().find(kSystemGroup);
    const SigningOptions& signing = system->signing();
    const std::string bytes = signed_release(signing.cluster, request.recipient, handover.rows.keys,
                                             handover.step(), horizon);
    return HandoverSignature{system->self(), horizon, signing.signatures->sign(bytes)};
}

Result<HandoverSignature> confirm_adoption(CommitGroups& groups, GroupId group,
                                           const ConfirmAdoption& request, CancelToken& cancel) {
    return await_member(groups, group, cancel, [&]() -> Result<HandoverSignature> {
        if (TRY(GroupOwnership::read(groups.host().store, group)).clock.of(request.from) <
            request.count)
            return GroupClient::unavailable(group);
        const std::shared_ptr<RaftReplica> system = groups.host().find(kSystemGroup);
        const SigningOptions& signing = system->signing();
        const std::string bytes =
            signed_adoption(signing.cluster, group, request.from, request.count);
        return HandoverSignature{system->self(), {}, signing.signatures->sign(bytes)};
    });
}

}  // namespace aerolith
