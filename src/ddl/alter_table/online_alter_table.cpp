#include "ddl/alter_table/online_alter_table.h"

#include <algorithm>
#include <set>

#include "catalog/cold_rows.h"
#include "catalog/descriptor_codec.h"
#include "catalog/endorsed_tables.h"
#include "catalog/ledger_options.h"
#include "ddl/access/authorize.h"
#include "ddl/alter_table/row_copy.h"
#include "ddl/alter_table/table_alteration.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/catalog/table_size.h"
#include "ddl/names.h"
#include "ddl/sharding/storage_id.h"
#include "ddl/tables/stored_type.h"
#include "planner/physical/division.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

class CopySignature {
  public:
    std::string of(const RelationDescriptor& table, const Catalog& catalog) && {
        for (const ColumnDescriptor& column : table.columns) {
            if (column.dropped) continue;
            text_ +=
                fmt::format(" column {} {} {}", column.number, column.not_null, column.collation);
            add(column.type);
            if (column.generated) add(column.default_value);
        }
        for (const IndexDescriptor& index : table.indexes) {
            text_ += fmt::format(" index {} {}", index.primary, index.unique);
            add(index.predicate);
            for (const IndexColumn& key : index.columns) {
                text_ +=
                    fmt::format(" key {} {} {}", key.number, key.user_class, key.sort_collation);
                add(key.type);
                add(key.expression);
            }
        }
        for (const ConstraintDescriptor& constraint : table.constraints) add(constraint.check);
        while (!pending_.empty())
            add_definition(pending_.extract(pending_.begin()).value(), catalog);
        return std::move(text_);
    }

  private:
    void add(Type type) {
        text_ += fmt::format(" {}({})", type.oid, type.typmod);
        if (type.oid >= kFirstCatalogType && seen_.insert(type.oid).second)
            pending_.insert(type.oid);
    }

    void add(const StoredTree& tree) {
        if (!tree) return;
        for (const ObjectUse& use : tree->uses) text_ += fmt::format(" uses {}", use.object);
    }

    /// ALTER TYPE and ALTER DOMAIN do not know that the uncommitted copy uses the type.
    void add_definition(Oid oid, const Catalog& catalog) {
        const TypeInfo& info = type_info(oid);
        text_ += " type";
        add(Type{info.element});
        for (const RowTypeField& field : row_type_fields(info)) add(field.type);
        const TypePtr type = catalog.types().find(oid);
        if (!type) return;
        add(type->base);
        if (type->not_null) text_ += " not null";
        for (const DomainCheck& check : type->checks) text_ += fmt::format(" check {}", check.oid);
    }

    std::string text_ = "signature";
    std::set<Oid> seen_, pending_;  // user-defined types
};

/// Returns a string that identifies the types, collations and functions with which the rows and index entries of `table`
/// are encoded and validated. An online ALTER TABLE resolves its names again when it resumes and when it ends, and can
/// use the copied rows only if this string is unchanged. Names and storage ids do not affect it.
std::string copy_signature(const RelationDescriptor& table, const Catalog& catalog) {
    return CopySignature().of(table, catalog);
}

/// The table is locked for the swap once a catch-up round finds at most this many changes.
constexpr std::size_t kFewChanges = 1000;
/// After this many rounds the table is locked anyway, blocking writers that outpace the copy.
constexpr int kMaxRounds = 20;

bool may_write_rows(const ast::AlterTableCommand& command) {
    switch (command.kind) {
        case ast::AlterTableKind::kAddColumn:
        case ast::AlterTableKind::kDropColumn:
        case ast::AlterTableKind::kAlterColumnType:
        case ast::AlterTableKind::kDropConstraint:
            return true;
        case ast::AlterTableKind::kAddConstraint:
            return command.constraint->kind == ast::ConstraintKind::kPrimaryKey;
        default:
            return false;
    }
}

/// Encodes the table's definition without its name, owner, privileges and comments.
std::string shape_of(RelationDescriptor table) {
    table.name.clear();
    table.owner = kInvalidOid;
    table.acl.reset();
    table.system_column_acls.clear();
    table.comment.clear();
    table.copy.reset();
    for (ColumnDescriptor& column : table.columns) {
        column.acl.reset();
        column.comment.clear();
    }
    return encode_descriptor(table);
}

Error altered_meanwhile(std::string_view table) {
    return error(SqlState::kObjectInUse,
                 "table \"{}\" was altered while its rows were being copied", table);
}

/// Returns whether this is a permanent table that is not part of a hierarchy.
bool is_lone_table(const RelationDescriptor& table, const Catalog& catalog) {
    return table.kind == RelationKind::kTable && !table.temporary && table.parents.empty() &&
           !table.partition_key && catalog.children(table.oid).empty();
}

}  // namespace

bool may_alter_online(const ast::AlterTableStatement& statement, const RelationDescriptor& table,
                      StatementContext& context) {
    // The ledger must record the change in the transaction that makes it.
    if (ledger_table_id(table)) return false;
    // The steps of the copy have no statements that other nodes could endorse.
    if (is_endorsed(table)) return false;
    for (const ast::AlterTableCommand& command : statement.commands)
        if (std::ranges::count(command.options, "ledger", &ast::Option::name) > 0 ||
            std::ranges::count(command.options, kEndorsedOption, &ast::Option::name) > 0)
            return false;
    return context.is_sole_statement() && !context.planned_rewrites() &&
           is_lone_table(table, context.catalog()) && !is_cold(table) &&
           std::ranges::count(statement.commands, ast::AlterTableKind::kInherit,
                              &ast::AlterTableCommand::kind) == 0 &&
           context.transaction().isolation() == IsolationLevel::kReadCommitted &&
           std::ranges::any_of(statement.commands, may_write_rows) &&
           !context.transaction().has_writes() &&  // e.g. within a DROP, or after a trigger ran
           std::ranges::none_of(statement.commands, changes_shards) &&
           static_cast<double>(table_bytes(table, context)) >=
               number_setting(context.eval(), "aerolith.min_online_alter_size");
}

Result<bool> OnlineAlterTable::run() {
    Transaction& transaction = context_.transaction();
    const SavepointId before = transaction.savepoint();
    table_ =
        TRY(lock_table(statement_.relation, RelationLockMode::kShareUpdateExclusive, context_));
    // The table may have changed during the lock wait.
    if (!is_lone_table(*table_, context_.catalog()) || ledger_table_id(*table_) ||
        !column_storing(table_->row_type, context_.catalog()).empty() || !TRY(plan())) {
        // Release the lock: upgrading it later would block other transactions and risk deadlock.
        transaction.rollback_to(before);
        transaction.release(before);
        return false;
    }
    DurableJob job(context_.storage(), std::string(kJob), table_->name, context_.job_origin(),
                   shape_of(*table_) + copy_signature(*rewritten_, context_.catalog()),
                   table_->oid);
    job_ = &job;
    TRY(job.run(
        context_.cancel_token(), [&] { return begin_copy(); }, [&] { abandon_copy(); }));
    return true;
}

Status OnlineAlterTable::resume(DurableJob& job) {
    job_ = &job;
    std::string shape;
    TRY(job.read_task(shape));
    TRY(job.read_progress(progress_));
    return job.run(
        context_.cancel_token(), [&] { return continue_copy(shape); }, [&] { abandon_copy(); });
}

Status OnlineAlterTable::begin_copy() {
    progress_ = {rewritten_->storage, TRY(new_storage_id(context_)),
                 encode_descriptor(*rewritten_)};
    TRY(job_->save(progress_));
    record_storages();
    return copy();
}

Status OnlineAlterTable::continue_copy(const std::string& shape) {
    const StoredJob& job = job_->stored();
    table_ = TRY(context_.lock_latest(job.table, RelationLockMode::kShareUpdateExclusive));
    if (table_ && table_->storage == progress_.storage) return {};
    if (table_) TRY(require_unused(*table_, "ALTER TABLE", context_));
    if (!table_ || !shape.starts_with(shape_of(*table_)) ||
        !is_lone_table(*table_, context_.catalog()) || !TRY(plan()) ||
        shape != shape_of(*table_) + copy_signature(*rewritten_, context_.catalog()))
        return altered_meanwhile(job.record.target);
    if (!is_ours(table_)) return begin_copy();
    rewritten_ =
        std::make_shared<const RelationDescriptor>(TRY(decode_relation(progress_.rewritten)));
    record_storages();
    const RowCopy& left = *table_->copy;
    journals_.assign(left.storages.begin() + std::ssize(storages_.storages), left.storages.end());
    journals_.push_back(left.journal);
    storages_ = left;
    return copy();
}

Result<bool> OnlineAlterTable::plan() {
    TRY(require_owner(*table_, context_));
    TRY(context_.dry_run([&]() -> Status {
        TableAlteration alteration(table_, context_);
        TRY(alteration.define(statement_));
        if (!alteration.writes_rows() || makes_sequence()) return {};
        rewritten_ = std::make_shared<const RelationDescriptor>(TRY(alteration.rewritten()));
        for (const auto& [column, value] : alteration.values())
            values_[column] = {value.value->clone(), value.is_old};
        return {};
    }));
    return rewritten_ != nullptr;
}

bool OnlineAlterTable::makes_sequence() const {
    return std::ranges::any_of(context_.catalog().relations(), [&](const auto& entry) {
        const std::optional<SequenceDescriptor>& sequence = entry.second->sequence;
        return sequence && sequence->owner_table == table_->oid &&
               sequence->owner_column >= table_->next_column;
    });
}

void OnlineAlterTable::record_storages() {
    storages_.storages = rewritten_->storages();
    storages_.storages.insert(storages_.storages.begin() + 1, progress_.places);
}

/// After an error it is unknown whether the previous journal was closed, so the copy keeps reading it too.
Status OnlineAlterTable::begin_journal(TableCopy& copy) {
    if (!journals_.empty()) storages_.storages.push_back(journals_.back());
    storages_.journal = TRY(new_storage_id(context_));
    journals_.push_back(storages_.journal);
    copy.follow(storages_.journal);
    TRY(context_.commit_separately(
        [&](const Catalog& now, CatalogStore& store, Transaction& transaction) -> Status {
            TRY(job_->guard(transaction));
            return set_copy(*now.relation(table_->oid), storages_, store, transaction);
        },
        &context_.cancel_token()));
    // Wait for writers that may not see the new journal yet.
    TRY(context_.transaction().lock_relation(table_->oid, RelationLockMode::kShare,
                                             WaitPolicy::kOutwait));
    return {};
}

Status OnlineAlterTable::copy() {
    constexpr int kMaxRuns = 50;
    TableCopy copy(table_, rewritten_, values_, progress_.places, progress_.position, context_,
                   *job_);
    for (const IndexId journal : journals_) copy.follow(journal);
    for (int runs = 1;; ++runs) {
        Status done = copy_and_swap(copy);
        if (done.ok() || done.error().state() != SqlState::kSerializationFailure ||
            runs == kMaxRuns)
            return done;
        TRY(relock_after_failure());
    }
}

bool OnlineAlterTable::is_ours(const RelationPtr& table) const {
    return table && table->copy && table->copy->storages.front() == progress_.storage;
}

Status OnlineAlterTable::relock_after_failure() {
    TRY(context_.eval().check_interrupts());
    TRY(context_.restart_transaction());
    const RelationPtr now =
        TRY(context_.lock_latest(table_->oid, RelationLockMode::kShareUpdateExclusive));
    if (is_ours(now) && shape_of(*now) == shape_of(*table_)) return {};
    return altered_meanwhile(table_->name);
}

Status OnlineAlterTable::copy_and_swap(TableCopy& copy) {
    TRY(begin_journal(copy));
    TRY(copy.resume());
    while (!copy.has_all_rows()) {
        TRY(catch_up(copy));
        TRY(copy.copy_time_slice([&](const TableCopy::Position& reached) {
            progress_.position = reached;
            return job_->checkpoint(progress_);
        }));
    }
    for (int round = 0; round < kMaxRounds; ++round) {
        if (TRY(catch_up(copy)) <= kFewChanges) break;
    }
    TRY(context_.transaction().lock_relation(table_->oid, RelationLockMode::kAccessExclusive));
    TRY(copy.catch_up());
    return swap();
}

Result<std::size_t> OnlineAlterTable::catch_up(TableCopy& copy) {
    if (copy.has_long_journal()) TRY(begin_journal(copy));
    return copy.catch_up();
}

/// Reapplies the statement to the current definition, because dependent objects may have changed.
Status OnlineAlterTable::swap() {
    TRY(context_.refresh_catalog());
    const RelationPtr now = context_.catalog().relation(table_->oid);
    if (!now || !is_lone_table(*now, context_.catalog())) return altered_meanwhile(table_->name);
    TRY(require_owner(*now, context_));
    auto table = std::make_shared<RelationDescriptor>(*now);
    table->copy.reset();
    TableAlteration alteration(table, context_);
    TRY(alteration.define(statement_));
    std::string shape;
    TRY(job_->read_task(shape));
    if (!shape.ends_with(
            copy_signature(*context_.catalog().relation(table->oid), context_.catalog())))
        return altered_meanwhile(table->name)
            .detail("A type, collation or function that the new definition uses has changed.");
    TRY(alteration.adopt(*rewritten_));
    drop_storage(*table, context_);
    Transaction& transaction = context_.transaction();
    transaction.drop_index_on_commit(progress_.places);
    for (const IndexId journal : journals_) transaction.drop_index_on_commit(journal);
    return context_.next_transaction();
}

void OnlineAlterTable::abandon_copy() {
    (void)context_.restart_transaction();
    (void)context_.commit_separately(
        [&](const Catalog& catalog, CatalogStore& store, Transaction& transaction) -> Status {
            const RelationPtr now = catalog.relation(job_->stored().table);
            return is_ours(now) ? set_copy(*now, std::nullopt, store, transaction) : Status();
        },
        nullptr);
}

}  // namespace aerolith
