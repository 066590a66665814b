#include "ddl/drop/drop_plan.h"

#include "catalog/inheritance.h"
#include "catalog/object_parts.h"
#include "catalog/user_index_methods.h"
#include "ddl/access/authorize.h"
#include "ddl/access/default_privileges.h"
#include "ddl/access/mask_invariants.h"
#include "ddl/access/scoped_role_switch.h"
#include "ddl/dependency_lock.h"
#include "ddl/extensions/extension.h"
#include "ddl/names.h"
#include "ddl/sharding/storage_id.h"
#include "ddl/subscriptions/conflict_functions.h"
#include "ddl/tables/referencing.h"
#include "ddl/tables/table_parts.h"
#include "planner/deparse/catalog_names.h"
#include "types/user_defined/type_nesting.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {

namespace {

/// Returns the tables whose partition key uses the default class `oid` for elements, fields or range bounds.
std::vector<RelationPtr> tables_with_nested_class(Oid oid, const Catalog& catalog) {
    const auto used = catalog.objects<OperatorClassDescriptor>().find(oid);
    if (!used || !used->is_default) return {};
    const auto nests = [&](const IndexColumn& key) {
        const Oid type = base_type(key.type).oid;
        return !key.user_class && type != used->type &&
               (type_contains(type, used->type) ||
                type_contains(type, type_info(used->type).array));
    };
    std::vector<RelationPtr> tables;
    for (const auto& [number, table] : catalog.relations())
        if (const auto& key = table->partition_key;
            key && used->method == (key->strategy == 'h' ? "hash" : "btree") &&
            std::ranges::any_of(key->columns, nests))
            tables.push_back(table);
    return tables;
}

/// Encodes the position of a foreign key among its table's constraints as a negative Item::column.
std::int16_t foreign_key_part(std::size_t position) {
    return static_cast<std::int16_t>(-1 - static_cast<std::int16_t>(position));
}

/// Returns whether the relation, which may be null, has the column, or else the part with the OID.
bool has_part(const RelationPtr& relation, Oid oid, std::int16_t column) {
    if (!relation) return false;
    if (column > 0) return !relation->column(column).dropped;
    if (oid == relation->row_type) return relation->expiry != nullptr;  // see reader_item()
    if (oid == relation->row_array)
        return !relation->option("conflict_function").empty();  // see find_parts()
    const auto is_in = [oid](const auto& parts) {
        return std::ranges::any_of(parts, [oid](const auto& part) { return part.oid == oid; });
    };
    return is_in(relation->constraints) || is_in(relation->indexes);
}

/// Like has_part(), for an attribute of a composite type or a check of a domain.
bool has_type_part(const Catalog& catalog, Oid oid, std::int16_t attribute) {
    for (const auto& [number, type] : catalog.types()) {
        if (std::ranges::count(type->checks, oid, &DomainCheck::oid) > 0) return true;
        if (type->relation != oid) continue;
        for (const ColumnDescriptor& each : type->attributes)
            if (each.number == attribute) return !each.dropped;
    }
    return false;
}

}  // namespace

Status erase_schema(const SchemaDescriptor& schema, StatementContext& context) {
    auto discard = [&](std::vector<DefaultAcl>& entries) {
        std::erase_if(entries, [&](const DefaultAcl& entry) { return entry.schema == schema.oid; });
        return Status();
    };
    TRY(change_default_acls(discard, context));
    TRY(context.store().release_name(ObjectClass::kSchema, kInvalidOid, schema.name));
    TRY(context.store().erase(ObjectClass::kSchema, schema.oid));
    return context.catalog_changed();
}

std::string dependency_lines(const std::vector<std::string>& lines) {
    constexpr std::size_t kMax = 100;
    std::string text;
    for (std::size_t i = 0; i < std::min(lines.size(), kMax); ++i)
        text += (i ? "\n" : "") + lines[i];
    if (lines.size() > kMax)
        text +=
            fmt::format("\nand {} other objects (see server log for list)", lines.size() - kMax);
    return text;
}

std::string DropPlan::describe(const RelationDescriptor& relation) const {
    CatalogNames names{context_.catalog(), context_.search_path()};
    return fmt::format("{} {}", relation_kind_name(relation.kind), names.relation(relation.oid));
}

void DropPlan::find_owned_sequences(const RelationDescriptor& table, std::int16_t column,
                                    std::vector<Item>& found) const {
    for (const RelationPtr& candidate : mentions().relations(table.oid)) {
        if (!candidate->sequence || candidate->sequence->owner_table != table.oid) continue;
        if (column == 0 || candidate->sequence->owner_column == column)
            found.push_back({candidate, 0, candidate->oid, true, describe(*candidate), ""});
    }
}

void DropPlan::find_attached(ObjectUse owner, std::vector<Item>& found) const {
    for_each_mentioning(
        owner.object, [&]<class Descriptor>([[maybe_unused]] const Descriptor& each) {
            if constexpr (AttachedDescriptor<Descriptor>) {
                if (each.table != owner.object ||
                    (owner.column != 0 && !each.table_columns().contains(owner.column)))
                    return;
                found.push_back(object_item(object_of(each, context_), ""));
                found.back().named = true;
            }
        });
}

DropPlan::Item DropPlan::object_item(const SchemaObject& object, std::string on) const {
    return {object.table, 0, object.head.oid, false, object.text(), std::move(on), object};
}

void DropPlan::visit_all(std::vector<Item> items) {
    std::ranges::sort(items, std::greater<>(), &Item::oid);
    for (Item& item : items) visit(std::move(item));
}

void DropPlan::visit(Item item) {
    // Reaching a part of a range type drops the range type, and messages name that.
    if (const TypePtr whole = item.object ? creating_type(item.oid, context_.catalog()) : nullptr;
        whole && !seen_.contains({whole->oid, 0})) {
        Item range = object_item(object_of(*whole, context_), item.on);
        range.named = item.named;
        return visit(std::move(range));
    }
    auto mark_named = [&](std::int16_t column) {
        for (Item& other : items_) {
            if (!other.object && other.removal.empty() && other.relation == item.relation &&
                other.column == column)
                other.named = true;
        }
    };
    if (item.object || !item.removal.empty()) {
        // Dropping a column is tracked separately from dropping its default.
        constexpr std::int16_t kWhole = 10000;
        const auto part = static_cast<std::int16_t>(item.column ? item.column + kWhole : 0);
        if (!seen_.insert({item.oid, part}).second) {
            // The object is already in the plan as a dependent of another object.
            if (item.named)
                for (Item& other : items_) other.named |= other.object && other.oid == item.oid;
            return;
        }
        std::vector<Item> users;
        if (item.is_standalone()) find_users(*item.object, users);
        if (item.relation && item.column != 0) find_column_users(item.relation, item.column, users);
        visit_all(std::move(users));
        items_.push_back(std::move(item));
        return;
    }
    if (!seen_.insert({item.relation->oid, item.column}).second) {
        if (item.named) mark_named(item.column);
        return;
    }
    if (item.column == 0) {
        // Column defaults are dropped with their table.
        for (const ColumnDescriptor& column : item.relation->columns) {
            if (!seen_.insert({item.relation->oid, column.number}).second)
                mark_named(column.number);
        }
        for (std::size_t i = 0; i < item.relation->constraints.size(); ++i) {
            if (!seen_.insert({item.relation->oid, foreign_key_part(i)}).second)
                mark_named(foreign_key_part(i));
        }
        std::vector<Item> dependents;
        for (const ForeignKeyUse& use : references_to_rows(*item.relation, context_.catalog())) {
            dependents.push_back(
                {use.table, foreign_key_part(use.position), use.constraint().oid,
                 use.constraint().parent != kInvalidOid,
                 fmt::format("constraint {} on {}", quoted_name(use.constraint().name),
                             describe(*use.table)),
                 item.text});
        }
        find_owned_sequences(*item.relation, 0, dependents);
        find_attached({item.relation->oid}, dependents);
        for (Oid oid : context_.catalog().children(item.relation->oid)) {
            const RelationPtr child = context_.catalog().relation(oid);
            dependents.push_back(
                {child, 0, oid, child->partition_bound.has_value(), describe(*child), item.text});
        }
        if (item.relation->row_type) {
            const CatalogNames names{context_.catalog(), context_.search_path()};
            const std::string type = "type " + names.relation(item.relation->oid);
            find_users_of_type(item.relation->row_type, item.relation->row_array, type, dependents);
            find_readers({item.relation->row_type}, type, dependents);
        }
        find_readers({item.relation->oid}, item.text, dependents);
        visit_all(std::move(dependents));
    }
    items_.push_back(std::move(item));
}

/// Finds the triggers, indexes, options and the partition key that use a function or an operator class.
void DropPlan::find_parts(const RelationPtr& relation, const SchemaObject& object,
                          std::vector<Item>& found) {
    const Oid oid = object.head.oid;
    // An option has no OID. That of the table's array type is unique, and no other item has it.
    if (conflict_function_of(*relation, context_.catalog()) == oid &&
        !seen_.contains({relation->oid, 0}))
        found.push_back(
            {relation, 0, relation->row_array, false,
             "option conflict_function of " + describe(*relation), object.text(), std::nullopt,
             fmt::format("ALTER TABLE {} RESET (conflict_function)",
                         CatalogNames{context_.catalog(), {}}.relation(relation->oid))});
    if (relation->partition_key)
        for (const IndexColumn& key : relation->partition_key->columns)
            if (key.user_class == oid || key.hash_function == oid)
                found.push_back(
                    {relation, 0, relation->oid, false, describe(*relation), object.text()});
    for (const IndexDescriptor& index : relation->indexes)
        if (!index.parent && std::ranges::count(index.columns, oid, &IndexColumn::user_class) > 0)
            found.push_back(index_item(relation, index, object.text()));
    for (const TriggerDescriptor& trigger : relation->triggers) {
        if (trigger.function != oid || trigger.parent) continue;
        found.push_back(object_item(table_object(relation, trigger.oid, context_), object.text()));
    }
}

void DropPlan::find_collated(const RelationPtr& relation, const SchemaObject& collation,
                             std::vector<Item>& found) const {
    const auto has_it = [&](const auto& column) {
        return user_collation_oid(column.collation) == collation.head.oid;
    };
    for (const ColumnDescriptor& column : relation->columns) {
        if (column.dropped || !has_it(column)) continue;
        found.push_back(relation->has_query() ? Item{relation, 0, relation->oid, false,
                                                     describe(*relation), collation.text()}
                                              : column_item(relation, column, collation.text()));
    }
    for (const IndexDescriptor& index : relation->indexes)
        if (!index.parent && std::ranges::any_of(index.columns, has_it))
            found.push_back(index_item(relation, index, collation.text()));
    if (relation->partition_key && std::ranges::any_of(relation->partition_key->columns, has_it))
        found.push_back({relation, 0, relation->oid, false, describe(*relation), collation.text()});
}

DropPlan::Item DropPlan::column_item(const RelationPtr& relation, const ColumnDescriptor& column,
                                     std::string on) const {
    const auto reads_column = [&](const IndexColumn& key) {
        return key.number == column.number ||
               std::ranges::count(own_columns(key.expression), column.number) > 0;
    };
    // A partition key column cannot be dropped, so drop the whole table.
    if (relation->partition_key &&
        std::ranges::any_of(relation->partition_key->columns, reads_column))
        return {relation, 0, relation->oid, false, describe(*relation), std::move(on)};
    const std::string name = quoted_name(column.name);
    return {relation,
            column.number,
            column.generated ? column.default_oid : relation->oid,
            false,
            fmt::format("column {} of {}", name, describe(*relation)),
            std::move(on),
            std::nullopt,
            fmt::format("ALTER TABLE {}{} DROP COLUMN {} CASCADE",
                        relation->partition_key ? "" : "ONLY ",
                        CatalogNames{context_.catalog(), {}}.relation(relation->oid), name)};
}

void DropPlan::find_needing(Oid needed, const std::string& on, std::vector<Item>& found) const {
    if (needed == kInvalidOid) return;
    for_each_mentioning(needed, [&](const auto& descriptor) {
        if (std::ranges::count(descriptor.needs(), needed) == 0) return;
        found.push_back(object_item(object_of(descriptor, context_), on));
    });
}

/// Finds the columns, functions and types that use a type or its array type. Also serves collations.
void DropPlan::find_users_of_type(Oid type, Oid array, const std::string& on,
                                  std::vector<Item>& found) const {
    const Catalog& catalog = context_.catalog();
    auto is_used = [&](Oid used) { return used != kInvalidOid && (used == type || used == array); };
    find_needing(type, on, found);
    find_needing(array, on + "[]", found);
    find_readers({array}, on + "[]", found);
    for (const RelationPtr& relation : mentions().relations(type, array)) {
        for (const ColumnDescriptor& column : relation->columns)
            if (!column.dropped && !relation->has_query() && is_used(column.type.oid))
                found.push_back(
                    column_item(relation, column, column.type.oid == array ? on + "[]" : on));
    }
    const std::vector<Oid> objects = mentions().objects(type, array);
    for (const Oid number : objects) {
        const RoutinePtr routine = catalog.routines().find(number);
        if (!routine) continue;
        const FunctionDescriptor& function = routine->descriptor;
        std::set<Oid> used{function.result};
        for (const FunctionParameter& parameter : function.parameters) used.insert(parameter.type);
        if (!used.contains(type) && !(array != kInvalidOid && used.contains(array))) continue;
        found.push_back(
            object_item(object_of(function, context_), used.contains(type) ? on : on + "[]"));
    }
    for (const Oid number : objects) {
        const TypePtr other = catalog.types().find(number);
        if (!other) continue;
        const std::string of_type =
            CatalogNames{catalog, context_.search_path()}.type({other->oid});
        for (const ColumnDescriptor& attribute : other->attributes) {
            if (!is_used(attribute.type.oid) && user_collation_oid(attribute.collation) != type)
                continue;
            const std::string name = quoted_name(attribute.name);
            found.push_back({nullptr, attribute.number, other->relation, false,
                             fmt::format("column {} of composite type {}", name, of_type), on,
                             std::nullopt,
                             fmt::format("ALTER TYPE {} DROP ATTRIBUTE IF EXISTS {} CASCADE",
                                         CatalogNames{catalog, {}}.type({other->oid}), name),
                             other->owner});
        }
        if (!is_used(other->range ? user_collation_oid(other->collation) : other->base.oid))
            continue;
        found.push_back(object_item(object_of(*other, context_), on));
    }
}

/// Finds the objects that depend on a function, type or other non-relation object.
void DropPlan::find_users(const SchemaObject& object, std::vector<Item>& found) {
    const Catalog& catalog = context_.catalog();
    const Oid oid = object.head.oid;
    const std::string on = object.text();
    find_subordinates(oid, found);
    find_type_parts(object, found);
    find_readers({oid}, on, found);
    for (const RelationPtr& relation : mentions().relations(oid)) {
        find_parts(relation, object, found);
        if (object.object_class == ObjectClass::kCollation) find_collated(relation, object, found);
        if (relation->server == oid || relation->of_type == oid || relation->access_method == oid)
            found.push_back({relation, 0, relation->oid, false, describe(*relation), on});
    }
    if (const TypePtr type = catalog.types().find(oid))
        find_users_of_type(oid, type->array, on, found);
    else if (object.object_class == ObjectClass::kCollation)
        find_users_of_type(oid, kInvalidOid, on, found);
    else
        find_needing(oid, on, found);
    for (const auto& [number, family] : catalog.objects<OperatorFamilyDescriptor>())
        if (user_access_method(family->method, catalog) == oid)
            found.emplace_back(object_item(object_of(*family, context_), "")).named = true;
    for (const RelationPtr& table : tables_with_nested_class(oid, catalog))
        found.push_back({table, 0, table->oid, false, describe(*table), on});
    // A dropped column takes its default with it, so do not list the default separately.
    std::erase_if(found, [&](const Item& item) {
        return item.removal.empty() && item.column > 0 &&
               std::ranges::any_of(found, [&](const Item& other) {
                   return !other.removal.empty() && other.relation == item.relation &&
                          other.column == item.column;
               });
    });
}

void DropPlan::add_object(const SchemaObject& object) {
    Item item = object_item(object, "");
    item.named = true;
    visit(std::move(item));
}

void DropPlan::add_relation(const RelationPtr& relation) {
    visit({relation, 0, relation->oid, true, describe(*relation), ""});
}

void DropPlan::add_schema(const SchemaDescriptor& schema) {
    std::string on = "schema " + quoted_name(schema.name);
    std::vector<Item> inside;
    for (const auto& [oid, relation] : context_.catalog().relations()) {
        bool owned = relation->sequence && relation->sequence->owner_table != kInvalidOid;
        if (relation->schema == schema.oid && !owned)
            inside.push_back({relation, 0, oid, false, describe(*relation), on});
    }
    context_.catalog().for_each_object([&](const auto& descriptor) {
        if (descriptor.schema != schema.oid) return;
        inside.push_back(object_item(object_of(descriptor, context_), on));
    });
    find_subordinates(schema.oid, inside);
    visit_all(std::move(inside));
    for (const ExtensionDescriptor& extension : extensions_of(context_))
        if (extension.schema == schema.oid) add_extension(extension, on);
}

void DropPlan::add_column(const RelationPtr& table, std::int16_t column) {
    // The column's own default is not a dependent, but another column's default that uses its sequence is.
    seen_.insert({table->oid, column});
    std::vector<Item> dependents;
    find_column_users(table, column, dependents);
    visit_all(std::move(dependents));
}

void DropPlan::find_column_users(const RelationPtr& table, std::int16_t column,
                                 std::vector<Item>& dependents) const {
    const std::string on =
        fmt::format("column {} of {}", quoted_name(table->column(column).name), describe(*table));
    find_owned_sequences(*table, column, dependents);
    find_attached({table->oid, column}, dependents);
    find_publishing({table->oid, column}, on, dependents);
    for (const ForeignKeyUse& use : referencing_constraints(*table, context_.catalog(), true)) {
        const auto& columns = use.constraint().referenced_columns;
        const auto& own = use.constraint().columns;
        const bool goes_along =
            use.table->oid == table->oid && std::ranges::find(own, column) != own.end();
        if (goes_along || std::ranges::find(columns, column) == columns.end()) continue;
        dependents.push_back({use.table, foreign_key_part(use.position), use.constraint().oid,
                              false,
                              fmt::format("constraint {} on {}", quoted_name(use.constraint().name),
                                          describe(*use.table)),
                              on});
    }
    for (const TriggerDescriptor& trigger : table->triggers) {
        if (std::ranges::count(trigger.columns, column) == 0) continue;
        dependents.push_back(object_item(table_object(table, trigger.oid, context_), on));
    }
    find_readers({table->oid, column}, on, dependents);
}

Status DropPlan::check_dependents(bool cascade, std::string_view what) {
    add_extensions_of_members();
    std::vector<std::string> lines;
    for (const auto& [name, on] : extensions_)
        if (!on.empty())
            lines.push_back(cascade ? "drop cascades to extension " + name
                                    : fmt::format("extension {} depends on {}", name, on));
    for (std::size_t i = items_.size(); i-- > 0;) {
        const Item& item = items_[i];
        const bool is_part =
            item.relation && (item.object || item.column != 0 || !item.removal.empty());
        if (item.named || (is_part && seen_.contains({item.relation->oid, 0}))) continue;
        if (item.is_standalone() && creating_type(item.oid, context_.catalog())) continue;
        const char* effect =
            is_kept_mask(item) ? "drop sets to NULL the mask of " : "drop cascades to ";
        lines.push_back(cascade ? effect + item.text
                                : fmt::format("{} depends on {}", item.text, item.on));
    }
    return report_dependents(lines, cascade, what, context_);
}

Status report_dependents(const std::vector<std::string>& lines, bool cascade, std::string_view what,
                         StatementContext& context) {
    if (lines.empty()) return {};
    if (!cascade) {
        Error refused =
            what.empty()
                ? Error(SqlState::kDependentObjectsStillExist,
                        "cannot drop desired object(s) because other objects depend on them")
                : error(SqlState::kDependentObjectsStillExist,
                        "cannot drop {} because other objects depend on it", what);
        return std::move(refused)
            .detail(dependency_lines(lines))
            .hint("Use DROP ... CASCADE to drop the dependent objects too.");
    }
    if (lines.size() == 1) {
        context.notice(Severity::kNotice, lines.front());
        return {};
    }
    context.notice({.severity = Severity::kNotice,
                    .state = SqlState::kSuccessfulCompletion,
                    .message = fmt::format("drop cascades to {} other objects", lines.size()),
                    .detail = dependency_lines(lines)});
    return {};
}

Status erase_relation(const RelationDescriptor& relation, CatalogStore& store,
                      StatementContext& context) {
    TRY(store.release_name(ObjectClass::kRelation, relation.schema, relation.name));
    for (const IndexDescriptor& index : relation.indexes)
        TRY(store.release_name(ObjectClass::kRelation, relation.schema, index.name));
    if (relation.has_rows()) drop_storage(relation, context);
    if (relation.sequence)
        context.discard_sequence_on_commit(relation.oid, relation.sequence->generation);
    TRY(store.erase(ObjectClass::kRelation, relation.oid));
    return store.erase(ObjectClass::kStatistics, relation.oid);
}

/// Drops parts of the relations that remain, then functions and types.
Status DropPlan::execute_parts() {
    // Write first: an online ALTER TABLE commits midway, but not in a transaction that has written.
    for (const Item& item : items_)
        if (const std::optional<SchemaObject>& object = item.object; item.is_standalone())
            TRY(context_.store().release_name(object->object_class, object->head.schema,
                                              object->key));
    // Process parents first: a child cannot drop an inherited part while its parent still has it.
    std::ranges::stable_sort(items_, {}, [&](const Item& item) {
        return item.relation ? inheritance_depth(*item.relation, context_.catalog()) : 0;
    });
    const auto remains = [&](const Item& item) {
        if (!item.relation) return has_type_part(context_.catalog(), item.oid, item.column);
        return has_part(context_.catalog().relation(item.relation->oid), item.oid, item.column);
    };
    for (const Item& item : items_) {
        if (item.relation && seen_.contains({item.relation->oid, 0})) continue;
        if (is_kept_mask(item))
            TRY(reset_mask_to_null(item.relation->oid, item.oid, context_));
        else if (item.object)
            TRY(item.relation ? erase_table_object(*item.object, context_)
                              : prepare_drop(item.oid, context_));
        if (item.removal.empty()) continue;
        if (item.relation) {
            TRY(context_.lock_latest(item.relation->oid, RelationLockMode::kAccessExclusive));
        }
        // Another transaction, or the CASCADE of an earlier removal, may have taken it.
        if (!remains(item)) continue;
        const std::vector<RawStatement> parsed = TRY(Parser().parse(item.removal));
        const ast::Statement& statement = *parsed[0].statement;
        // CASCADE requires no privileges on the dependent objects.
        const Oid role = item.relation ? item.relation->owner : item.owner;
        const ScopedRoleSwitch owner(role, context_, kCascadedDrop);
        TRY(find_utility(statement.kind)(statement, context_));
        // The statement has the names from before the lock wait, which may now denote something else.
        if (remains(item))
            return concurrent_update().detail(
                fmt::format("Another transaction concurrently renamed {}.", item.text));
    }
    for (const Item& item : items_)
        if (item.is_standalone()) TRY(erase_object(*item.object, context_.store()));
    return context_.catalog_changed();
}

/// A table dropped by CASCADE was not yet locked when its dependents were collected.
Status DropPlan::check_no_new_children() {
    const std::uint64_t read_at = context_.catalog().read_at();
    TRY(context_.refresh_catalog());
    context_.store().set_read_at(read_at);
    for (const auto& [oid, column] : seen_) {
        for (Oid child : context_.catalog().children(oid)) {
            if (column != 0 || seen_.contains({child, 0})) continue;
            return concurrent_update().detail(
                "Another transaction concurrently added a child to a table that is being "
                "dropped.");
        }
    }
    return {};
}

Status DropPlan::execute() {
    auto is_whole = [](const Item& item) {
        return !item.object && item.removal.empty() && item.column == 0;
    };
    TRY(erase_extensions());
    // Lock objects before tables: a transaction that refers to the object may still need the table.
    for (const Item& item : items_)
        if (item.is_standalone() && item.named) TRY(lock_for_dependency(item.oid, true, context_));
    for (const Item& item : items_) {
        if (!is_whole(item)) continue;
        if (!is_of_another_session(*item.relation, context_))
            TRY(require_unused(*item.relation, "DROP TABLE", context_));
        TRY(context_.transaction().lock_relation(item.relation->oid,
                                                 RelationLockMode::kAccessExclusive));
    }
    TRY(check_no_new_children());
    std::map<Oid, RelationDescriptor> without_defaults;
    for (const Item& item : items_) {
        if (item.object || !item.removal.empty() || is_whole(item) ||
            seen_.contains({item.relation->oid, 0}))
            continue;
        RelationDescriptor& table =
            without_defaults.try_emplace(item.relation->oid, *item.relation).first->second;
        if (item.column < 0) {
            std::erase_if(table.constraints, [&](const ConstraintDescriptor& constraint) {
                return constraint.oid == item.oid;
            });
            continue;
        }
        ColumnDescriptor& column = table.columns[static_cast<std::size_t>(item.column) - 1];
        column.default_value.reset();
    }
    for (const auto& [oid, table] : without_defaults) TRY(context_.store().put(table));
    for (const Item& item : items_) {
        if (is_whole(item)) TRY(erase_relation(*item.relation, context_.store(), context_));
    }
    TRY(context_.catalog_changed());
    TRY(execute_parts());
    for (const SchemaDescriptor& schema : member_schemas_) TRY(erase_schema(schema, context_));
    return {};
}

}  // namespace aerolith
