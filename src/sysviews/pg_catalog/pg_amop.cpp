#include "catalog/object_parts.h"
#include "catalog/user_index_methods.h"
#include "sysviews/fixed_rows.h"
#include "sysviews/pg_catalog/dependency_rows.h"
#include "sysviews/pg_catalog/pg_opclass.h"
#include "sysviews/sources.h"

namespace aerolith {
namespace {

constexpr Oid kClassOfFamilyOperators = 2602, kClassOfFamilyFunctions = 2603;

struct ListedMember {
    const FamilyMember& member;
    Oid family, operator_class;  // the class is invalid for a member that belongs to none
    std::string_view method;
};

std::vector<ListedMember> listed_members(const Catalog& catalog) {
    std::vector<ListedMember> all;
    for (const auto& [oid, each] : catalog.objects<OperatorClassDescriptor>())
        for (const FamilyMember& member : each->members)
            all.push_back({member, each->family, oid, each->method});
    for (const auto& [oid, family] : catalog.objects<OperatorFamilyDescriptor>())
        for (const FamilyMember& member : family->members)
            if (member_exists(member, catalog))
                all.push_back({member, oid, kInvalidOid, family->method});
    return all;
}

}  // namespace

Status produce_pg_amop(SystemViewContext& context, RowBuilder& row) {
    TRY(emit_fixed_rows(row));
    for (const auto& [member, family, operator_class, method] :
         listed_members(context.session.catalog())) {
        if (member.is_function) continue;
        row.set("oid", member.oid).set("amopfamily", family).set("amoplefttype", member.left);
        row.set("amoprighttype", member.right)
            .set("amopstrategy", member.number)
            .set("amoppurpose", member.sort_family ? 'o' : 's')
            .set("amopsortfamily", member.sort_family);
        TRY(row.set("amopopr", member.object)
                .set("amopmethod", listed_method(method, context.session.catalog()))
                .emit());
    }
    return {};
}

Status produce_pg_amproc(SystemViewContext& context, RowBuilder& row) {
    TRY(emit_fixed_rows(row));
    for (const auto& [member, family, operator_class, method] :
         listed_members(context.session.catalog())) {
        if (!member.is_function) continue;
        row.set("oid", member.oid).set("amprocfamily", family).set("amproclefttype", member.left);
        row.set("amprocrighttype", member.right).set("amprocnum", member.number);
        TRY(row.set("amproc", member.object).emit());
    }
    return {};
}

Status add_family_members(DependencyRows& rows) {
    for (const auto& [oid, family] : rows.catalog.objects<OperatorFamilyDescriptor>())
        if (const Oid method = user_access_method(family->method, rows.catalog))
            TRY(rows.add({kClassOfOperatorFamilies, oid},
                         {AccessMethodDescriptor::kCatalog, method}, 'a'));
    for (const auto& [member, family, operator_class, method] : listed_members(rows.catalog)) {
        const DependencyRows::End self{
            member.is_function ? kClassOfFamilyFunctions : kClassOfFamilyOperators, member.oid};
        if (operator_class)
            TRY(rows.add(self, {kClassOfOperatorClasses, operator_class}, 'i'));
        else if (family >= kFirstUserOid)
            TRY(rows.add(self, {kClassOfOperatorFamilies, family}, 'a'));
        if (member.sort_family >= kFirstUserOid)
            TRY(rows.add(self, {kClassOfOperatorFamilies, member.sort_family}, 'a'));
        if (const Oid listed_in = rows.catalog.catalog_of(member.object))
            TRY(rows.add(self, {listed_in, member.object}, operator_class ? 'n' : 'a'));
    }
    return {};
}

}  // namespace aerolith
