#include "functions/registry.h"
#include "session/system_view_context.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"

/// Operators and casts.
namespace aerolith {
namespace {

RowBuilder& set_operator(RowBuilder& row, const OperatorSpec& spec) {
    return row.set("oid", spec.oid)
        .set("oprname", spec.name)
        .set("oprkind", spec.left == kInvalidOid ? 'l' : 'b')
        .set("oprleft", spec.left)
        .set("oprright", spec.right)
        .set("oprresult", spec.result)
        .set("oprcode", spec.function);
}

/// Returns the commutator or negator with these operand types. It suffices that either operator names the other.
Oid partner_of(const OperatorDescriptor& op, OperatorName OperatorDescriptor::*link, Oid left,
               Oid right, const Catalog& catalog) {
    if ((op.*link).schema == kPgCatalogSchema) {
        const OperatorSpec* found =
            Registry::instance().find_operator((op.*link).name, left, right);
        return found ? found->oid : kInvalidOid;
    }
    for (const auto& [oid, candidate] : catalog.operators()) {
        const OperatorDescriptor& other = candidate->descriptor;
        if (other.left != left || other.right != right) continue;
        if ((op.*link).name.empty() ? other.*link == OperatorName{op.schema, op.name}
                                    : op.*link == OperatorName{other.schema, other.name})
            return oid;
    }
    return kInvalidOid;
}

Status emit_cast(RowBuilder& row, Oid oid, const CastSpec& spec) {
    return row.set("oid", oid)
        .set("castsource", spec.source)
        .set("casttarget", spec.target)
        .set("castfunc", spec.function)
        .set("castcontext", static_cast<char>(spec.context))
        .set("castmethod", static_cast<char>(spec.method))
        .emit();
}

}  // namespace

Status produce_pg_operator(SystemViewContext& context, RowBuilder& row) {
    for (const OperatorSpec& spec : Registry::instance().all_operators()) {
        const bool is_equality = spec.kind == OperatorSpec::Kind::kEqual;
        set_operator(row, spec)
            .set("oprnamespace", kPgCatalogSchema)
            .set("oprowner", kBootstrapRole);
        row.set("oprcanmerge", is_equality).set("oprcanhash", is_equality);
        TRY(row.set("oprcom", spec.commutator).set("oprnegate", spec.negator).emit());
    }
    const Catalog& catalog = context.session.catalog();
    for (const auto& [oid, own] : catalog.operators()) {
        const OperatorDescriptor& op = own->descriptor;
        set_operator(row, own->spec).set("oprnamespace", op.schema).set("oprowner", op.owner);
        row.set("oprcanmerge", op.merges).set("oprcanhash", op.hashes);
        row.set("oprcom",
                partner_of(op, &OperatorDescriptor::commutator, op.right, op.left, catalog))
            .set("oprnegate",
                 partner_of(op, &OperatorDescriptor::negator, op.left, op.right, catalog));
        TRY(row.set("oprrest", op.restriction).set("oprjoin", op.join).emit());
    }
    return {};
}

Status produce_pg_cast(SystemViewContext& context, RowBuilder& row) {
    Oid number = 10000;
    for (const CastSpec& spec : Registry::instance().all_casts())
        TRY(emit_cast(row, ++number, spec));
    for (const auto& [oid, cast] : context.session.catalog().objects<CastDescriptor>())
        TRY(emit_cast(row, oid, cast->spec));
    return {};
}

}  // namespace aerolith
