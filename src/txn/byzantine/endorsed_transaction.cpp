#include "txn/byzantine/endorsed_transaction.h"

#include "storage/cache/index_summary.h"
#include "txn/commit/read_spans.h"
#include "txn/gateway/member_state.h"
#include "txn/transaction_manager.h"
#include "txn/writes/write_set.h"

namespace aerolith {
namespace {

/// An endorser keeps the writes in memory, and receives them in one message from each group.
constexpr std::size_t kMaxEndorsedBytes = 64u << 20;

Error too_many_endorsed_writes() {
    return error(SqlState::kProgramLimitExceeded,
                 "transaction writes more than {} MB to endorsed tables", kMaxEndorsedBytes >> 20)
        .hint("Divide the work among several transactions.");
}

/// Returns false if the key already has a write.
bool add_comparable(WriteEffect effect, std::string_view key, std::string_view row,
                    ComparableWrites& writes) {
    if (effect == WriteEffect::kReplaceKeepingKeys) effect = WriteEffect::kReplace;
    return writes.try_emplace(std::string(key), effect, effect == WriteEffect::kDelete ? "" : row)
        .second;
}

Result<ReadShare::Answer> read_prepared_share(CommitGroups& groups, GroupId group,
                                              const ReadShare& request) {
    MvccStore& store = groups.host().store;
    const MemberState state = TRY(MemberState::read(groups, group));
    const auto found = std::ranges::find(state.shares, request.index,
                                         [](const auto& each) { return each.second.index; });
    if (found == state.shares.end() || request.index > state.applied_before)
        return GroupClient::unavailable(group);
    const auto& [name, share] = *found;
    std::vector<std::string> records{checked_records::kPrepare + name};
    for (const std::string& part : share.parts) {
        std::string value;
        if (!TRY(store.get_state(
                state_names::group_record(group, checked_records::kPartSummary + part), value)))
            return GroupClient::unavailable(group);
        const auto summary = TRY(decode_fields<StagedPartSummary>(value));
        if (std::ranges::any_of(summary.indexes,
                                [&](std::uint32_t id) { return request.indexes.contains(id); }))
            records.push_back(LoggedParts::kWritesRecord + part);
    }
    ReadShare::Answer answer{{share.gateway, share.digest, share.scope}};
    for (const std::string& record : records) {
        const std::optional<std::string> writes = TRY(read_record_writes(store, group, record));
        if (!writes) return GroupClient::unavailable(group);  // resolved meanwhile
        for (ByteReader reader(*writes); !reader.at_end();) {
            const EncodedWrite write = TRY(read_write(reader));
            if (request.indexes.contains(index_of_key(write.key))) answer.writes += write.bytes;
        }
        if (answer.writes.size() > 2 * kMaxEndorsedBytes) return too_many_endorsed_writes();
    }
    return answer;
}

Result<ReadShare::Answer> ask_for_share(CommitGroups& groups, GroupId group,
                                        const ReadShare& request, const AssignedGroups& assigned,
                                        CancelToken& cancel) {
    constexpr int kAttempts = 4;  // each waits for members that lag
    for (int attempt = 1;; ++attempt) {
        Result<ReadShare::Answer> answer = groups.quorum().ask(group, request, cancel, assigned);
        if (answer.ok() || attempt == kAttempts || cancel.is_cancelled()) return answer;
    }
}

}  // namespace

Result<ReadShare::Answer> read_share(CommitGroups& groups, GroupId group, const ReadShare& request,
                                     CancelToken& cancel) {
    return await_member(groups, group, cancel,
                        [&] { return read_prepared_share(groups, group, request); });
}

Result<ComparableWrites> EndorsedTransaction::own_writes() {
    ComparableWrites writes;
    const auto is_written = [&](std::uint32_t index) {
        return transaction_.has_written_in(keys_of_index(index));
    };
    if (std::ranges::none_of(indexes_, is_written)) return writes;
    if (transaction_.write_set_->has_spilled()) TRY(transaction_.spill());
    std::size_t bytes = 0;
    TRY(transaction_.write_set_->for_each_final(
        WriteSet::Part::kRows,
        [&](WriteEffect effect, std::string_view key, std::string_view row) -> Status {
            TRY(transaction_.session_.cancel().check());
            if (!indexes_.contains(index_of_key(key))) return {};
            bytes += kWriteHeadBytes + key.size() + row.size();
            if (bytes > kMaxEndorsedBytes) return too_many_endorsed_writes();
            add_comparable(effect, key, row, writes);
            written_.add_key(key);
            return {};
        }));
    return writes;
}

Result<std::set<Stamp>> EndorsedTransaction::written_stamps() {
    TRY(own_writes());
    return written_.of_writes();
}

Result<Timestamp> EndorsedTransaction::begin_repetition() {
    TRY(transaction_.set_options({IsolationLevel::kRepeatableRead}));
    transaction_.read_spans_ = std::make_unique<ReadSpans>();
    return TRY(transaction_.begin_statement()).timestamp;
}

Result<std::optional<EndorsedCommit>> EndorsedTransaction::match(
    RaftNode gateway, std::span<const SharePlace> shares) {
    const std::optional<EndorsedCommit> differs;
    CommitGroups& groups = *transaction_.manager_.rows().groups();
    CancelToken& cancel = transaction_.session_.cancel();
    const ComparableWrites own = TRY(own_writes());
    AssignedGroups assigned;
    RowBuffer row;
    for (const auto& [key, write] : own) {
        TRY(cancel.check());
        assigned.add_span(groups.host().map, KeySpan::of_key(key));
        // The gateway has chosen the hidden row ids, which no statement checks.
        if (write.first == WriteEffect::kInsertNew &&
            TRY(transaction_.get({transaction_.snapshot().timestamp, 0}, key, row)))
            return differs;
    }
    EndorsedCommit commit{gateway, {}, written_.of_writes()};
    ComparableWrites prepared;
    for (const SharePlace& place : shares) {
        const ReadShare::Answer answer =
            TRY(ask_for_share(groups, place.group, {place.index, indexes_}, assigned, cancel));
        // The members would abort this share, and the others would commit without it.
        if (answer.share.gateway != gateway) return differs;
        for (ByteReader reader(answer.writes); !reader.at_end();) {
            const EncodedWrite write = TRY(read_write(reader));
            if (!add_comparable(write.effect, write.key, write.row, prepared) ||
                prepared.size() > own.size())
                return differs;
        }
        commit.decisions.push_back({place, encode_fields(answer.share)});
    }
    return prepared == own ? std::optional(std::move(commit)) : differs;
}

std::set<Stamp> EndorsedTransaction::read_stamps() {
    StampCollector read = written_;
    for (const KeySpan& span : transaction_.read_spans_->spans()) {
        if (span.end == span.start + '\0' && GroupLayout::is_data(span.start)) {
            if (indexes_.contains(index_of_key(span.start))) read.add_key(span.start);
            continue;
        }
        for (const std::uint32_t index : indexes_)
            if (const KeySpan keys = keys_of_index(index);
                span.start < keys.end && keys.start < span.end)
                read.add_index(index);
    }
    return read.of_reads();
}

bool EndorsedTransaction::may_have_read_changes(Timestamp since) {
    return transaction_.visible() > since &&
           std::ranges::any_of(transaction_.read_spans_->spans(), [&](const KeySpan& span) {
               return GroupLayout::is_data(span.start) &&
                      transaction_.committed_rows().may_have_changed(span.start, since);
           });
}

}  // namespace aerolith
