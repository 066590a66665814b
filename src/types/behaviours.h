#pragma once

#include "types/type_info.h"

namespace aerolith {

// Each function sets the physical type and the I/O, comparison and hash functions in a TypeInfo. There is one per SQL
// type, or per group of types that differ only in name.
void describe_bool(TypeInfo& type);
void describe_int2(TypeInfo& type);
void describe_int4(TypeInfo& type);
void describe_int8(TypeInfo& type);
void describe_float4(TypeInfo& type);
void describe_float8(TypeInfo& type);
void describe_text(TypeInfo& type);
void describe_varchar(TypeInfo& type);
void describe_bpchar(TypeInfo& type);
void describe_name(TypeInfo& type);
void describe_char(TypeInfo& type);
void describe_bytea(TypeInfo& type);
void describe_void(TypeInfo& type);
void describe_oid(TypeInfo& type);
void describe_oid_alias(TypeInfo& type);  // regclass, regtype and the other OID alias types
void describe_xid(TypeInfo& type);
void describe_xid8(TypeInfo& type);
void describe_xid_snapshot(TypeInfo& type);  // pg_snapshot, txid_snapshot
void describe_tid(TypeInfo& type);
void describe_pg_lsn(TypeInfo& type);
void describe_uuid(TypeInfo& type);
void describe_numeric(TypeInfo& type);
void describe_json(TypeInfo& type);
void describe_jsonb(TypeInfo& type);
void describe_tsvector(TypeInfo& type);
/// As in PostgreSQL, a column can have this type, but there is no input for its values.
void describe_gtsvector(TypeInfo& type);
void describe_tsquery(TypeInfo& type);
void describe_regconfig(TypeInfo& type);
void describe_regdictionary(TypeInfo& type);
void describe_jsonpath(TypeInfo& type);
void describe_xml(TypeInfo& type);
void describe_record(TypeInfo& type);
void describe_row(TypeInfo& type);  // a record whose fields are known
void describe_array(TypeInfo& type, const TypeInfo& element);
void describe_number_vector(TypeInfo& type);  // int2vector
void describe_oid_vector(TypeInfo& type);
void describe_date(TypeInfo& type);
void describe_time(TypeInfo& type);
void describe_timetz(TypeInfo& type);
void describe_timestamp(TypeInfo& type);
void describe_timestamptz(TypeInfo& type);
void describe_interval(TypeInfo& type);
void describe_inet(TypeInfo& type);
void describe_cidr(TypeInfo& type);
void describe_macaddr(TypeInfo& type);
void describe_macaddr8(TypeInfo& type);
void describe_money(TypeInfo& type);
void describe_bit(TypeInfo& type);
void describe_varbit(TypeInfo& type);
void describe_point(TypeInfo& type);
void describe_lseg(TypeInfo& type);
void describe_path(TypeInfo& type);
void describe_box(TypeInfo& type);
void describe_polygon(TypeInfo& type);
void describe_line(TypeInfo& type);
void describe_circle(TypeInfo& type);
void describe_range(TypeInfo& type);
void describe_multirange(TypeInfo& type);

}  // namespace aerolith
