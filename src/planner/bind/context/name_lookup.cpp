#include "planner/bind/context/name_lookup.h"

#include "functions/text/text_functions.h"
#include "parser/ast/expressions.h"
#include "planner/bind/context/statement_uses.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

Result<std::vector<std::int32_t>> modifier_numbers(const ast::TypeName& name) {
    std::vector<std::int32_t> numbers;
    for (const ast::Expr* modifier : name.type_modifiers) {
        const auto* constant = modifier->try_as<ast::Constant>();
        if (const auto* negated = modifier->try_as<ast::Operator>();
            negated && !negated->left && negated->name.base() == "-") {
            const auto* digits = negated->right->try_as<ast::Constant>();
            if (digits && digits->type == ast::Constant::Type::kInteger) {
                numbers.push_back(-digits->integer);
                continue;
            }
        }
        if (!constant || constant->type != ast::Constant::Type::kInteger) {
            return error(SqlState::kSyntaxError,
                         "type modifiers must be simple constants or identifiers")
                .at(name.location);
        }
        numbers.push_back(constant->integer);
    }
    return numbers;
}

}  // namespace

Result<const SchemaDescriptor*> NameLookup::find_schema(std::string_view name, int location) const {
    if (name == "pg_temp") name = environment_.temporary_schema;
    const SchemaDescriptor* schema = environment_.catalog.find_schema(name);
    const bool is_users_name = depth_ == 0 && environment_.constrained_tables.empty();
    if (!schema || !is_users_name || name == environment_.temporary_schema) return schema;
    Status usable = uses_.use_schema(schema->oid);
    if (!usable.ok()) return usable.take_error().at(location);
    return schema;
}

Status NameLookup::use_schema_of(const ast::ObjectName& name) const {
    if (name.qualified()) TRY(find_schema(name.parts[name.parts.size() - 2], name.location));
    return {};
}

Result<RelationPtr> NameLookup::find_relation(const ast::RelationName& name,
                                              bool missing_ok) const {
    const Catalog& catalog = environment_.catalog;
    if (!name.database.empty() && name.database != environment_.database) {
        return error(SqlState::kFeatureNotSupported,
                     "cross-database references are not implemented: \"{}.{}.{}\"", name.database,
                     name.schema, name.name)
            .at(name.location);
    }
    if (!name.schema.empty()) {
        const SchemaDescriptor* schema = TRY(find_schema(name.schema, name.location));
        RelationPtr found = schema ? catalog.find_relation(schema->oid, name.name) : nullptr;
        if (found || missing_ok) return found;
        return error(SqlState::kUndefinedTable, "relation \"{}.{}\" does not exist", name.schema,
                     name.name)
            .at(name.location);
    }
    for (Oid schema : environment_.search_path) {
        RelationPtr found = catalog.find_relation(schema, name.name);
        if (!found) continue;
        note_name(*found, false, name.location);
        return found;
    }
    if (missing_ok) return RelationPtr{};
    return error(SqlState::kUndefinedTable, "relation \"{}\" does not exist", name.name)
        .at(name.location);
}

/// One that somebody has made, or a table's row type; null: there is none.
const TypeInfo* NameLookup::find_own_type(const ast::ObjectName& name) const {
    const Catalog& catalog = environment_.catalog;
    auto in_schema = [&](Oid schema) -> const TypeInfo* {
        if (const TypePtr type = catalog.types().find(schema, name.base())) {
            note_name(*type, name.qualified(), name.location);
            return find_type(type->oid);
        }
        const RelationPtr relation = catalog.find_relation(schema, name.base());
        if (relation) note_name(*relation, name.qualified(), name.location);
        return relation ? find_type(relation->row_type) : nullptr;
    };
    if (name.qualified()) {
        std::string_view written = name.parts[name.parts.size() - 2];
        if (written == "pg_temp") written = environment_.temporary_schema;
        const SchemaDescriptor* schema = catalog.find_schema(written);
        return schema ? in_schema(schema->oid) : nullptr;
    }
    for (Oid schema : environment_.search_path)
        if (const TypeInfo* found = in_schema(schema)) return found;
    return nullptr;
}

Result<Type> NameLookup::bind_type_name(const ast::TypeName& name) const {
    if (name.set_of)
        return error(SqlState::kSyntaxError, "cannot use SETOF here").at(name.location);
    std::string full;
    for (std::string_view part : name.name.parts)
        full += (full.empty() ? "" : ".") + std::string(part);
    bool known_schema = !name.name.qualified() || name.name.parts[0] == "pg_catalog";
    const TypeInfo* info = known_schema ? find_type_by_name(name.name.base()) : nullptr;
    if (!info) TRY(use_schema_of(name.name));
    if (!info) info = find_own_type(name.name);
    if (!info && name.name.base().starts_with('_')) {
        std::vector<std::string_view> parts(name.name.parts.begin(), name.name.parts.end());
        parts.back().remove_prefix(1);
        if (const TypeInfo* element = find_own_type({parts, name.name.location}))
            info = find_type(element->array);
    }
    if (!info)
        return error(SqlState::kUndefinedObject, "type \"{}\" does not exist", full)
            .at(name.location);
    Type type{info->oid};
    if (!name.type_modifiers.empty()) {
        if (!info->parse_typmod) {
            return error(SqlState::kSyntaxError, "type modifier is not allowed for type \"{}\"",
                         info->sql_name)
                .at(name.location);
        }
        std::vector<std::int32_t> numbers = TRY(modifier_numbers(name));
        Result<std::int32_t> typmod = info->parse_typmod(numbers);
        if (!typmod.ok()) return typmod.take_error().at(name.location);
        type.typmod = *typmod;
    }
    if (!name.array_bounds.empty()) {
        if (info->array == kInvalidOid) {
            return error(SqlState::kUndefinedObject, "type \"{}[]\" does not exist", full)
                .at(name.location);
        }
        type.oid = info->array;
    }
    return type;
}

void NameLookup::qualify(std::string& sql) const {
    std::map<int, Oid, std::greater<>> schemas;
    for (const Named& name : *named_)
        if (name.location >= 0) schemas[name.location] = name.schema;
    for (const auto& [location, schema] : schemas)
        sql.insert(static_cast<std::size_t>(location),
                   quoted_name(environment_.catalog.schema(schema)->name) + ".");
}

std::string NameLookup::schema_name(const RelationDescriptor& relation) const {
    const SchemaDescriptor* schema = environment_.catalog.schema(relation.schema);
    return schema ? schema->name : std::string();
}

}  // namespace aerolith
