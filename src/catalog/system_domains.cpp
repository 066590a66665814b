#include "catalog/system_domains.h"

#include "catalog/catalog.h"

namespace aerolith {
namespace {

std::vector<TypeDescriptor> make_domains() {
    constexpr std::int32_t kThreeCharacters = 3 + 4;
    std::vector<TypeDescriptor> domains;
    Oid next = kAerolithSchema + 1;
    auto add = [&](std::string name, Type base) -> TypeDescriptor& {
        TypeDescriptor& domain = domains.emplace_back();
        domain.array = next++;
        domain.oid = next++;
        domain.schema = kInformationSchema;
        domain.owner = kBootstrapRole;
        domain.name = std::move(name);
        domain.kind = 'd';
        domain.base = base;
        return domain;
    };
    auto check = [&](std::string name, std::string_view sql) {
        domains.back().checks.push_back(
            {next++, std::move(name), built_in_expression(sql, BoundTree::Kind::kCheck)});
    };
    add("cardinal_number", {type_oid::kInt4});
    check("cardinal_number_domain_check", "(VALUE >= 0)");
    add("character_data", {type_oid::kVarchar});
    add("sql_identifier", {type_oid::kName});
    add("time_stamp", {type_oid::kTimestamptz, 2}).default_value =
        built_in_expression("CURRENT_TIMESTAMP(2)", BoundTree::Kind::kDefault);
    add("yes_or_no", {type_oid::kVarchar, kThreeCharacters});
    check("yes_or_no_check", "VALUE IN ('YES', 'NO')");
    return domains;
}

}  // namespace

std::span<const TypeDescriptor> system_domains() {
    static const std::vector<TypeDescriptor> domains = make_domains();
    return domains;
}

Type system_domain_over(Type type) {
    for (const TypeDescriptor& domain : system_domains())
        if (domain.base == type) return {domain.oid};
    return type;
}

}  // namespace aerolith
