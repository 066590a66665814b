#include "planner/bind/context/name_lookup.h"

#include "catalog/native_code.h"
#include "catalog/object_lookup.h"
#include "catalog/system_row_types.h"
#include "catalog/toast_tables.h"
#include "catalog/virtual_table.h"
#include "functions/text/collation_key.h"
#include "parser/ast/expressions.h"
#include "planner/bind/context/removed_types.h"
#include "planner/bind/context/statement_uses.h"
#include "planner/bind/context/symbols.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

std::optional<std::int32_t> modifier_number(const ast::Expr& modifier) {
    const auto* negated = modifier.try_as<ast::Operator>();
    const bool is_negative = negated && !negated->left && negated->name.base() == "-";
    const auto* constant = (is_negative ? *negated->right : modifier).try_as<ast::Constant>();
    if (!constant || constant->type != ast::Constant::Type::kInteger) return std::nullopt;
    return is_negative ? -constant->integer : constant->integer;
}

std::optional<std::string_view> modifier_word(const ast::Expr& modifier) {
    if (const auto* name = modifier.try_as<ast::ColumnRef>();
        name && name->parts.size() == 1 && !name->star)
        return name->parts[0];
    const auto* constant = modifier.try_as<ast::Constant>();
    if (constant && constant->type == ast::Constant::Type::kString) return constant->text;
    return std::nullopt;
}

Result<std::int32_t> parse_type_modifiers(const ast::TypeName& name, const TypeInfo& type) {
    const NativeType* native = native_type_of(type);
    const auto parse_words = native ? native->parse_modifiers : nullptr;
    if (!parse_words && !type.parse_typmod)
        return error(SqlState::kSyntaxError, "type modifier is not allowed for type \"{}\"",
                     type.sql_name);
    std::vector<std::int32_t> numbers;
    std::vector<std::string> words;
    for (const ast::Expr* modifier : name.type_modifiers) {
        if (const auto number = modifier_number(*modifier)) {
            numbers.push_back(*number);
            words.push_back(std::to_string(*number));
        } else if (const auto word = modifier_word(*modifier); word && parse_words) {
            words.emplace_back(*word);
        } else {
            return Error(SqlState::kSyntaxError,
                         "type modifiers must be simple constants or identifiers");
        }
    }
    return parse_words ? parse_words(words) : type.parse_typmod(numbers);
}

}  // namespace

Result<const SchemaDescriptor*> NameLookup::find_schema(std::string_view name, int location) const {
    if (name == "pg_temp") name = environment_.temporary_schema;
    const SchemaDescriptor* schema = environment_.catalog.find_schema(name);
    const bool is_users_name = !symbols_.is_replaying() && environment_.constrained_tables.empty();
    if (!schema || !is_users_name || name == environment_.temporary_schema) return schema;
    Status usable = uses_.use_schema(schema->oid);
    if (!usable.ok()) return usable.take_error().at(location);
    return schema;
}

Status NameLookup::use_schema_of(const ast::ObjectName& name) const {
    if (name.qualified()) TRY(find_schema(name.parts[name.parts.size() - 2], name.location));
    return {};
}

std::span<const Oid> NameLookup::search_path() const {
    static constexpr Oid kBuiltIns[] = {kPgCatalogSchema};
    return symbols_.is_replaying() ? std::span<const Oid>(kBuiltIns) : environment_.search_path;
}

std::string NameLookup::key_of(const ast::RelationName& name) const {
    return symbols_.key(Symbols::Kind::kRelation, std::array{name.schema, name.name});
}

Result<RelationPtr> NameLookup::find_relation(const ast::RelationName& name,
                                              bool missing_ok) const {
    const std::string key = key_of(name);
    if (const Oid known = symbols_.find(key)) {
        RelationPtr found = environment_.catalog.relation(known);
        if (found || missing_ok) return found;
        return error(SqlState::kUndefinedTable, "could not open relation with OID {}", known);
    }
    RelationPtr found = TRY(look_up_relation(name, missing_ok));
    if (!found) return found;
    symbols_.note(key, found->oid);
    symbols_.note_use({found->oid});
    return found;
}

Result<NameLookup::Source> NameLookup::find_source(const ast::RelationName& name) const {
    const std::string key = key_of(name);
    const Oid known = symbols_.find(key);
    const VirtualTable* system = known ? VirtualTables::find(known) : look_up_system_table(name);
    if (!system) return Source{TRY(find_relation(name))};
    if (!name.schema.empty()) TRY(find_schema(name.schema, name.location));
    symbols_.note(key, system->oid);
    symbols_.note_use({system->oid});
    return Source{nullptr, system};
}

const VirtualTable* NameLookup::look_up_system_table(const ast::RelationName& name) const {
    if (!name.schema.empty()) return VirtualTables::find(name.schema, name.name);
    for (Oid oid : search_path()) {
        const SchemaDescriptor* schema = environment_.catalog.schema(oid);
        if (!schema) continue;
        if (const VirtualTable* table = VirtualTables::find(schema->name, name.name)) return table;
        if (environment_.catalog.find_relation(oid, name.name)) break;
    }
    return nullptr;
}

Result<RelationPtr> NameLookup::look_up_relation(const ast::RelationName& name,
                                                 bool missing_ok) const {
    const Catalog& catalog = environment_.catalog;
    if (!name.database.empty() && name.database != environment_.database) {
        return error(SqlState::kFeatureNotSupported,
                     "cross-database references are not implemented: \"{}.{}.{}\"", name.database,
                     name.schema, name.name)
            .at(name.location);
    }
    const auto find_in = [&](Oid schema) -> Result<RelationPtr> {
        if (schema != kToastSchema || !find_toast(name.name, catalog))
            return catalog.find_relation(schema, name.name);
        return error(SqlState::kFeatureNotSupported, "cannot access TOAST relation \"{}\" directly",
                     name.name)
            .hint("Run the command on the table that owns the TOAST relation.")
            .at(name.location);
    };
    if (!name.schema.empty()) {
        const SchemaDescriptor* schema = TRY(find_schema(name.schema, name.location));
        RelationPtr found;
        if (schema) found = TRY(find_in(schema->oid));
        if (found || missing_ok) return found;
        return error(SqlState::kUndefinedTable, "relation \"{}.{}\" does not exist", name.schema,
                     name.name)
            .at(name.location);
    }
    // A system table hides the relations of its name that come later in the search path.
    for (Oid schema : look_up_system_table(name) ? std::span<const Oid>() : search_path())
        if (RelationPtr found = TRY(find_in(schema))) return found;
    if (missing_ok) return RelationPtr{};
    return error(SqlState::kUndefinedTable, "relation \"{}\" does not exist", name.name)
        .at(name.location);
}

/// Returns the user-defined type or table row type called `name`, or null.
const TypeInfo* NameLookup::find_user_defined_type(const ast::ObjectName& name) const {
    const Catalog& catalog = environment_.catalog;
    auto in_schema = [&](Oid schema) -> const TypeInfo* {
        if (const TypePtr type = catalog.types().find(schema, name.base()))
            return find_type(type->oid);
        const RelationPtr relation = catalog.find_relation(schema, name.base());
        if (relation) return find_type(relation->row_type);
        const SchemaDescriptor* place = catalog.schema(schema);
        const VirtualTable* system =
            place ? VirtualTables::find(place->name, name.base()) : nullptr;
        return system ? find_type(system_row_type(system->oid)) : nullptr;
    };
    if (name.qualified()) {
        std::string_view written = name.parts[name.parts.size() - 2];
        if (written == "pg_temp") written = environment_.temporary_schema;
        const SchemaDescriptor* schema = catalog.find_schema(written);
        return schema ? in_schema(schema->oid) : nullptr;
    }
    for (Oid schema : search_path())
        if (const TypeInfo* found = in_schema(schema)) return found;
    return nullptr;
}

Result<const TypeInfo*> NameLookup::look_up_type(const ast::ObjectName& name) const {
    const bool may_be_built_in = !name.qualified() || name.parts[0] == "pg_catalog";
    if (const TypeInfo* built_in = may_be_built_in ? find_type_by_name(name.base()) : nullptr)
        return built_in;
    TRY(use_schema_of(name));
    const TypeInfo* info = find_user_defined_type(name);
    if (info || !name.base().starts_with('_')) return info;
    std::vector<std::string_view> parts(name.parts.begin(), name.parts.end());
    parts.back().remove_prefix(1);
    const TypeInfo* element = find_user_defined_type({parts, name.location});
    return element ? find_type(element->array) : nullptr;
}

/// Returns an empty string unless the name is a type of a widely used extension that is not part of PostgreSQL.
static std::string hint_for_missing_type(std::string_view name) {
    if (name == "vector" || name == "halfvec" || name == "sparsevec")
        return "Run CREATE EXTENSION vector. If it is installed, add its schema to search_path.";
    if (name == "geometry" || name == "geography")
        return "Run CREATE EXTENSION postgis. If it is installed, add its schema to search_path.";
    return {};
}

Result<Type> NameLookup::bind_type_name(const ast::TypeName& name, bool is_used) const {
    if (name.set_of)
        return error(SqlState::kSyntaxError, "cannot use SETOF here").at(name.location);
    std::string full;
    for (std::string_view part : name.name.parts)
        full += (full.empty() ? "" : ".") + std::string(part);
    const std::string key = symbols_.key(Symbols::Kind::kType, name.name.parts);
    const Oid known = symbols_.find(key);
    const TypeInfo* info = known ? find_type(known) : TRY(look_up_type(name.name));
    if (!info && environment_.purpose == BindPurpose::kDescribe)
        info = replace_removed_type(name.name, environment_.eval);
    if (!info)
        return error(SqlState::kUndefinedObject, "type \"{}\" does not exist", full)
            .hint(hint_for_missing_type(name.name.base()))
            .at(name.location);
    if (info->oid >= kFirstUserOid)
        if (const TypePtr own =
                environment_.catalog.types().find(info->is_array() ? info->element : info->oid);
            own && own->is_shell())
            return error(SqlState::kUndefinedObject, "type \"{}\" is only a shell", full)
                .at(name.location);
    symbols_.note(key, info->oid);
    Type type{info->oid};
    if (!name.type_modifiers.empty()) {
        Result<std::int32_t> typmod = parse_type_modifiers(name, *info);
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
    if (is_used) symbols_.note_use({type.oid});
    return type;
}

std::string NameLookup::schema_name(const RelationDescriptor& relation) const {
    const SchemaDescriptor* schema = environment_.catalog.schema(relation.schema);
    return schema ? schema->name : std::string();
}

Result<const Collation*> NameLookup::look_up_collation(const ast::ObjectName& name) const {
    const auto& defined = environment_.catalog.objects<CollationDescriptor>();
    const std::string key = symbols_.key(Symbols::Kind::kCollation, name.parts);
    std::shared_ptr<const CollationDescriptor> own;
    bool may_be_built_in = true;
    if (symbols_.is_replaying()) {
        own = defined.find(symbols_.find(key));
    } else if (name.qualified()) {
        const std::string_view written = name.parts[name.parts.size() - 2];
        const SchemaDescriptor* schema = TRY(find_schema(written, name.location));
        if (!schema)
            return error(SqlState::kInvalidSchemaName, "schema \"{}\" does not exist", written);
        own = defined.find(schema->oid, name.base());
        may_be_built_in = schema->oid == kPgCatalogSchema;
    } else {
        own = find_on_path<CollationDescriptor>(name.base(), search_path(), environment_.catalog);
    }
    if (!own) {
        symbols_.note_collation(std::string(name.base()));
        return may_be_built_in ? find_built_in_collation(name.base()) : nullptr;
    }
    symbols_.note(key, own->oid);
    symbols_.note_use({own->oid});
    return find_collation(own->key());
}

Result<const Collation*> NameLookup::bind_collation(const ast::ObjectName& name, Type type,
                                                    int location) const {
    if (type_info(type.oid).collation == kInvalidOid)
        return error(SqlState::kDatatypeMismatch, "collations are not supported by type {}",
                     format_type({type.oid}))
            .at(location);
    const Collation* collation = TRY(look_up_collation(name));
    if (!collation)
        return no_such_collation(fmt::to_string(fmt::join(name.parts, "."))).at(location);
    if (collation->is_deterministic || !is_case_insensitive_string(type.oid)) return collation;
    return not_supported("a nondeterministic collation on type citext", location);
}

}  // namespace aerolith
