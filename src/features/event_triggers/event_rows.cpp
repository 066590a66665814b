#include "features/event_triggers/event_rows.h"

#include "ddl/command_tag.h"
#include "ddl/objects/addresses.h"
#include "ddl/objects/object_kind.h"
#include "functions/text/text_functions.h"
#include "parser/ast/all.h"
#include "session/session_function.h"
#include "session/state/statement_support.h"
#include "types/array/array.h"

namespace aerolith {
namespace {

using Addresses = std::vector<ObjectAddress>;

Value text_or_null(std::string_view text) {
    return text.empty() ? Value::null({type_oid::kText}) : Value::text(text);
}

std::string in_capitals(std::string_view text) {
    std::string capitals;
    upper_text(text, capitals);
    return capitals;
}

const ObjectAddress* same_in(const Addresses& addresses, const ObjectAddress& wanted) {
    const auto found =
        std::ranges::find_if(addresses, [&](const auto& each) { return each.is(wanted); });
    return found == addresses.end() ? nullptr : &*found;
}

/// Returns whether the statement drops the object explicitly, by name.
bool is_named(const ObjectAddress& object, const CatalogDifference& difference) {
    if (difference.tag == "DROP OWNED") return !object.is_part;
    if (const auto* alter = difference.statement.try_as<ast::AlterTableStatement>())
        return std::ranges::any_of(alter->commands, [&](const ast::AlterTableCommand& command) {
            return command.name == object.names.back() &&
                   ((command.kind == ast::AlterTableKind::kDropColumn && object.column != 0) ||
                    (command.kind == ast::AlterTableKind::kDropConstraint &&
                     object.type == "table constraint") ||
                    (command.kind == ast::AlterTableKind::kDropDefault &&
                     object.type == "default value"));
        });
    const auto* drop = difference.statement.try_as<ast::DropStatement>();
    if (!drop) return false;
    const ObjectKind* kind = find_object_kind(drop->object_type);
    const std::string words = in_capitals(kind ? kind->words : object_words(drop->object_type));
    const bool is_of_kind = words == "ROUTINE" ? object.catalog == FunctionDescriptor::kCatalog
                                               : in_capitals(object.type) == words;
    return is_of_kind && std::ranges::any_of(drop->objects, [&](const ast::ObjectReference& named) {
               const ast::ObjectName& name = named.name;
               return name.empty() ||
                      (name.base() == (object.name.empty() ? object.names.back() : object.name) &&
                       (!name.qualified() || name.parts[name.parts.size() - 2] == object.schema));
           });
}

bool is_owned_sequence(Oid oid, const Catalog& catalog) {
    const RelationPtr relation = catalog.relation(oid);
    return relation && relation->sequence && relation->sequence->owner_table != kInvalidOid;
}

/// Returns whether the object was dropped automatically with its table or with a column of that table.
bool has_lost_its_table(Oid oid, const CatalogDifference& difference) {
    bool has_lost = false;
    difference.before.with_object(
        oid, [&]<class Descriptor>([[maybe_unused]] const Descriptor& object) {
            if constexpr (AttachedDescriptor<Descriptor>)
                has_lost =
                    !difference.after.relation(object.table) || difference.tag == "ALTER TABLE";
        });
    return has_lost;
}

/// Returns whether `part` is a check or policy that reads a dropped column, or a column default that uses a dropped
/// sequence or function.
bool has_lost_a_need(const ObjectAddress& part, Oid table, const CatalogDifference& difference) {
    const RelationPtr before = difference.before.relation(table);
    if (part.type == "table constraint")
        return !own_columns(before->find_constraint(part.names.back())->check).empty();
    if (part.type == "policy") {
        const auto policy = std::ranges::find(before->policies, part.oid, &PolicyDescriptor::oid);
        return !own_columns(policy->visible).empty() || !own_columns(policy->writable).empty();
    }
    if (part.type != "default value") return false;
    const ColumnDescriptor& column = *before->find_column(part.names.back());
    return std::ranges::any_of(column.default_value->uses, [&](const ObjectUse& use) {
        return addresses_of(use.object, difference.after).empty() &&
               !addresses_of(use.object, difference.before).empty();
    });
}

std::vector<Value> command_row(const ObjectAddress& object, std::string_view tag,
                               bool in_extension) {
    return {oid_value(object.catalog),
            oid_value(object.oid),
            Value::int4(object.column),
            Value::text(tag),
            Value::text(object.type),
            text_or_null(object.type == "policy" || object.type == "trigger" ? "" : object.schema),
            Value::text(object.identity),
            Value::boolean(in_extension)};
}

/// Returns the sub-object of an existing object that the statement changed, or nullptr for the whole object.
const ObjectAddress* changed_part(const Addresses& before, const Addresses& after,
                                  const CatalogDifference& difference) {
    const std::string_view tag = difference.tag;
    const std::string kind = in_capitals(after.front().type);
    const bool is_about_part = tag == "COMMENT" || tag.substr(tag.find(' ') + 1) != kind ||
                               difference.statement.is<ast::RenameStatement>();
    if (!is_about_part || before.front().identity != after.front().identity) return nullptr;
    const auto* policy = difference.statement.try_as<ast::PolicyStatement>();
    const auto* trigger = difference.statement.try_as<ast::CreateTriggerStatement>();
    const auto* comment = difference.statement.try_as<ast::CommentStatement>();
    const bool is_on_column = comment && comment->object_type == ast::ObjectType::kColumn;
    for (const ObjectAddress& part : after) {
        if (is_on_column && part.column != 0 && part.names.back() == comment->object.name.base())
            return &part;
        const ObjectAddress* old = same_in(before, part);
        const bool is_it =
            policy    ? part.type == "policy" && part.names.back() == policy->name
            : trigger ? part.type == "trigger" && part.names.back() == trigger->name
                      : !old || old->identity != part.identity || old->comment != part.comment;
        if (is_it) return &part;
    }
    return nullptr;
}

std::vector<Value> dropped_row(const ObjectAddress& object, bool original, bool normal) {
    return {oid_value(object.catalog),  oid_value(object.oid),
            Value::int4(object.column), Value::boolean(original),
            Value::boolean(normal),     Value::boolean(object.schema == "pg_temp"),
            Value::text(object.type),   text_or_null(object.schema),
            text_or_null(object.name),  Value::text(object.identity),
            text_array(object.names),   text_array(object.arguments)};
}

/// Returns the name of the existing extension that the statement changes, or an empty string.
std::string_view altered_extension_name(const ast::Statement& statement) {
    const auto name_in = [](const auto* each) {
        return each && each->object_type == ast::ObjectType::kExtension ? each->object.name.base()
                                                                        : std::string_view();
    };
    if (const auto* alter = statement.try_as<ast::AlterExtensionStatement>()) return alter->name;
    if (const auto* comment = statement.try_as<ast::CommentStatement>()) return name_in(comment);
    return name_in(statement.try_as<ast::AlterObjectSchemaStatement>());
}

/// Returns a row for each extension that the statement created or changed.
EventRows extension_commands(const CatalogDifference& difference) {
    const Addresses before = extension_addresses(difference.database, difference.before);
    EventRows rows;
    for (const ObjectAddress& each : extension_addresses(difference.database, difference.after))
        if (each.name == altered_extension_name(difference.statement) ||
            (difference.tag == "CREATE EXTENSION" && !same_in(before, each)))
            rows.push_back(command_row(each, difference.tag, false));
    return rows;
}

/// Returns whether a new table declares foreign keys, which PostgreSQL adds with an ALTER TABLE command.
bool declares_foreign_keys(const RelationPtr& table) {
    return table && std::ranges::any_of(table->constraints, [](const ConstraintDescriptor& each) {
               return each.kind == 'f' && each.parent == kInvalidOid;
           });
}

/// Returns a row for each index that has new storage. The index that holds the rows is never rebuilt.
EventRows rebuilt_indexes(const CatalogDifference& difference) {
    EventRows rows;
    for (const Oid table : difference.objects)
        for (const ObjectAddress& part : addresses_of(table, difference.after)) {
            const IndexDescriptor* old =
                part.type == "index" ? difference.before.index(part.oid).index : nullptr;
            if (old && old->storage != difference.after.index(part.oid).index->storage)
                rows.push_back(command_row(part, difference.tag, false));
        }
    return rows;
}

}  // namespace

EventRows dropped_objects(const CatalogDifference& difference) {
    EventRows named, others;
    const Addresses extensions = extension_addresses(difference.database, difference.after);
    for (const ObjectAddress& each : extension_addresses(difference.database, difference.before)) {
        if (!difference.tag.starts_with("DROP") || same_in(extensions, each)) continue;
        const bool original = is_named(each, difference);
        (original ? named : others).push_back(dropped_row(each, original, !original));
    }
    for (Oid oid : difference.objects) {
        const Addresses before = addresses_of(oid, difference.before),
                        after = addresses_of(oid, difference.after);
        const bool whole_is_named =
            after.empty() && !before.empty() && is_named(before.front(), difference);
        for (const ObjectAddress& object : before) {
            if (same_in(after, object) || (after.empty() && object.column != 0)) continue;
            const bool original = is_named(object, difference);
            const bool is_automatic =
                is_owned_sequence(oid, difference.before) || has_lost_its_table(oid, difference) ||
                (object.is_part && (after.empty() || difference.tag == "ALTER TABLE") &&
                 !has_lost_a_need(object, oid, difference));
            (original || whole_is_named ? named : others)
                .push_back(dropped_row(object, original, !original && !is_automatic));
        }
    }
    named.insert(named.end(), others.begin(), others.end());
    return named;
}

EventRows ddl_commands(const CatalogDifference& difference) {
    const std::string_view tag = difference.tag;
    if (tag.starts_with("DROP")) return {};
    if (tag == "REINDEX") return rebuilt_indexes(difference);
    if (const auto* grant = difference.statement.try_as<ast::GrantStatement>()) {
        std::vector<Value> row = command_row({}, tag, false);
        for (std::size_t of_object : {0u, 1u, 2u, 6u})
            row[of_object] = Value::null(row[of_object].type());
        row[4] = Value::text(std::string(object_words(grant->object_type)) +
                             (grant->target == ast::GrantTarget::kDefaults ? "S" : ""));
        return {row};
    }
    const bool in_extension = tag.ends_with(" EXTENSION");
    EventRows extensions = extension_commands(difference);
    if (!extensions.empty() && difference.statement.is<ast::AlterObjectSchemaStatement>())
        return extensions;
    EventRows first, made, last;
    const Addresses altered = addresses_of(difference.altered_relation, difference.after);
    bool has_altered = !altered.empty();
    if (has_altered) made.push_back(command_row(altered.front(), tag, false));
    for (Oid oid : difference.objects) {
        const Addresses before = addresses_of(oid, difference.before),
                        after = addresses_of(oid, difference.after);
        if (after.empty()) continue;
        const ObjectAddress& whole = after.front();
        const bool is_serial = is_owned_sequence(oid, difference.after);
        // The multirange type and the constructors of a range type are not separate commands.
        if (tag == "CREATE TYPE" && !made.empty()) break;
        if (!before.empty()) {
            // Report only the first altered object. The others merely refer to it or belong to it.
            if ((is_serial && !tag.ends_with("SEQUENCE") && tag != "COMMENT") ||
                std::exchange(has_altered, true))
                continue;
            const ObjectAddress* part = changed_part(before, after, difference);
            made.push_back(command_row(part ? *part : whole, tag, in_extension));
            continue;
        }
        const bool is_by_the_way =
            in_extension || is_serial || tag == "CREATE SCHEMA" || tag == "CREATE OPERATOR CLASS";
        if (whole.type == "schema" && whole.name.starts_with(kTemporarySchema)) continue;
        (is_serial ? first : made)
            .push_back(command_row(
                whole, is_by_the_way ? "CREATE " + in_capitals(whole.type) : std::string(tag),
                in_extension));
        if (is_serial && tag != "CREATE SEQUENCE")
            last.push_back(command_row(whole, "ALTER SEQUENCE", in_extension));
        for (const ObjectAddress& part : after)
            if (part.type == "index" && !difference.after.index(part.oid).index->parent)
                made.push_back(command_row(part, "CREATE INDEX", in_extension));
        if (declares_foreign_keys(difference.after.relation(oid)))
            made.push_back(command_row(whole, "ALTER TABLE", in_extension));
    }
    for (const EventRows* rows : {&made, &last, &extensions})
        first.insert(first.end(), rows->begin(), rows->end());
    return first;
}

}  // namespace aerolith
