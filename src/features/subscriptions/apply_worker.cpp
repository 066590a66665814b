#include "features/subscriptions/apply_worker.h"

#include "backup/cluster_contents.h"
#include "ddl/access/scoped_role_switch.h"
#include "features/subscriptions/change_applier.h"
#include "features/subscriptions/publisher.h"
#include "features/subscriptions/stream_receiver.h"
#include "planner/deparse/catalog_names.h"
#include "replication/stream/lsn.h"
#include "replication/subscriber/write_stamps.h"
#include "session/state/replay_state.h"

namespace aerolith {
namespace {

class ApplyWorker {
  public:
    ApplyWorker(const SubscriptionRecord& subscription, ApplyState& state, Publisher& publisher,
                Backend& session)
        : subscription_(subscription),
          state_(state),
          publisher_(publisher),
          session_(session),
          skip_lsn_(subscription.skip_lsn) {}

    Status run(Deadline until) {
        TRY(load());
        TRY(publisher_.begin_stream(applied_lsn_));
        receiver_.emplace(publisher_.connection(),
                          std::chrono::milliseconds(
                              session_.parts().setting_files->integer("wal_receiver_timeout")));
        for (;;) {
            const StreamReceiver::Block block = TRY(
                receiver_->take(Deadline::after(std::chrono::seconds(1)), session_.cancel_token()));
            for (std::string_view rest = block.messages; !rest.empty();) {
                const std::size_t size = load_little<std::uint32_t>(rest.data());
                TRY(handle(PgoutputReader(rest.substr(4, size))));
                rest.remove_prefix(4 + size);
            }
            TRY(flush());  // the queued changes point into the block
            if (block.end_lsn != 0) TRY(commit(block.end_lsn));
            if (state_.open_lsn != 0) continue;
            if (until.passed()) return {};
            TRY(await_larger_group(block.messages.size()));
            if (next_pruning_.passed()) TRY(prune_stamps());
        }
    }

  private:
    struct Relation {
        RemoteRelation remote;
        /// The `epoch_` in which `subscribed` was looked up, and that in which the table was locked.
        std::uint64_t found_in = 0, locked_in = 0;
        const SubscribedTable* subscribed = nullptr;
        std::unique_ptr<ApplyTarget> target;
        std::uint64_t catalog_number = 0;  // of `target`
        std::vector<RemoteChange> queue;
    };

    SubscriptionStore store() { return SubscriptionStore(session_.transaction()); }
    bool is_separate() const { return current_.lsn <= state_.separate_until; }

    Status load() {
        session_.replay().is_apply_worker = true;
        TRY(begin_worker_transaction(session_, session_.transaction_state()));
        const auto origin =
            TRY(store().lock<OriginRecord>(RowLockMode::kShare, subscription_.origin));
        applied_lsn_ = origin ? origin->remote_lsn : 0;
        for (const auto& table : TRY(store().list<SubscribedTable>(subscription_.oid))) {
            if (!table.needs_copy()) tables_[table.table] = table;
            if (table.state == SubscribedTable::State::kCopied)
                catching_up_.emplace(table.lsn, table.table);
        }
        applier_.emplace(session_, TRY(remote_wins_ties()), state_.fatal_conflict);
        return session_.transaction_state().commit();
    }

    /// Orders the two sites. Returns nullopt if they cannot be told apart.
    Result<std::optional<bool>> remote_wins_ties() {
        if (!publisher_.is_aerolith()) return std::optional(true);
        const std::string sql =
            "SELECT system_identifier || ' ' || current_database() FROM pg_control_system()";
        const std::vector<std::string> remote = TRY(publisher_.column(sql));
        const std::int64_t system = TRY(timeline_of(session_.storage()));
        const std::string local = fmt::format("{} {}", system, session_.database_name());
        if (remote.empty() || remote[0] == local) return std::optional<bool>();
        return std::optional(remote[0] > local);
    }

    /// While the worker is catching up, throughput matters more than latency.
    Status await_larger_group(std::size_t last_bytes) {
        constexpr std::size_t kEfficientBytes = 256u << 10;
        constexpr std::int64_t kBehindMicros = 1'000'000;
        const bool is_behind = system_clock().wall_micros() - current_.time > kBehindMicros;
        return is_behind && last_bytes > 0 && last_bytes < kEfficientBytes
                   ? session_.eval().sleep(0.01)
                   : Status();
    }

    Status handle(PgoutputReader message) {
        switch (const char type = message.letter()) {
            case 'B':
                return begin(message);
            case 'C':
                return end(message);
            case 'O':
                is_skipped_ = is_skipped_ || subscription_.only_local;
                return {};
            case 'R': {
                RemoteRelation remote = message.relation();
                TRY(message.status());
                TRY(flush());
                const Oid id = remote.id;
                relations_[id] = {std::move(remote)};
                return {};
            }
            case 'I':
            case 'U':
            case 'D':
                return is_skipped_ ? Status()
                                   : change(static_cast<RemoteChange::Kind>(type), message);
            case 'T':
                return is_skipped_ ? Status() : truncate(message);
            case 'Y':  // values are converted to the types of the local columns
                return {};
            default:
                return error(SqlState::kProtocolViolation,
                             "invalid logical replication message type {}", int{type});
        }
    }

    Status begin(PgoutputReader& message) {
        current_.lsn = message.number<std::uint64_t>();
        current_.time = message.time();
        is_skipped_ = current_.lsn == skip_lsn_ || current_.lsn < applied_lsn_;
        if (std::exchange(state_.open_lsn, current_.lsn) == 0) report(current_.time);
        return message.status();
    }

    Status end(PgoutputReader& message) {
        message.letter();
        message.number<std::uint64_t>();
        const auto lsn = message.number<std::uint64_t>();
        TRY(message.status());
        if (!is_skipped_) settled_time_ = current_.time;
        return is_separate() || session_.catalog_state().has_own_changes() ? commit(lsn) : Status();
    }

    Status ensure_transaction() {
        if (session_.transaction_state().is_open()) return {};
        ++epoch_;
        return begin_worker_transaction(session_, session_.transaction_state());
    }

    /// Returns the relation with a locked target, or null if the current transaction does not apply to it.
    Result<Relation*> open(Oid id) {
        const auto found = relations_.find(id);
        if (found == relations_.end() || state_.open_lsn == 0)
            return error(SqlState::kProtocolViolation,
                         "no relation map entry for remote relation ID {}", id);
        Relation& relation = found->second;
        TRY(ensure_transaction());
        if (std::exchange(relation.found_in, epoch_) != epoch_) {
            const auto table =
                tables_.find(TRY(find_replication_target(relation.remote.schema,
                                                         relation.remote.name, session_.catalog()))
                                 ->oid);
            relation.subscribed = table == tables_.end() ? nullptr : &table->second;
        }
        const SubscribedTable* subscribed = relation.subscribed;
        if (!subscribed || (subscribed->state == SubscribedTable::State::kCopied &&
                            current_.lsn < subscribed->lsn))
            return static_cast<Relation*>(nullptr);
        if (std::exchange(relation.locked_in, epoch_) == epoch_) return &relation;
        RelationPtr table = TRY(lock_replication_target(subscribed->table, session_));
        const std::uint64_t catalog = session_.catalog().number();
        if (std::exchange(relation.catalog_number, catalog) != catalog || !relation.target)
            relation.target = TRY(
                ApplyTarget::make(relation.remote, std::move(table), session_, session_.runner()));
        return &relation;
    }

    Status change(RemoteChange::Kind kind, PgoutputReader& message) {
        Relation* relation = TRY(open(message.number<Oid>()));
        if (!relation) return {};
        // User code can read other tables, so it must see the changes in their original order.
        const bool is_ordered = is_separate() || relation->target->has_triggers() ||
                                relation->target->resolution() == ConflictResolution::kFunction;
        if (relation->queue.empty()) queued_.push_back(relation);
        relation->queue.push_back(message.change(kind, relation->remote.columns.size()));
        relation->queue.back().commit = current_;
        TRY(message.status());
        return is_ordered ? flush() : Status();
    }

    Status flush() {
        if (queued_.empty()) return {};
        for (Relation* relation : std::exchange(queued_, {})) {
            const std::vector<RemoteChange> changes = std::exchange(relation->queue, {});
            const Oid role = applying_role(subscription_, relation->target->table());
            Status applied = applier_->apply(*relation->target, role, changes, is_separate());
            if (!applied.ok())
                return applied.take_error().context(
                    fmt::format("replication target relation \"{}.{}\"", relation->remote.schema,
                                relation->remote.name));
        }
        return record_conflicts(subscription_.oid, applier_->take_conflicts(),
                                session_.transaction());
    }

    Status truncate(PgoutputReader& message) {
        TRY(flush());
        std::vector<std::string> names;
        std::set<Oid> owners;
        auto count = message.number<std::uint32_t>();
        const bool restarts = (message.letter() & 2) != 0;
        for (; count > 0; --count) {
            const Relation* relation = TRY(open(message.number<Oid>()));
            TRY(message.status());
            if (!relation) continue;
            const RelationDescriptor& table = relation->target->table();
            names.push_back((table.partition_key ? "" : "ONLY ") +
                            CatalogNames{session_.catalog(), {}}.relation(table.oid));
            // A superuser switches roles only for triggers, because the owner may have no access to the schema.
            const auto fires = [](const TriggerDescriptor& each) {
                return each.enabled == 'A' || each.enabled == 'R';
            };
            if (!session_.roles().is_superuser() || std::ranges::any_of(table.triggers, fires))
                owners.insert(applying_role(subscription_, table));
        }
        if (names.empty()) return {};
        ++epoch_;
        // Foreign keys require a single statement. With several owners, their triggers are rejected as untrusted.
        const ScopedRoleSwitch owner(owners.size() == 1 ? *owners.begin() : subscription_.owner,
                                     session_);
        return session_.run_script(fmt::format("TRUNCATE {}{}", fmt::join(names, ", "),
                                               restarts ? " RESTART IDENTITY" : ""));
    }

    /// Makes everything before `lsn` durable, and confirms it to the publisher.
    Status commit(std::uint64_t lsn) {
        TRY(flush());
        lsn = std::max(lsn, applied_lsn_);
        const bool ends_skip = skip_lsn_ != 0 && state_.open_lsn != 0 && lsn > skip_lsn_;
        if (ends_skip || has_caught_up(lsn)) TRY(ensure_transaction());
        if (session_.transaction_state().is_open()) {
            TRY(store_progress(lsn, ends_skip));
            TRY(session_.transaction_state().commit());
        }
        applied_lsn_ = lsn;
        state_.open_lsn = 0;
        receiver_->confirm(lsn);
        report(0);
        return {};
    }

    bool has_caught_up(std::uint64_t lsn) const {
        return !catching_up_.empty() && catching_up_.begin()->first <= lsn;
    }

    Status store_progress(std::uint64_t lsn, bool ends_skip) {
        TRY(hold_subscription(subscription_, session_));
        if (ends_skip) {
            SubscriptionRecord changed =
                *TRY(store().lock<SubscriptionRecord>(RowLockMode::kUpdate, subscription_.oid));
            changed.skip_lsn = skip_lsn_ = 0;
            TRY(store().put(changed));
        }
        for (; has_caught_up(lsn); catching_up_.erase(catching_up_.begin())) {
            SubscribedTable& table = tables_.at(catching_up_.begin()->second);
            table.state = SubscribedTable::State::kReady;
            TRY(store().put(table));
        }
        ChangeOrigin& origin = session_.replay().origin;
        origin.lsn = lsn;
        origin.commit_micros = current_.time;
        return store().put(OriginRecord{origin.id, origin.name, lsn});
    }

    void report(std::int64_t pending_since) {
        const std::lock_guard lock(state_.mutex);
        ApplyProgress& progress = state_.progress;
        receiver_->describe(progress);
        // After an error, the same transaction is still pending when the stream restarts.
        if (pending_since == 0 && applied_lsn_ <= state_.separate_until) return;
        progress.pending_since = pending_since;
        if (pending_since != 0) return;
        progress.applied_lsn = applied_lsn_;
        progress.apply_time = system_clock().wall_micros();
    }

    /// Deletes the stamps that are older than every change that can still arrive.
    Status prune_stamps() {
        // PostgreSQL's commit times are only roughly in commit order.
        constexpr std::int64_t kMarginMicros = 60'000'000;
        const std::int64_t settled = publisher_.is_aerolith()
                                         ? timestamp_before(applied_lsn_).wall_micros()
                                         : settled_time_ - kMarginMicros;
        TRY(ensure_transaction());
        std::set<Oid> shared;  // tables that another subscription also writes
        for (const auto& table : TRY(store().list<SubscribedTable>()))
            if (table.subscription != subscription_.oid) shared.insert(table.table);
        const std::size_t deleted = TRY(prune_write_stamps(
            session_.transaction(), session_.database(), pruned_until_, [&](Oid oid) {
                const bool is_needed = session_.catalog().relation(oid) &&
                                       (!tables_.contains(oid) || shared.contains(oid));
                return is_needed ? 0 : settled;
            }));
        next_pruning_ =
            Deadline::after(std::chrono::seconds(deleted > 0 && !pruned_until_.empty() ? 0 : 10));
        return session_.transaction_state().commit();
    }

    const SubscriptionRecord& subscription_;
    ApplyState& state_;
    Publisher& publisher_;
    Backend& session_;
    std::optional<StreamReceiver> receiver_;
    std::optional<ChangeApplier> applier_;

    std::map<Oid, SubscribedTable> tables_;  // by local OID; only those that have been copied
    std::multimap<std::uint64_t, Oid>
        catching_up_;  // tables whose copy is ahead of the stream, by its position
    std::map<Oid, Relation> relations_;  // by the publisher's OID
    std::vector<Relation*> queued_;
    std::uint64_t epoch_ = 0;  // changes with each local transaction and TRUNCATE

    RemoteCommit current_;
    bool is_skipped_ = false;
    std::uint64_t skip_lsn_, applied_lsn_ = 0;
    std::int64_t settled_time_ = 0;
    std::string pruned_until_;
    Deadline next_pruning_ = Deadline::after(std::chrono::seconds(1));
};

}  // namespace

Status apply_subscription(const SubscriptionRecord& subscription, ApplyState& state, Deadline until,
                          Backend& session) {
    Publisher publisher = TRY(Publisher::connect(subscription, session));
    return ApplyWorker(subscription, state, publisher, session).run(until);
}

}  // namespace aerolith
