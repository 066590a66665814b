#include "features/catalog_functions/address_names.h"
#include "common/name_list.h"
#include "ddl/catalog/comments.h"
#include "ddl/catalog/large_object_store.h"
#include "ddl/names.h"
#include "ddl/objects/objects.h"
#include "planner/deparse/catalog_names.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

constexpr std::string_view kTypesWithOneName =
    "language,large object,schema,role,database,tablespace,foreign-data "
    "wrapper,server,extension,event trigger,access method,publication,subscription,parameter ACL";
constexpr std::string_view kRelationTypes =
    "table,index,sequence,view,materialized view,foreign table";
constexpr std::string_view kTypesWithSignature = "function,procedure,aggregate,operator,cast";
constexpr std::string_view kOtherAddressTypes =
    "table column,foreign table column,type,collation,table constraint,domain "
    "constraint,conversion,default value,operator class,operator family,rule,trigger,policy,user "
    "mapping,text search dictionary,text search configuration,publication relation,publication "
    "namespace,statistics object,transform";
/// PostgreSQL cannot resolve the first seven either.
constexpr std::string_view kUnresolvableTypes =
    "toast table,composite type,index column,sequence column,toast table column,view "
    "column,materialized view column,operator of access method,function of access method,default "
    "acl,text search parser,text search template";

bool is_among(std::string_view type, std::string_view list) {
    return std::ranges::count(split_names(list), type) > 0;
}

Status check_address_form(std::string_view type, std::size_t names) {
    constexpr SqlState kInvalid = SqlState::kInvalidParameterValue;
    if (is_among(type, kUnresolvableTypes))
        return error(kInvalid, "unsupported object type \"{}\"", type);
    if (!is_among(type, kTypesWithOneName) && !is_among(type, kRelationTypes) &&
        !is_among(type, kTypesWithSignature) && !is_among(type, kOtherAddressTypes))
        return error(kInvalid, "unrecognized object type \"{}\"", type);
    if (names == 0) return Error(kInvalid, "name list length must be at least 1");
    if (names > 1 && is_among(type, kTypesWithOneName))
        return Error(kInvalid, "name list length must be exactly 1");
    return {};
}

Result<ObjectAddress> large_object_address(std::string_view number, CatalogView& session) {
    constexpr Oid kPgLargeObject = 2613;
    std::string unused;
    const auto oid = static_cast<Oid>(
        TRY(type_info(type_oid::kOid).parse(number, -1, {}, unused)).as<std::int32_t>());
    LargeObjectStore store(session);
    TRY(store.get(store.now(), oid));
    return ObjectAddress{kPgLargeObject, oid};
}

/// Replaces any spelling of a type by the one that addresses use.
Status normalize_type_name(std::string& name, StatementContext& session) {
    if (name == "NONE") return {};
    const auto parsed = TRY(Parser().parse_type_name(name));
    const ast::TypeName* syntax = parsed.get();
    const ObjectAddress type{TypeDescriptor::kCatalog,
                             TRY(types_named({&syntax, 1}, session)).front()};
    name = find_address(session.catalog(), session.database(), [&](const ObjectAddress& each) {
               return each.is(type);
           }).identity;
    return {};
}

}  // namespace

Result<ObjectAddress> resolve_address(std::string_view type, std::vector<std::string> names,
                                      std::vector<std::string> arguments,
                                      StatementContext& session) {
    TRY(check_address_form(type, names.size()));
    if (type == "large object") return large_object_address(names[0], session);
    if (is_among(type, "type,cast,domain constraint,transform"))
        TRY(normalize_type_name(names[0], session));
    if (is_among(type, kTypesWithSignature))
        for (std::string& argument : arguments) TRY(normalize_type_name(argument, session));
    std::vector<std::vector<std::string>> spellings{names};
    for (const Oid oid : session.search_path())
        if (const SchemaDescriptor* schema = session.catalog().schema(oid)) {
            std::vector<std::string>& qualified = spellings.emplace_back(names);
            qualified.insert(qualified.begin(),
                             schema->name.starts_with(kTemporarySchema) ? "pg_temp" : schema->name);
        }
    for (const std::vector<std::string>& spelling : spellings) {
        ObjectAddress found =
            find_address(session.catalog(), session.database(), [&](const ObjectAddress& each) {
                return each.type == type && each.names == spelling && each.arguments == arguments;
            });
        if (!found.type.empty()) return found;
    }
    const bool is_relation = is_among(type, kRelationTypes);
    return error(is_relation ? SqlState::kUndefinedTable : SqlState::kUndefinedObject,
                 "{} \"{}\" does not exist", is_relation ? "relation" : type,
                 fmt::join(names, "."));
}

std::string describe_address(const ObjectAddress& address, CatalogView& session) {
    const Catalog& catalog = session.catalog();
    const CatalogNames names{catalog, session.search_path()};
    if (address.type == "type") return "type " + names.type({address.oid});
    if (address.type == "index" || address.type == "toast table")
        return address.type + " " + session.eval().relation_name(address.oid);
    if (address.type == "domain constraint") return "constraint " + address.arguments[0];
    if (!address.is_part) return address.type + " " + address.name;
    const RelationDescriptor& table = *catalog.relation(address.whole);
    const std::string whole =
        fmt::format("{} {}", relation_kind_name(table.kind), names.relation(table.oid));
    if (address.column != 0 || address.type == "default value")
        return fmt::format("{}column {} of {}", address.column ? "" : "default value for ",
                           address.names.back(), whole);
    return fmt::format("{} {} on {}",
                       address.catalog == kConstraintClass ? "constraint" : address.type,
                       address.names.back(), whole);
}

}  // namespace aerolith
