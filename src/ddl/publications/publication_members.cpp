#include "ddl/publications/publication_members.h"

#include "catalog/generated_columns.h"
#include "catalog/publications.h"
#include "catalog/system_columns.h"
#include "catalog/toast_tables.h"
#include "ddl/access/authorize.h"
#include "ddl/drop/drop_plan.h"
#include "ddl/objects/built_in_objects.h"
#include "ddl/objects/object_kind.h"
#include "ddl/tables/parents.h"
#include "ddl/tables/stored_expressions.h"
#include "ddl/tables/table_builder.h"
#include "ddl/utility_binder.h"

namespace aerolith {
namespace {

/// Returns why a row filter may not contain the node, or an empty string.
std::string_view row_filter_fault(const Expr& node) {
    if (node.kind == ExprKind::kColumn && static_cast<std::int16_t>(node.column()) < 0)
        return "System columns are not allowed.";
    if (node.type.oid >= kFirstUserOid) return "User-defined types are not allowed.";
    return {};
}

Result<std::vector<std::int16_t>> published_columns(ast::List<ast::Identifier> names,
                                                    const RelationDescriptor& table) {
    constexpr SqlState kInvalid = SqlState::kInvalidColumnReference;
    std::set<std::int16_t> numbers;
    for (const auto& [name, location] : names) {
        if (find_system_column(name))
            return error(kInvalid, "cannot use system column \"{}\" in publication column list",
                         name);
        const ColumnDescriptor* column = TRY(get_column(table, name));
        if (is_virtual_column(*column))
            return error(kInvalid,
                         "cannot use virtual generated column \"{}\" in publication column list",
                         name);
        if (!numbers.insert(column->number).second)
            return error(SqlState::kDuplicateObject,
                         "duplicate column \"{}\" in publication column list", name);
    }
    return std::vector<std::int16_t>(numbers.begin(), numbers.end());
}

Error not_publishable(std::string_view kind, std::string_view name, std::string_view reason) {
    return error(SqlState::kInvalidParameterValue, "cannot add {} \"{}\" to publication", kind,
                 name)
        .detail(std::string(reason));
}

class PublicationChange {
  public:
    PublicationChange(const PublicationDescriptor& publication, StatementContext& context)
        : publication_(publication), context_(context) {}

    /// Resolves and locks the members that the statement names.
    Status resolve(const ast::PublicationObjects& objects) {
        for (const ast::Identifier& name : objects.schemas) {
            const Oid oid = TRY(schema_named(name.name));
            if (std::ranges::count(schemas_, oid) == 0) schemas_.push_back(oid);
        }
        for (const ast::PublicationTable& each : objects.tables) TRY(resolve(each));
        return {};
    }

    Status add(bool replaces = false) {
        for (const auto& [oid, syntax] : tables_)
            TRY(add_table(*context_.catalog().relation(oid), *syntax));
        for (const Oid oid : schemas_) TRY(add_schema(oid));
        return check_lists_without_schemas(replaces);
    }

    Status drop() {
        for (const auto& [oid, syntax] : tables_) {
            if (syntax->filter)
                return Error(SqlState::kSyntaxError,
                             "cannot use a WHERE clause when removing a table from a publication");
            if (!syntax->columns.empty())
                return Error(SqlState::kSyntaxError,
                             "column list must not be specified in ALTER PUBLICATION ... DROP");
            if (!TRY(erase<PublicationTableDescriptor>(oid)))
                return error(SqlState::kUndefinedObject,
                             "relation \"{}\" is not part of the publication",
                             context_.catalog().relation(oid)->name);
        }
        for (const Oid oid : schemas_)
            if (!TRY(erase<PublicationSchemaDescriptor>(oid)))
                return error(SqlState::kUndefinedObject,
                             "tables from schema \"{}\" are not part of the publication",
                             context_.catalog().schema(oid)->name);
        return context_.catalog_changed();
    }

    Status replace() {
        // The owner of the publication need not own a table that stays as it is.
        std::set<Oid> kept;
        for (const auto& [oid, syntax] : tables_)
            if (TRY(is_listed_as(*context_.catalog().relation(oid), *syntax))) kept.insert(oid);
        std::erase_if(tables_, [&](const auto& each) { return kept.contains(each.first); });
        for (const auto& [oid, entry] : context_.catalog().objects<PublicationTableDescriptor>())
            if (entry->publication == publication_.oid && !kept.contains(entry->table))
                TRY(erase<PublicationTableDescriptor>(entry->table));
        for (const auto& [oid, entry] : context_.catalog().objects<PublicationSchemaDescriptor>())
            if (entry->publication == publication_.oid)
                TRY(erase<PublicationSchemaDescriptor>(entry->published));
        TRY(context_.catalog_changed());
        return add(true);
    }

  private:
    Result<Oid> schema_named(std::string_view name) {
        const Catalog& catalog = context_.catalog();
        if (!name.empty()) return TRY(get_schema(name, context_))->oid;
        for (const Oid oid : context_.search_path())
            if (oid != kPgCatalogSchema && !catalog.schema(oid)->name.starts_with(kTemporarySchema))
                return oid;
        return Error(SqlState::kInvalidSchemaName,
                     "no schema has been selected for CURRENT_SCHEMA");
    }

    Status resolve(const ast::PublicationTable& syntax) {
        constexpr RelationLockMode kMode = RelationLockMode::kShareUpdateExclusive;
        if (TRY(find_system_table(syntax.name, context_)))
            return not_publishable("relation", syntax.name.name,
                                   "This operation is not supported for system tables.");
        RelationPtr table = TRY(find_relation(syntax.name, context_));
        // Check before a lock request can block others. Listed tables can be removed without owning them.
        if (!find_publication_table(publication_.oid, table->oid, context_.catalog()))
            TRY(require_owner(*table, context_));
        if (table->kind != RelationKind::kTable)
            return not_publishable("relation", table->name,
                                   fmt::format("This operation is not supported for {}s.",
                                               relation_kind_name(table->kind)));
        table = TRY(lock_table(syntax.name, kMode, context_));
        if (const auto seen = find_resolved(table->oid); seen != tables_.end()) {
            const bool has_filter = syntax.filter || seen->second->filter;
            if (!has_filter && syntax.columns.empty() && seen->second->columns.empty()) return {};
            return error(SqlState::kDuplicateObject, "conflicting or redundant {} for table \"{}\"",
                         has_filter ? "WHERE clauses" : "column lists", table->name);
        }
        tables_.emplace_back(table->oid, &syntax);
        if (syntax.only || table->partition_key) return {};
        for (const RelationPtr& child : TRY(lock_descendants(table->oid, kMode, context_)))
            if (find_resolved(child->oid) == tables_.end())
                tables_.emplace_back(child->oid, &syntax);
        return {};
    }

    using NamedTable = std::pair<Oid, const ast::PublicationTable*>;
    std::vector<NamedTable>::iterator find_resolved(Oid table) {
        return std::ranges::find(tables_, table, &NamedTable::first);
    }

    Result<PublicationTableDescriptor> entry_for(const RelationDescriptor& table,
                                                 const ast::PublicationTable& syntax) {
        if (table.partition_key && !publication_.via_root &&
            (syntax.filter || !syntax.columns.empty()))
            return (syntax.filter ? error(SqlState::kInvalidParameterValue,
                                          "cannot use publication WHERE clause for relation \"{}\"",
                                          table.name)
                                  : column_list_error(table))
                .detail(fmt::format("{} for {} when publish_via_partition_root is false.",
                                    syntax.filter ? "WHERE clause cannot be used"
                                                  : "Column lists cannot be specified",
                                    syntax.filter ? "a partitioned table" : "partitioned tables"));
        PublicationTableDescriptor entry;
        entry.name = publication_member_name(publication_.oid, table.oid);
        entry.publication = publication_.oid;
        entry.table = table.oid;
        entry.columns = TRY(published_columns(syntax.columns, table));
        if (syntax.filter) entry.filter = TRY(define_row_filter(*syntax.filter, table, context_));
        return entry;
    }

    Error column_list_error(const RelationDescriptor& table) const {
        return error(SqlState::kInvalidParameterValue,
                     "cannot use column list for relation \"{}.{}\" in publication \"{}\"",
                     context_.catalog().schema(table.schema)->name, table.name, publication_.name);
    }

    Result<bool> is_listed_as(const RelationDescriptor& table,
                              const ast::PublicationTable& syntax) {
        const auto old = find_publication_table(publication_.oid, table.oid, context_.catalog());
        if (!old) return false;
        const PublicationTableDescriptor wanted = TRY(entry_for(table, syntax));
        if (old->columns != wanted.columns) return false;
        return same_expression(old->filter, table, wanted.filter, table, context_);
    }

    Status add_table(const RelationDescriptor& table, const ast::PublicationTable& syntax) {
        TRY(require_owner(table, context_));
        if (!is_publishable(table))
            return not_publishable("relation", table.name,
                                   fmt::format("This operation is not supported for {} tables.",
                                               table.server      ? "foreign"
                                               : table.temporary ? "temporary"
                                                                 : "unlogged"));
        PublicationTableDescriptor entry = TRY(entry_for(table, syntax));
        if (TRY(put_new_object(entry, context_))) return {};
        return error(SqlState::kDuplicateObject,
                     "relation \"{}\" is already member of publication \"{}\"", table.name,
                     publication_.name);
    }

    Status add_schema(Oid oid) {
        const std::string name = context_.catalog().schema(oid)->name;
        if (oid == kPgCatalogSchema || oid == kAerolithSchema || oid == kToastSchema)
            return not_publishable("schema", name,
                                   "This operation is not supported for system schemas.");
        if (name.starts_with(kTemporarySchema))
            return not_publishable("schema", name, "Temporary schemas cannot be replicated.");
        PublicationSchemaDescriptor entry;
        entry.name = publication_member_name(publication_.oid, oid);
        entry.publication = publication_.oid;
        entry.published = oid;
        if (TRY(put_new_object(entry, context_))) return {};
        return error(SqlState::kDuplicateObject,
                     "schema \"{}\" is already member of publication \"{}\"", name,
                     publication_.name);
    }

    Status check_lists_without_schemas(bool replaces) const {
        const Catalog& catalog = context_.catalog();
        const SchemaDescriptor* schema = nullptr;
        for (const auto& [oid, entry] : catalog.objects<PublicationSchemaDescriptor>())
            if (entry->publication == publication_.oid) schema = catalog.schema(entry->published);
        for (const auto& [oid, entry] : catalog.objects<PublicationTableDescriptor>()) {
            if (!schema || entry->publication != publication_.oid || entry->columns.empty())
                continue;
            if (!replaces && std::ranges::count(tables_, entry->table, &NamedTable::first) == 0)
                return error(SqlState::kInvalidParameterValue,
                             "cannot add schema to publication \"{}\"", publication_.name)
                    .detail(
                        "Schemas cannot be added if any tables that specify a column list are "
                        "already part of the publication.");
            return column_list_error(*catalog.relation(entry->table))
                .detail(
                    "Column lists cannot be specified in publications containing FOR TABLES IN "
                    "SCHEMA elements.");
        }
        return {};
    }

    /// Returns false if the table or schema is not a member. Does not reload the catalog.
    template <class Descriptor>
    Result<bool> erase(Oid member) {
        const auto entry = context_.catalog().objects<Descriptor>().find(
            kInvalidOid, publication_member_name(publication_.oid, member));
        if (entry) TRY(erase_object(object_of(*entry, context_), context_.store()));
        return entry != nullptr;
    }

    const PublicationDescriptor& publication_;
    StatementContext& context_;
    std::vector<NamedTable> tables_;
    std::vector<Oid> schemas_;
};

/// `member` describes the table or schema. The entry may belong to another database, whose objects have no names here.
SchemaObject publication_member(const auto& entry, const std::string& member,
                                StatementContext& context) {
    const auto publication =
        context.catalog().objects<PublicationDescriptor>().find(entry.publication);
    return {class_of(entry), entry, "publication of",
            fmt::format("{} in publication {}", member, publication ? publication->name : ""),
            entry.name};
}

}  // namespace

Result<StoredTree> define_row_filter(const ast::Expr& syntax, const RelationDescriptor& table,
                                     StatementContext& context, std::string_view object) {
    UtilityBinder binder(context.bind_environment(BindPurpose::kDescribe));
    const ExprPtr bound =
        TRY(binder.bind_table_expression(syntax, &table, numbered_row(table), ExprPlace::kCheck));
    const StoredTree tree =
        TRY(define_expression(syntax, BoundTree::Kind::kCheck, &table, binder.environment));
    std::string_view fault;
    constexpr std::string_view kFunctions =
        "User-defined or built-in mutable functions are not allowed.";
    walk(*bound, [&](const Expr& node) {
        if (fault.empty()) fault = row_filter_fault(node);
    });
    if (volatility_of(*bound) != Volatility::kImmutable) fault = kFunctions;
    for (const ObjectUse& use : tree->uses) {
        const Oid listed_in = context.catalog().catalog_of(use.object);
        if (listed_in == FunctionDescriptor::kCatalog) fault = kFunctions;
        if (listed_in == CollationDescriptor::kCatalog)
            fault = "User-defined collations are not allowed.";
        if (listed_in == OperatorDescriptor::kCatalog)
            fault = "User-defined operators are not allowed.";
    }
    if (fault.empty()) return tree;
    return error(SqlState::kFeatureNotSupported, "invalid {} WHERE expression", object)
        .detail(std::string(fault));
}

std::vector<ObjectKind> kinds_of(std::type_identity<PublicationTableDescriptor>) {
    return {};
}
std::vector<ObjectKind> kinds_of(std::type_identity<PublicationSchemaDescriptor>) {
    return {};
}

SchemaObject object_of(const PublicationTableDescriptor& entry, StatementContext& context) {
    const RelationPtr table = context.catalog().relation(entry.table);
    return publication_member(entry, table ? DropPlan(context).describe(*table) : "", context);
}
SchemaObject object_of(const PublicationSchemaDescriptor& entry, StatementContext& context) {
    const SchemaDescriptor* schema = context.catalog().schema(entry.published);
    return publication_member(entry, schema ? "schema " + schema->name : "", context);
}

Status change_publication_members(const PublicationDescriptor& publication,
                                  ast::AlterPublicationStatement::Action action,
                                  const ast::PublicationObjects& objects,
                                  StatementContext& context) {
    using enum ast::AlterPublicationStatement::Action;
    const bool has_schemas = !objects.schemas.empty();
    if (has_schemas && action != kDrop) TRY(require_superuser("add or set schemas", context));
    if (publication.all_tables)
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "publication \"{}\" is defined as FOR ALL TABLES", publication.name)
            .detail(
                fmt::format("{} cannot be added to or dropped from FOR ALL TABLES publications.",
                            has_schemas ? "Schemas" : "Tables"));
    PublicationChange change(publication, context);
    TRY(change.resolve(objects));
    return action == kAdd ? change.add() : action == kDrop ? change.drop() : change.replace();
}

}  // namespace aerolith
