#include "features/subscriptions/apply_target.h"

#include "catalog/exits.h"
#include "catalog/inheritance.h"
#include "catalog/key_equality.h"
#include "ddl/access/authorize.h"
#include "ddl/subscriptions/conflict_functions.h"
#include "executor/foreign_keys/exclusion.h"
#include "executor/triggers/row_triggers.h"
#include "extensions/support/definitions.h"
#include "planner/deparse/catalog_names.h"
#include "session/run/statement_run.h"
#include "session/run/statement_runner.h"
#include "types/array/array.h"
#include "types/text/database_encoding.h"

namespace aerolith {
namespace {

/// Appends `value` to `parameters`, and returns its placeholder.
std::string add_apply_parameter(Value value, std::vector<Value>& parameters) {
    parameters.push_back(std::move(value));
    return fmt::format("${}", parameters.size());
}

std::string apply_placeholders(std::size_t count) {
    std::string list;
    for (std::size_t i = 1; i <= count; ++i) list += fmt::format("{}${}", i > 1 ? ", " : "", i);
    return list;
}

}  // namespace

ApplyTarget::ApplyTarget(const RemoteRelation& remote, RelationPtr table, SessionContext& session,
                         StatementRunner& runner)
    : remote_(remote),
      table_(std::move(table)),
      session_(session),
      runner_(runner),
      resolution_(conflict_resolution(*table_)),
      name_(CatalogNames{session.catalog(), {}}.relation(table_->oid)),
      scan_(fmt::format("{}{} t", table_->partition_key ? "" : "ONLY ", name_)) {}

Result<std::unique_ptr<ApplyTarget>> ApplyTarget::make(const RemoteRelation& remote,
                                                       RelationPtr table, SessionContext& session,
                                                       StatementRunner& runner) {
    auto target = std::make_unique<ApplyTarget>(remote, table, session, runner);
    for (const RemoteRelation::Column& sent : remote.columns) {
        const ColumnDescriptor* column = table->find_column(sent.name);
        if (!column || column->generated)
            return error(SqlState::kObjectNotInPrerequisiteState,
                         "logical replication target relation \"{}.{}\" is missing replicated "
                         "column: \"{}\"",
                         remote.schema, remote.name, sent.name);
        target->columns_.push_back(column);
        target->names_.push_back(quoted_name(column->name, true));
        target->equalities_.push_back(
            fmt::format("t.{} {} ", target->names_.back(),
                        qualified_operator("=", column->type, column->type, session.catalog())));
        // unnest() would flatten arrays and expand composite values.
        const TypeInfo& type = type_info(column->type.oid);
        if (type.array == kInvalidOid || type.category == 'A' || type.category == 'C')
            target->fits_arrays_ = false;
    }
    TRY(target->inspect_table());
    return target;
}

std::size_t ApplyTarget::position_of(std::int16_t column) const {
    return static_cast<std::size_t>(std::ranges::find(columns_, column, &ColumnDescriptor::number) -
                                    columns_.begin());
}

Status ApplyTarget::inspect_table() {
    const bool resolves = resolution_ != ConflictResolution::kNone;
    const IndexDescriptor* chosen = table_->replica_identity == 'i' && !resolves
                                        ? table_->find_index(table_->identity_index)
                                        : nullptr;
    for (const IndexDescriptor* index : {chosen, table_->primary_key()}) {
        if (!index || !index->unique || !key_.empty()) continue;
        for (const IndexColumn& column : index->columns) {
            const std::size_t at = position_of(column.number);
            if (at < columns_.size() && remote_.columns[at].is_key) key_.push_back(at);
        }
        if (key_.size() < index->columns.size()) key_.clear();
        for (std::size_t i = 0; i < key_.size(); ++i) {
            const IndexColumn& column = index->columns[i];
            if (!is_opaque(column) || !column.user_class) continue;
            const Catalog& catalog = session_.catalog();
            const OperatorSpec* equals = class_equality(column, catalog);
            if (!equals || !operand_cast(column.type, *equals, catalog).empty())
                return not_supported(
                    "a replica identity whose operator class has no equality for exactly the "
                    "column's type");
            equalities_[key_[i]] =
                fmt::format("t.{} {} ", names_[key_[i]], exact_operator_sql(*equals, catalog));
        }
    }
    std::vector<RelationPtr> family;
    if (table_->partition_key) family = descendants_of(table_->oid, session_.catalog());
    family.push_back(table_);
    for (const RelationPtr& member : family) {
        if (table_->partition_key && conflict_resolution(*member) != ConflictResolution::kNone)
            return not_supported(
                "conflict_resolution for changes that are published through a partitioned table");
        for (const TriggerDescriptor& trigger : member->triggers)
            has_triggers_ = has_triggers_ || (trigger.each_row &&
                                              (trigger.enabled == 'A' || trigger.enabled == 'R'));
        has_other_keys_ = has_other_keys_ ||
                          std::ranges::count(member->indexes, true, &IndexDescriptor::unique) > 1;
    }
    if (!resolves || (remote_.is_full && !key_.empty())) return {};
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "conflict_resolution of table \"{}\" requires a replicated primary key, and "
                 "REPLICA IDENTITY FULL on the publisher",
                 table_->name);
}

bool ApplyTarget::changes_key(const RemoteChange& change) const {
    if (change.old_row.empty() || change.new_row.empty()) return false;
    return std::ranges::any_of(
        key_, [&](std::size_t at) { return change.old_row[at] != change.new_row[at]; });
}

bool ApplyTarget::can_batch(const RemoteChange& change) const {
    if (!fits_arrays_ || has_triggers_ || columns_.empty() ||
        resolution_ != ConflictResolution::kNone)
        return false;
    if (std::ranges::count(change.new_row, RemoteCell::Kind::kUnchanged, &RemoteCell::kind) > 0)
        return false;
    if (change.kind == RemoteChange::Kind::kInsert) return true;
    if (key_.empty()) return false;
    // In another order, updates could violate a second unique index.
    return change.kind == RemoteChange::Kind::kDelete ||
           (!has_other_keys_ && !changes_key(change) && key_.size() < columns_.size());
}

Result<Value> ApplyTarget::parse(const RemoteCell& cell, std::size_t position) const {
    const Type type = columns_[position]->type;
    if (cell.kind == RemoteCell::Kind::kUnchanged) return Value::null(type);
    if (cell.kind == RemoteCell::Kind::kNull)
        return parsed_value(std::nullopt, type, session_.eval());
    std::string buffer;
    const std::string_view text = TRY(text_of_database_bytes(cell.text, buffer));
    return parsed_value(text, type, session_.eval());
}

Result<AppliedRow> ApplyTarget::parse(const RemoteRow& row, bool only_key) const {
    AppliedRow values;
    values.reserve(row.size());
    for (std::size_t i = 0; i < row.size(); ++i) {
        if (only_key && !remote_.columns[i].is_key)
            values.push_back(Value::null(columns_[i]->type));
        else
            values.push_back(TRY(parse(row[i], i)));
    }
    return values;
}

Result<ApplyTarget::Outcome> ApplyTarget::run(const std::string& sql,
                                              std::vector<Value> parameters) {
    constexpr std::size_t kMaxStatements = 64;
    if (statements_.size() > kMaxStatements) statements_.clear();
    PreparedPtr& prepared = statements_[sql];
    if (!prepared)
        prepared = TRY(runner_.planner().prepare_generated(sql, parameters, {{table_->oid}, true}));
    StatementRun statement = TRY(StatementRun::begin(*prepared, runner_));
    Snapshot snapshot = session_.transaction().advance_command();
    snapshot.timestamp = session_.transaction().visible();
    if (TRY(statement.thaw_changed_partitions(snapshot, parameters)))
        return run(sql, std::move(parameters));
    ExecContext& context = statement.open_at(snapshot, parameters);
    context.statement.parameters = std::move(parameters);
    CollectTarget returned;
    TRY(statement.run(returned));
    return Outcome{context.statement.rows_affected, std::move(returned.chunks)};
}

std::optional<AppliedRow> ApplyTarget::Outcome::first_row() const {
    for (const Chunk& chunk : chunks)
        if (chunk.size > 0) return row_of(chunk, 0);
    return std::nullopt;
}

Result<std::string> ApplyTarget::match(const AppliedRow& identity, std::vector<Value>& parameters) {
    if (key_.empty()) return match_whole_row(identity, parameters);
    std::string condition;
    for (const std::size_t at : key_)
        condition += (condition.empty() ? "" : " AND ") + equalities_[at] +
                     add_apply_parameter(identity[at], parameters);
    return condition;
}

/// Compares text, because some types have no equality, and equal values such as 1.0 and 1.00 can differ.
Result<std::string> ApplyTarget::match_whole_row(const AppliedRow& identity,
                                                 std::vector<Value>& parameters) {
    // A temporal key is the only replica identity that has no unique index.
    const IndexDescriptor* primary = table_->primary_key();
    const auto has_period = [&](const IndexDescriptor* index) {
        const ConstraintDescriptor* constraint = index ? table_->constraint_of(*index) : nullptr;
        return constraint && constraint->has_period;
    };
    const bool is_temporal =
        (has_period(primary) || has_period(table_->find_index(table_->identity_index))) &&
        std::ranges::any_of(remote_.columns, &RemoteRelation::Column::is_key);
    if (!remote_.is_full && !is_temporal)
        return error(
            SqlState::kObjectNotInPrerequisiteState,
            "logical replication target relation \"{}.{}\" has neither REPLICA IDENTITY index nor "
            "PRIMARY KEY{} and published relation does not have REPLICA IDENTITY FULL",
            remote_.schema, remote_.name, primary ? " within the published key," : "");
    std::string condition = "true";
    std::vector<Value> values;
    for (std::size_t i = 0; i < identity.size(); ++i) {
        if (!remote_.columns[i].is_key) continue;
        const std::string value = add_apply_parameter(identity[i], values);
        const TypeInfo& type = type_info(columns_[i]->type.oid);
        const bool may_use_index = type.kind == 'b' && !identity[i].is_null() &&
                                   (type.category == 'N' || type.category == 'S' ||
                                    type.category == 'D' || type.oid == type_oid::kUuid);
        if (may_use_index) condition += " AND " + equalities_[i] + value;
        condition += fmt::format(" AND t.{}::text COLLATE \"C\" IS NOT DISTINCT FROM {}::text",
                                 names_[i], value);
    }
    const Outcome found = TRY(run(
        fmt::format("SELECT tableoid, ctid FROM {} WHERE {} LIMIT 1 FOR UPDATE", scan_, condition),
        std::move(values)));
    const std::optional<AppliedRow> row = found.first_row();
    if (!row) return std::string("false");
    condition = "tableoid = " + add_apply_parameter((*row)[0], parameters);
    return condition + " AND ctid = " + add_apply_parameter((*row)[1], parameters);
}

Result<std::optional<AppliedRow>> ApplyTarget::lock(const AppliedRow& identity) {
    std::vector<Value> parameters;
    const std::string condition = TRY(match(identity, parameters));
    Outcome found = TRY(run(fmt::format("SELECT {} FROM {} WHERE {} FOR NO KEY UPDATE",
                                        fmt::join(names_, ", "), scan_, condition),
                            std::move(parameters)));
    return found.first_row();
}

std::string ApplyTarget::match_index(const IndexDescriptor& index, const AppliedRow& row,
                                     std::vector<Value>& parameters) const {
    std::string condition = "true";
    for (const IndexColumn& column : index.columns) {
        const std::size_t at = position_of(column.number);
        if (at == columns_.size()) return {};
        condition += " AND " + (row[at].is_null() && index.nulls_not_distinct
                                    ? fmt::format("t.{} IS NULL", names_[at])
                                    : equalities_[at] + add_apply_parameter(row[at], parameters));
    }
    return condition;
}

Result<std::optional<AppliedRow>> ApplyTarget::find_duplicate(const AppliedRow& row,
                                                              const AppliedRow& replaced) {
    for (const IndexDescriptor& index : table_->indexes) {
        if (!index.unique || index.predicate) continue;
        std::vector<Value> parameters;
        const std::string same = match_index(index, row, parameters);
        if (same.empty()) continue;
        const std::string own = TRY(match(replaced, parameters));
        Outcome found = TRY(run(fmt::format("SELECT {} FROM {} WHERE {} AND NOT ({}) LIMIT 1",
                                            fmt::join(names_, ", "), scan_, same, own),
                                std::move(parameters)));
        if (std::optional<AppliedRow> other = found.first_row()) return other;
    }
    return std::optional<AppliedRow>();
}

Status ApplyTarget::insert(AppliedRow row) {
    const std::string values =
        row.empty() ? "DEFAULT VALUES"
                    : fmt::format("({}) OVERRIDING SYSTEM VALUE VALUES ({})",
                                  fmt::join(names_, ", "), apply_placeholders(row.size()));
    TRY(run(fmt::format("INSERT INTO {} {}", name_, values), std::move(row)));
    return {};
}

Result<bool> ApplyTarget::update(const AppliedRow& identity, AppliedRow row,
                                 const RemoteChange* sent) {
    // Assigning a key column makes the update slower, but UPDATE OF triggers must fire.
    const bool keeps_key = sent && !has_triggers_ && !changes_key(*sent);
    std::vector<Value> parameters;
    std::string assignments;
    for (std::size_t i = 0; i < row.size(); ++i) {
        if ((keeps_key && is_key(i)) ||
            (sent && sent->new_row[i].kind == RemoteCell::Kind::kUnchanged))
            continue;
        assignments += (assignments.empty() ? "" : ", ") + names_[i] + " = " +
                       add_apply_parameter(std::move(row[i]), parameters);
    }
    if (assignments.empty()) return true;
    const std::string condition = TRY(match(identity, parameters));
    return TRY(run(fmt::format("UPDATE {} SET {} WHERE {}", scan_, assignments, condition),
                   std::move(parameters)))
               .changed > 0;
}

Result<bool> ApplyTarget::erase(const AppliedRow& identity) {
    std::vector<Value> parameters;
    const std::string condition = TRY(match(identity, parameters));
    return TRY(run(fmt::format("DELETE FROM {} WHERE {}", scan_, condition), std::move(parameters)))
               .changed > 0;
}

std::string ApplyTarget::batch_sql(RemoteChange::Kind kind,
                                   const std::vector<std::size_t>& positions) const {
    const std::string arrays = fmt::format("unnest({})", apply_placeholders(positions.size()));
    if (kind == RemoteChange::Kind::kInsert)
        return fmt::format("INSERT INTO {} ({}) OVERRIDING SYSTEM VALUE SELECT * FROM {}", name_,
                           fmt::join(names_, ", "), arrays);
    std::vector<std::string> conditions, assignments;
    for (const std::size_t at : positions) {
        if (is_key(at))
            conditions.push_back(fmt::format("{}r.c{}", equalities_[at], at));
        else
            assignments.push_back(fmt::format("{} = r.c{}", names_[at], at));
    }
    const std::string joined =
        fmt::format("{} WITH ORDINALITY r(c{}, n) WHERE {} RETURNING r.n", arrays,
                    fmt::join(positions, ", c"), fmt::join(conditions, " AND "));
    if (kind == RemoteChange::Kind::kDelete)
        return fmt::format("DELETE FROM {} USING {}", scan_, joined);
    return fmt::format("UPDATE {} SET {} FROM {}", scan_, fmt::join(assignments, ", "), joined);
}

Result<Value> ApplyTarget::parse_column(Changes changes, std::size_t position) const {
    const Type type = columns_[position]->type;
    const TypeInfo& info = type_info(type.oid);
    const FormatSettings& format = session_.eval().format();
    ArrayBuilder array(type.oid);
    std::string bytes;
    for (const RemoteChange* change : changes) {
        const RemoteCell& cell =
            (change->new_row.empty() ? change->old_row : change->new_row)[position];
        if (type.oid >= kFirstCatalogType || !info.parse) {  // may need the checks of a domain
            array.add_value(TRY(parse(cell, position)));
        } else if (cell.kind == RemoteCell::Kind::kText) {
            std::string buffer;
            const std::string_view text = TRY(text_of_database_bytes(cell.text, buffer));
            const Datum scalar = TRY(info.parse(text, type.typmod, format, bytes));
            array.add(info.result_datum(scalar, bytes));
            bytes.clear();
        } else {
            array.add_null();
        }
    }
    return array.to_value({info.array});
}

Result<std::vector<bool>> ApplyTarget::apply_batch(Changes changes) {
    const RemoteChange::Kind kind = changes.front()->kind;
    const bool deletes = kind == RemoteChange::Kind::kDelete;
    std::vector<std::size_t> positions;
    std::vector<Value> arrays;
    for (std::size_t i = 0; i < columns_.size(); ++i) {
        if (deletes && !is_key(i)) continue;
        arrays.push_back(TRY(parse_column(changes, i)));
        positions.push_back(i);
    }
    const Outcome outcome = TRY(run(batch_sql(kind, positions), std::move(arrays)));
    std::vector<bool> existed(changes.size(), kind == RemoteChange::Kind::kInsert);
    for (const Chunk& chunk : outcome.chunks)
        for (std::size_t row = 0; row < chunk.size; ++row)
            existed.at(static_cast<std::size_t>(chunk.columns[0].at(row).as<std::int64_t>()) - 1) =
                true;
    return existed;
}

Result<std::optional<AppliedRow>> ApplyTarget::call_resolver(
    std::span<const std::optional<AppliedRow>> rows) {
    const std::string_view written = table_->option("conflict_function");
    if (written.empty())
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "table \"{}\" has no conflict_function", table_->name);
    const Catalog& catalog = session_.catalog();
    if (const RoutinePtr resolver =
            catalog.routines().find(conflict_function_of(*table_, catalog))) {
        Disclosure passed{ValueExit::kFunction, table_};
        TRY(apply_masks(passed, {&resolver->descriptor.owner, 1}, authority_of(session_)));
        TRY(session_.report_disclosures({&passed, 1}));
    }
    // The lookup checks the privilege on the schema, and quotes the name.
    const Outcome name = TRY(run("SELECT $1::regprocedure::regproc::text",
                                 {Value::text(fmt::format("{0}({1}, {1}, {1})", written, name_))}));
    std::vector<Value> parameters;
    std::vector<std::string> arguments;
    for (const std::optional<AppliedRow>& row : rows) {
        std::vector<std::string> fields;
        for (const ColumnDescriptor& column : table_->columns) {
            if (column.dropped || !row) continue;
            const std::size_t at = position_of(column.number);
            fields.push_back(at < columns_.size() ? add_apply_parameter((*row)[at], parameters)
                                                  : "NULL");
        }
        arguments.push_back(row ? fmt::format("ROW({})::{}", fmt::join(fields, ", "), name_)
                                : "NULL::" + name_);
    }
    Outcome result = TRY(run(
        fmt::format("SELECT (r).{} FROM (SELECT {}({})::{} AS r OFFSET 0) s",
                    fmt::join(names_, ", (r)."), name.first_row()->front().as<std::string_view>(),
                    fmt::join(arguments, ", "), name_),
        std::move(parameters)));
    std::optional<AppliedRow> merged = result.first_row();
    if (merged && std::ranges::all_of(*merged, &Value::is_null)) merged.reset();
    return merged;
}

Result<std::string> ApplyTarget::to_json(AppliedRow row) {
    if (row.empty()) return std::string("{}");
    const std::string sql = fmt::format("SELECT to_json(r.*)::text FROM (SELECT {}) r({})",
                                        apply_placeholders(row.size()), fmt::join(names_, ", "));
    return std::string(TRY(run(sql, std::move(row))).first_row()->front().as<std::string_view>());
}

}  // namespace aerolith
