#include "replication/watches/watch_slot.h"

#include "executor/rows/table_format.h"
#include "replication/stream/slot_reader.h"
#include "replication/stream/slot_rows.h"
#include "security/secure_random.h"
#include "txn/cleanup/slot_holds.h"

namespace aerolith {
namespace {

std::int64_t wall_micros_before(std::chrono::microseconds age) {
    return system_clock().wall_micros() - age.count();
}

}  // namespace

std::string WatchSlot::name_of(Oid database) {
    return fmt::format("aerolith_watch_{}", database);
}

bool WatchSlot::is_abandoned(const SlotState& slot, std::chrono::milliseconds retention) {
    return std::max(slot.reset_micros, slot.consistent.wall_micros()) <
           wall_micros_before(retention + std::chrono::seconds(5));
}

Status WatchSlot::ensure_exists() {
    TRY(transactions_.catch_up(user_.cancel));
    const Result<SlotState> slot = read_slot(transactions_.store(), name_);
    if (slot.ok() && !slot->definition.is_internal())
        return error(SqlState::kDuplicateObject,
                     "replication slot \"{}\" belongs to another consumer", name_);
    if (slot.ok() && slot->invalidated)
        TRY(stream_.drop_slot(name_, user_));
    else if (slot.ok() && slot->consistent != Timestamp())
        return {};
    TRY(stream_.create_slot({name_, "aerolith", user_.database}, user_));
    return {};
}

Status WatchSlot::renew(std::chrono::milliseconds retention) {
    TRY(ensure_exists());
    const Timestamp horizon =
        std::min(end(), Timestamp::start_of_millisecond(wall_micros_before(retention)));
    const auto session = transactions_.attach_session(0, &user_.cancel);
    TRY(update_slot(transactions_, *session, name_, [&](auto& slot, Transaction&) -> Status {
        if (!slot) return no_such_slot(name_);
        slot->confirmed = std::max(slot->confirmed, end_lsn(horizon));
        // This slot has no statistics, so the field records the renewal. The commit also advances the end of the
        // stream, without which the tokens of an idle database would expire.
        slot->reset_micros = system_clock().wall_micros();
        return {};
    }));
    return {};
}

Result<SlotState> WatchSlot::retaining(Timestamp start) const {
    Result<SlotState> slot = read_slot(transactions_.store(), name_);
    if (slot.ok() ? !slot->invalidated && slot->consistent != Timestamp() &&
                        slot->confirmed <= end_lsn(start)
                  : slot.error().state() != SqlState::kUndefinedObject)
        return slot;
    return Error(SqlState::kSnapshotTooOld,
                 "cannot continue the watch: its next changes are no longer retained")
        .detail("Retention is limited by aerolith.watch_retention and max_slot_wal_keep_size.")
        .hint("Start a watch without a resume token, and then query the rows again.");
}

Result<std::unique_ptr<ChangeReader>> WatchSlot::read(Timestamp start) const {
    const SlotState slot = TRY(retaining(start));
    return open_slot_reader(transactions_, slot,
                            std::make_shared<ReadProgress>(ReadProgress{start}), user_.cancel);
}

Result<std::string> WatchSlot::token_key() {
    const std::string key = index_prefix(kWatchKeyIndex) + "tokens";
    const auto session = transactions_.attach_session(0, &user_.cancel);
    const auto transaction = transactions_.begin(*session);
    TRY(transaction->begin_statement());
    TRY(transaction->lock_row(key, RowLockMode::kUpdate));
    RowBuffer row;
    if (TRY(transaction->latest(key, row)).exists()) return std::string(row.view());
    std::string secret = secure_random_bytes(32);
    TRY(transaction->put(key, secret, PutKind::kReplace));
    TRY(transaction->commit());
    return secret;
}

}  // namespace aerolith
