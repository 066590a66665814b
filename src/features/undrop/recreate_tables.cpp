#include "catalog/partitions.h"
#include "ddl/access/authorize.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/names.h"
#include "ddl/objects/foreign_data.h"
#include "executor/rows/table_writer.h"
#include "features/undrop/table_script.h"
#include "session/backend/backend.h"
#include "session/backend/utility.h"

namespace aerolith {
namespace {

/// Returns true if the error only means that a definition does not fit the current catalog or the rows.
bool is_misfit(const Error& failure) {
    constexpr std::string_view kClasses[] = {"0A", "22", "23", "3F", "42", "P0"};
    return std::ranges::count(kClasses, sqlstate_code(failure.state()).substr(0, 2)) > 0;
}

std::optional<std::int64_t> integer_in(const Value& value) {
    if (value.is_null()) return std::nullopt;
    switch (value.type().oid) {
        case type_oid::kInt2:
            return value.as<std::int16_t>();
        case type_oid::kInt4:
            return value.as<std::int32_t>();
        case type_oid::kInt8:
            return value.as<std::int64_t>();
        default:
            return std::nullopt;
    }
}

/// Calls `copy(old, current)` for each pair of elements with the same name, and copies the comment.
template <class Part>
void for_namesakes(const std::vector<Part>& old, std::vector<Part>& current, const auto& copy) {
    for (Part& part : current) {
        const auto found = std::ranges::find(old, part.name, &Part::name);
        if (found == old.end()) continue;
        part.comment = found->comment;
        copy(*found, part);
    }
}

class Revival {
  public:
    Revival(const PastTables& past, const PastContents& contents, Backend& session, Client& client)
        : past_(past), contents_(contents), session_(session), client_(client) {}

    Status run() {
        skip_tables_without_server();
        sequences_ = past_.sequences();
        TRY(check_types_still_compatible(past_, session_.catalog()));
        script_ = TRY(write_table_script(past_, session_));
        // Keep ALTER TABLE from running online, which would commit midway.
        const ScopedValue frame(session_.frame(), StatementFrame{.is_multi_statement = true});
        // The script has no schema for built-in objects, so no other schema may be searched.
        const ScopedRoleSwitch caller(session_.current_role(), session_);
        TRY(caller.use_safe_search_path());
        for (const TableScript::Step& step : script_.before_rows) TRY(take(step));
        // Restore the owners before any expression of the tables is evaluated.
        for (const RelationPtr& sequence : sequences_) TRY(give_back(*sequence));
        for (const RelationPtr& table : past_.tables) TRY(give_back(*table));
        TRY(session_.catalog_changed());
        for (const RelationPtr& table : past_.tables) TRY(copy_column_storage(table->oid));
        TRY(session_.catalog_changed());
        for (const RelationPtr& table : past_.tables) TRY(load(table));
        for (const TableScript::Step& step : script_.after_rows) TRY(take(step));
        for (const RelationPtr& sequence : sequences_) TRY(resume(*sequence));
        for (const RelationPtr& sequence : sequences_) TRY(copy_details(sequence->oid));
        for (const RelationPtr& table : past_.tables) TRY(copy_details(table->oid));
        return session_.catalog_changed();
    }

  private:
    /// A foreign table has no rows, so it must not keep the other tables from being restored.
    void skip_tables_without_server() {
        std::erase_if(past_.tables, [&](const RelationPtr& table) {
            const auto old = past_.catalog->objects<ForeignServerDescriptor>().find(table->server);
            if (!old) return false;
            const Result<Oid> server =
                usable_foreign_object(ast::ObjectType::kForeignServer, old->name, session_);
            if (server.ok()) return false;
            warn(fmt::format("foreign table \"{}\" was not restored: {}", table->name,
                             server.error().message()),
                 {});
            return true;
        });
    }

    static Error replaced_meanwhile(std::string_view kind, std::string_view name) {
        return error(SqlState::kObjectInUse,
                     "{} \"{}\" was replaced while the table was being restored", kind, name);
    }

    /// Another session, or a function in a check or index, can rename schemas. The names in the script would then denote
    /// the objects of other roles.
    Status check_schemas_not_replaced() const {
        for (const auto& [oid, schema] : session_.catalog().schemas()) {
            const SchemaDescriptor* before = initial_->schema(oid);
            if ((!before || before->name != schema->name) &&
                !schema->name.starts_with(kTemporarySchema) &&
                past_.catalog->find_schema(schema->name))
                return replaced_meanwhile("schema", schema->name);
        }
        return {};
    }

    Status execute(const std::string& sql) {
        for (const RawStatement& raw : TRY(Parser().parse(sql)))
            TRY(session_.utilities().run(raw, sql, client_));
        return {};
    }

    Status take(const TableScript::Step& step) {
        if (!step.failure.empty()) {
            warn(fmt::format("{} was not restored: {}", step.part, step.failure), {});
            return {};
        }
        Status done = session_.transaction_state().attempt([&] { return execute(step.sql); }, true);
        if (done.ok()) return check_schemas_not_replaced();
        if (step.part.empty() || !is_misfit(done.error()))
            return without_position(done.take_error());
        warn(fmt::format("{} was not restored: {}", step.part, done.error().message()),
             "To create it manually, run: " + step.sql);
        return session_.refresh_catalog();
    }

    void warn(std::string message, std::string hint) {
        Diagnostic warning;
        warning.severity = Severity::kWarning;
        warning.state = SqlState::kWarning;
        warning.message = std::move(message);
        warning.hint = std::move(hint);
        session_.notice(std::move(warning));
    }

    /// Returns the new relation that was created for the past relation `old`.
    Result<RelationPtr> made_for(Oid old) {
        const RelationPtr named = script_.named->relation(old);
        const std::string& schema = script_.named->schema(named->schema)->name;
        RelationPtr made = TRY(find_relation({.schema = schema, .name = named->name}, session_));
        if (initial_->relation(made->oid) || made->kind != named->kind ||
            made_.try_emplace(old, made->oid).first->second != made->oid)
            return replaced_meanwhile("relation", named->name);
        // The callers write its descriptor and rows without further checks.
        TRY(require_owner(*made, session_));
        return made;
    }

    Status give_back(const RelationDescriptor& old) {
        const RoleDescriptor* owner = past_.role_now(old.owner, session_.catalog());
        if (!owner) return {};
        RelationDescriptor made = *TRY(made_for(old.oid));
        made.owner = owner->oid;
        made.acl.reset();
        return session_.store().put(made);
    }

    /// Precedes load(), which compresses the large values again.
    Status copy_column_storage(Oid oid) {
        RelationDescriptor made = *TRY(made_for(oid));
        for (ColumnDescriptor& column : made.columns) {
            const ColumnDescriptor* old = script_.named->relation(oid)->find_column(column.name);
            if (!old || column.dropped) continue;
            column.storage = old->storage;
            column.compression = old->compression;
        }
        return session_.store().put(made);
    }

    Status load(const RelationPtr& old) {
        if (old->partition_key || old->server) return {};
        const RelationPtr table = TRY(made_for(old->oid));
        const auto types_of = [](const RelationDescriptor& relation) {
            std::vector<Type> types;
            for (const ColumnDescriptor& column : relation.columns)
                if (!column.dropped) types.push_back(column.type);
            return types;
        };
        if (types_of(*old) != types_of(*table))  // an event trigger may have altered it
            return error(
                SqlState::kDatatypeMismatch,
                "cannot restore table \"{}\": its columns were changed while it was being created",
                table->name);
        const std::unique_ptr<ExecContext> context = session_.make_exec_context();
        const UnreadValues none;
        TableWriter writer(table, *context);
        writer.begin_dml(none);
        writer.count_in(context->session.changes);
        writer.begin_load();
        TRY(contents_.scan(old, [&](const Chunk& rows, const std::string_view*) {
            for (const RelationPtr& sequence : sequences_) note_values(*sequence, *old, rows);
            return writer.insert(rows);
        }));
        return writer.end_load();
    }

    /// Tracks the last value in the columns that take values from the sequence `relation`.
    void note_values(const RelationDescriptor& relation, const RelationDescriptor& table,
                     const Chunk& rows) {
        if (contents_.sequences.contains(relation.oid)) return;
        const SequenceDescriptor& sequence = *relation.sequence;
        const RelationPtr owner = past_.catalog->relation(sequence.owner_table);
        const std::string& name = owner->column(sequence.owner_column).name;
        const bool is_of_owner =
            table.oid == owner->oid || is_part_of(table, owner->oid, *past_.catalog);
        auto values = rows.columns.begin();
        for (const ColumnDescriptor& column : table.columns) {
            if (column.dropped) continue;
            const Vector& vector = *values++;
            if (!(is_of_owner && column.name == name) &&
                !depends_on(column.default_value, {relation.oid}))
                continue;
            for (std::size_t row = 0; row < rows.size; ++row) {
                const std::optional<std::int64_t> value = integer_in(vector.value(row));
                if (!value || *value < sequence.minimum || *value > sequence.maximum) continue;
                std::int64_t& last = last_values_.try_emplace(relation.oid, *value).first->second;
                last = sequence.increment > 0 ? std::max(last, *value) : std::min(last, *value);
            }
        }
    }

    Status resume(const RelationDescriptor& old) {
        const RelationPtr made = TRY(made_for(old.oid));
        SequenceState state{.is_called = true};
        if (const auto known = contents_.sequences.find(old.oid);
            known != contents_.sequences.end()) {
            state = known->second;
        } else if (const auto last = last_values_.find(old.oid); last != last_values_.end()) {
            state.last_value = last->second;
        } else {
            warn(fmt::format("sequence \"{}\" restarts from its start value", made->name),
                 "Its column has no integer value to continue from. Use setval() to set its "
                 "position.");
            return {};
        }
        SequenceCache cache;
        return session_.storage().sequences().setval(cache, {made->oid, made->sequence->generation},
                                                     {.min = INT64_MIN}, state.last_value,
                                                     state.is_called, {});
    }

    /// Maps an ACL to the current roles. `owner` replaces `old_owner`.
    std::optional<Acl> acl_now(const std::optional<Acl>& old, Oid old_owner, Oid owner) const {
        if (!old) return std::nullopt;
        const auto role_now = [&](Oid role) -> std::optional<Oid> {
            if (role == kInvalidOid) return role;
            if (role == old_owner) return owner;
            const RoleDescriptor* found = past_.role_now(role, session_.catalog());
            return found ? std::optional(found->oid) : std::nullopt;
        };
        Acl acl;
        for (const AclItem& item : *old) {
            const std::optional<Oid> grantee = role_now(item.grantee),
                                     grantor = role_now(item.grantor);
            if (grantee && grantor)
                acl.push_back({*grantee, *grantor, item.granted, item.grantable});
        }
        return acl;
    }

    /// Copies the properties that need no validation: privileges, comments and flags.
    Status copy_details(Oid oid) {
        const RelationDescriptor& old = *script_.named->relation(oid);
        RelationDescriptor made = *TRY(made_for(oid));
        made.acl = acl_now(old.acl, old.owner, made.owner);
        for (const SystemColumnAcl& column : old.system_column_acls)
            if (const auto acl = acl_now(column.acl, old.owner, made.owner); acl && !acl->empty())
                made.system_column_acls.push_back({column.number, *acl});
        made.comment = old.comment;
        made.row_security = old.row_security;
        made.forces_row_security = old.forces_row_security;
        made.triggers_disabled = old.triggers_disabled;
        const bool has_its_parents =
            std::ranges::all_of(old.parents, [&](Oid parent) { return past_.has(parent); });
        std::vector<ColumnDescriptor> columns = old.columns;
        std::erase_if(columns, [](const ColumnDescriptor& column) { return column.dropped; });
        for_namesakes(columns, made.columns, [&](const auto& from, auto& to) {
            to.acl = acl_now(from.acl, old.owner, made.owner);
            to.statistics_target = from.statistics_target;
            if (has_its_parents) to.is_local = from.is_local;
        });
        for_namesakes(old.constraints, made.constraints, [&](const auto& from, auto& to) {
            if (has_its_parents) to.is_local = from.is_local;
        });
        const auto copy_enabled = [](const auto& from, auto& to) { to.enabled = from.enabled; };
        for_namesakes(old.triggers, made.triggers, copy_enabled);
        for_namesakes(old.rules, made.rules, copy_enabled);
        for_namesakes(old.policies, made.policies, [](const auto&, auto&) {});
        for_namesakes(old.indexes, made.indexes,
                      [](const auto& from, auto& to) { to.clustered = from.clustered; });
        return session_.store().put(made);
    }

    PastTables past_;
    const PastContents& contents_;
    Backend& session_;
    Client& client_;
    const CatalogPtr initial_ = session_.catalog_state().current();
    std::vector<RelationPtr> sequences_;
    std::map<Oid, Oid> made_;  // the new relations, by their past OIDs
    TableScript script_;
    std::map<Oid, std::int64_t> last_values_;  // by sequence
};

}  // namespace

Status recreate_tables(const PastTables& past, const PastContents& contents, Backend& session,
                       Client& client) {
    return Revival(past, contents, session, client).run();
}

}  // namespace aerolith
