#include "catalog/index_methods.h"
#include "catalog/inheritance.h"
#include "executor/statements/authorize.h"
#include "executor/statements/handlers.h"
#include "executor/statements/index_build.h"
#include "executor/statements/inverted_build.h"
#include "executor/statements/names.h"
#include "executor/statements/storage_clauses.h"
#include "parser/ast/maintenance.h"

namespace aerolith {
namespace {

/// Index entries are written and read with their rows and never need to be built again, but for
/// those of an index that CREATE INDEX CONCURRENTLY has left invalid. An inverted index gets
/// smaller by it.
class Reindexing {
  public:
    Reindexing(const ast::ReindexStatement& statement, StatementContext& context)
        : statement_(statement), context_(context) {
        for (const ast::Option& option : statement.options)
            concurrently_ |= option.name == "concurrently" && option_is_on(option);
    }

    Status run() {
        if (concurrently_ && context_.in_transaction_block())
            return Error(SqlState::kActiveSqlTransaction,
                         "REINDEX CONCURRENTLY cannot run inside a transaction block");
        using Kind = ast::ReindexKind;
        switch (statement_.target) {
            case Kind::kIndex:
                return reindex_index();
            case Kind::kTable:
                return reindex_table();
            case Kind::kSchema:
                return reindex_schema();
            case Kind::kSystem:
            case Kind::kDatabase:
                return reindex_database();
        }
        UNREACHABLE();
    }

  private:
    Status reindex_index() {
        const Catalog::IndexPlace place = TRY(find_index(statement_.relation, context_, true));
        if (!place.index) {
            const RelationPtr other = TRY(find_relation(statement_.relation, context_));
            return error(SqlState::kWrongObjectType, "\"{}\" is not an index", other->name);
        }
        TRY(require_owner(place, context_));
        if (!concurrently_ || place.index->valid) return build_again(*place.table, *place.index);
        TRY(context_.next_transaction());
        return build_index_concurrently(place.table, *place.index, context_);
    }

    Status reindex_table() {
        const RelationPtr table = TRY(find_relation(statement_.relation, context_));
        if (!table->has_rows())
            return error(SqlState::kWrongObjectType, "\"{}\" is not a table or materialized view",
                         table->name);
        TRY(require_owner(*table, context_));
        if (table->partition_key)
            for (const RelationPtr& partition : descendants_of(table->oid, context_.catalog()))
                TRY(reindex(*partition));
        return reindex(*table);
    }

    Status reindex_schema() {
        const SchemaDescriptor* schema = context_.catalog().find_schema(statement_.name);
        if (!schema)
            return error(SqlState::kInvalidSchemaName, "schema \"{}\" does not exist",
                         statement_.name);
        TRY(require_owner(*schema, context_));
        return reindex_all(schema->oid, "SCHEMA");
    }

    Status reindex_database() {
        const DatabaseDescriptor* database =
            context_.catalog().find_database(context_.database_name());
        if (!database || statement_.name != database->name)
            return Error(SqlState::kFeatureNotSupported,
                         "can only reindex the currently open database");
        TRY(require_owner(*database, context_));
        return reindex_all(kInvalidOid,
                           statement_.target == ast::ReindexKind::kSystem ? "SYSTEM" : "DATABASE");
    }

    /// Of one schema, or of all.
    Status reindex_all(Oid schema, std::string_view what) {
        if (context_.in_transaction_block())
            return error(SqlState::kActiveSqlTransaction,
                         "REINDEX {} cannot run inside a transaction block", what);
        std::vector<RelationPtr> tables;
        for (const auto& [oid, relation] : context_.catalog().relations()) {
            if (schema == kInvalidOid || relation->schema == schema) tables.push_back(relation);
        }
        for (const RelationPtr& table : tables) TRY(reindex(*table));
        return {};
    }

    Status reindex(const RelationDescriptor& table) {
        for (const IndexDescriptor& index : table.indexes) {
            if (concurrently_ && !index.valid)
                warn_of(table, index);
            else
                TRY(build_again(table, index));
        }
        return {};
    }

    void warn_of(const RelationDescriptor& table, const IndexDescriptor& index) {
        Diagnostic warning;
        warning.severity = Severity::kWarning;
        warning.state = SqlState::kFeatureNotSupported;
        warning.message =
            fmt::format("cannot reindex invalid index \"{}.{}\" concurrently, skipping",
                        context_.catalog().schema(table.schema)->name, index.name);
        context_.notice(std::move(warning));
    }

    Status build_again(const RelationDescriptor& table, const IndexDescriptor& index) {
        if (table.partition_key) return {};  // its indexes have no entries
        if (index.valid && kind_of(index) == IndexKind::kInverted)
            return compact_inverted(table.oid, index.oid, WaitPolicy::kBlock, context_);
        if (index.valid) return {};
        TRY(context_.transaction().lock_relation(table.oid, RelationLockMode::kShare));
        TRY(context_.refresh_catalog());
        const Catalog::IndexPlace place = context_.catalog().index(index.oid);
        if (!place.index || place.index->valid) return {};
        RelationDescriptor changed = *place.table;
        IndexDescriptor& built =
            *std::ranges::find(changed.indexes, index.oid, &IndexDescriptor::oid);
        context_.transaction().drop_index_on_commit(built.storage);
        built.storage = TRY(context_.new_oid());
        built.valid = true;
        TRY(context_.store().put(changed));
        TRY(context_.catalog_changed());
        return build_index(context_.catalog().relation(table.oid), built, context_);
    }

    const ast::ReindexStatement& statement_;
    StatementContext& context_;
    bool concurrently_ = false;
};

}  // namespace

Result<std::string> execute_reindex(const ast::Statement& syntax, StatementContext& context) {
    TRY(Reindexing(syntax.as<ast::ReindexStatement>(), context).run());
    return std::string("REINDEX");
}

}  // namespace aerolith
