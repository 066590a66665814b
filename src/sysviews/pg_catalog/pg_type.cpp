#include "catalog/system_row_types.h"
#include "catalog/tree_owners.h"
#include "functions/type_functions.h"
#include "session/state/stored_text.h"
#include "session/system_view_context.h"
#include "sysviews/acl_text.h"
#include "sysviews/facts.h"
#include "sysviews/fixed_rows.h"
#include "sysviews/pg_catalog/pg_opclass.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "types/array/element_delimiter.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

/// The I/O functions shared by all types of one kind.
constexpr TypeIo kRowIo{.input = 2290, .output = 2291, .receive = 2402, .send = 2403};
constexpr TypeIo kEnumIo{.input = 3506, .output = 3507, .receive = 3532, .send = 3533};
constexpr TypeIo kArrayIo{
    .input = 750, .output = 751, .receive = 2400, .send = 2401, .analyze = 3816, .subscript = 6179};
constexpr Oid kDomainIn = 2597, kDomainReceive = 2598;

void set_functions(RowBuilder& row, const TypeIo& io) {
    row.set("typsubscript", io.subscript).set("typinput", io.input).set("typoutput", io.output);
    row.set("typreceive", io.receive).set("typsend", io.send);
    row.set("typmodin", io.modifiers_in)
        .set("typmodout", io.modifiers_out)
        .set("typanalyze", io.analyze);
}

Status emit_type(RowBuilder& row, CatalogView& session, const TypeInfo& type) {
    show_built_in_acl(row, "typacl", session, AclKind::kType, type.oid);
    row.set("oid", type.oid)
        .set("typname", type.name)
        .set("typnamespace", kPgCatalogSchema)
        .set("typowner", kBootstrapRole);
    row.set("typlen", type.length)
        .set("typbyval", type.by_value)
        .set("typtype", type.kind)
        .set("typcategory", type.category);
    row.set("typispreferred", type.preferred)
        .set("typisdefined", true)
        .set("typdelim", element_delimiter(type.category == 'A' ? type.element : type.oid))
        .set("typelem", type.element);
    row.set("typarray", type.array);
    if (const TypeIo* io = find_type_io(type.oid)) set_functions(row, *io);
    row.set("typalign", type.alignment).set("typstorage", type.storage).set("typtypmod", -1);
    return row.set("typcollation", type.collation).emit();
}

struct UserTypeFields {
    Oid oid;
    std::string name;
    char kind, category;
    TypeIo io;
    std::int16_t length;
    char alignment;
};

RowBuilder& own_part(RowBuilder& row, const ObjectHead& type, const UserTypeFields& facts) {
    row.set("oid", facts.oid)
        .set("typname", facts.name)
        .set("typnamespace", type.schema)
        .set("typowner", type.owner);
    row.set("typlen", facts.length)
        .set("typbyval", facts.length > 0)
        .set("typtype", facts.kind)
        .set("typcategory", facts.category)
        .set("typisdefined", true)
        .set("typdelim", ',');
    set_functions(row, facts.io);
    return row.set("typalign", facts.alignment)
        .set("typstorage", facts.length > 0 ? 'p' : 'x')
        .set("typtypmod", -1);
}

Status set_domain(RowBuilder& row, CatalogView& session, const TypeDescriptor& domain) {
    const TypeInfo& base = type_info(domain.base.oid);
    const TypeIo* of_base = find_type_io(base_type(domain.base).oid);
    TypeIo io = of_base ? *of_base : base.category == 'E' ? kEnumIo : kArrayIo;
    io.input = kDomainIn;
    io.receive = kDomainReceive;
    io.modifiers_in = io.modifiers_out = io.subscript = kInvalidOid;
    own_part(row, domain,
             {domain.oid, domain.name, 'd', base.category, io, base.length, base.alignment})
        .set("typbyval", base.by_value)
        .set("typstorage", base.storage)
        .set("typcollation", type_info(domain.oid).collation);
    row.set("typnotnull", domain.not_null)
        .set("typbasetype", domain.base.oid)
        .set("typtypmod", domain.base.typmod);
    if (domain.default_value)
        row.set("typdefaultbin", TreeAddress{domain.oid}.text())
            .set("typdefault", TRY(shown_expression(session, domain.default_value, nullptr)));
    return {};
}

Status emit_user_array_type(RowBuilder& row, const ObjectHead& of, Oid array, Oid element) {
    const TypeInfo& type = type_info(array);
    return own_part(row, of,
                    {array, std::string(type.name), 'b', 'A', kArrayIo, -1, type.alignment})
        .set("typelem", element)
        .set("typcollation", type.collation)
        .emit();
}

/// Emits a table's row type and its array type.
Status emit_row_type(RowBuilder& row, const RelationDescriptor& relation) {
    own_part(row, relation, {relation.row_type, relation.name, 'c', 'C', kRowIo, -1, 'd'});
    TRY(row.set("typrelid", relation.oid).set("typarray", relation.row_array).emit());
    return emit_user_array_type(row, relation, relation.row_array, relation.row_type);
}

/// Emits a user-defined type and its array type.
Status emit_user_type(RowBuilder& row, CatalogView& session, const TypeDescriptor& type) {
    if (type.is_shell())
        return own_part(row, type, {type.oid, type.name, 'p', 'P', {}, 4, 'i'})
            .set("typisdefined", false)
            .emit();
    if (type.kind == 'd') {
        TRY(set_domain(row, session, type));
    } else if (type.range) {
        constexpr Oid kInt4Range = 3904, kInt4Multirange = 4451;
        own_part(row, type,
                 {type.oid, type.name, type.kind, 'R',
                  *find_type_io(type.kind == 'r' ? kInt4Range : kInt4Multirange), -1,
                  type_info(type.oid).alignment});
    } else if (type.kind == 'b') {
        const TypeInfo& info = type_info(type.oid);
        own_part(row, type,
                 {type.oid, type.name, 'b', info.category, *find_type_io(type_oid::kText),
                  info.length, info.alignment});
        if (const std::vector<Oid>& io = type.io_functions; !io.empty()) {
            set_functions(
                row,
                {.input = io.at(0), .output = io.at(1), .receive = io.at(2), .send = io.at(3)});
            row.set("typbyval", info.by_value);
        }
        if (type.default_text) row.set("typdefault", *type.default_text);
        row.set("typcollation", info.collation);
    } else {
        const bool is_enum = type.kind == 'e';
        own_part(row, type,
                 {type.oid, type.name, type.kind, is_enum ? 'E' : 'C', is_enum ? kEnumIo : kRowIo,
                  static_cast<std::int16_t>(is_enum ? 4 : -1), is_enum ? 'i' : 'd'});
        row.set("typrelid", type.relation);
    }
    if (type.acl) row.set("typacl", acl_array(session, *type.acl));
    TRY(row.set("typarray", type.array).emit());
    return emit_user_array_type(row, type, type.array, type.oid);
}

}  // namespace

Status produce_pg_type(SystemViewContext& context, RowBuilder& row) {
    for (const TypeInfo* type : all_types()) TRY(emit_type(row, context.session, *type));
    for (const auto& [oid, relation] : context.session.catalog().relations()) {
        if (relation->row_type != kInvalidOid) TRY(emit_row_type(row, *relation));
    }
    for (const auto& [oid, type] : context.session.catalog().types())
        TRY(emit_user_type(row, context.session, *type));
    for (const SystemTableDef& fact : listed_system_tables()) {
        const SchemaDescriptor* schema = context.session.catalog().find_schema(fact.schema);
        if (!schema) continue;
        const ObjectHead head{.schema = schema->oid, .owner = kBootstrapRole};
        const TypeInfo& type = type_info(system_row_type(fact.oid));
        TRY(own_part(row, head, {type.oid, std::string(fact.name), 'c', 'C', kRowIo, -1, 'd'})
                .set("typrelid", fact.oid)
                .set("typarray", type.array)
                .emit());
        TRY(own_part(row, head,
                     {type.array, fmt::format("_{}", fact.name), 'b', 'A', kArrayIo, -1, 'd'})
                .set("typelem", type.oid)
                .emit());
    }
    return {};
}

Status produce_pg_range(SystemViewContext& context, RowBuilder& row) {
    TRY(emit_fixed_rows(row));
    for (const auto& [oid, type] : context.session.catalog().types()) {
        if (type->kind != 'r') continue;
        const RangeDefinition& range = *type->range;
        row.set("rngtypid", oid)
            .set("rngsubtype", range.subtype)
            .set("rngmultitypid", range.multirange);
        // The collation of the database has no OID of its own.
        const Collation* named = find_collation(type->collation);
        row.set("rngcollation", named && named->oid ? named->oid : range.collation)
            .set("rngcanonical", kInvalidOid);
        row.set(
            "rngsubopc",
            listed_class({.type = {range.subtype}, .user_class = range.operator_class}, "btree"));
        TRY(row.set("rngsubdiff", range.difference).emit());
    }
    return {};
}

Status produce_pg_enum(SystemViewContext& context, RowBuilder& row) {
    for (const auto& [oid, type] : context.session.catalog().types()) {
        const auto position = [](const EnumLabel& label) {
            return static_cast<float>(label.place) / static_cast<float>(kLabelStep);
        };
        // Labels that are too close for a float are renumbered, because pg_dump sorts by this column.
        const bool is_renumbered =
            std::ranges::adjacent_find(type->labels, {}, position) != type->labels.end();
        float order = 0;
        for (const EnumLabel& label : type->labels)
            TRY(row.set("oid", label.oid)
                    .set("enumtypid", oid)
                    .set("enumsortorder", is_renumbered ? ++order : position(label))
                    .set("enumlabel", label.name)
                    .emit());
    }
    return {};
}

}  // namespace aerolith
