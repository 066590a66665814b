#include "txn/writes/write_set.h"

#include "cluster/shards/shard_map.h"
#include "common/assert.h"
#include "storage/encoding/key_reuse.h"

namespace aerolith {
namespace {

/// All keys of the catalog are before this one.
constexpr char kCatalogEndBytes[] = {0, 0, 0, static_cast<char>(kPreparedIndexId)};
constexpr std::string_view kCatalogEnd(kCatalogEndBytes, sizeof kCatalogEndBytes);

//   value of a spilled version = command(u32) kind(u8) row
constexpr std::size_t kSpilledHeadBytes = sizeof(CommandId) + 1;

WriteBuffer::Write spilled_write(const SpillEntry& entry) {
    return {entry.key,
            entry.value.substr(kSpilledHeadBytes),
            static_cast<WriteKind>(entry.value[sizeof(CommandId)]),
            {entry.sequence, load_little<CommandId>(entry.value.data())}};
}

const WriteBuffer::Version* visible_version(const WriteBuffer::Version* version,
                                            CommandId visible_before) {
    while (version && version->command >= visible_before) version = version->older;
    return version;
}

std::optional<std::string_view> row_unless_erased(WriteKind kind, std::string_view row) {
    return kind == WriteKind::kErase ? std::nullopt : std::optional(row);
}

/// Turns the versions of each key, given newest first, into one write.
class NetEffects {
  public:
    /// `copies` must be true if the bytes of a write are valid only during the call of add().
    NetEffects(const WriteSet::Final& each, bool copies, RowMoves::Lookup removals)
        : each_(each), copies_(copies), moves_(std::move(removals)) {}

    Status add(const WriteBuffer::Write& write) {
        if (!has_key_ || write.key != key_) {
            TRY(finish());
            has_key_ = keeps_keys_ = true;
            key_ = copies_ ? std::string_view(key_copy_.assign(write.key)) : write.key;
            row_ = copies_ ? std::string_view(row_copy_.assign(write.row)) : write.row;
            is_deleted_ = write.kind == WriteKind::kErase;
            first_removal_.moved_to.clear();
        }
        if (write.kind == WriteKind::kErase) {
            first_removal_.position = write.moment.position;
            first_removal_.moved_to = write.row;
        }
        keeps_keys_ = keeps_keys_ && write.kind == WriteKind::kReplaceKeepingKeys;
        was_absent_ = write.kind == WriteKind::kInsertNew;
        return {};
    }
    Status finish() {
        if (!std::exchange(has_key_, false) || (is_deleted_ && was_absent_)) return {};
        using enum WriteEffect;
        if (!was_absent_ && !first_removal_.moved_to.empty()) return finish_removed_row();
        if (is_deleted_) return each_(kDelete, key_, {});
        return each_(was_absent_   ? kInsertNew
                     : keeps_keys_ ? kReplaceKeepingKeys
                                   : kReplace,
                     key_, row_);
    }

  private:
    Status finish_removed_row() {
        using enum WriteEffect;
        const std::string moved_to = TRY(moves_.destination(first_removal_));
        if (is_deleted_) return each_(moved_to.empty() ? kDelete : kMove, key_, moved_to);
        if (moved_to == key_ || row_.size() <= kRowFlagsAt) return each_(kReplace, key_, row_);
        if (!copies_) row_copy_ = row_;
        add_key_reuse_note(row_copy_, moved_to);
        return each_(kReplace, key_, row_copy_);
    }

    const WriteSet::Final& each_;
    const bool copies_;
    RowMoves moves_;
    RowMoves::Removal first_removal_;  // of key_
    std::string_view key_, row_;
    std::string key_copy_, row_copy_;
    bool has_key_ = false, is_deleted_ = false, keeps_keys_ = false, was_absent_ = false;
};

/// Yields the newest spilled version of each key that a command may see.
class VisibleSpilledWrites {
  public:
    VisibleSpilledWrites(std::unique_ptr<SpillCursor> entries, CommandId visible_before)
        : entries_(std::move(entries)), visible_before_(visible_before) {}

    /// Moves to the next key. The first call moves to the first key.
    Status advance() {
        if (!std::exchange(has_started_, true)) ahead_ = TRY(entries_->next());
        is_valid_ = false;
        for (; ahead_ && (!is_valid_ || ahead_->key == key_); ahead_ = TRY(entries_->next())) {
            const WriteBuffer::Write write = spilled_write(*ahead_);
            if (write.moment.command >= visible_before_) continue;
            if (is_valid_ && write.moment.position < position_) continue;
            is_valid_ = true;
            key_ = write.key;
            row_ = write.row;
            kind_ = write.kind;
            position_ = write.moment.position;
        }
        return {};
    }
    bool is_valid() const { return is_valid_; }
    std::string_view key() const { return key_; }
    std::optional<std::string_view> row() const { return row_unless_erased(kind_, row_); }

  private:
    const std::unique_ptr<SpillCursor> entries_;
    const CommandId visible_before_;
    const SpillEntry* ahead_ = nullptr;
    bool has_started_ = false, is_valid_ = false;
    std::string key_, row_;
    WriteKind kind_ = WriteKind::kErase;
    std::uint64_t position_ = 0;
};

/// Returns false if `visit` did.
bool scan_buffer(const WriteBuffer& buffer, const KeySpan& span, Direction direction,
                 CommandId visible_before, const WriteSet::Visitor& visit) {
    bool wants_more = true;
    buffer.scan(span, direction, [&](std::string_view key, const WriteBuffer::Version* newest) {
        if (const WriteBuffer::Version* version = visible_version(newest, visible_before))
            wants_more = visit(key, row_unless_erased(version->kind(), version->row()));
        return wants_more;
    });
    return wants_more;
}

}  // namespace

void WriteSet::add(std::string_view key, std::string_view row, WriteKind kind, CommandId command) {
    const WriteBuffer::Moment moment{position_++, command};
    if (key < kCatalogEnd) [[unlikely]] {
        if (!catalog_) catalog_ = std::make_unique<WriteBuffer>();
        return catalog_->add(key, row, kind, moment);
    }
    if (!buffer_start_) buffer_start_ = moment;
    rows_->add(key, row, kind, moment);
}

void WriteSet::add_run(KeySpan span, std::unique_ptr<SortedRun> rows, CommandId command) {
    if (span.start < kCatalogEnd) {
        (void)rows->read([&](std::string_view key, std::string_view row) {
            add(key, row, WriteKind::kInsertNew, command);
            return Status();
        });
        return;
    }
    const WriteBuffer::Moment moment{position_++, command};
    if (!buffer_start_) buffer_start_ = moment;
    rows_->add_run(std::move(span), std::move(rows), moment);
}

void WriteSet::undo_after(std::uint64_t position) {
    if (position >= position_) return;
    position_ = position;
    rows_->undo_from(position);
    if (catalog_) catalog_->undo_from(position);
    if (buffer_start_ && buffer_start_->position >= position) buffer_start_.reset();
    if (position >= spilled_below_) return;
    spilled_->truncate(position);
    spilled_below_ = position;
    std::erase_if(spill_starts_, [&](const auto& start) { return start.position >= position; });
}

Status WriteSet::spill(SpillSpace& space, const Pause& pause) {
    if (!spilled_) spilled_ = std::make_unique<SpillSet>(space);
    if (buffer_start_) {
        std::string value;
        const auto produce = [&](const SpillSet::Add& add) {
            return rows_->for_each([&](const WriteBuffer::Write& write) {
                value.clear();
                append_little(value, write.moment.command);
                (value += static_cast<char>(write.kind)) += write.row;
                return add({write.key, value, write.moment.position});
            });
        };
        TRY(spilled_->add(produce, pause));
        spill_starts_.push_back(*std::exchange(buffer_start_, std::nullopt));
        spilled_below_ = position_;
        spilled_count_ += rows_->count();
        spilled_bytes_ += rows_->content_bytes();
    }
    rows_.emplace();
    return {};
}

std::uint64_t WriteSet::spilled_bound(CommandId visible_before) const {
    const auto hidden =
        std::ranges::lower_bound(spill_starts_, visible_before, {}, &WriteBuffer::Moment::command);
    return hidden == spill_starts_.end() ? spilled_below_ : hidden->position;
}

Result<std::optional<WriteSet::Found>> WriteSet::find(std::string_view key,
                                                      CommandId visible_before,
                                                      RowBuffer& out) const {
    std::optional<Found> found;
    const WriteBuffer* buffer = key < kCatalogEnd ? catalog_.get() : &*rows_;
    if (const auto* version =
            buffer ? visible_version(buffer->find(key), visible_before) : nullptr) {
        out.assign(version->row());
        found = {version->command, version->kind() == WriteKind::kErase};
    } else if (spilled_) {
        TRY(spilled_->find(key, spilled_bound(visible_before), [&](const SpillEntry& entry) {
            const WriteBuffer::Write write = spilled_write(entry);
            if (write.moment.command >= visible_before) return true;
            out.assign(write.row);
            found = {write.moment.command, write.kind == WriteKind::kErase};
            return false;
        }));
    }
    return found;
}

Result<bool> WriteSet::scan_rows(const KeySpan& span, Direction direction, CommandId visible_before,
                                 const Visitor& visit) const {
    const std::uint64_t bound = spilled_bound(visible_before);
    if (bound == 0 || !spilled_->may_have_key_in(span))
        return scan_buffer(*rows_, span, direction, visible_before, visit);
    VisibleSpilledWrites older(spilled_->scan(span, direction, bound), visible_before);
    TRY(older.advance());
    // Visits the spilled keys before this one, or all. Returns false if `visit` did.
    const auto catch_up = [&](const std::string_view* key) -> Result<bool> {
        while (older.is_valid()) {
            const int order = key ? older.key().compare(*key) : 0;
            if (key && order == 0) TRY(older.advance());
            if (key && (direction == Direction::kForward ? order >= 0 : order <= 0)) break;
            if (!visit(older.key(), older.row())) return false;
            TRY(older.advance());
        }
        return true;
    };
    Result<bool> goes_on = true;
    const bool is_complete = scan_buffer(*rows_, span, direction, visible_before,
                                         [&](std::string_view key, const auto& row) {
                                             goes_on = catch_up(&key);
                                             return goes_on.ok() && *goes_on && visit(key, row);
                                         });
    TRY(std::move(goes_on));
    return is_complete && TRY(catch_up(nullptr));
}

Status WriteSet::scan(const KeySpan& span, Direction direction, CommandId visible_before,
                      const Visitor& visit) const {
    const auto scan_catalog = [&] {
        return !catalog_ || span.start >= kCatalogEnd ||
               scan_buffer(*catalog_, span, direction, visible_before, visit);
    };
    if (direction == Direction::kForward && !scan_catalog()) return {};
    if (TRY(scan_rows(span, direction, visible_before, visit)) && direction == Direction::kReverse)
        scan_catalog();
    return {};
}

bool WriteSet::has_key_in(const KeySpan& span) const {
    return rows_->has_key_in(span) || (catalog_ && catalog_->has_key_in(span)) ||
           (spilled_ && spilled_->may_have_key_in(span));
}

std::vector<std::string> WriteSet::catalog_keys() const {
    std::vector<std::string> keys;
    if (!catalog_) return keys;
    catalog_->scan({}, Direction::kForward, [&](std::string_view key, const auto*) {
        keys.emplace_back(key);
        return true;
    });
    return keys;
}

Result<std::vector<RowMoves::Removal>> WriteSet::removals_from(std::string_view key) const {
    std::vector<RowMoves::Removal> removals;
    for (const auto* version = rows_->find(key); version; version = version->older) {
        if (version->kind() == WriteKind::kErase)
            removals.push_back({version->position, std::string(version->row())});
    }
    if (!spilled_) return removals;
    TRY(spilled_->find(key, spilled_below_, [&](const SpillEntry& entry) {
        if (const WriteBuffer::Write write = spilled_write(entry); write.kind == WriteKind::kErase)
            removals.push_back({write.moment.position, std::string(write.row)});
        return true;
    }));
    return removals;
}

Status WriteSet::for_each_final(Part part, const Final& each) const {
    NetEffects effects(each, spilled_ || rows_->has_runs(),
                       [this](std::string_view key) { return removals_from(key); });
    const auto add = [&](const WriteBuffer::Write& write) { return effects.add(write); };
    if (catalog_ && part != Part::kRows) TRY(catalog_->for_each(add));
    if (part != Part::kCatalog && !spilled_) TRY(rows_->for_each(add));
    if (part != Part::kCatalog && spilled_) {
        ASSERT(!buffer_start_);
        const std::unique_ptr<SpillCursor> entries = spilled_->scan({}, Direction::kForward);
        while (const SpillEntry* entry = TRY(entries->next())) TRY(add(spilled_write(*entry)));
    }
    return effects.finish();
}

std::uint64_t WriteSet::count() const {
    return spilled_count_ + rows_->count() + (catalog_ ? catalog_->count() : 0);
}

std::uint64_t WriteSet::content_bytes(Part part) const {
    return (part != Part::kCatalog ? spilled_bytes_ + rows_->content_bytes() : 0) +
           (part != Part::kRows && catalog_ ? catalog_->content_bytes() : 0);
}

}  // namespace aerolith
