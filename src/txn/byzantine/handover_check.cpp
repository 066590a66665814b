#include "txn/byzantine/handover_check.h"

#include "cluster/shards/group_directory.h"
#include "txn/gateway/member_state.h"
#include "txn/placement/group_health.h"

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

Status make_handover_verifiable(CommitGroups& groups, AdoptKeys& request, CancelToken& cancel) {
    const Timestamp common = TRY(groups.quorum().common_horizon(request.from, cancel));
    request.horizon = std::max(request.horizon, common);
    request.rows =
        TRY(read_versions_above(groups.host().store, request.rows.keys, request.horizon));
    return {};
}

Result<Timestamp> read_member_horizon(CommitGroups& groups, GroupId group, const ReadHorizon&,
                                      CancelToken&) {
    MvccStore& store = groups.host().store;
    const GroupOwnership state = TRY(GroupOwnership::read(store, group));
    return std::max(state.horizon, store.horizon());
}

static Result<std::string> digest_of_handover(MvccStore& store, GroupId recipient,
                                              const AdoptKeys& request) {
    const SpanVersions& rows = request.rows;
    if (rows.chunks.empty()) return LoggedWrites::hash(encode_fields(rows.versions));
    if (rows.chunk_prefix != handover_chunk_prefix(request.from)) return FieldReader::corrupt();
    std::string encoded, chunk;
    for (const std::string& name : rows.chunks) {
        if (!TRY(store.get_state(state_names::group_record(recipient, rows.chunk_prefix + name),
                                 chunk)))
            return GroupClient::unavailable(recipient);
        encoded += chunk;
    }
    return LoggedWrites::hash(encoded);
}

/// A lost group has no members to confirm a handover, but only its purged indexes move; see survey_groups().
static Result<bool> is_purge_of_lost_group(MvccStore& store, const AdoptKeys& request) {
    if (!TRY(GroupDirectory::read(store)).is_lost(request.from)) return false;
    AdoptKeys expected;
    expected.from = request.from;
    expected.clock.raise(request.from, request.clock.of(request.from));
    expected.rows.keys.add_all(request.rows.keys);
    SpanSet unpurged = expected.rows.keys;
    unpurged.remove(TRY(read_purged_keys(store)));
    return encode_fields(request) == encode_fields(expected) && unpurged.empty();
}

Status verify_handover(CommitGroups& groups, GroupId recipient, const AdoptKeys& request,
                       CancelToken& cancel) {
    MvccStore& store = groups.host().store;
    const GroupOwnership own = TRY(GroupOwnership::read(store, recipient));
    if (own.clock.of(request.from) >= request.clock.of(request.from)) return {};
    if (recipient == kFirstCommitGroup && TRY(is_purge_of_lost_group(store, request))) return {};
    const std::string digest = TRY(digest_of_handover(store, recipient, request));
    const AdoptKeys head{
        request.from, request.clock, request.time, request.horizon, {request.rows.keys, {}}};
    TRY(groups.quorum().ask(request.from, ConfirmRelease{recipient, head, digest}, cancel));
    return {};
}

Result<bool> confirm_release(CommitGroups& groups, GroupId group, const ConfirmRelease& request,
                             CancelToken& cancel) {
    MvccStore& store = groups.host().store;
    const AdoptKeys& handover = request.handover;
    const auto read_digest = [&]() -> Result<std::string> {
        const GroupOwnership state = TRY(GroupOwnership::read(store, group));
        const Timestamp newest =
            std::max({handover.horizon, handover.time.timestamp, handover.time.system});
        if (!state.outgoing ||
            encode_fields(*state.outgoing) != encode_fields(handover.rows.keys) ||
            state.recipient != request.recipient || state.clock.counts != handover.clock.counts ||
            newest > groups.host().system.visible())
            return GroupClient::unavailable(group);
        const SpanVersions rows =
            TRY(read_versions_above(store, *state.outgoing, handover.horizon));
        return LoggedWrites::hash(encode_fields(rows.versions));
    };
    const auto attempt = [&] { return read_member_rows(groups, group, read_digest); };
    if (TRY(await_member(groups, group, cancel, attempt)) != request.digest)
        return GroupClient::unavailable(group);
    return true;
}

Result<bool> confirm_adoption(CommitGroups& groups, GroupId group, const ConfirmAdoption& request,
                              CancelToken& cancel) {
    return await_member(groups, group, cancel, [&]() -> Result<bool> {
        if (TRY(GroupOwnership::read(groups.host().store, group)).clock.of(request.from) <
            request.count)
            return GroupClient::unavailable(group);
        return true;
    });
}

}  // namespace aerolith
