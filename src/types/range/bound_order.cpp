#include "types/range/bound_order.h"

#include <algorithm>
#include <set>

#include "common/clip_text.h"
#include "common/stop_point.h"
#include "types/array/array.h"
#include "types/record/record.h"
#include "types/text/collation.h"
#include "types/type_parts.h"
#include "types/user_defined/class_calls.h"
#include "types/user_defined/collation_tag.h"
#include "types/user_defined/transient_key.h"

namespace aerolith {
namespace {

const TypeInfo& without_domains(Oid type) {
    return type_info(base_type({type}).oid);
}

const TypeInfo& without_arrays(Oid type) {
    const TypeInfo* info = &without_domains(type);
    while (info->is_array()) info = &without_domains(info->element);
    return *info;
}

bool sorts_by_locale(const TypeInfo& type, const Collation* collation) {
    return type.category == 'S' && type.collation != kInvalidOid && collation &&
           !collation->locale.empty();
}

}  // namespace

const Collation* BoundOrder::field_collation(const TypeInfo& row, std::size_t position) const {
    const std::vector<RowTypeField>& fields = row_type_fields(row);
    if (position >= fields.size()) return nullptr;  // a value can outlive a change of its type
    const RowTypeField& field = fields[position];
    const Collation* declared =
        field.collation ? field.collation : domain_collation(field.type.oid);
    if (declared) return declared->provider == 'd' ? ordering_.collation : declared;
    return without_arrays(field.type.oid).oid == type_oid::kName ? nullptr : ordering_.collation;
}

void BoundOrder::find_collations() {
    std::set<Oid> seen;
    std::vector<const TypeInfo*> open;
    const auto visit = [&](Oid oid, const Collation* collation) {
        const TypeInfo& type = without_arrays(oid);
        if (sorts_by_locale(type, collation)) collations_.push_back(collation);
        if (type.kind == 'c' && seen.insert(type.oid).second) open.push_back(&type);
    };
    for (visit(element_.oid, ordering_.collation); !open.empty();) {
        const TypeInfo& row = *open.back();
        open.pop_back();
        std::size_t position = 0;
        for (const RowTypeField& field : row_type_fields(row))
            visit(field.type.oid, field_collation(row, position++));
    }
}

int BoundOrder::compare(const RangeBound& a, const RangeBound& b) const {
    if (a.is_infinite && b.is_infinite && a.is_lower == b.is_lower) return 0;
    if (a.is_infinite) return a.is_lower ? -1 : 1;
    if (b.is_infinite) return b.is_lower ? 1 : -1;
    if (int order = compare(a.value, b.value)) return order;
    if (!a.is_inclusive && !b.is_inclusive && a.is_lower == b.is_lower) return 0;
    if (!a.is_inclusive) return a.is_lower ? 1 : -1;
    if (!b.is_inclusive) return b.is_lower ? -1 : 1;
    return 0;
}

std::uint64_t BoundOrder::hash(Datum value) const {
    if (std::ranges::all_of(collations_, &Collation::is_deterministic)) return element_.hash(value);
    return hash_bytes(key_of(value));
}

void BoundOrder::encode_key(Datum value, std::string& out) const {
    if (collations_.empty()) return element_.encode_key(value, out);
    append_key(element_.oid, value, ordering_.collation, out);
}

int BoundOrder::compare_collated(Datum a, Datum b) const {
    const TransientKeyScope scope;
    return key_of(a).compare(key_of(b));
}

std::string BoundOrder::key_of(Datum value) const {
    std::string key;
    encode_key(value, key);
    return key;
}

std::string BoundOrder::append_string_key(Oid type, Datum value, const Collation& collation,
                                          std::string& out) const {
    // A comparison cannot fail, but ICU does if a key exceeds 2 GB. The rest of a longer string compares by bytes.
    constexpr std::size_t kMaxCollatedBytes = 1 << 20;
    std::string buffer;
    const std::string_view text = ordering_.sorted_text(type, value.as<std::string_view>(), buffer);
    const std::string_view head = clip_text(text, kMaxCollatedBytes);
    append_binary_sort_key(collation, head, out).value();
    return std::string(text.substr(head.size()));
}

void BoundOrder::append_key(Oid oid, Datum value, const Collation* collation,
                            std::string& out) const {
    constexpr char kEndMark = 1, kValueMark = 2, kNullMark = 3;
    const auto append_bytes = type_info(type_oid::kBytea).encode_key;
    const TypeInfo& type = without_domains(oid);
    // Indexes do not store the keys of types that contain a user-defined order.
    if (oid != element_.oid &&
        (default_class_of(oid) || (type.category == 'R' && contains_user_order(oid)))) {
        std::string tagged;
        if (takes_collation_tag(oid)) {
            append_with_collation_tag(oid, value.as<std::string_view>(), collation, tagged);
            value = Datum::of<std::string_view>(tagged);
        }
        append_transient_key(oid, value, out);
    } else if (type.is_array()) {
        const ArrayView array(value.as<std::string_view>());
        for (ArrayView::Cursor at = array.elements(); at.next();) {
            stop_point();
            out += at.is_null() ? kNullMark : kValueMark;
            if (!at.is_null()) append_key(array.element_type(), at.datum(), collation, out);
        }
        (out += kEndMark) += static_cast<char>(array.dimension_count());
        for (const ArrayDimension& each : array.dimensions()) append_signed_key(each.size, out);
        for (const ArrayDimension& each : array.dimensions()) append_signed_key(each.lower, out);
    } else if (type.kind == 'c') {
        const std::vector<RecordField> fields = read_record(value.as<std::string_view>());
        for (std::size_t i = 0; i < fields.size(); ++i) {
            out += fields[i].is_null ? kNullMark : kValueMark;
            if (!fields[i].is_null)
                append_key(fields[i].type, fields[i].value, field_collation(type, i), out);
        }
        out += kEndMark;
    } else if (sorts_by_locale(type, collation)) {
        const std::string rest = append_string_key(type.oid, value, *collation, out);
        if (collation->is_deterministic)
            type.encode_key(value, out);
        else
            append_bytes(Datum::of<std::string_view>(rest), out);
    } else if (type.encode_key) {
        type.encode_key(value, out);
    } else if (type.physical == Physical::kBytes) {
        append_bytes(value, out);
    }
}

}  // namespace aerolith
