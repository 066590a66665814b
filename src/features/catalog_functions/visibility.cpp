#include <algorithm>

#include "catalog/aerolith_schema.h"
#include "catalog/object_lookup.h"
#include "catalog/text_search.h"
#include "catalog/virtual_table.h"
#include "ddl/access/authorize.h"
#include "ddl/catalog/catalog_view.h"
#include "functions/function.h"
#include "session/names.h"
#include "session/session_function.h"
#include "session/state/stored_text.h"

namespace aerolith {
namespace {

bool is_bare(std::string_view name) {
    bool quoted = false;
    for (char c : name) {
        if (c == '"') quoted = !quoted;
        if (c == '.' && !quoted) return false;
    }
    return true;
}

/// Returns whether the relation's unqualified name resolves to it in the search path.
Result<Value> table_is_visible(CatalogView& session, const std::vector<Value>& arguments) {
    Oid oid = oid_at(arguments, 0);
    if (oid >= kFirstUserOid && !session.catalog().relation(oid) &&
        !session.catalog().table_of_part(oid))
        for (const auto& [own, type] : session.catalog().types())
            if (type->relation == oid) return Value::boolean(is_bare(shown_type(session, {own})));
    std::string name = session.eval().relation_name(oid);
    if (name.empty()) return Value::null({type_oid::kBool});
    if (const VirtualTable* view = oid < kFirstUserOid ? VirtualTables::find(oid) : nullptr;
        view && view->schema == "aerolith")
        name = std::string(kListedViewPrefix) + view->name;
    if (!is_bare(name)) return Value::boolean(false);
    Result<Oid> found = session.eval().relation_oid(name);
    return Value::boolean(found.ok() && *found == oid);
}

/// Built-in functions are in pg_catalog, which is always searched, except for those in the schema aerolith.
Result<Value> function_is_visible(CatalogView& session, const std::vector<Value>& arguments) {
    const auto oid = oid_at(arguments, 0);
    if (const RoutinePtr routine = session.catalog().routines().find(oid))
        return Value::boolean(is_bare(shown_routine(session, routine->descriptor)));
    const Signature* function = function_signature_of(oid);
    if (!function || function->schema.empty()) return Value::boolean(true);
    return Value::boolean(std::ranges::count(session.search_path(), kAerolithSchema) > 0);
}

Result<Value> type_is_visible(CatalogView& session, const std::vector<Value>& arguments) {
    const auto oid = oid_at(arguments, 0);
    return Value::boolean(oid < kFirstCatalogType || is_bare(shown_type(session, {oid})));
}

Result<Value> operator_is_visible(CatalogView& session, const std::vector<Value>& arguments) {
    const auto own = session.catalog().operators().find(oid_at(arguments, 0));
    return Value::boolean(!own || shown_names(session).operator_name(own->spec) == own->spec.name);
}

template <Oid type>
Result<Value> text_search_is_visible(CatalogView& session, const std::vector<Value>& arguments) {
    const auto head = text_search_head(type, oid_at(arguments, 0), session.catalog());
    if (!head) return Value::null({type_oid::kBool});
    return Value::boolean(is_bare(shown_names(session).text_search(type, *head)));
}

/// For object kinds whose names are unique within a schema. Built-in objects count as visible.
Result<Value> is_visible(CatalogView& session, const std::vector<Value>& arguments) {
    return Value::boolean(
        !is_hidden(oid_at(arguments, 0), session.search_path(), session.catalog()));
}

constexpr FunctionSpec kVisibilityFunctions[] = {
    stable_call<is_visible>(3815, "pg_collation_is_visible(oid) -> boolean"),
    stable_call<is_visible>(2093, "pg_conversion_is_visible(oid) -> boolean"),
    stable_call<function_is_visible>(2081, "pg_function_is_visible(oid) -> boolean"),
    stable_call<is_visible>(2083, "pg_opclass_is_visible(oid) -> boolean"),
    stable_call<operator_is_visible>(2082, "pg_operator_is_visible(oid) -> boolean"),
    stable_call<is_visible>(3829, "pg_opfamily_is_visible(oid) -> boolean"),
    stable_call<is_visible>(3403, "pg_statistics_obj_is_visible(oid) -> boolean"),
    stable_call<table_is_visible>(2079, "pg_table_is_visible(oid) -> boolean"),
    stable_call<text_search_is_visible<fts::kRegconfig>>(3758,
                                                         "pg_ts_config_is_visible(oid) -> boolean"),
    stable_call<text_search_is_visible<fts::kRegdictionary>>(
        3757, "pg_ts_dict_is_visible(oid) -> boolean"),
    stable_call<is_visible>(3756, "pg_ts_parser_is_visible(oid) -> boolean"),
    stable_call<is_visible>(3768, "pg_ts_template_is_visible(oid) -> boolean"),
    stable_call<type_is_visible>(2080, "pg_type_is_visible(oid) -> boolean"),
};

}  // namespace

std::span<const FunctionSpec> visibility_functions() {
    return kVisibilityFunctions;
}

}  // namespace aerolith
