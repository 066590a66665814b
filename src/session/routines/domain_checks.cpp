#include "planner/bind/stored/stored_trees.h"
#include "session/routines/routine_calls.h"
#include "session/state/stored_text.h"
#include "types/array/array.h"
#include "types/range/multirange.h"
#include "types/record/record.h"
#include "types/type_info.h"

/// Checks the constraints of domains, for EvalContext::check_domain().
namespace aerolith {

Result<RoutineCalls::Domain*> RoutineCalls::domain(Oid oid) {
    Domain& known = domains_[oid];
    const Catalog& catalog = session_.catalog();
    if (known.type && known.catalog == catalog.number() && known.scope == concealment_.name_scope())
        return &known;
    Domain prepared{catalog.number(), catalog.types().find(oid), {}, concealment_.name_scope()};
    if (!prepared.type)
        return error(SqlState::kUndefinedObject, "type with OID {} does not exist", oid);
    const RelationDescriptor row = domain_row(*prepared.type);
    for (const DomainCheck& check : prepared.type->checks)
        if (check.condition)
            prepared.checks.emplace_back(check.name,
                                         TRY(sql_.prepare_condition(*check.condition, row)));
    // Only a complete list of checks may be cached.
    known = std::move(prepared);
    return &known;
}

/// Checks the domain constraints of the elements, fields or bounds of arrays, rows or ranges.
Status RoutineCalls::check_parts(const TypeInfo& type, const Vector& values, std::size_t count) {
    auto check = [&](Oid oid, bool is_null, Datum datum) -> Status {
        if (oid < kFirstCatalogType) return {};
        const Value value = nullable_value({oid}, is_null, datum);
        return check_domain(oid, Vector::constant(value), 1);
    };
    for (std::size_t row = 0; row < count; ++row) {
        if (values.is_null(row)) continue;
        if (type.kind == 'c') {
            for (const RecordField& field : read_record(values.at(row).as<std::string_view>()))
                TRY(check(field.type, field.is_null, field.value));
        } else if (type.category == 'A') {
            const ArrayView array(values.at(row).as<std::string_view>());
            ArrayView::Cursor at = array.elements();
            while (at.next())
                TRY(check(type.element, at.is_null(), at.is_null() ? Datum() : at.datum()));
        } else if (find_range_type(type.oid)) {
            const Multirange all = ranges_of(values.at(row).as<std::string_view>());
            for (const Range& range : all.ranges)
                for (const RangeBound& bound : {range.lower, range.upper})
                    if (!bound.is_infinite) TRY(check(range.facts->element, false, bound.value));
        }
    }
    return {};
}

Status RoutineCalls::check_domain(Oid oid, const Vector& values, std::size_t count, Oid outermost) {
    if (const TypeInfo& type = type_info(oid); type.kind != 'd')
        return check_parts(type, values, count);
    const Domain domain = *TRY(this->domain(oid));
    auto name = [&] { return shown_names(session_).type({outermost ? outermost : oid}); };
    const SchemaDescriptor* schema = session_.catalog().schema(domain.type->schema);
    // A domain of a domain has the constraints of both.
    if (domain.type->base.oid >= kFirstCatalogType)
        TRY(check_domain(domain.type->base.oid, values, count, outermost ? outermost : oid));
    for (std::size_t row = 0; row < count; ++row) {
        const bool is_null = values.is_null(row);
        if (is_null && domain.type->not_null) {
            Error failure =
                error(SqlState::kNotNullViolation, "domain {} does not allow null values", name());
            failure.diagnostic().schema_name = schema ? schema->name : "";
            return std::move(failure).data_type(domain.type->name);
        }
        for (const auto& [check, condition] : domain.checks) {
            const Value truth = TRY(condition.expression->evaluate(sql_, {values.value(row)}));
            if (truth.is_null() || truth.as<bool>()) continue;
            Error failure =
                error(SqlState::kCheckViolation,
                      "value for domain {} violates check constraint \"{}\"", name(), check);
            failure.diagnostic().schema_name = schema ? schema->name : "";
            return std::move(failure).data_type(domain.type->name).constraint(check);
        }
    }
    return {};
}

}  // namespace aerolith
