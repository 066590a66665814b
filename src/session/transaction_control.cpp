#include <charconv>

#include "catalog/published_types.h"
#include "common/assert.h"
#include "executor/catalog/past_catalog.h"
#include "parser/ast/transaction.h"
#include "session/cancel_timer.h"
#include "session/session_impl.h"

namespace aerolith {
namespace {

constexpr std::int64_t kPostgresEpoch = 946684800LL * 1000000;

IsolationLevel level_of(std::string_view name) {
    if (name == "serializable") return IsolationLevel::kSerializable;
    if (name == "repeatable read") return IsolationLevel::kRepeatableRead;
    return IsolationLevel::kReadCommitted;
}

std::string_view name_of(ast::IsolationLevel level) {
    switch (level) {
        case ast::IsolationLevel::kSerializable:
            return "serializable";
        case ast::IsolationLevel::kRepeatableRead:
            return "repeatable read";
        case ast::IsolationLevel::kReadUncommitted:
            return "read uncommitted";
        default:
            return "read committed";
    }
}

}  // namespace

void SessionImpl::show_transaction_options(const TransactionOptions& options, bool uncommitted) {
    // READ UNCOMMITTED is READ COMMITTED under another name.
    if (options.isolation != shown_options_.isolation || uncommitted != shown_uncommitted_) {
        static constexpr std::string_view kNames[] = {"read committed", "repeatable read",
                                                      "serializable"};
        bool other_name = uncommitted && options.isolation == IsolationLevel::kReadCommitted;
        settings_.set_internal(
            "transaction_isolation",
            std::string(other_name ? "read uncommitted"
                                   : kNames[static_cast<int>(options.isolation)]));
        shown_uncommitted_ = uncommitted;
    }
    if (options.read_only != shown_options_.read_only)
        settings_.set_internal("transaction_read_only", options.read_only ? "on" : "off");
    if (options.deferrable != shown_options_.deferrable)
        settings_.set_internal("transaction_deferrable", options.deferrable ? "on" : "off");
    shown_options_ = options;
}

Status SessionImpl::ensure_transaction() {
    if (transaction_) return {};
    follow_setting_files();
    transaction_ = parts_.storage->transactions().begin(*slot_, hot_.default_options);
    show_transaction_options(hot_.default_options, hot_.default_uncommitted);
    store_.emplace(*transaction_, database_, parts_.storage->cluster());
    state_ = State::kImplicit;
    ++transaction_count_;
    meter_.restart();
    meter_.arm();
    first_statement_done_ = has_executed_ = false;
    own_catalog_changes_ = false;
    settings_.begin_transaction();
    format_.now = transaction_->start_wall_micros() - kPostgresEpoch;
    return load_catalog();
}

Result<CatalogPtr> SessionImpl::committed_catalog(std::uint64_t& generation) {
    CatalogPtr cached = parts_.catalogs.find(database_, generation);
    if (cached) return cached;
    return parts_.catalog(database_);
}

Result<RelationPtr> SessionImpl::newest_relation(Oid oid) {
    if (own_catalog_changes_ || catalog_generation_ == parts_.catalogs.generation())
        return catalog_->relation(oid);
    std::uint64_t generation = 0;
    return TRY(committed_catalog(generation))->relation(oid);
}

/// The catalog all sessions share, unless this transaction has changes of its own.
Status SessionImpl::load_catalog() {
    TRY(read_catalog());
    if (store_) store_->set_read_at(catalog_->read_at());
    return {};
}

Status SessionImpl::read_catalog() {
    if (own_catalog_changes_) {
        const bool has_same_base =
            own_catalog_ && own_catalog_->generation == parts_.catalogs.generation();
        if (has_same_base && own_catalog_->changes == store_->changes().size()) return {};
        TRY(read_own_changes(has_same_base));
    } else {
        if (catalog_ && catalog_generation_ == parts_.catalogs.generation()) return {};
        use_.draft_types = nullptr;
        std::uint64_t generation = 0;
        catalog_ = TRY(committed_catalog(generation));
        catalog_generation_ = generation;
    }
    TRY(mark_newer_indexes());
    resolve_search_path();
    return {};
}

/// The new ones over what was read before, or all of them over what is committed.
Status SessionImpl::read_own_changes(bool only_new) {
    transaction_->advance_command();
    OwnCatalog own = only_new ? *own_catalog_ : OwnCatalog();
    std::vector<std::string> all;
    if (!only_new) {
        use_.draft_types = nullptr;
        own.catalog = TRY(committed_catalog(own.generation));
        all = transaction_->catalog_keys();
    }
    const std::span<const std::string> keys =
        only_new ? store_->changes().subspan(own.changes) : all;
    own.catalog = TRY(store_->with_own_changes(*own.catalog, keys));
    own.changes = store_->changes().size();
    use_.draft_types =
        publish_types(*own.catalog, false, store_->objects_at(keys), use_.draft_types);
    catalog_ = own.catalog;
    own_catalog_ = std::move(own);
    return {};
}

Status SessionImpl::mark_newer_indexes() {
    if (!transaction_) return {};
    const std::optional<Timestamp> snapshot = transaction_->fixed_snapshot();
    if (!snapshot || snapshot->value >= catalog_->read_at()) return {};
    catalog_ = for_older_snapshot(catalog_, *TRY(catalog_at(*snapshot)));
    return {};
}

Status SessionImpl::next_transaction() {
    ASSERT(!in_transaction_block());
    has_moved_on_ = true;
    if (store_) std::ranges::copy(store_->changes(), std::back_inserter(committed_steps_));
    TRY(commit_transaction());
    return restart_transaction();
}

Status SessionImpl::restart_transaction() {
    ASSERT(!in_transaction_block());
    has_moved_on_ = true;
    rollback_transaction();
    TRY(ensure_transaction());
    TransactionOptions options = transaction_->options();
    options.isolation = IsolationLevel::kReadCommitted;
    TRY(transaction_->set_options(options));
    TRY(transaction_->begin_statement());
    first_statement_done_ = true;
    return {};
}

Status SessionImpl::try_out(const std::function<Status()>& work) {
    const SavepointId before = transaction_->savepoint();
    const std::size_t forgotten_sequences = forgotten_sequences_.size();
    const bool had_changes = own_catalog_changes_;
    Client* client = std::exchange(client_, nullptr);
    Status done = work();
    client_ = client;
    transaction_->rollback_to(before);
    transaction_->release(before);
    own_catalog_.reset();
    forgotten_sequences_.resize(forgotten_sequences);
    if (own_catalog_changes_ && !had_changes) catalog_generation_ = 0;
    own_catalog_changes_ = had_changes;
    TRY(std::move(done));
    return load_catalog();
}

Status SessionImpl::commit_beside(const CatalogChange& change, CancelToken* cancel) {
    constexpr std::chrono::seconds kMostPatience{10};
    TransactionManager& transactions = parts_.storage->transactions();
    const std::unique_ptr<SessionSlot> slot = transactions.attach_session(process_id_, cancel);
    eval_.return_home();
    const CancelTimer timer(executor_, slot->cancel(),
                            cancel ? std::chrono::seconds() : kMostPatience);
    const std::unique_ptr<Transaction> transaction = transactions.begin(*slot);
    TRY(transaction->begin_statement());
    CatalogStore store(*transaction, database_);
    const std::shared_ptr<Catalog> now = TRY(store.load(transactions.visible()));
    store.set_read_at(now->read_at());
    TRY(change(*now, store, *transaction));
    parts_.catalogs.begin_change();
    Status committed = transaction->commit();
    parts_.catalogs.end_change();
    return committed;
}

Status SessionImpl::refresh_catalog() {
    return load_catalog();
}

Status SessionImpl::catalog_changed() {
    own_catalog_changes_ = true;
    return load_catalog();
}

void SessionImpl::finish_transaction(bool committed) noexcept {
    NodeCounters::count(committed ? parts_.counters.commits : parts_.counters.rollbacks);
    settings_.end_transaction(committed);
    savepoints_.clear();
    large_objects_.clear();
    internal_events_.clear();
    deferred_.clear();
    forgotten_sequences_.clear();
    pending_notifications_.finish(committed, parts_.notifications, database_, *mailbox_);
    past_catalog_.reset();
    follower_snapshot_.reset();
    const bool is_own_catalog = own_catalog_changes_ || (catalog_ && catalog_->version() == 0);
    if (is_own_catalog) catalog_generation_ = 0;
    own_catalog_changes_ = false;
    use_.draft_types = nullptr;
    own_catalog_.reset();
    store_.reset();
    transaction_.reset();
    state_ = State::kIdle;
    meter_.restart();
    meter_.disarm();
}

Status SessionImpl::commit_transaction() {
    if (!transaction_) return {};
    if (Status kept = hold_cursors(); !kept.ok()) {
        rollback_transaction();
        return kept;
    }
    close_all_portals(true);
    if (Status ended = end_temporary_tables(); !ended.ok()) {
        rollback_transaction();
        return ended;
    }
    if (Status settled = settle_deferred(true); !settled.ok()) {
        rollback_transaction();
        return settled;
    }
    return commit_written();
}

Status SessionImpl::commit_written() noexcept {
    CommitOptions options;
    options.synchronous = hot_.synchronous_commit;
    options.notifications =
        pending_notifications_.begin_commit(parts_.notifications, database_, process_id_, mailbox_);
    const std::vector<std::string> catalog_keys = transaction_->catalog_keys();
    const bool changes_catalog = own_catalog_changes_ || !catalog_keys.empty();
    if (changes_catalog) parts_.catalogs.begin_change(&catalog_keys);
    Status committed = transaction_->commit(options);
    if (committed.ok() && transaction_->log_index() != 0)
        last_log_index_ = transaction_->log_index();
    if (changes_catalog) parts_.catalogs.end_change();
    std::vector<SequenceId> forgotten = forgotten_sequences_;
    finish_transaction(committed.ok());
    if (committed.ok()) {
        for (const SequenceId& id : forgotten) parts_.storage->sequences().forget(id).ok();
    }
    return committed;
}

/// Cursors WITH HOLD read the rest of their rows before the transaction goes.
Status SessionImpl::hold_cursors() {
    for (auto& [name, portal] : portals_) {
        if (!portal->holdable || portal->held) continue;
        if (!portal->rows) portal->rows = new_cursor_rows();
        if (portal->run) TRY(portal->rows->read_all(*portal->run));
        portal->run.reset();
        portal->held = true;
    }
    return {};
}

void SessionImpl::rollback_transaction() noexcept {
    if (!transaction_) {
        state_ = State::kIdle;
        return;
    }
    close_all_portals(false);
    transaction_->rollback();
    finish_transaction(false);
}

/// An implicit transaction is gone; a block waits for ROLLBACK, with what came after its last
/// savepoint undone.
void SessionImpl::abort_statement() noexcept {
    if (state_ == State::kImplicit || state_ == State::kIdle) {
        rollback_transaction();
        return;
    }
    if (state_ != State::kBlock) return;
    if (savepoints_.empty())
        close_all_portals(false);
    else
        close_portals_since(savepoints_.back());
    // Kept for AND CHAIN, where PostgreSQL forgets them (findings/postgresql-chain-after-error.sh).
    const TransactionOptions options = transaction_->options();
    transaction_->rollback_to(savepoints_.empty() ? base_savepoint_ : savepoints_.back().id);
    transaction_->set_options(options).value();
    own_catalog_.reset();
    state_ = State::kFailed;
}

Status SessionImpl::apply_modes(const ast::Statement& statement) {
    const ast::TransactionModes& modes = statement.kind == ast::StatementKind::kTransaction
                                             ? statement.as<ast::TransactionStatement>().modes
                                             : statement.as<ast::SetStatement>().modes;
    TransactionOptions options = transaction_->options();
    if (modes.isolation != ast::IsolationLevel::kDefault) {
        IsolationLevel wanted = level_of(name_of(modes.isolation));
        if (first_statement_done_ && wanted != options.isolation) {
            return Error(SqlState::kActiveSqlTransaction,
                         "SET TRANSACTION ISOLATION LEVEL must be called before any query");
        }
        options.isolation = wanted;
    }
    if (modes.read_only_given) {
        if (!modes.read_only && options.read_only && first_statement_done_) {
            return Error(SqlState::kActiveSqlTransaction,
                         "transaction read-write mode must be set before any query");
        }
        options.read_only = modes.read_only;
    }
    if (modes.deferrable_given) {
        if (first_statement_done_)
            return Error(SqlState::kActiveSqlTransaction,
                         "SET TRANSACTION [NOT] DEFERRABLE must be called before any query");
        options.deferrable = modes.deferrable;
    }
    if (modes.as_of) return not_supported("AS OF SYSTEM TIME of a whole transaction");
    TRY(transaction_->set_options(options));
    bool uncommitted = modes.isolation == ast::IsolationLevel::kDefault
                           ? shown_uncommitted_
                           : modes.isolation == ast::IsolationLevel::kReadUncommitted;
    show_transaction_options(options, uncommitted);
    return {};
}

Result<std::string> SessionImpl::export_snapshot() {
    if (!savepoints_.empty())
        return Error(SqlState::kActiveSqlTransaction,
                     "cannot export a snapshot from a subtransaction");
    const std::uint64_t moment = transaction_->snapshot().timestamp.value;
    return fmt::format("{:08X}-{:08X}-1", moment >> 32, moment & 0xFFFFFFFF);
}

Status SessionImpl::import_snapshot(std::string_view name) {
    if (first_statement_done_) {
        return Error(SqlState::kActiveSqlTransaction,
                     "SET TRANSACTION SNAPSHOT must be called before any query");
    }
    if (transaction_->isolation() == IsolationLevel::kReadCommitted) {
        return Error(SqlState::kFeatureNotSupported,
                     "a snapshot-importing transaction must have isolation level SERIALIZABLE or "
                     "REPEATABLE READ");
    }
    const auto invalid = [&] {
        return error(SqlState::kInvalidParameterValue, "invalid snapshot identifier: \"{}\"", name);
    };
    std::uint32_t high = 0, low = 0;
    const char *first = name.data(), *last = first + name.size();
    if (name.size() != 19 || name[8] != '-' || !name.ends_with("-1") ||
        std::from_chars(first, first + 8, high, 16).ptr != first + 8 ||
        std::from_chars(first + 9, last - 2, low, 16).ptr != last - 2)
        return invalid();
    const Timestamp moment{std::uint64_t{high} << 32 | low};
    Result<Snapshot> taken = transaction_->snapshot_as_of(moment);
    if (!taken.ok()) return invalid();
    return {};
}

Status SessionImpl::begin_block(const ast::Statement& statement) {
    if (state_ == State::kBlock) {
        Diagnostic warning;
        warning.severity = Severity::kWarning;
        warning.state = SqlState::kActiveSqlTransaction;
        warning.message = "there is already a transaction in progress";
        notice(std::move(warning));
        return apply_modes(statement);
    }
    TRY(ensure_transaction());
    state_ = State::kBlock;
    base_savepoint_ = transaction_->savepoint();
    return apply_modes(statement);
}

/// Undoes all that came after it; it stays itself.
Status SessionImpl::undo_savepoint(std::size_t position) {
    const NamedSavepoint& savepoint = savepoints_[position];
    close_portals_since(savepoint);
    large_objects_.roll_back(position, *transaction_);
    transaction_->rollback_to(savepoint.id);
    own_catalog_.reset();
    settings_.rollback_to(savepoint.settings_depth);
    show_transaction_options(transaction_->options(), shown_uncommitted_);
    pending_notifications_.drop_after(savepoint.notifications);
    deferred_.roll_back_to(savepoint.deferred);
    forgotten_sequences_.resize(savepoint.forgotten_sequences);
    savepoints_.resize(position + 1);
    return own_catalog_changes_ ? load_catalog() : Status();
}

void SessionImpl::forget_savepoint(std::size_t position) {
    transaction_->release(savepoints_[position].id);
    show_transaction_options(transaction_->options(), shown_uncommitted_);
    large_objects_.release(position);
    savepoints_.resize(position);
}

std::size_t SessionImpl::begin_subtransaction() {
    savepoints_.push_back({"", transaction_->savepoint(), settings_.savepoint_depth(),
                           pending_notifications_.position(), forgotten_sequences_.size(),
                           last_portal_, deferred_.mark()});
    return savepoints_.size() - 1;
}

Status SessionImpl::end_subtransaction(std::size_t subtransaction, bool undo) {
    Status undone = undo ? undo_savepoint(subtransaction) : Status();
    forget_savepoint(subtransaction);
    return undone;
}

Status SessionImpl::roll_back_to_savepoint(std::string_view name) {
    for (std::size_t i = savepoints_.size(); i-- > 0;) {
        if (savepoints_[i].name != name) continue;
        state_ = State::kBlock;
        return undo_savepoint(i);
    }
    return error(SqlState::kInvalidSavepointSpecification, "savepoint \"{}\" does not exist", name);
}

Status SessionImpl::release_savepoint(std::string_view name) {
    for (std::size_t i = savepoints_.size(); i-- > 0;) {
        if (savepoints_[i].name != name) continue;
        forget_savepoint(i);
        return {};
    }
    return error(SqlState::kInvalidSavepointSpecification, "savepoint \"{}\" does not exist", name);
}

Result<std::string> SessionImpl::execute_transaction(const ast::Statement& syntax) {
    const auto& statement = syntax.as<ast::TransactionStatement>();
    using Kind = ast::TransactionKind;
    auto no_transaction = [&] {
        Diagnostic warning;
        warning.severity = Severity::kWarning;
        warning.state = SqlState::kNoActiveSqlTransaction;
        warning.message = "there is no transaction in progress";
        notice(std::move(warning));
    };
    auto only_in_block = [&](std::string_view command) -> Status {
        if (state_ == State::kBlock || state_ == State::kFailed) return {};
        return error(SqlState::kNoActiveSqlTransaction, "{} can only be used in transaction blocks",
                     command);
    };
    bool in_block = state_ == State::kBlock || state_ == State::kFailed;
    switch (statement.transaction) {
        case Kind::kBegin:
            TRY(begin_block(syntax));
            return std::string("BEGIN");
        case Kind::kStart:
            TRY(begin_block(syntax));
            return std::string("START TRANSACTION");
        case Kind::kCommit: {
            if (!in_block && statement.chain)
                return Error(SqlState::kNoActiveSqlTransaction,
                             "COMMIT AND CHAIN can only be used in transaction blocks");
            if (!in_block) no_transaction();
            TransactionOptions options =
                transaction_ ? transaction_->options() : TransactionOptions();
            bool failed = state_ == State::kFailed;
            if (failed)
                rollback_transaction();
            else
                TRY(commit_transaction());
            if (statement.chain) {
                TRY(begin_block(syntax));
                TRY(transaction_->set_options(options));
                show_transaction_options(options, shown_uncommitted_);
            }
            return std::string(failed ? "ROLLBACK" : "COMMIT");
        }
        case Kind::kRollback: {
            if (!in_block && statement.chain)
                return Error(SqlState::kNoActiveSqlTransaction,
                             "ROLLBACK AND CHAIN can only be used in transaction blocks");
            if (!in_block) no_transaction();
            TransactionOptions options =
                transaction_ ? transaction_->options() : TransactionOptions();
            rollback_transaction();
            if (statement.chain) {
                TRY(begin_block(syntax));
                TRY(transaction_->set_options(options));
                show_transaction_options(options, shown_uncommitted_);
            }
            return std::string("ROLLBACK");
        }
        case Kind::kSavepoint:
            TRY(only_in_block("SAVEPOINT"));
            savepoints_.push_back({std::string(statement.name), transaction_->savepoint(),
                                   settings_.savepoint_depth(), pending_notifications_.position(),
                                   forgotten_sequences_.size(), last_portal_, deferred_.mark()});
            return std::string("SAVEPOINT");
        case Kind::kRelease:
            TRY(only_in_block("RELEASE SAVEPOINT"));
            TRY(release_savepoint(statement.name));
            return std::string("RELEASE");
        case Kind::kRollbackTo:
            TRY(only_in_block("ROLLBACK TO SAVEPOINT"));
            TRY(roll_back_to_savepoint(statement.name));
            return std::string("ROLLBACK");
        case Kind::kPrepare:
            if (!in_block) no_transaction();
            if (state_ == State::kBlock) return prepare_transaction(statement.name);
            rollback_transaction();
            return std::string("ROLLBACK");
        case Kind::kCommitPrepared:
        case Kind::kRollbackPrepared:
            return end_prepared_transaction(statement.name,
                                            statement.transaction == Kind::kCommitPrepared);
    }
    UNREACHABLE();
}

}  // namespace aerolith
