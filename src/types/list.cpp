#include <algorithm>
#include <array>
#include <map>
#include <vector>

#include "common/assert.h"
#include "common/statement_boundary.h"
#include "types/behaviours.h"
#include "types/type_info.h"
#include "types/user_defined/type_registry.h"

namespace aerolith {
namespace {

struct Behaviour {
    std::string_view name;
    void (*describe)(TypeInfo&);
};

/// Maps each base type to the function that fills in its TypeInfo. Types in pg_type that are not listed here have only
/// a name and an OID. Array types are derived from their element type.
constexpr Behaviour kBehaviours[] = {
    {"bool", describe_bool},
    {"int2", describe_int2},
    {"int4", describe_int4},
    {"int8", describe_int8},
    {"float4", describe_float4},
    {"float8", describe_float8},
    {"text", describe_text},
    {"varchar", describe_varchar},
    {"bpchar", describe_bpchar},
    {"name", describe_name},
    {"char", describe_char},
    {"bytea", describe_bytea},
    {"unknown", describe_text},
    {"cstring", describe_text},
    {"pg_node_tree", describe_text},
    {"aclitem", describe_text},
    {"refcursor", describe_text},
    {"void", describe_void},
    {"oid", describe_oid},
    {"regproc", describe_oid_alias},
    {"regprocedure", describe_oid_alias},
    {"regoper", describe_oid_alias},
    {"regoperator", describe_oid_alias},
    {"regclass", describe_oid_alias},
    {"regtype", describe_oid_alias},
    {"regrole", describe_oid_alias},
    {"regnamespace", describe_oid_alias},
    {"regcollation", describe_oid_alias},
    {"regconfig", describe_regconfig},
    {"regdictionary", describe_regdictionary},
    {"tsvector", describe_tsvector},
    {"gtsvector", describe_gtsvector},
    {"tsquery", describe_tsquery},
    {"xid", describe_xid},
    {"cid", describe_xid},
    {"xid8", describe_xid8},
    {"pg_snapshot", describe_xid_snapshot},
    {"txid_snapshot", describe_xid_snapshot},
    {"tid", describe_tid},
    {"pg_lsn", describe_pg_lsn},
    {"uuid", describe_uuid},
    {"numeric", describe_numeric},
    {"json", describe_json},
    {"jsonb", describe_jsonb},
    {"jsonpath", describe_jsonpath},
    {"xml", describe_xml},
    {"record", describe_record},
    {"int2vector", describe_number_vector},
    {"oidvector", describe_oid_vector},
    {"date", describe_date},
    {"time", describe_time},
    {"timetz", describe_timetz},
    {"timestamp", describe_timestamp},
    {"timestamptz", describe_timestamptz},
    {"interval", describe_interval},
    {"inet", describe_inet},
    {"cidr", describe_cidr},
    {"macaddr", describe_macaddr},
    {"macaddr8", describe_macaddr8},
    {"money", describe_money},
    {"bit", describe_bit},
    {"varbit", describe_varbit},
    {"point", describe_point},
    {"lseg", describe_lseg},
    {"path", describe_path},
    {"box", describe_box},
    {"polygon", describe_polygon},
    {"line", describe_line},
    {"circle", describe_circle},
    {"int4range", describe_range},
    {"numrange", describe_range},
    {"tsrange", describe_range},
    {"tstzrange", describe_range},
    {"daterange", describe_range},
    {"int8range", describe_range},
    {"int4multirange", describe_multirange},
    {"nummultirange", describe_multirange},
    {"tsmultirange", describe_multirange},
    {"tstzmultirange", describe_multirange},
    {"datemultirange", describe_multirange},
    {"int8multirange", describe_multirange},
};

/// A row of pg_type.
struct Facts {
    Oid oid;
    std::string_view name, sql_name;
    std::int16_t length;
    bool by_value;
    char kind, category;
    bool preferred;
    char alignment, storage;
    Oid element, array, collation;
};
constexpr Facts kFacts[] = {
#define TYPE(oid, name, sql_name, length, by_value, kind, category, preferred, alignment, storage, \
             element, array, collation)                                                            \
    {oid,       name,      sql_name, length,  by_value, kind,     category,                        \
     preferred, alignment, storage,  element, array,    collation},
#include "types/tables/types.def"
#undef TYPE
};

TypeInfo type_of(const Facts& facts) {
    TypeInfo type;
    type.oid = facts.oid;
    type.name = facts.name;
    type.sql_name = facts.sql_name;
    type.length = facts.length;
    type.by_value = facts.by_value;
    type.kind = facts.kind;
    type.category = facts.category;
    type.preferred = facts.preferred;
    type.alignment = facts.alignment;
    type.storage = facts.storage;
    type.element = facts.element;
    type.array = facts.array;
    type.collation = facts.collation;
    return type;
}

constexpr std::size_t kOidLimit = 8192;  // above every built-in type's OID

struct Table {
    Table() {
        for (const Facts& facts : kFacts) types.push_back(type_of(facts));
        std::map<std::string_view, void (*)(TypeInfo&)> behaviours;
        for (const Behaviour& behaviour : kBehaviours)
            behaviours[behaviour.name] = behaviour.describe;
        for (TypeInfo& type : types) {
            if (auto found = behaviours.find(type.name); found != behaviours.end())
                found->second(type);
            ASSERT(type.oid < kOidLimit);
            by_oid[type.oid] = &type;
            by_name[type.name] = &type;
            all.push_back(&type);
        }
        for (TypeInfo& type : types) {
            if (type.name.starts_with('_') && by_oid[type.element])
                describe_array(type, *by_oid[type.element]);
        }
        for (TypeInfo& type : types) bind_type_methods(type);
    }

    std::vector<TypeInfo> types;
    std::array<const TypeInfo*, kOidLimit> by_oid{};
    std::map<std::string_view, const TypeInfo*> by_name;
    std::vector<const TypeInfo*> all;
};

const Table& table() {
    static const Table instance;
    return instance;
}

}  // namespace

const TypeInfo* find_type(Oid oid) {
    return oid < kOidLimit ? table().by_oid[oid] : find_registered_type(oid);
}

const TypeInfo& publish_type(std::unique_ptr<TypeInfo> type) {
    const auto registered = std::make_shared<const RegisteredType>(std::move(type));
    register_type(registered->info->oid, registered);
    return *registered->info;
}

const TypeInfo* find_type_by_name(std::string_view name) {
    auto found = table().by_name.find(name);
    return found == table().by_name.end() ? nullptr : found->second;
}

const TypeInfo& type_info(Oid oid) {
    const TypeInfo* type = find_type(oid);
    // A prepared statement or a cursor can outlive a type.
    if (!type && oid >= kFirstUserOid && can_end_statement())
        throw StatementFailure{
            error(SqlState::kInternalError, "cache lookup failed for type {}", oid)};
    ASSERT(type);
    return *type;
}

std::span<const TypeInfo* const> all_types() {
    return table().all;
}

std::string format_type(Type type) {
    const TypeInfo* info = find_type(type.oid);
    if (!info) return type.oid == kInvalidOid ? "-" : "???";
    bool is_array = info->element != kInvalidOid && info->name.starts_with('_');
    if (is_array) info = find_type(info->element);
    if (!info) return "???";  // a session can pin a dropped array type without its element type
    std::string name(info->sql_name);
    if (type.typmod >= 0 && info->print_typmod) {
        std::string modifier = info->print_typmod(type.typmod);
        // In "timestamp(3) without time zone" the modifier follows the first word.
        std::size_t at = name.find(" with");
        name.insert(at == name.npos ? name.size() : at, modifier);
    }
    if (is_array) name += "[]";
    return name;
}

}  // namespace aerolith
