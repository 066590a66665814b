#include "storage/mvcc/staged_commit.h"

#include "common/short_bytes.h"
#include "storage/cache/index_summary.h"
#include "storage/mvcc/clone_store.h"

namespace aerolith {

StagedCommitWriter::StagedCommitWriter(MvccStore& store, std::optional<Timestamp> commit)
    : engine_(store.engine()),
      clones_(store.clones()),
      commit_(commit),
      staging_(engine_.new_staging()) {}

bool StagedCommitWriter::accepts(std::string_view key) const {
    return spans_.empty() || compare_short(key, last_key_) > 0;
}

Status StagedCommitWriter::add(WriteEffect effect, std::string_view key, std::string_view row) {
    if (!accepts(key))
        return Error(SqlState::kInternalError, "the writes of a large transaction are not sorted");
    if (spans_.empty() || index_of_key(key) != index_of_key(last_key_)) {
        if (!spans_.empty()) spans_.back().end = last_key_ + '\0';
        spans_.push_back({std::string(key), {}});
        old_rows_.reset();
    }
    last_key_ = key;
    if (effect != WriteEffect::kInsertNew && !clones_.is_lost(key))
        TRY(supersede(key, effect == WriteEffect::kMove ? row : std::string_view()));
    char head[VersionHead::kBytes];
    VersionHead{{staging_.placeholder},
                effect == WriteEffect::kDelete || effect == WriteEffect::kMove,
                effect == WriteEffect::kReplaceKeepingKeys}
        .store(head);
    return staging_.load->put(Family::kRows, key, {head, sizeof head}, row);
}

Status StagedCommitWriter::supersede(std::string_view key, std::string_view moved_to) {
    // An iterator fails when it reaches a lost share.
    if (const bool is_single = clones_.shares().has_lost();
        is_single || !old_rows_ || std::exchange(has_read_single_, false)) {
        has_read_single_ = is_single;
        const KeySpan keys = is_single ? KeySpan::of_key(key) : index_span_of(key);
        old_rows_ = engine_.iterate(Family::kRows, key, keys.end, Caching::kNoFill);
        old_rows_->seek(key);
    }
    // A step costs a small fraction of a seek, which reads a block of every level.
    constexpr int kSteps = 32;
    for (int step = 0; old_rows_->valid() && compare_short(old_rows_->key(), key) < 0; ++step) {
        if (step < kSteps)
            old_rows_->next();
        else
            old_rows_->seek(key);
    }
    if (!old_rows_->valid()) return old_rows_->status();
    if (old_rows_->key() != key) return {};
    const StoreIterator::Stamped old = old_rows_->stamped_value();
    const VersionHead head = TRY(read_version_head(old.value, {old.stamp}));
    if (head.deleted || head.timestamp == commit_) return {};
    history_key_ = key;
    append_history_suffix(history_key_, head.timestamp);
    char superseded[VersionHead::kBytes];
    VersionHead{{staging_.placeholder}, false, head.keeps_keys}.store(superseded);
    TRY(staging_.load->put(Family::kHistory, history_key_, {superseded, sizeof superseded},
                           old.value.substr(VersionHead::kBytes)));
    if (moved_to.empty()) return {};
    history_key_ += kForwardingSuffix;
    VersionHead{{staging_.placeholder}, true}.store(superseded);
    return staging_.load->put(Family::kHistory, history_key_, {superseded, sizeof superseded},
                              moved_to);
}

Result<StagedCommit> StagedCommitWriter::finish() {
    if (!spans_.empty()) spans_.back().end = last_key_ + '\0';
    old_rows_.reset();
    TRY(staging_.load->finish());
    // Ingestion flushes the memtables while other commits wait. After this flush they are nearly empty.
    (void)engine_.flush();
    return StagedCommit{staging_.id, std::move(spans_)};
}

}  // namespace aerolith
